//! The runs that wait to be shrunk, and the time for that.

use super::budget::Budget;
use super::saved::{FailingRun, FailureMode};
use highwater_base::sort;
use highwater_engine::model::Checked;
use highwater_engine::search::shrink::Target;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

pub(super) struct Backlog<M: Checked> {
    pub(super) budget: Budget,
    /// The only runs of their symptoms, each with its index among the saved ones.
    pub(super) new: Vec<(usize, FailingRun<M>)>,
    /// Other runs of known kinds. They may be of another bug, or shrink further.
    pub(super) further: Vec<FailingRun<M>>,
    /// The length of the shortest explained run, by its rules and its way of failing.
    pub(super) shortest: BTreeMap<(String, FailureMode), usize>,
    /// Number of new runs whose time was too short.
    pub(super) cut_short: u64,
}

impl<M: Checked> Backlog<M> {
    pub(super) fn new(limit: Duration) -> Self {
        let (new, further, shortest, cut_short) = Default::default();
        Self { budget: Budget::new(limit), new, further, shortest, cut_short }
    }

    /// Takes the shortest further run of each kind.
    pub(super) fn next_round(&mut self) -> Vec<FailingRun<M>> {
        sort::by_key(&mut self.further, |run| run.case.scenario.operations.len());
        let mut kinds = BTreeSet::new();
        self.further.extract_if(.., |run| kinds.insert(Target::of(&run.case.failure))).collect()
    }
}

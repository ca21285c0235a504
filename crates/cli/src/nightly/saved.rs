//! The violations that a nightly run has saved.
//!
//! A scenario is saved for each distinct first violation, and for each other kind of violation. None is ever removed.

use crate::report::{Example, Finding, NightlyFinding, Symptoms, representatives, unshrunk};
use highwater_engine::model::{Aftermath, Checked};
use highwater_engine::run::{Failure, Scenario, run_with_aftermath};
use highwater_engine::scenario::Found;
use highwater_engine::search::shrink::{Case, Target};
use highwater_engine::watch::Symptom;
use highwater_types::PropertyId;
use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::Arc;

/// The saved scenarios of a nightly run.
pub(super) struct SavedRuns<M: Checked> {
    pub(super) all: Vec<SavedRun<M>>,
    /// The symptoms whose scenario is saved, or being saved.
    claimed: BTreeSet<Symptom>,
    pub(super) announced: BTreeSet<PropertyId>,
    /// The runs that were saved since the last shrinking, each with its index in `all`.
    pub(super) unshrunk: Vec<(usize, FailingRun<M>)>,
}

/// The first violation of a run, and the one that its file expects.
pub(super) type FailureMode = [Symptom; 2];

pub(super) struct SavedRun<M: Checked> {
    pub(super) listed: NightlyFinding,
    pub(super) symptoms: Symptoms,
    pub(super) file: Option<PathBuf>,
    /// The kind of violation that its file expects.
    pub(super) kind: String,
    pub(super) shrunk: Option<(FailureMode, Arc<Example<M>>)>,
}

/// A run with a violation.
#[derive(Clone)]
pub(super) struct FailingRun<M: Checked> {
    pub(super) symptom: Symptom,
    pub(super) case: Case<M>,
    pub(super) found: Option<Found>,
    pub(super) stage: String,
}

impl<M: Checked> FailingRun<M> {
    /// A run for each of the `failures` of a scenario.
    pub(super) fn all(
        (scenario, failures): (&Scenario<M>, &[Failure]),
        found: Option<Found>,
        stage: &str,
    ) -> Vec<Self> {
        let symptom = |failure| Symptom::of(failure, &failures[0]);
        failures.iter().map(|it| Self::new(symptom(it), (scenario, it), found, stage)).collect()
    }

    pub(super) fn new(
        symptom: Symptom,
        (scenario, failure): (&Scenario<M>, &Failure),
        found: Option<Found>,
        stage: &str,
    ) -> Self {
        let case = unshrunk::up_to(scenario, failure);
        Self { symptom, case, found, stage: stage.into() }
    }
}

impl<M: Checked> Default for SavedRuns<M> {
    fn default() -> Self {
        let (all, claimed, announced, unshrunk) = Default::default();
        Self { all, claimed, announced, unshrunk }
    }
}

impl<M: Checked> SavedRuns<M> {
    pub(super) fn is_empty(&self) -> bool {
        self.all.is_empty()
    }

    /// Whether a symptom lacks a scenario.
    pub(super) fn lacks(&self, symptom: &Symptom) -> bool {
        let as_first = Symptom { is_later: false, ..symptom.clone() };
        !self.claimed.contains(&as_first) && !self.claimed.contains(symptom)
    }

    /// The same; if so, the caller must save or report one.
    pub(super) fn claim(&mut self, symptom: &Symptom) -> bool {
        self.lacks(symptom) && self.claimed.insert(symptom.clone())
    }

    /// Counts further runs with a kind of violation.
    pub(super) fn count(&mut self, target: Target, runs: u64) {
        let kind = Symptoms::kind(target.property.name(), target.kind);
        if let Some(one) = self.all.iter_mut().find(|it| it.kind == kind) {
            one.listed.count = one.listed.count.saturating_add(runs);
        }
    }

    /// The shrunk runs, each with its file.
    pub(super) fn examples(&self) -> impl Iterator<Item = (&Option<PathBuf>, &Arc<Example<M>>)> {
        self.all.iter().filter_map(|one| Some((&one.file, &one.shrunk.as_ref()?.1)))
    }

    /// The findings for the summary. A run with several rules counts for the one that names only one of them.
    pub(super) fn listed(&self) -> Vec<(NightlyFinding, Symptoms)> {
        let (shrunk, unshrunk): (Vec<_>, Vec<_>) =
            self.all.iter().partition(|it| it.shrunk.is_some());
        let examples: Vec<_> = self.examples().map(|(_, example)| &**example).collect();
        let shrunk = representatives(&examples)
            .into_iter()
            .zip(&shrunk)
            .map(|(other, &one)| (shrunk[other], one));
        let all = shrunk.chain(unshrunk.into_iter().map(|one| (one, one)));
        all.map(|(shown, one)| {
            let (count, kinds) = (one.listed.count, [one.kind.clone()].into());
            let own_file = one.listed.file.iter().filter(|_| one.file != shown.file);
            (
                NightlyFinding {
                    count,
                    other_files: own_file.cloned().collect(),
                    ..shown.listed.clone()
                },
                Symptoms { kinds, ..shown.symptoms.clone() },
            )
        })
        .collect()
    }
}

pub(super) fn length<M: Checked>(finding: &Finding<M>) -> usize {
    finding.file.scenario.operations.len()
}

/// `None` if the violation does not recur.
pub(super) fn failure_mode_of<M: Checked>(finding: &Finding<M>) -> Option<FailureMode> {
    let scenario = &finding.file.scenario;
    let verdict =
        run_with_aftermath(scenario, scenario.model.usual(), Aftermath::Until(finding.property));
    let (first, own) = (verdict.failures.first()?, verdict.failure_of(finding.property)?);
    let own = Symptom::of(own, first);
    Some([if own.is_later { Symptom::of(first, first) } else { own.clone() }, own])
}

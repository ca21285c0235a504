//! The answers for one partition. All come from exploring the model `kafka`.

mod failures;
mod remedy;
mod search;
mod situation;

pub(crate) use failures::{FAILURES_MAX, Failure, Failures};
pub(crate) use remedy::{Change, Remedies, Remedy};
pub(crate) use search::Way;
pub(crate) use situation::{Observed, Situation, replayed};

use search::{Harm, smallest_ways};

/// The risks of a partition.
#[derive(Debug)]
pub(crate) struct Analysis {
    /// The smallest sets of failures that lose a record, the smallest first.
    pub(crate) losses: Vec<Loss>,
    /// The smallest sets of failures that stop writes.
    pub(crate) outages: Vec<Way>,
    /// The number of failures up to which all sets were explored.
    pub(crate) bound: u8,
}

/// A way to lose a record, and the smallest changes that prevent it.
#[derive(Debug)]
pub(crate) struct Loss {
    pub(crate) way: Way,
    pub(crate) remedies: Vec<Remedy>,
}

impl Analysis {
    /// Explores up to `bound` failures; `None` if the model cannot be in the observed state.
    pub(crate) fn of(situation: &Situation, bound: u8, known: &Remedies) -> Option<Self> {
        let is_allowed = |failures: Failures| failures.len() <= bound;
        let outages = smallest_ways(situation, Harm::Outage, &is_allowed)?;
        let situation = &situation.when_written();
        let loss = |way: Way| Loss { remedies: remedy::smallest(situation, &way, known), way };
        let losses = smallest_ways(situation, Harm::Loss, &is_allowed)?;
        Some(Self { losses: losses.into_iter().map(loss).collect(), outages, bound })
    }

    /// Whether these failures, or fewer or milder ones, can lose a record.
    pub(crate) fn loses_by(&self, failures: Failures) -> bool {
        self.losses.iter().any(|loss| loss.way.failures.is_within(failures))
    }

    /// Whether these failures, or fewer or milder ones, can stop writes.
    pub(crate) fn stops_by(&self, failures: Failures) -> bool {
        self.outages.iter().any(|way| way.failures.is_within(failures))
    }

    /// How many failures of single brokers lose no record, whatever their kinds; `None` if a record can be lost without
    /// any.
    pub(crate) fn survives(&self) -> Option<u8> {
        let any = |count| std::iter::repeat_n(Failure::Any, usize::from(count)).collect();
        (0..=self.bound).take_while(|&count| !self.loses_by(any(count))).last()
    }
}

//! The answers for one partition. All come from exploring the model `kafka`.

mod failures;
mod remedy;
mod search;
mod situation;

pub(crate) use failures::{FAILURES_MAX, Failure, Failures, Harm};
pub(crate) use remedy::{Change, Remedy, SpareCapacity, USUAL_REPLICAS};
pub(crate) use search::CutSet;
pub(crate) use situation::{Observed, Situation, replayed};

use search::minimal_cut_sets;

/// The number of failures that the summary is about.
pub(crate) const SUMMARIZED: u8 = 2;

/// The risks of a partition.
#[derive(Debug)]
pub(crate) struct Analysis {
    /// The smallest sets of failures that lose a record, the smallest first.
    pub(crate) losses: Vec<CutSet>,
    /// The smallest sets of failures that stop writes.
    pub(crate) outages: Vec<CutSet>,
    /// The number of failures up to which all sets were explored.
    pub(crate) bound: u8,
}

impl Analysis {
    /// Explores up to `bound` failures; `None` if the model cannot be in the observed state.
    pub(crate) fn of(situation: &Situation, bound: u8) -> Option<Self> {
        let cut_sets =
            |harm| minimal_cut_sets(situation, harm, &|failures| failures.len() <= bound);
        Some(Self { losses: cut_sets(Harm::Loss)?, outages: cut_sets(Harm::Outage)?, bound })
    }

    pub(crate) fn cut_sets(&self, harm: Harm) -> &[CutSet] {
        if harm == Harm::Loss { &self.losses } else { &self.outages }
    }

    /// Whether these failures, or fewer or milder ones, can do the harm.
    pub(crate) fn suffers(&self, harm: Harm, failures: Failures) -> bool {
        self.cut_sets(harm).iter().any(|cut_set| cut_set.failures.is_within(failures))
    }

    /// Whether all sets of up to [`SUMMARIZED`] failures that harm this partition harm the other one too.
    pub(crate) fn is_as_safe_as(&self, other: &Self) -> bool {
        let is_shared = |harm| {
            self.cut_sets(harm).iter().all(|cut_set| {
                cut_set.failures.len() > SUMMARIZED || other.suffers(harm, cut_set.failures)
            })
        };
        self.survives() >= other.survives() && is_shared(Harm::Loss) && is_shared(Harm::Outage)
    }

    /// How many failures of single brokers lose no record, whatever their kinds; `None` if a record can be lost without
    /// any.
    pub(crate) fn survives(&self) -> Option<u8> {
        let any = |count| std::iter::repeat_n(Failure::Any, usize::from(count)).collect();
        (0..=self.bound).take_while(|&count| !self.suffers(Harm::Loss, any(count))).last()
    }
}

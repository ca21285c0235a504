//! The answers for one partition. All come from exploring the model `kafka`.

mod failures;
mod remedy;
mod search;
mod situation;

pub(crate) use failures::{FAILURES_MAX, Failure, Failures, Harm};
pub(crate) use remedy::{Change, Remedy, Room, USUAL_REPLICAS};
pub(crate) use search::Way;
pub(crate) use situation::{Observed, Situation, replayed};

use search::smallest_ways;

/// The number of failures that the summary is about.
pub(crate) const SUMMARIZED: u8 = 2;

/// The risks of a partition.
#[derive(Debug)]
pub(crate) struct Analysis {
    /// The smallest sets of failures that lose a record, the smallest first.
    pub(crate) losses: Vec<Way>,
    /// The smallest sets of failures that stop writes.
    pub(crate) outages: Vec<Way>,
    /// The number of failures up to which all sets were explored.
    pub(crate) bound: u8,
}

impl Analysis {
    /// Explores up to `bound` failures; `None` if the model cannot be in the observed state.
    pub(crate) fn of(situation: &Situation, bound: u8) -> Option<Self> {
        let ways = |harm| smallest_ways(situation, harm, &|failures| failures.len() <= bound);
        Some(Self { losses: ways(Harm::Loss)?, outages: ways(Harm::Outage)?, bound })
    }

    pub(crate) fn ways(&self, harm: Harm) -> &[Way] {
        if harm == Harm::Loss { &self.losses } else { &self.outages }
    }

    /// Whether these failures, or fewer or milder ones, can do the harm.
    pub(crate) fn suffers(&self, harm: Harm, failures: Failures) -> bool {
        self.ways(harm).iter().any(|way| way.failures.is_within(failures))
    }

    /// Whether all sets of up to [`SUMMARIZED`] failures that harm this partition harm the other one too.
    pub(crate) fn is_as_safe_as(&self, other: &Self) -> bool {
        let is_shared = |harm| {
            self.ways(harm)
                .iter()
                .all(|way| way.failures.len() > SUMMARIZED || other.suffers(harm, way.failures))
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

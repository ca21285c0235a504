//! The answers for one partition. They come from exploring the model `kafka`, and from the table of known losses.

mod failures;
mod known;
mod remedy;
mod search;
mod situation;

pub(crate) use failures::{FAILURES_MAX, Failure, Failures, Harm};
pub(crate) use known::{Exposure, KNOWN_LOSSES, names_within};
pub(crate) use remedy::{Change, Remedy, SpareCapacity, USUAL_REPLICAS};
pub(crate) use search::CutSet;
pub(crate) use situation::{Observed, Situation, replayed};

use search::minimal_cut_sets;
use std::collections::BTreeSet;

/// The number of failures that the summary is about.
pub(crate) const SUMMARIZED: u8 = 2;

/// The risks of a partition.
#[derive(Debug)]
pub(crate) struct Analysis {
    /// The smallest sets of failures that lose a record, the smallest first.
    pub(crate) losses: Vec<CutSet>,
    /// The smallest sets of failures that stop writes.
    pub(crate) outages: Vec<CutSet>,
    /// The known losses within the bound, unless they are accepted, or the model loses a record by their failures too.
    pub(crate) exposures: Vec<Exposure>,
    /// The number of failures up to which all sets were explored.
    pub(crate) bound: u8,
}

impl Analysis {
    /// Explores up to `bound` failures; `None` if the model cannot be in the observed state.
    pub(crate) fn of(situation: &Situation, bound: u8, accepted: &[String]) -> Option<Self> {
        let cut_sets =
            |harm| minimal_cut_sets(situation, harm, &|failures| failures.len() <= bound);
        let (losses, outages) = (cut_sets(Harm::Loss)?, cut_sets(Harm::Outage)?);
        let mut exposures = Remedy::default().exposures(situation, accepted);
        exposures.retain(|Exposure { failures, .. }| {
            failures.len() <= bound && !losses.iter().any(|it| it.failures.is_within(*failures))
        });
        Some(Self { losses, outages, exposures, bound })
    }

    pub(crate) fn cut_sets(&self, harm: Harm) -> &[CutSet] {
        if harm == Harm::Loss { &self.losses } else { &self.outages }
    }

    /// Whether these failures, or fewer or milder ones, can do the harm in the model.
    pub(crate) fn suffers(&self, harm: Harm, failures: Failures) -> bool {
        self.cut_sets(harm).iter().any(|cut_set| cut_set.failures.is_within(failures))
    }

    /// The known losses that these failures suffice for, if the model survives them.
    pub(crate) fn known_losses(&self, failures: Failures) -> BTreeSet<&'static str> {
        let exposures = self.exposures.iter().filter(|_| !self.suffers(Harm::Loss, failures));
        names_within(exposures.copied(), failures)
    }

    /// Whether these failures lose no record, neither in the model nor by a known loss.
    pub(crate) fn keeps_records(&self, failures: Failures) -> bool {
        !self.suffers(Harm::Loss, failures) && self.known_losses(failures).is_empty()
    }

    /// Whether all sets of up to [`SUMMARIZED`] failures that harm this partition harm the other one too.
    pub(crate) fn is_as_safe_as(&self, other: &Self) -> bool {
        let is_shared = |harm| {
            self.cut_sets(harm).iter().all(|cut_set| {
                cut_set.failures.len() > SUMMARIZED || other.suffers(harm, cut_set.failures)
            })
        };
        let is_known =
            |it: &Exposure| it.failures.len() > SUMMARIZED || !other.keeps_records(it.failures);
        self.survives_in_model() >= other.survives_in_model()
            && is_shared(Harm::Loss)
            && is_shared(Harm::Outage)
            && self.exposures.iter().all(is_known)
    }

    /// How many failures of single brokers lose no record, whatever their kinds; `None` if a record can be lost without
    /// any.
    pub(crate) fn survives(&self) -> Option<u8> {
        self.most(|failures| self.keeps_records(failures))
    }

    /// Like [`Self::survives`], but without the known losses.
    pub(crate) fn survives_in_model(&self) -> Option<u8> {
        self.most(|failures| !self.suffers(Harm::Loss, failures))
    }

    fn most(&self, is_survived: impl Fn(Failures) -> bool) -> Option<u8> {
        (0..=self.bound).take_while(|&count| is_survived(Failure::Any.times(count))).last()
    }
}

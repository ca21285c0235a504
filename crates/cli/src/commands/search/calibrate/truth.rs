//! A large sample, to measure how much behaviour smaller ones have missed.

use crate::lab::interrupt;
use highwater_base::parallel;
use highwater_engine::model::Checked;
use highwater_engine::search::{Campaign, Seen, Source, Stop};
use highwater_types::Selection;
use std::collections::BTreeMap;
use std::ops::Range;

/// Number of sequences that a thread runs at a time.
const AT_A_TIME: u64 = 256;

/// The sequences of a seed.
pub(super) struct Sample<'s, S> {
    pub(super) source: &'s S,
    pub(super) selection: Selection,
    pub(super) seed: u64,
}

impl<S> Sample<'_, S> {
    /// The behaviours in these sequences.
    pub(super) fn seen<M: Checked>(&self, range: Range<u64>) -> Seen
    where
        S: Source<M>,
    {
        let Self { source, selection, seed } = *self;
        let stop = Stop::AtEnd;
        let campaign = Campaign { source, seed, range, selection, stop, check_determinism: false };
        campaign.run::<M>(|| true, |_| ()).tally.seen
    }
}

/// The behaviours in a large sample.
pub(super) struct GroundTruth {
    sequences: u64,
    pub(super) seen: Seen,
    /// The sequences that show each behaviour.
    shown_by: BTreeMap<u64, Vec<u32>>,
}

impl GroundTruth {
    /// Runs the large sample. `None` if interrupted.
    pub(super) fn of<M: Checked, S: Source<M>>(
        sample: &Sample<'_, S>,
        sequences: u64,
    ) -> Option<Self> {
        let parts = parallel::map(sequences.div_ceil(AT_A_TIME) as usize, |part| {
            let start = part as u64 * AT_A_TIME;
            let range = start..sequences.min(start + AT_A_TIME);
            let each = |one| (one, sample.seen::<M>(one..one + 1));
            (!interrupt::is_requested()).then(|| range.map(each).collect::<Vec<_>>())
        });
        let mut truth = Self { sequences, seen: Seen::default(), shown_by: BTreeMap::new() };
        for part in parts {
            for (sequence, seen) in part? {
                for behaviour in seen.iter().filter(|_| seen.independent(1) == 1) {
                    truth.shown_by.entry(behaviour).or_default().push(sequence as u32);
                }
                truth.seen.add(&seen);
            }
        }
        Some(truth)
    }

    /// The share of sequences with behaviour that is not in `seen`.
    pub(super) fn unseen_by(&self, seen: &Seen) -> f64 {
        let mut is_new = vec![false; self.sequences as usize];
        let unseen = self.shown_by.iter().filter(|(behaviour, _)| !seen.contains(**behaviour));
        for &sequence in unseen.flat_map(|(_, sequences)| sequences) {
            is_new[sequence as usize] = true;
        }
        is_new.iter().filter(|&&is_new| is_new).count() as f64
            / self.seen.independent(self.sequences).max(1) as f64
    }

    /// The sample's own upper bound for its unseen share; 1 if there are too many behaviours for an estimate.
    pub(super) fn unseen_at_most(&self) -> f64 {
        self.seen.unseen(self.sequences).map_or(1.0, |estimate| estimate.at_most)
    }
}

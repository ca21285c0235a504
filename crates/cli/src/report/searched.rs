//! Totals of clean nightly runs, which can be added up over shards and nightly runs.

use crate::report::Confidence;
use highwater_engine::search::{Seen, Tally};
use serde::{Deserialize, Serialize};

/// Random sequences without a violation, and their behaviours.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Searched {
    /// Number of nightly runs; each shard counts separately.
    pub nights: u64,
    /// Number of sequences.
    pub sequences: u64,
    /// Number of sequences that a limit of the model has ended early.
    pub halted: u64,
    /// The seen behaviours.
    pub seen: Seen,
}

impl Searched {
    /// The totals of one nightly run.
    pub(crate) fn in_a_night(tally: &Tally) -> Self {
        let Tally { sequences, halted, seen, .. } = tally;
        Self { nights: 1, sequences: *sequences, halted: *halted, seen: seen.clone() }
    }

    /// Adds other totals.
    pub fn add(&mut self, other: &Self) {
        self.nights += other.nights;
        self.sequences += other.sequences;
        self.halted += other.halted;
        self.seen.add(&other.seen);
    }

    /// The statistical confidence; `None` if no sequence was completed.
    pub fn confidence(&self) -> Option<Confidence> {
        let clean =
            self.sequences.checked_sub(self.halted).filter(|&it| self.seen.independent(it) > 0)?;
        Some(Confidence::of(clean, &self.seen, self.seen.unseen(self.sequences)))
    }
}

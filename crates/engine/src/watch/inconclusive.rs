//! The first runs of a search that have shown less than they should. Its results only count such runs.

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// A sequence that a limit has ended, or in which some checker gave up.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
pub struct UndecidedRun {
    /// The number of the sequence.
    pub sequence: u64,
    /// The limit that has ended it, if one has.
    pub limit: Option<String>,
}

/// It keeps the lowest sequence of each kind, so it does not depend on the threads.
#[derive(Clone, Default, Debug, Serialize, Deserialize)]
pub(super) struct Inconclusive {
    pub undecided: Option<UndecidedRun>,
    /// By the JSON path of a counter: the first sequence that it counts, and the remedy for that one.
    pub remedies: BTreeMap<String, (u64, String)>,
}

impl Inconclusive {
    pub(crate) fn note_undecided(&mut self, run: UndecidedRun) {
        if self.undecided.as_ref().is_none_or(|first| run < *first) {
            self.undecided = Some(run);
        }
    }

    pub(super) fn note_remedy(&mut self, counter: &str, sequence: u64, remedy: String) {
        if self.remedies.get(counter).is_none_or(|&(first, _)| sequence < first) {
            self.remedies.insert(counter.into(), (sequence, remedy));
        }
    }

    pub(super) fn add(&mut self, other: Self) {
        if let Some(run) = other.undecided {
            self.note_undecided(run);
        }
        for (counter, (sequence, remedy)) in other.remedies {
            self.note_remedy(&counter, sequence, remedy);
        }
    }
}

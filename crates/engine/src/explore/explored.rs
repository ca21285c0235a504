//! The result of an exploration.

use crate::audit::Sample;
use crate::explore::collisions::{Collisions, PROBABILITY_MAX};
use crate::explore::counterexample::Counterexample;
use crate::explore::counts::Counts;
use crate::model::Checked;
use crate::result::Verdict;
use highwater_types::Selection;

/// The extent of an exploration, which is also the reason for its end.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Extent {
    /// Every state within the bounds was visited.
    Exhausted,
    /// It ended at a violation.
    AtViolation,
    /// It reached [`Limits::states_max`](crate::explore::Limits::states_max).
    States,
    /// It reached [`Limits::depth_max`](crate::explore::Limits::depth_max).
    Depth,
    /// It reached [`Limits::memory_max`](crate::explore::Limits::memory_max).
    Memory,
    /// A deadline or the user interrupted it.
    Interrupted,
}

/// The result of an exploration, partial or final.
#[derive(Clone, Debug)]
pub struct Explored<M: Checked> {
    /// The extent, which is also the reason for the end.
    pub extent: Extent,
    /// Whether partial-order reduction was on.
    pub is_reduced: bool,
    /// A shortest counterexample for each violated property, the shortest first. Without
    /// [`keep_going`](crate::explore::Exploration::keep_going), at most one.
    pub counterexamples: Vec<Counterexample<M>>,
    /// The checked properties.
    pub checked: Selection,
    /// States of each level: level 0 is the initial ones.
    pub levels: Vec<u64>,
    /// States that were visited but not expanded.
    pub unexpanded: u64,
    /// Counters of the work done.
    pub counts: Counts,
    /// The reason why no result can be trusted, if there is one: the model breaks its contract.
    pub unsound: Option<String>,
    /// The probability that two states had the same fingerprint.
    pub collisions: Collisions,
    /// Bytes of memory for visited states: the table and the tree.
    pub bytes: usize,
    /// Bytes on disk for visited states, if there is a folder for them.
    pub bytes_on_disk: u64,
    /// How full the table is, from 0 to 1.
    pub load: f64,
}

impl<M: Checked> Explored<M> {
    /// States visited.
    pub fn distinct(&self) -> u64 {
        self.levels.iter().sum()
    }

    /// States generated: the initial ones, and one for each operation applied.
    pub fn generated(&self) -> u64 {
        self.counts.generated
    }

    /// Whether the counterexamples are shortest: all levels that were begun are complete.
    pub fn is_shortest(&self) -> bool {
        matches!(self.extent, Extent::Exhausted | Extent::AtViolation | Extent::Depth)
            && !self.is_cut_short()
            && self.unsound.is_none()
    }

    /// Number of states that an exhausted exploration has audited: it has repeated their steps, and compared the states
    /// that count as one among their successors. It does not apply to a model with an expander of its own, which has no
    /// audit.
    pub fn audited(&self) -> u64 {
        Sample::of(&self.levels, self.generated()).states()
    }

    /// Whether the reduction may have missed states. This is possible if a path ended at a bound or limit of the model:
    /// a skipped order of the same operations might have stayed within it.
    pub fn is_cut_short(&self) -> bool {
        self.is_reduced && self.counts.halted + self.counts.beyond > 0
    }

    /// Whether every state within the bounds was visited (except for an improbable collision of fingerprints), all
    /// requested properties were decided, and none is violated.
    pub fn is_clean(&self) -> bool {
        self.result().verdict() == Verdict::Clean
    }
}

/// The progress of an exploration.
#[derive(Clone, Copy, Debug)]
pub struct Progress {
    /// The level that is being expanded: the number of operations to its states.
    pub level: usize,
    /// States of that level.
    pub frontier: usize,
    /// Expanded states of that level.
    pub expanded: usize,
    /// States visited.
    pub distinct: u64,
    /// States generated.
    pub generated: u64,
    /// How full the table is, from 0 to 1.
    pub load: f64,
    /// Bytes of memory for visited states.
    pub bytes: usize,
    /// Bytes on disk for visited states.
    pub bytes_on_disk: u64,
}

impl Progress {
    /// The number of states beyond which fingerprints of `bits` bits make the result undecided, if later states are
    /// reached again as often as those so far. See `Collisions::are_improbable`.
    pub fn conclusive_states(&self, bits: u32) -> f64 {
        let again =
            self.generated.saturating_sub(self.distinct) as f64 / self.distinct.max(1) as f64;
        (PROBABILITY_MAX * 2_f64.powi(bits as i32) / again).sqrt()
    }
}

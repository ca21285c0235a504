//! Statistics of an exploration.

use crate::model::Model;
use highwater_types::{Findings, PROPERTIES_MAX, Selection};
use serde::{Deserialize, Serialize};

/// Counters of the work done. They can be summed over workers.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Counts {
    /// States generated: the initial ones, and one for each operation applied. A refused operation counts only if it
    /// may change the state.
    pub generated: u64,
    /// How often a limit ended a path or a check early.
    pub halted: u64,
    /// Number of generated states beyond the model's bounds. They were checked, but not visited.
    pub beyond: u64,
    /// How often each premise held, indexed by property.
    pub tested: Vec<u64>,
    /// Properties that could not be decided in some state.
    #[serde(with = "selection_as_number")]
    pub undecided: Selection,
    /// Branches of the protocol that were reached, as a bit mask.
    pub branches: u64,
    /// Operations that were applied, by class.
    pub applied: Vec<u64>,
}

impl Counts {
    pub(super) fn new(model: &impl Model) -> Self {
        Self {
            generated: 0,
            halted: 0,
            beyond: 0,
            tested: vec![0; PROPERTIES_MAX],
            undecided: Selection::NONE,
            branches: 0,
            applied: vec![0; model.facts().classes.len()],
        }
    }

    pub(super) fn add(&mut self, other: &Self) {
        self.generated += other.generated;
        self.halted += other.halted;
        self.beyond += other.beyond;
        self.branches |= other.branches;
        self.undecided = self.undecided.or(other.undecided);
        // If the model's type is erased, the number of classes is unknown before the first states.
        if self.applied.len() < other.applied.len() {
            self.applied.resize(other.applied.len(), 0);
        }
        let sums = self.tested.iter_mut().chain(&mut self.applied);
        for (sum, count) in sums.zip(other.tested.iter().chain(&other.applied)) {
            *sum += count;
        }
    }

    /// Adds the counters of checkers.
    pub(super) fn count_checks(&mut self, findings: &Findings) {
        for (sum, count) in self.tested.iter_mut().zip(findings.tested) {
            *sum += count;
        }
        self.undecided = self.undecided.or(findings.undecided);
    }
}

/// Serializes a selection as a bit mask, with one bit for each property.
mod selection_as_number {
    use highwater_types::Selection;
    use serde::{Deserialize, Deserializer, Serializer};

    #[expect(clippy::trivially_copy_pass_by_ref, reason = "serde passes a reference")]
    pub(super) fn serialize<S: Serializer>(
        selection: &Selection,
        serializer: S,
    ) -> Result<S::Ok, S::Error> {
        serializer.serialize_u64(selection.bits())
    }

    pub(super) fn deserialize<'de, D: Deserializer<'de>>(
        deserializer: D,
    ) -> Result<Selection, D::Error> {
        u64::deserialize(deserializer).map(Selection::from_bits)
    }
}

//! Configuration of an exploration.

use crate::explore::bounds::Bounds;
use crate::explore::fingerprint::Fingerprint;
use crate::explore::identity::Identity;
use crate::explore::origin::INITIAL;
use crate::explore::reduction::Reduction;
use crate::model::Checked;
use highwater_types::{Renaming, Selection};

/// The reason why a model cannot be explored, if there is one.
pub fn obstacle<M: Checked>(model: &M) -> Option<String> {
    let why = "the identity of its states leaves out something that their future depends on, so different \
               states could count as one. That is so for all real code, and for nodes with clocks, whose times \
               never repeat; use `search`";
    (!model.facts().identity_is_complete)
        .then(|| format!("{} cannot be explored: {why}", model.name()))
}

/// Limits that end an exploration before the space is exhausted.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Limits {
    /// Maximum number of visited states, checked every few thousand states.
    pub states_max: u64,
    /// Maximum number of operations on a path.
    pub depth_max: usize,
    /// Maximum memory for visited states, in bytes.
    pub memory_max: usize,
}

impl Default for Limits {
    fn default() -> Self {
        Self { states_max: u64::MAX, depth_max: usize::MAX, memory_max: usize::MAX }
    }
}

/// An exploration to be run.
#[derive(Clone, Debug)]
pub struct Exploration<'m, M: Checked> {
    /// The model that is explored.
    pub model: &'m M,
    /// The offered operations, with their limits.
    pub bounds: Bounds,
    /// The checked properties.
    pub selection: Selection,
    /// Whether to check quiescence and recovery from each state.
    pub second_phase: bool,
    /// Whether to continue after a violation, and report the first one of each property.
    pub keep_going: bool,
    /// Number of bits in a fingerprint, within [`Fingerprint::BITS`].
    pub fingerprint_bits: u32,
    /// Renamings under which states count as one: [`Model::symmetries`](crate::model::Model::symmetries), or none.
    pub symmetries: Vec<Renaming>,
    /// The partial-order reduction, if it is on.
    pub reduction: Option<Reduction<M>>,
    /// The limits of the exploration.
    pub limits: Limits,
}

impl<'m, M: Checked> Exploration<'m, M> {
    /// An exploration of all offered operations that checks the default properties and ends at the first violation.
    pub fn of(model: &'m M) -> Self {
        Self {
            model,
            bounds: Bounds::none(model),
            selection: model.usual(),
            second_phase: model.run_facts().later_phases.is_some(),
            keep_going: false,
            fingerprint_bits: 64,
            symmetries: Vec::new(),
            reduction: None,
            limits: Limits::default(),
        }
    }

    /// This exploration with another, equal model.
    pub fn of_model(self, model: &M) -> Exploration<'_, M> {
        let Self { bounds, selection, second_phase, keep_going, fingerprint_bits, .. } = self;
        let Self { symmetries, reduction, limits, .. } = self;
        Exploration {
            model,
            bounds,
            selection,
            second_phase,
            keep_going,
            fingerprint_bits,
            symmetries,
            reduction,
            limits,
        }
    }

    /// The identity for checkpoints. `initial` is the fingerprint of the first initial state.
    pub(super) fn identity(&self, initial: Fingerprint) -> Identity {
        let known = self.model.properties();
        let properties = self.selection.among(&known).map(|id| id.name());
        let others = [
            ("properties", properties.collect()),
            ("second_phase", self.second_phase.into()),
            ("keep_going", self.keep_going.into()),
            ("symmetry", (!self.symmetries.is_empty()).into()),
            ("reduced", self.reduction.is_some().into()),
            ("fingerprint_bits", self.fingerprint_bits.into()),
            (INITIAL, format!("{:032x}", initial.as_number()).into()),
        ];
        let identity = Identity::new("highwater-checkpoint/7", self.model, &self.bounds, &others);
        identity.rebuilding_states()
    }
}

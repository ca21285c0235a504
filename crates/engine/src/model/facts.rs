//! Facts about a type of model that do not depend on its configuration, as plain data for `AnyModel`.

use crate::model::{Class, Identity, Model, Operation};
use crate::panel::Legend;

/// Facts about a type of model.
#[derive(Clone, Copy, Debug)]
pub struct Facts {
    /// Names of the kinds of operations, by number.
    pub kinds: &'static [&'static str],
    /// A sentence about each kind of operation; may be empty.
    pub statements: &'static [&'static str],
    /// Names of the classes of operations, by number.
    pub classes: &'static [&'static str],
    /// The description of a class that is not a kind of operation.
    pub describe_class: fn(Class) -> &'static str,
    /// Names of the branches of the protocol, by number.
    pub branches: &'static [&'static str],
    /// The default bounds of an exploration.
    pub usual_bounds: &'static str,
    /// Names of the symbols in its pictures.
    pub legend: Legend,
    /// [`Model::REFUSAL_CHANGES_STATE`].
    pub refusal_changes_state: bool,
    /// [`Identity::IS_COMPLETE`] of its states.
    pub identity_is_complete: bool,
}

impl Facts {
    /// The facts about the model `M`.
    pub fn of<M: Model>() -> Self {
        Self::with_kinds::<M>(M::Operation::kinds())
    }

    /// The facts, given the kinds of operations, so that serde need not list them.
    pub fn with_kinds<M: Model>(kinds: &'static [&'static str]) -> Self {
        Self {
            kinds,
            statements: M::Operation::statements(),
            classes: M::classes(),
            describe_class: M::describe_class,
            branches: M::branches(),
            usual_bounds: M::usual_bounds(),
            legend: M::legend(),
            refusal_changes_state: M::REFUSAL_CHANGES_STATE,
            identity_is_complete: <M::State as Identity>::IS_COMPLETE,
        }
    }
}

/// Facts about the runs of a type of model, besides its operations.
#[derive(Clone, Copy, Debug)]
pub struct RunFacts {
    /// Whether a run has a second phase.
    pub has_second_phase: bool,
    /// Names of the two phases.
    pub phases: [&'static str; 2],
    /// JSON paths of the counters at the end of a run.
    pub counted: &'static [&'static str],
}

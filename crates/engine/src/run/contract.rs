//! Checks the requirements that every engine has on a model. If a model breaks one, no verdict about it can be trusted.

use crate::audit::same_identity;
use crate::model::{Checked, Identity, Words};
use crate::run::{Run, Scenario};
use highwater_types::Selection;
use serde::{Deserialize, Serialize};
use std::fmt;

/// A requirement that a model breaks.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub struct Breach {
    /// The broken requirement.
    pub promise: Promise,
    /// The number of the operation after which it shows, from 1; 0 is the initial state.
    pub operation: usize,
}

/// A requirement on every model.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub enum Promise {
    /// Two runs of the same operations are the same.
    IsDeterministic,
    /// An operation that is refused changes nothing.
    RefusalChangesNothing,
    /// States have the same identity if and only if they are equal.
    IdentityIsEquality,
}

impl fmt::Display for Breach {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let operation = self.operation;
        match self.promise {
            Promise::IsDeterministic => {
                write!(
                    f,
                    "two runs of it differ after operation {operation}: the model is not deterministic"
                )
            }
            Promise::RefusalChangesNothing => {
                write!(f, "operation {operation} is refused and changes the state all the same")
            }
            Promise::IdentityIsEquality => write!(
                f,
                "the states before and after operation {operation} are equal by Eq and differ by Hash, or \
                 the other way round"
            ),
        }
    }
}

/// Runs a scenario twice, side by side. Returns the first broken requirement.
pub fn first_breach<M: Checked>(scenario: &Scenario<M>, selection: Selection) -> Option<Breach> {
    let refusal_changes_state = scenario.model.facts().refusal_changes_state;
    let new = || Run::of(scenario, selection);
    let (mut one, mut two) = (new(), new());
    let breach = |promise, operation| Some(Breach { promise, operation });
    if one.fingerprint() != two.fingerprint() {
        return breach(Promise::IsDeterministic, 0);
    }
    for (operation, number) in scenario.operations.iter().zip(1..) {
        let before = one.state().clone();
        let outcomes = (one.apply(operation), two.apply(operation));
        if outcomes.0 != outcomes.1 || one.fingerprint() != two.fingerprint() {
            return breach(Promise::IsDeterministic, number);
        }
        let is_known = same_identity(&scenario.model, &before, one.state(), &mut Words::default());
        let is_equal = before.equals(one.state());
        if is_equal.is_some_and(|is_equal| is_equal != is_known) {
            return breach(Promise::IdentityIsEquality, number);
        }
        if outcomes.0.is_refused() && !refusal_changes_state && !is_known {
            return breach(Promise::RefusalChangesNothing, number);
        }
        if one.is_halted() {
            return None;
        }
    }
    one.finish();
    two.finish();
    if one.fingerprint() != two.fingerprint() || one.failures() != two.failures() {
        return breach(Promise::IsDeterministic, scenario.operations.len());
    }
    None
}

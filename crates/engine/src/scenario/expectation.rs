//! The expected result of a scenario.

use crate::run::{Failure, NO_PANIC, Phase, Verdict};
use highwater_base::verdict::{CLEAN, VIOLATED};
use highwater_types::{PropertyId, Selection};
use serde_json::{Value, json};

/// The kind of a violation that a program's node has reported.
const REPORTED: &str = "reported";

/// The expected result of a scenario.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Expectation {
    /// No property is violated.
    Clean,
    /// This property is violated, first at this operation.
    Violated {
        /// The property.
        property: PropertyId,
        /// The number of the violating operation, from 1 (0 if the initial state violates); in a later phase, the total
        /// number of operations.
        operation: usize,
        /// The phase of the violation.
        phase: Phase,
    },
}

/// The sequence of a search that found a scenario.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Found {
    /// The search's seed.
    pub seed: u64,
    /// The number of the sequence, from 0.
    pub sequence: u64,
}

impl Found {
    /// Its JSON, as in scenario files.
    pub(super) fn to_json(self) -> Value {
        json!({"seed": self.seed, "sequence": self.sequence})
    }
}

impl Expectation {
    /// The expectation for a scenario with this failure.
    pub fn of(failure: &Failure) -> Self {
        Self::Violated {
            property: failure.property(),
            operation: failure.operation,
            phase: failure.phase,
        }
    }

    /// In words.
    pub fn in_words(self) -> String {
        match self {
            Self::Clean => "no invariant is violated".into(),
            Self::Violated { property, operation, phase } => {
                format!("{} is violated {}", property.name(), phase.place_in_words(operation))
            }
        }
    }

    /// Those of the `checked` properties under which the expected violation can occur.
    #[doc(hidden)]
    pub fn shown_by(self, checked: Selection) -> Selection {
        match self {
            Self::Violated { property, .. } if property != NO_PANIC => Selection::only(property),
            Self::Violated { .. } | Self::Clean => checked,
        }
    }

    /// Whether a violation of this kind can be the expected one. A program may have turned an assertion into an
    /// invariant of its own.
    #[doc(hidden)]
    pub fn is_about(self, violated: PropertyId, kind: &str) -> bool {
        let Self::Violated { property, .. } = self else { return false };
        property == violated || (property == NO_PANIC && kind == REPORTED)
    }

    /// The failure of the expected property, or the one that has taken its place at the same step.
    #[doc(hidden)]
    pub fn failure_in(self, verdict: &Verdict) -> Option<&Failure> {
        let Self::Violated { property, operation, phase } = self else { return None };
        verdict.failure_of(property).or_else(|| {
            verdict.failures.iter().find(|it| {
                (it.operation, it.phase) == (operation, phase)
                    && self.is_about(it.property(), it.violation.evidence.kind())
            })
        })
    }

    /// Whether a run ended as expected; `None` if the expected property was not checked, or not completely. If a
    /// violation is expected, others may occur too.
    pub fn judge(self, verdict: &Verdict) -> Option<bool> {
        match self {
            Self::Clean if !verdict.failures.is_empty() => Some(false),
            Self::Clean => verdict.is_clean().then_some(true),
            Self::Violated { property, operation, phase } => {
                if let Some(failure) = self.failure_in(verdict) {
                    return Some((failure.operation, failure.phase) == (operation, phase));
                }
                // A limit may have ended the run before the expected violation: then the result is unknown.
                let was_decided =
                    verdict.checked.contains(property) && !verdict.undecided.contains(property);
                was_decided.then_some(false)
            }
        }
    }

    /// The JSON of an expectation, as in scenario files.
    pub fn to_json(self) -> Value {
        match self {
            Self::Clean => json!({"verdict": CLEAN}),
            Self::Violated { property, operation, phase } => {
                let mut json = json!({
                    "verdict": VIOLATED,
                    "invariant": property.name(),
                    "operation": operation,
                });
                if phase != Phase::Operations {
                    json["phase"] = phase.name().into();
                }
                json
            }
        }
    }
}

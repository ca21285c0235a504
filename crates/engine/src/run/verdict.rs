//! The result of a run: violations with their positions, and the checked properties.

use crate::result::{self, Cause, CheckResult};
use highwater_types::{PROPERTIES_MAX, PropertyId, Selection, Violation};

/// A part of a run.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Phase {
    /// While the scenario's operations were applied.
    Operations,
    /// After the last operation, until the model was idle.
    Quiescence,
    /// After that, when faults had stopped.
    Recovery,
}

impl Phase {
    /// All phases, in order.
    pub const ALL: [Self; 3] = [Self::Operations, Self::Quiescence, Self::Recovery];

    /// Its name in files.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Operations => "operations",
            Self::Quiescence => "quiescence",
            Self::Recovery => "recovery",
        }
    }

    /// The phase of that name.
    pub fn from_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|phase| phase.name() == name)
    }

    /// Describes a position in words.
    pub fn place_in_words(self, operation: usize) -> String {
        let after = match operation {
            0 => "in the initial state".into(),
            operation => format!("after operation {operation}"),
        };
        match self {
            Self::Operations if operation > 0 => format!("at operation {operation}"),
            Self::Operations => after,
            Self::Quiescence => format!("in the quiescence check {after}"),
            Self::Recovery => format!("in the recovery check {after}"),
        }
    }
}

/// A violation and its position.
#[derive(Clone, PartialEq, Debug)]
pub struct Failure {
    /// The violated property, and what shows the violation.
    pub violation: Violation,
    /// The number of the violating operation, from 1; 0 if the initial state violates. In a later phase, the number of
    /// all operations.
    pub operation: usize,
    /// The phase of the violation.
    pub phase: Phase,
}

impl Failure {
    /// The violated property.
    pub fn property(&self) -> PropertyId {
        self.violation.property
    }
}

/// The result of a run.
#[derive(Clone, PartialEq, Debug)]
#[non_exhaustive]
pub struct Verdict {
    /// The first violation of each violated property, in the order in which they showed.
    pub failures: Vec<Failure>,
    /// Number of applied operations. If a limit ended the run, the scenario can have more.
    pub operations: usize,
    /// How often the premise of each property held, by the property's number.
    pub tested: [u64; PROPERTIES_MAX],
    /// The checked properties.
    pub checked: Selection,
    /// Checked properties that could not be decided.
    pub undecided: Selection,
    /// The limit of the model that ended the run early, for example in a message storm; `None` if no limit did.
    pub halted: Option<&'static str>,
}

impl Verdict {
    /// Whether at least one property was checked, all of them completely, and all hold.
    pub fn is_clean(&self) -> bool {
        self.result().verdict() == result::Verdict::Clean
    }

    /// `violated`, `clean` or `undecided`.
    pub fn in_a_word(&self) -> &'static str {
        self.result().verdict().word()
    }

    /// The run as a check of its own. One run need not meet the premise of a property to test it.
    #[doc(hidden)]
    pub fn result(&self) -> CheckResult {
        let halted =
            self.halted.map(|limit| Cause::Limit.gap("the rest of the run").because(limit));
        let given_up = (!self.undecided.is_empty()).then(|| Cause::Limit.gap("a checker gave up"));
        CheckResult {
            findings: self.failures.len(),
            tested: self.checked.bits().count_ones() as usize,
            gaps: halted.into_iter().chain(given_up).collect(),
            ..CheckResult::default()
        }
    }

    /// The violation of `property`, if it is violated.
    pub fn failure_of(&self, property: PropertyId) -> Option<&Failure> {
        self.failures.iter().find(|failure| failure.property() == property)
    }
}

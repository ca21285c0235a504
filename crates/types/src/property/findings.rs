//! Results of checks.

use crate::Evidence;
use crate::property::{PROPERTIES_MAX, PropertyId, Selection};

/// A violated property, and what shows the violation.
#[derive(Clone, Debug, PartialEq)]
pub struct Violation {
    /// The violated property.
    pub property: PropertyId,
    /// What shows the violation.
    pub evidence: Evidence,
}

/// The results so far. They are separate from ghost state, so that an exploration counts each result once, not once per
/// state.
#[derive(Clone, Debug, PartialEq)]
pub struct Findings {
    /// For each property, by number, how often its premise was satisfied.
    pub tested: [u64; PROPERTIES_MAX],
    /// The first violation of each violated property, in the order of discovery.
    pub violations: Vec<Violation>,
    /// Properties without a result, because a limit of their checker was reached.
    pub undecided: Selection,
}

/// Initial capacity for violations, so that most runs need no further allocation.
const VIOLATIONS_USUAL: usize = 4;

impl Default for Findings {
    fn default() -> Self {
        Self {
            tested: [0; PROPERTIES_MAX],
            violations: Vec::with_capacity(VIOLATIONS_USUAL),
            undecided: Selection::NONE,
        }
    }
}

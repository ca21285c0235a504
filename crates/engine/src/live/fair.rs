//! Fairness: an operation that stays possible eventually happens.

use crate::model::Model;
use std::fmt;

/// The strength of a fairness condition.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Strength {
    /// An operation that stays possible eventually happens.
    Weak,
    /// An operation that becomes possible again and again eventually happens.
    Strong,
}

/// Selects operations.
type Selector<M> = Box<dyn Fn(&<M as Model>::Operation) -> bool + Send + Sync>;

/// A fairness condition: one of the selected operations eventually happens. As in TLA+, operations that change nothing
/// do not count, neither as possible nor as happening.
pub struct Fairness<M: Model> {
    /// Its name.
    pub name: String,
    /// Its strength.
    pub strength: Strength,
    /// Selects its operations.
    pub is_meant: Selector<M>,
}

impl<M: Model> fmt::Debug for Fairness<M> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?} fairness of {}", self.strength, self.name)
    }
}

/// Weak fairness of the operations that `is_meant` selects, taken together.
pub fn weakly<M: Model>(
    name: impl Into<String>,
    is_meant: impl Fn(&M::Operation) -> bool + Send + Sync + 'static,
) -> Fairness<M> {
    Fairness { name: name.into(), strength: Strength::Weak, is_meant: Box::new(is_meant) }
}

/// Strong fairness of the operations that `is_meant` selects, taken together.
pub fn strongly<M: Model>(
    name: impl Into<String>,
    is_meant: impl Fn(&M::Operation) -> bool + Send + Sync + 'static,
) -> Fairness<M> {
    Fairness { strength: Strength::Strong, ..weakly(name, is_meant) }
}

//! The verdict on one object, and the limits of the search for it.

use crate::operation::Operation;

/// Limits of the search.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Limits {
    /// Maximum number of possible states that the search for one object tries when an operation returns. In total, it
    /// tries at most 100 times as many, or 1,000 per operation if that is more.
    pub configurations_max: usize,
}

impl Default for Limits {
    fn default() -> Self {
        Self { configurations_max: 1_000_000 }
    }
}

/// The verdict on the history of one object.
#[derive(Clone, PartialEq, Debug)]
pub enum Verdict {
    /// All operations have a possible order.
    Linearizable,
    /// The operations that returned before this one can be ordered, but no valid order includes this one.
    Violated {
        /// The operation.
        operation: Box<Operation>,
        /// The possible contents of the object when the operation returned, according to the other operations.
        could_be: Vec<String>,
        /// The longest possible order of the other operations, by their lines. It includes all that returned before
        /// this one. Operations without visible effect are omitted.
        order: Vec<(usize, usize)>,
    },
    /// The check was incomplete, for this reason.
    Undecided(&'static str),
}

/// The reason for an undecided verdict if memory does not suffice.
pub(super) const NO_MEMORY: &str = "not enough memory";

//! Outcome of an operation.

/// The outcome of applying an operation.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Outcome<A = ()> {
    /// The operation was applied, with this answer.
    Applied(A),
    /// The operation is disabled in that state, for this reason.
    Refused(&'static str),
    /// The operation was applied, and this limit of the model ends the run. Later behaviour is unknown, so the verdict
    /// cannot be clean.
    Halted(&'static str),
}

impl<A> Outcome<A> {
    /// Whether the operation is refused.
    #[inline]
    pub const fn is_refused(&self) -> bool {
        matches!(self, Self::Refused(_))
    }

    /// Whether a limit ends the run.
    #[inline]
    pub const fn is_halted(&self) -> bool {
        matches!(self, Self::Halted(_))
    }
}

/// The default text of an answer.
pub(super) const DONE: &str = "done";

/// The text of an answer, unless it is empty or the default: reports omit those.
#[doc(hidden)]
pub fn notable_answer(answer: &str) -> Option<&str> {
    (!matches!(answer, "" | DONE)).then_some(answer)
}

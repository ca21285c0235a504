//! The position that a model has reached in a trace.

/// Describes how a step contradicts a trace.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Miss {
    /// Number of nodes at which step and trace agree.
    pub fits: usize,
    /// Number of nodes at which they differ.
    pub others: usize,
}

impl Miss {
    /// The step contradicts the trace everywhere.
    pub(crate) const ALL: Self = Self { fits: 0, others: 1 };
}

/// The lines of a trace that a model's steps explain.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Position {
    /// The index of the first unexplained line.
    pub next: usize,
    /// Number of explained lines among the next few after the first unexplained one.
    pub ahead: usize,
    /// For each node, the number of its explained lines and its known high watermark; empty if all lines are ordered.
    pub lanes: Vec<(u32, u32)>,
}

impl Position {
    /// Number of explained lines.
    pub(crate) const fn progress(&self) -> usize {
        self.next + self.ahead
    }
}

//! The verdicts that public types and JSON hold as texts. Programs compare them, so they never change.

/// Checking was complete, and found no violation.
pub const CLEAN: &str = "clean";
/// A property is violated.
pub const VIOLATED: &str = "violated";
/// Checking found no violation, but was incomplete.
pub const UNDECIDED: &str = "undecided";
/// Two runs of the same operations differ.
pub const NONDETERMINISTIC: &str = "nondeterministic";

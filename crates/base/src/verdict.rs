//! The one rule for a clean verdict, and the words of verdicts. Programs compare these words, so they never change.

/// Checking was complete, and found no violation.
pub const CLEAN: &str = "clean";
/// A property is violated.
pub const VIOLATED: &str = "violated";
/// Checking found no violation, but was incomplete.
pub const UNDECIDED: &str = "undecided";
/// Two runs of the same operations differ.
pub const NONDETERMINISTIC: &str = "nondeterministic";

/// What a check of a model or of a real system has shown.
#[derive(Clone, Copy, Debug, Default)]
pub struct Evidence {
    /// Whether a requirement is violated.
    pub is_violated: bool,
    /// Whether something is missing that could show a violation, such as a replica, a last read, or time to search.
    pub is_incomplete: bool,
    /// Number of things that could have been wrong: tested properties, or acknowledged records that were seen again.
    pub seen: usize,
}

impl Evidence {
    /// Whether nothing is wrong, nothing is missing, and something could have been wrong.
    pub const fn is_clean(self) -> bool {
        !self.is_violated && !self.is_incomplete && self.seen > 0
    }

    /// `clean`, `violated`, `undecided` if something is missing, or `nothing tested`.
    pub const fn verdict(self) -> &'static str {
        match () {
            () if self.is_clean() => CLEAN,
            () if self.is_violated => VIOLATED,
            () if self.is_incomplete => UNDECIDED,
            () => "nothing tested",
        }
    }
}

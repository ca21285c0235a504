//! Describes the targets in the crate `fuzz/`, for nightly runs.

/// A target of the fuzz crate.
#[derive(Clone, Copy, Debug)]
pub struct FuzzTarget {
    /// The name of the fuzz target.
    pub name: &'static str,
    /// The target's share of the fuzzing time, in quarters of the total.
    pub quarters: u32,
    /// The folder of the target's seeds, in the corpus folder.
    pub seeds: &'static str,
    /// Whether the target's inputs are operations of the model.
    pub takes_operations: bool,
}

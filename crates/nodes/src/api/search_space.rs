//! What the engines may vary in a model of nodes.

use std::ops::RangeInclusive;

/// The freedom of searches, fuzzers and explorations. It changes neither a run nor its checks.
#[derive(Clone, Debug)]
pub(crate) struct SearchSpace {
    /// The smallest number of nodes that a search draws.
    pub fewest: Option<usize>,
    /// Number of seeds that a search draws from; 0 if the nodes take none.
    pub seeds: u32,
    /// The number of steps in a run of `search`.
    pub lengths: RangeInclusive<u32>,
    /// [`Nodes::with_warm_start`](crate::Nodes::with_warm_start).
    pub has_warm_start: bool,
    /// Whether a fuzz input draws its parameters.
    pub fuzzes_parameters: bool,
    /// [`Nodes::symmetric`](crate::Nodes::symmetric).
    pub renames_nodes: bool,
    /// [`Nodes::proved_nightly`](crate::Nodes::proved_nightly).
    pub is_proved_nightly: bool,
}

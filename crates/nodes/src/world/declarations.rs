//! Nodes in another process declare at run time what a Rust node declares in constants.

use crate::Action;
use crate::interface::call::Call;
use std::any::Any;
use std::ops::RangeInclusive;

/// The declarations of nodes in another process.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Hosted {
    /// [`Node::ACTIONS`](crate::Node::ACTIONS) and [`Node::CHOOSES`](crate::Node::CHOOSES), of the replicas and of
    /// the controller.
    pub roles: [(&'static [Action], bool); 2],
    /// Whether equal states have equal hashes.
    pub reports_state: bool,
    /// Whether they would in an exploration.
    pub can_report_state: bool,
    /// Whether tentative runs rebuild the nodes from their states, and so know a step in a state that repeats.
    pub can_rebuild: bool,
    /// Number of seeds that a search draws from.
    pub seeds: u32,
    /// Values of parameters, by their names in files. Each run of a search has one entry, if there are any.
    pub draws: Vec<Draw>,
    /// [`Node::LENGTHS`](crate::Node::LENGTHS).
    pub lengths: Option<RangeInclusive<u32>>,
    /// [`LogNode::EPOCH`](crate::LogNode::EPOCH).
    pub epoch: Option<&'static str>,
    /// The program's word for the controller epoch.
    pub controller_epoch: Option<&'static str>,
    /// Whether a message's epoch 0 may mean "no epoch". It is then ignored until that kind of message has had another.
    pub is_zero_ambiguous: bool,
    /// The Rust calls in hints, each with its replacement.
    pub wording: &'static [(Call, &'static str)],
    /// Whether a running node ignores a change of its rules.
    pub keeps_rules: bool,
    /// The coverage features of a node's last step, as digests.
    pub features: Option<Features>,
    /// The features that reports count as coverage goals, each with its name; at most 64.
    pub situations: Vec<(u64, &'static str)>,
    /// The invariants that the nodes check themselves: names and statements.
    pub invariants: Vec<(&'static str, &'static str)>,
    /// The names of the faults that the nodes cannot simulate, each with the reason.
    pub refused_faults: Vec<(&'static str, &'static str)>,
    /// The names of the faults that do not reach the nodes' code, and so never count as tested.
    pub untested_faults: Vec<&'static str>,
    /// Whether the nodes ask for their own assertions alone, which makes `no-panic` a default.
    pub only_assertions: bool,
    /// Whether reports count offsets from 0.
    pub counts_from_zero: bool,
    /// Whether a search should draw few liveness tests of `responsive`, because each takes long.
    pub has_few_cases: bool,
    /// Returns why a clean verdict would not hold for what the nodes have done so far, if it would not.
    pub doubt: Option<fn() -> Option<String>>,
}

pub(crate) type Draw = serde_json::Map<String, serde_json::Value>;

type Features = fn(&dyn Any) -> &[u64];

/// The empty declarations, for nodes in Rust.
pub(crate) static NOT_HOSTED: std::sync::LazyLock<Hosted> =
    std::sync::LazyLock::new(Hosted::default);

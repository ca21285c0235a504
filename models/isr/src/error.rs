//! Reasons for refusing a request to the partition.

use crate::Partition;
use highwater_invariants::{AckLevel, NodeId, ReadLevel};
use highwater_ticks::{Fault, FaultKind, ack_level, read_level};
use std::fmt;

/// One error per row: its node or other value, its kind in the reference simulator, a short description, its message.
macro_rules! errors {
    ($(#[$doc:meta] $name:ident $(of $node:ident: $N:ident)? $(($value:ident: $type:ty))?
        => $kind:ident, $short:expr, $($message:expr),+;)*) => {
        /// Why an operation was refused (PROTOCOL.md section 8). `N` identifies a node: by id internally, by name in the
        /// API. A failed operation may have taken effect in part, as PROTOCOL.md says.
        #[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
        pub enum IsrError<N = String> { $(#[$doc] $name $(($N))? $(($type))?,)* }

        impl<N: fmt::Display> fmt::Display for IsrError<N> {
            #[allow(unused_variables, reason = "not every message names its node")]
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                match self { $(Self::$name $(($node))? $(($value))? => write!(f, $($message),+),)* }
            }
        }

        impl<N> IsrError<N> {
            /// Converts the node's identifier.
            pub fn map_node<M>(self, name: impl FnOnce(N) -> M) -> IsrError<M> {
                match self { $(Self::$name $(($node))? $(($value))? => IsrError::$name $((name($node)))? $(($value))?,)* }
            }

            pub(super) const fn in_short(&self) -> (FaultKind, &'static str) {
                match self { $(Self::$name { .. } => (FaultKind::$kind, $short),)* }
            }
        }
    };
}

errors! {
    /// No node has this name.
    UnknownNode of node: N => Unknown, "unknown node", "unknown node: {node}";
    /// The operation needs a node that is up.
    NodeCrashed of node: N => Impossible, "node is crashed", "node is crashed: {node}";
    /// Only an ISR member can be elected.
    NotInIsr of node: N => Impossible, "not an ISR member", "controller may elect only an ISR member";
    /// The node is already the leader.
    AlreadyLeader of node: N => Nonsense, "already leader", "node is already leader: {node}";
    /// Only a node that is down can be restarted.
    AlreadyRunning of node: N => Nonsense, "already running", "node already running: {node}";
    /// The leader is never slow: it replicates to itself.
    LeaderCannotBeSlow => Nonsense, "the leader cannot be slow", "the leader cannot be marked as a slow replica";
    /// Reads at this level go to the leader; a node cannot be named.
    NodeNotAccepted(level: ReadLevel) => Nonsense, "read does not accept a node",
        "{} read does not accept an explicit node", read_level(*level).to_lowercase();
    /// The leader cannot prove that its answer would include all committed data.
    NoCommittedLease => Impossible, "no committed high watermark lease",
        "leader has no committed high watermark lease";
    /// The node is not the leader, or its lease has expired.
    LeaseExpiredOrFenced => Impossible, "lease expired or fenced", "leader lease expired or node was fenced";
    /// Messages are still in flight after the maximum number of ticks.
    DidNotBecomeIdle => Impossible, Partition::NOT_IDLE, "ISR group did not become idle";
    /// ISR replication supports only `LEADER` and `ALL_ISR`.
    UnsupportedAck(level: AckLevel) => Unsupported, "unsupported ack level",
        "ISR does not support AckLevel.{}", ack_level(*level);
    /// The leader lost entries in a crash and must not act before the controller has replaced it.
    LeaderFenced of node: N => Impossible, "leader is fenced", "leader lost entries and is fenced: {node}";
    /// No message in flight has this position in the order of arrival.
    NoSuchMessage(number: usize) => Impossible, "no such message in flight", "no message in flight has number {number}";
    /// A link connects two different nodes.
    NoLinkToItself of node: N => Impossible, "no link to itself", "a link needs two different nodes: {node}";
    /// The messages in flight exceed the run's budget.
    OverMessageBudget => Impossible, Partition::OVER_MESSAGE_BUDGET,
        "more messages are in flight than the budget allows";
    /// More distinct keys or values than a partition supports (65,534 of each).
    TooManyNames => Impossible, "too many names",
        "more distinct keys or values than the 65534 that a partition can hold";
}

impl<N: fmt::Debug + fmt::Display> std::error::Error for IsrError<N> {}

/// The result of an internal request; its errors identify nodes by id.
pub(crate) type Granted<T> = Result<T, IsrError<NodeId>>;

/// Converts to the reference simulator's error type.
impl From<IsrError> for Fault {
    fn from(error: IsrError) -> Self {
        error.in_short().0.says(error)
    }
}

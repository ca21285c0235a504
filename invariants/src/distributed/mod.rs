//! What nodes and traces need beyond a [`View`] and its events. They translate what they see into these types, and the
//! files of the invariants judge it.
//!
//! The crate `highwater` does not export this module, so it may change in any release.

mod commits;
pub mod files;
mod unsure;
mod values;
pub mod weak_reads;

pub use crate::properties::acked_durability::acknowledged_on_no_node;
pub use crate::properties::committed_prefix_agreement::distributed::{Snapshot, lacking};
pub(crate) use crate::properties::hw_monotonicity::excuses::Excuses;
pub use crate::properties::linearizable_read_below_hw::Read;
pub use crate::properties::stale_epoch_rejection::arrivals::Receiver;
pub use crate::properties::stale_epoch_rejection::files::MAY_NOT_HAVE_HEARD;
pub use crate::properties::stale_epoch_rejection::further::{
    Decision, Decisions, Delivery, Epochs, Known, Sighting, Turn,
};
pub use commits::{Commits, Tracking, Voters};
pub use unsure::{Place, Unsure};
pub use values::Values;

use crate::properties::{
    CommittedPrefixAgreement, MinInsyncAdmission, committed_prefix_agreement, min_insync_admission,
};
use crate::vocabulary::commit::Demand;
use crate::vocabulary::{Entry, NodeId, Offset, View};
use crate::{Checker, Findings, Selection};

/// The invariants that a [`Checker`] checks on nodes.
pub const OF_NODES: Selection = crate::properties::OF_NODES;

/// How a view comes about. It decides what a node can be blamed for.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Sight {
    /// A model in which every node knows the leader and its epoch, and answers at once.
    Whole,
    /// The views of nodes that know each other only by messages.
    Nodes,
    /// The lines that such nodes have logged. They also name the leader of a message, and the end of a read.
    Trace,
}

/// Something that a replica has shown, and that no [`Event`](crate::Event) says.
#[derive(Clone, Copy, Debug)]
pub enum Seen {
    /// A log begins with a snapshot.
    Snapshot(Snapshot),
    /// The leader's ISR, the logs or the HW have changed.
    Isr,
    /// A leader has appended a client's value.
    Append {
        /// The leader.
        node: NodeId,
        /// The offset of the entry.
        offset: Offset,
        /// The entry.
        entry: Entry,
        /// What the leader demanded before and after its step.
        demands: [Demand; 2],
    },
    /// A node has refused a write in a step after which its log has the value.
    RefusedEntry {
        /// The node.
        node: NodeId,
        /// The length of its log before and after the step.
        lengths: [usize; 2],
    },
    /// A node that counts votes may have advanced the HW.
    Votes {
        /// The node.
        node: NodeId,
        /// The HW before its step.
        from: Offset,
        /// Its voters.
        voters: Voters,
    },
    /// A write may have been refused or committed.
    Outcomes,
}

impl Seen {
    /// Passes this to the invariants. `view` shows the partition.
    #[inline]
    pub fn check<V: View>(self, checker: &mut Checker, view: &V, findings: &mut Findings) {
        if let Some(evidence) =
            committed_prefix_agreement::distributed::check_seen(self, checker.ledger(), view)
        {
            checker.report(CommittedPrefixAgreement::ID, evidence, findings);
        }
        if let Some(evidence) = min_insync_admission::distributed::check_seen(self, view) {
            checker.report(MinInsyncAdmission::ID, evidence, findings);
        }
    }
}

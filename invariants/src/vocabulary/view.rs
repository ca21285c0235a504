//! The partition as a checker sees it.

use crate::distributed::{Commits, Receiver, Sight};
use crate::vocabulary::commit::WeakCommits;
use crate::vocabulary::{Entry, LeaderEpoch, NodeId, NodeSet, Offset, Table, entry_at};

/// A node's own belief about the partition.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Belief {
    /// Whether the node believes that it is the leader.
    pub leads: bool,
    /// The in-sync replica set.
    pub isr: NodeSet,
    /// The offset of the last committed entry.
    pub high_watermark: Offset,
}

/// Read-only access to a replicated partition.
///
/// Durable images and key-value data are `None` by default. Invariants about them are then not tested.
pub trait View {
    /// Whether the nodes learn of each other only by messages, and the view is put together from what each one knows.
    /// Then no node can be blamed for an election or a crash that it has not heard of, and a read takes time. The ISR
    /// is empty in a protocol of majorities, and `min.insync.replicas` is the size of its quorum.
    const IS_DISTRIBUTED: bool = false;

    /// All nodes of the configuration.
    fn nodes(&self) -> NodeSet;
    /// Nodes that are up.
    fn alive(&self) -> NodeSet;
    /// The controller's leader, if it has one; it may be down.
    fn leader(&self) -> Option<NodeId>;
    /// The current leader epoch.
    fn leader_epoch(&self) -> LeaderEpoch;
    /// The in-sync replica set.
    fn isr(&self) -> NodeSet;
    /// The configured `min.insync.replicas`.
    fn min_insync_replicas(&self) -> usize;
    /// The offset of the last committed entry.
    fn high_watermark(&self) -> Offset;
    /// The log of `node`; the entry at offset *i* is element *i - 1*.
    fn log(&self, node: NodeId) -> &[Entry];
    /// The offset up to which `node` has applied committed entries.
    fn applied_high_watermark(&self, node: NodeId) -> Offset;
    /// The part of the log that `node` would keep after losing all unsynced data.
    fn durable(&self, _node: NodeId) -> Option<&[Entry]> {
        None
    }
    /// The key-value data of `node` after its whole log, as the node stores them.
    fn data(&self, _node: NodeId) -> Option<&Table> {
        None
    }
    /// The key-value data of `node` at its applied high watermark, as the node stores them.
    fn committed_data(&self, _node: NodeId) -> Option<&Table> {
        None
    }

    /// The node's own belief, if it can differ from the controller's state. `None` if the model has no such beliefs.
    fn belief(&self, node: NodeId) -> Option<Belief> {
        let _ = node;
        None
    }

    /// The latest epoch that `node` knows of. It differs from the current one only in a distributed view.
    #[inline]
    fn known_epoch(&self, node: NodeId) -> LeaderEpoch {
        let _ = node;
        self.leader_epoch()
    }

    /// The HW that a node claims. In a distributed view it may lie beyond the node's log, unlike the applied one.
    fn claimed_high_watermark(&self, node: NodeId) -> Offset {
        self.applied_high_watermark(node)
    }

    /// The nodes that must get all committed entries once faults have stopped.
    fn catching_up(&self) -> NodeSet {
        self.nodes()
    }

    /// Those of [`View::catching_up`] that need not join the ISR.
    fn learners(&self) -> NodeSet {
        NodeSet::EMPTY
    }

    /// In a distributed view, the nodes that have lost entries in a crash.
    fn lossy(&self) -> NodeSet {
        NodeSet::EMPTY
    }

    /// Whether `node` has this entry, or may have confirmed it and then lost it in a crash. No other node can know of
    /// such a loss.
    #[inline]
    fn has_had(&self, node: NodeId, offset: Offset, entry: Entry) -> bool {
        entry_at(self.log(node), offset) == Some(entry)
            || self.lossy().contains(node)
            || self.commits().is_some_and(|it| it.has_lost(node, offset, entry))
    }

    /// The commits with too few copies, if answers can be late. `None` if a write is answered as it is committed.
    #[doc(hidden)]
    #[inline]
    fn weak_commits(&self) -> Option<&WeakCommits> {
        self.commits().map(Commits::weak)
    }

    /// The tracker of commits, in the views of nodes and traces.
    #[doc(hidden)]
    #[inline]
    fn commits(&self) -> Option<&Commits> {
        None
    }

    /// How this view comes about.
    #[doc(hidden)]
    #[inline]
    fn sight(&self) -> Sight {
        if Self::IS_DISTRIBUTED { Sight::Nodes } else { Sight::Whole }
    }

    /// Whether an entry has the epoch in which it was written.
    #[inline]
    fn has_entry_epochs(&self) -> bool {
        true
    }

    /// Whether `node` keeps a log, unlike a proxy or a witness.
    #[doc(hidden)]
    #[inline]
    fn keeps_log(&self, _node: NodeId) -> bool {
        true
    }

    /// All that a message could change at `node`.
    #[doc(hidden)]
    fn receiver(&self, node: NodeId) -> Receiver {
        Receiver::of(self, node)
    }

    /// In a distributed view, the number of committed entries that [`View::catching_up`] must get.
    fn catch_up_target(&self) -> usize {
        usize::MAX
    }

    /// A node whose log has the committed entries: the live leader or, if there is none, a live ISR member whose log is
    /// long enough.
    fn witness(&self) -> Option<NodeId> {
        let reaches = |&member: &NodeId| self.log_end_offset(member) >= self.high_watermark();
        self.live_leader().or_else(|| self.live_isr().iter().find(reaches))
    }

    /// The entry of `node` at `offset`, if it has one. A model that packs its logs returns empty ones from
    /// [`View::log`], and implements this method instead.
    #[inline]
    fn entry(&self, node: NodeId, offset: Offset) -> Option<Entry> {
        entry_at(self.log(node), offset)
    }

    /// Whether both logs reach `end`, and have the same entries up to there.
    #[inline]
    fn agree_through(&self, one: NodeId, other: NodeId, end: Offset) -> bool {
        let through = |node| self.log(node).get(..end.entries());
        through(one).is_some_and(|entries| through(other) == Some(entries))
    }

    /// A number that changes whenever anything in this view does. If `None`, everything is compared each time.
    fn revision(&self) -> Option<u64> {
        None
    }

    /// A number that changes whenever this view changes for `node`.
    fn node_revision(&self, node: NodeId) -> Option<u64> {
        let _ = node;
        None
    }

    /// Whether the durable image of `node` is known to be a prefix of its log, so that no comparison is needed.
    fn is_surely_durable(&self, node: NodeId) -> bool {
        let _ = node;
        false
    }

    /// A number that changes whenever the log of `node` changes other than by growing. If `None`, the whole log is
    /// compared.
    fn log_rewrites(&self, node: NodeId) -> Option<u64> {
        let _ = node;
        None
    }

    /// The log end offset of `node`.
    #[inline]
    fn log_end_offset(&self, node: NodeId) -> Offset {
        Offset(self.log(node).len() as u32)
    }

    /// The leader, if there is one and it is up.
    #[inline]
    fn live_leader(&self) -> Option<NodeId> {
        self.leader().filter(|&leader| self.alive().contains(leader))
    }

    /// ISR members that are up.
    #[inline]
    fn live_isr(&self) -> NodeSet {
        self.isr().and(self.alive())
    }
}

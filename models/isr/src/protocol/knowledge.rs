//! How far the logs of nodes agree, and which high watermark each node knows.
//!
//! Two logs with an entry of the same epoch at the same offset agree up to there (log matching, as in Raft): an epoch
//! has one leader, and an entry is appended only after its predecessor. So comparing epochs is enough, as it is between
//! real nodes.
//!
//! In the reference simulator, all nodes share one high watermark. Between real nodes, the leader's packets carry it,
//! so a new leader may know a lower one until it has heard from its followers.

use crate::Partition;
use highwater_invariants::{Entry, LeaderEpoch, NodeId, NodeSet, Offset, View};

/// How nodes learn the high watermark.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub enum Hw {
    /// All nodes share one value.
    #[default]
    Shared,
    /// The leader derives it from its followers' logs, others receive it in packets.
    KnownPerNode,
}

/// When a leader answers an authoritative read.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub enum Reads {
    /// While its log ends at the high watermark that it knows.
    #[default]
    Settled,
    /// Once an entry of its own epoch is committed, as in Raft.
    OwnEpoch,
    /// Always, with data up to the high watermark that it knows.
    BelowHw,
}

/// The epoch of the entry at `offset`, if the log has one there.
#[inline]
fn epoch_at(log: &[Entry], offset: usize) -> Option<LeaderEpoch> {
    let entry = offset.checked_sub(1).and_then(|index| log.get(index));
    entry.map(|entry| entry.leader_epoch())
}

/// The last offset at which both logs have an entry of the same epoch; 0 if there is none.
#[inline]
fn matching_entries(log: &[Entry], leader: &[Entry]) -> usize {
    let mut end = log.len().min(leader.len());
    while end > 0 && log[end - 1].leader_epoch() != leader[end - 1].leader_epoch() {
        end -= 1;
    }
    end
}

impl Partition {
    /// Compares the logs of `nodes` with the leader's. Must be called after one of these logs has changed.
    pub(crate) fn compare_logs(&mut self, nodes: NodeSet) {
        let leader = &self.replicas[self.controller.leader.index()].log;
        self.equal_to_leader = self.equal_to_leader.without(nodes);
        for node in nodes.iter() {
            let log = &self.replicas[node.index()].log;
            let end = matching_entries(log, leader);
            self.matching_ends[node.index()] = Offset(end as u32);
            if end == log.len() && end == leader.len() {
                self.equal_to_leader.insert(node);
            }
        }
    }

    /// Asserts that the last comparison of `node` is current. A state's identity omits it, as a function of the logs.
    pub(crate) fn assert_compared(&self, node: NodeId) {
        let end = matching_entries(self.log(node), self.log(self.current_leader()));
        assert!(self.matching_end(node).entries() == end, "logs are compared after each change");
    }

    /// The end of the prefix that `node` shares with the leader.
    pub(crate) fn matching_end(&self, node: NodeId) -> Offset {
        self.matching_ends[node.index()]
    }

    /// Whether the log of `node` is a prefix of the leader's.
    pub(crate) fn is_prefix_of_leader(&self, node: NodeId) -> bool {
        self.matching_end(node) == self.log_end_offset(node)
    }

    /// The epoch of the leader's entry at `offset`; 0 if there is none.
    pub(crate) fn leaders_epoch_at(&self, offset: usize) -> LeaderEpoch {
        epoch_at(self.log(self.current_leader()), offset).unwrap_or(LeaderEpoch(0))
    }

    /// Whether `node` has all committed entries.
    pub(crate) fn has_committed_prefix(&self, node: NodeId) -> bool {
        let end = self.high_watermark().entries();
        end == 0 || epoch_at(self.log(node), end) == Some(self.committed_epoch)
    }

    pub(crate) fn learns_by_packets(&self) -> bool {
        self.settings.rules.hw == Hw::KnownPerNode
    }

    /// The high watermark that `node` knows.
    pub(crate) fn known_high_watermark(&self, node: NodeId) -> Offset {
        if self.learns_by_packets() {
            self.applied_high_watermark(node)
        } else {
            self.high_watermark()
        }
    }

    /// Updates `node` from a received high watermark.
    pub(crate) fn learn(&mut self, node: NodeId, received: Offset) {
        if self.learns_by_packets() {
            self.apply_through(node, received);
        }
    }

    /// Whether a leader must refuse authoritative reads, because it may not know of all committed entries.
    pub(crate) fn may_have_stale_high_watermark(&self, leader: NodeId) -> bool {
        let known = self.known_high_watermark(leader).entries();
        let log = self.log(leader);
        match self.settings.rules.reads {
            Reads::Settled => log.len() > known,
            Reads::OwnEpoch => epoch_at(log, known) != Some(self.leader_epoch()),
            Reads::BelowHw => false,
        }
    }
}

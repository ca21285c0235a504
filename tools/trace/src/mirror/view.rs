//! A trace as the invariants see it.

use super::Mirror;
use highwater_invariants::distributed::{Commits, Receiver, Sight};
use highwater_invariants::{Belief, Entry, LeaderEpoch, NodeId, NodeSet, Offset, View};

/// Traces do not report the data derived from a log.
impl View for Mirror {
    fn nodes(&self) -> NodeSet {
        NodeSet::first(self.replicas.len())
    }

    fn alive(&self) -> NodeSet {
        self.alive
    }

    fn leader(&self) -> Option<NodeId> {
        self.leader
    }

    fn leader_epoch(&self) -> LeaderEpoch {
        self.epoch
    }

    fn isr(&self) -> NodeSet {
        self.isr
    }

    fn min_insync_replicas(&self) -> usize {
        self.min_insync_replicas
    }

    fn high_watermark(&self) -> Offset {
        self.commits.high_watermark()
    }

    fn log(&self, node: NodeId) -> &[Entry] {
        &self.replicas[node.index()].log
    }

    fn applied_high_watermark(&self, node: NodeId) -> Offset {
        self.replicas[node.index()].high_watermark
    }

    fn durable(&self, node: NodeId) -> Option<&[Entry]> {
        self.replicas[node.index()].durable.as_deref()
    }

    fn belief(&self, node: NodeId) -> Option<Belief> {
        self.replicas[node.index()].belief
    }

    fn known_epoch(&self, node: NodeId) -> LeaderEpoch {
        if self.is_simulated { self.epoch } else { self.replicas[node.index()].epoch }
    }

    /// The `hw` lines of a node that is down, and those beside `commit` lines, claim nothing.
    fn claimed_high_watermark(&self, node: NodeId) -> Offset {
        let own = self.applied_high_watermark(node);
        let claims = self.is_simulated || !self.tells_commits && self.alive.contains(node);
        if claims { own } else { own.min(self.high_watermark()) }
    }

    fn catching_up(&self) -> NodeSet {
        if self.waives_catch_up { NodeSet::EMPTY } else { self.nodes() }
    }

    fn commits(&self) -> Option<&Commits> {
        (!self.is_simulated).then_some(&self.commits)
    }

    fn sight(&self) -> Sight {
        if self.is_simulated { Sight::Whole } else { Sight::Trace }
    }

    /// Other processes write lines while a node handles a packet. So elections and syncs are not its effects.
    fn receiver(&self, node: NodeId) -> Receiver {
        if self.is_simulated {
            return Receiver::of(self, node);
        }
        let replica = &self.replicas[node.index()];
        Receiver {
            leader: replica.belief.filter(|it| it.leads).map(|_| node),
            isr: replica.isr,
            high_watermark: replica.high_watermark,
            log: replica.rewrites << 32 | replica.log.len() as u64,
            ..Receiver::default()
        }
    }

    fn witness(&self) -> Option<NodeId> {
        let reaches = |&member: &NodeId| self.log_end_offset(member) >= self.high_watermark();
        let first = self.commits.witness().or(self.live_leader());
        first.or_else(|| self.live_isr().iter().find(reaches))
    }

    fn revision(&self) -> Option<u64> {
        Some(self.revision)
    }

    fn node_revision(&self, node: NodeId) -> Option<u64> {
        Some(self.replicas[node.index()].revision)
    }

    fn is_surely_durable(&self, node: NodeId) -> bool {
        let replica = &self.replicas[node.index()];
        replica.rewrites == replica.rewrites_at_sync
    }

    fn log_rewrites(&self, node: NodeId) -> Option<u64> {
        Some(self.replicas[node.index()].rewrites)
    }
}

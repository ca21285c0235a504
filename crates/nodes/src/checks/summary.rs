//! Abstract states: a few facts about each node, whatever its name and the numbers of its epochs and offsets.

use crate::interface::shape::mixed;
use crate::world::{Service, Simulator, World};
use crate::{Id, LogView};
use highwater_engine::collections::Set;
use highwater_invariants::{LeaderEpoch, MAX_NODES, NodeSet};

/// A summary of one node's log and role, from which abstract states are computed.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct NodeSummary {
    pub epoch: LeaderEpoch,
    pub leads: bool,
    pub entries: u32,
    pub committed: u32,
    pub compacted: u32,
    pub voters: Set<Id>,
    /// Empty unless the node has an ISR.
    pub isr: NodeSet,
    /// The epoch of its last entry.
    pub last: LeaderEpoch,
    pub is_down: bool,
}

impl NodeSummary {
    #[inline]
    pub(crate) fn of(log: &LogView, is_down: bool) -> Self {
        let LogView { entries, epoch, leads, committed, .. } = log;
        let last = entries.last().map_or_default(|it| it.leader_epoch());
        Self {
            epoch: *epoch,
            leads: *leads,
            entries: entries.len() as u32,
            committed: committed.0,
            compacted: log.compacted() as u32,
            voters: log.members().unwrap_or_default().voters(),
            isr: log.isr,
            last,
            is_down,
        }
    }

    pub(crate) fn of_node(simulator: Simulator<'_>, world: &World, node: Id) -> Self {
        let log = world.log(simulator, node);
        let summary = log.map(|log| Self::of(&log, world.shared.down.contains(&node)));
        summary.unwrap_or_else(|| Self::without_log(world, node))
    }

    /// Infers the summary of a node without a log from its answers to clients.
    pub(crate) fn without_log(world: &World, node: Id) -> Self {
        let shared = &world.shared;
        let Service { serves, turn, writes } = shared.services.of(node);
        let is_writing = shared.clients.taken().any(|(it, at)| at == node && it.value().is_some());
        let is_down = shared.down.contains(&node);
        Self {
            epoch: LeaderEpoch(turn.into()),
            leads: serves && !is_down,
            entries: u32::from(writes) + u32::from(is_writing),
            committed: writes.into(),
            is_down,
            ..Self::default()
        }
    }
}

/// The summaries of the replicas.
#[derive(Clone, Debug, Default)]
pub(crate) struct Summaries {
    all: [NodeSummary; MAX_NODES],
    nodes: usize,
}

impl Summaries {
    pub(crate) fn new(simulator: Simulator<'_>, world: &World) -> Self {
        let mut summaries = Self::default();
        for node in Id::all(simulator.nodes) {
            summaries.set(node, NodeSummary::of_node(simulator, world, node));
        }
        summaries
    }

    #[inline]
    pub(crate) fn set(&mut self, node: Id, summary: NodeSummary) {
        self.all[node.index()] = summary;
        self.nodes = self.nodes.max(node.index() + 1);
    }

    /// A node's summary. The controller counts as having an empty log.
    #[inline]
    pub(crate) fn of(&self, node: Id) -> NodeSummary {
        self.all().get(node.index()).copied().unwrap_or_default()
    }

    #[inline]
    pub(crate) fn all(&self) -> &[NodeSummary] {
        &self.all[..self.nodes]
    }

    /// Compares each node with the others.
    pub(crate) fn facts(&self) -> Facts {
        let mut most = NodeSummary::default();
        let mut outside_isr = 0;
        for it in self.all() {
            most.epoch = most.epoch.max(it.epoch);
            most.last = most.last.max(it.last);
            most.entries = most.entries.max(it.entries);
            most.committed = most.committed.max(it.committed);
            most.compacted = most.compacted.max(it.compacted);
            most.voters = most.voters | it.voters;
            if !it.isr.is_empty() {
                outside_isr |= !it.isr.bits();
            }
        }
        let mut facts = Facts::default();
        for (index, (it, bits)) in self.all().iter().zip(&mut facts.0).enumerate() {
            let all = [
                true,
                it.leads,
                it.epoch == most.epoch,
                it.epoch == LeaderEpoch::default(),
                it.entries == 0,
                it.committed == most.committed,
                it.committed == 0,
                outside_isr >> index & 1 == 1,
                // The coarse facts end here.
                it.entries > it.committed,
                it.entries == most.entries,
                it.entries < most.committed,
                it.last == most.last,
                it.last == it.epoch,
                it.is_down,
                it.compacted > 0,
                it.entries < most.compacted,
                it.voters != most.voters,
            ];
            *bits = all.iter().rev().fold(0, |bits, &fact| bits << 1 | u32::from(fact));
        }
        facts
    }
}

/// Facts about each replica, a bit each.
#[derive(Clone, Copy, Default)]
pub(crate) struct Facts([u32; MAX_NODES]);

impl Facts {
    /// Keeps only the first eight facts of each replica.
    pub(crate) fn coarse(self) -> Self {
        Self(self.0.map(|bits| bits & 0xff))
    }

    pub(crate) fn of(self, node: Id) -> u32 {
        self.0.get(node.index()).copied().unwrap_or_default()
    }

    /// A digest that ignores the order of the nodes.
    pub(crate) fn state(self) -> u64 {
        let nodes = self.0.into_iter().take_while(|&bits| bits > 0);
        nodes.fold(0, |sum, bits| sum.wrapping_add(mixed(bits.into())))
    }
}

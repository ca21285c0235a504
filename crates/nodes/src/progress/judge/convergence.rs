//! The goal of recovery: all nodes run, and have the committed entries.

use crate::interface::log_view::{final_members, value_in};
use crate::interface::members::Members;
use crate::world::{Simulator, World};
use crate::{Id, LogView};
use highwater_engine::collections::Set;
use highwater_invariants::{Entry, LeaderEpoch, NodeSet};

/// The nodes that have stopped over damaged data.
pub(crate) fn given_up(world: &World) -> Set<Id> {
    world.shared.stopped() & world.shared.damaged()
}

/// The members that are still recovering, or that have stopped themselves although their disk is intact.
pub(crate) fn stuck(simulator: Simulator<'_>, world: &World) -> Set<Id> {
    let shared = &world.shared;
    let stuck =
        world.recovering(&simulator) | (shared.stopped() - shared.damaged() - shared.without_disk);
    if stuck.is_empty() {
        return stuck;
    }
    let members = members(simulator, world);
    stuck.iter().filter(|&node| node == Id::CONTROLLER || members.has(node)).collect()
}

/// Whether the members that count have two sets of voters.
pub(crate) fn changes_voters(simulator: Simulator<'_>, world: &World) -> bool {
    members(simulator, world).is_joint()
}

fn members(simulator: Simulator<'_>, world: &World) -> Members {
    let logs: Vec<_> =
        Id::all(simulator.nodes).filter_map(|node| world.log(simulator, node)).collect();
    final_members(logs.iter())
}

/// A node, its epoch, whether it leads, and its ISR.
pub(crate) type Role = (Id, LeaderEpoch, bool, NodeSet);

/// What the replicas know of their roles, and what the controller has decided.
pub(crate) fn roles(simulator: Simulator<'_>, world: &World) -> impl PartialEq + use<> {
    (Replicas::of(simulator, world).roles(), world.assignment(simulator))
}

/// The nodes that must catch up, with their logs.
#[derive(Clone)]
pub(crate) struct Replicas(Vec<(Id, LogView)>);

impl Replicas {
    pub(crate) fn of(simulator: Simulator<'_>, world: &World) -> Self {
        let logs =
            Id::all(simulator.nodes).filter_map(|node| Some((node, world.log(simulator, node)?)));
        Self::among(simulator, logs.filter(|(node, _)| !given_up(world).contains(node)))
    }

    pub(crate) fn among(
        simulator: Simulator<'_>,
        logs: impl Iterator<Item = (Id, LogView)>,
    ) -> Self {
        let logs = logs.filter(|(_, log)| !log.is_absent);
        let mut logs: Vec<_> = logs.map(|(node, log)| (node, log.comparable(&simulator))).collect();
        let members = final_members(logs.iter().map(|(_, log)| log));
        logs.retain(|&(node, _)| members.has(node));
        Self(logs)
    }

    #[cfg(test)]
    pub(crate) fn with_logs<const N: usize>(logs: [LogView; N]) -> Self {
        Self(Id::all(N).zip(logs).collect())
    }

    pub(crate) fn without(mut self, nodes: Set<Id>) -> Self {
        self.0.retain(|(node, _)| !nodes.contains(node));
        self
    }

    pub(crate) fn each(&self) -> &[(Id, LogView)] {
        &self.0
    }

    fn logs(&self) -> impl Iterator<Item = &LogView> {
        self.0.iter().map(|(_, log)| log)
    }

    /// What each knows of its role.
    pub(crate) fn roles(&self) -> Vec<Role> {
        self.0.iter().map(|(node, it)| (*node, it.epoch, it.leads, it.isr)).collect()
    }

    /// The leader of the latest epoch that has one.
    pub(crate) fn leader(&self) -> Option<&(Id, LogView)> {
        self.0.iter().filter(|(_, log)| log.leads).max_by_key(|(_, log)| log.epoch)
    }

    /// Those that are not in the leader's ISR, if there is one. Learners need not be.
    pub(crate) fn outside_isr(&self) -> Set<Id> {
        let isr = self.leader().map_or_default(|(_, log)| log.in_sync());
        let outside =
            self.0.iter().map(|it| it.0).filter(|it| !isr.is_empty() && !isr.contains(it));
        let outside: Set<Id> = outside.collect();
        if outside.is_empty() { outside } else { outside - final_members(self.logs()).non_voters() }
    }

    pub(crate) fn longest(&self) -> Option<usize> {
        self.logs().map(|it| it.entries.len()).max()
    }

    /// The number of entries that they must drop or get, together, to have a leader's log up to `entries`.
    pub(crate) fn distance_from(&self, leader: &LogView, entries: usize) -> usize {
        let target = entries.min(leader.entries.len());
        let distance = |log: &LogView| {
            let end = log.entries.len();
            let common = log.first_difference(leader, target).unwrap_or(end);
            (end - common) + target.saturating_sub(common)
        };
        self.logs().filter(|log| !log.has_prefix_of(leader, target)).map(distance).sum()
    }

    /// The number of committed entries, without blank ones at the end.
    pub(crate) fn committed_values(&self) -> usize {
        self.best().map_or(0, |(_, log)| {
            let committed = log.committed.entries();
            end_of_values(&log.entries[..committed]).max(log.compacted().min(committed))
        })
    }

    /// How many of the first `target` entries they lack, together.
    pub(crate) fn missing(&self, target: usize) -> usize {
        self.logs().map(|it| target.saturating_sub(it.entries.len())).sum()
    }

    /// A node with a lower HW.
    pub(crate) fn below_hw(&self, committed: usize) -> Option<Id> {
        self.0.iter().find(|(_, log)| log.committed.entries() < committed).map(|it| it.0)
    }

    /// The node with the highest HW.
    fn best(&self) -> Option<&(Id, LogView)> {
        self.0.iter().max_by_key(|(_, log)| log.committed)
    }

    /// Raises the catch-up target: first to all committed entries, and later only to the last committed value of a client.
    /// A leader that keeps writing blank entries would otherwise be ahead for ever.
    pub(crate) fn raise(&self, target: &mut Option<usize>) -> usize {
        let committed =
            self.best().map_or(&[][..], |(_, log)| &log.entries[..log.committed.entries()]);
        let values = end_of_values(committed);
        *target.insert(target.map_or(committed.len(), |target| target.max(values)))
    }

    /// The nodes that lack some of the first `target` entries, and one that has them.
    pub(crate) fn lagging(&self, target: usize) -> Option<(Set<Id>, Id)> {
        let (best, log) = self.best()?;
        let lacks = |it: &LogView| {
            it.entries.len() < target || !it.has_prefix_of(log, target.min(log.entries.len()))
        };
        let lagging: Set<Id> =
            self.0.iter().filter(|(_, it)| lacks(it)).map(|&(node, _)| node).collect();
        (!lagging.is_empty()).then_some((lagging, *best))
    }

    /// The nodes that do not know of the last committed value, and one that does.
    pub(crate) fn without_hw(&self) -> Option<(Set<Id>, Id)> {
        let (best, log) = self.best()?;
        let ends = self
            .logs()
            .map(|it| end_of_values(&it.entries[..log.committed.entries().min(it.entries.len())]));
        // The snapshot of one node may hide a value that another still shows.
        let end = ends.max()?;
        let without_hw = self.0.iter().filter(|(_, it)| it.committed.entries() < end);
        Some((without_hw.map(|&(node, _)| node).collect::<Set<_>>(), *best))
            .filter(|it| !it.0.is_empty())
    }

    /// Whether all have and apply the first `target` entries, and are in the ISR if there is one.
    pub(crate) fn have_converged(&self, target: usize) -> bool {
        let has_full_isr = match self.leader() {
            Some(_) => self.outside_isr().is_empty(),
            None => self.logs().all(|log| log.isr.is_empty()),
        };
        has_full_isr
            && self.lagging(target).is_none()
            && !self.logs().any(|log| log.has_unapplied(target))
    }

    /// Whether a node has uncommitted entries where the best one has a snapshot, so that they cannot be compared.
    pub(crate) fn may_diverge(&self, target: usize) -> bool {
        let hidden = self.best().map_or(0, |(_, log)| log.compacted().min(target));
        self.logs().any(|log| log.committed.entries().max(log.compacted()) < hidden)
    }
}

/// The number of entries up to the last value of a client.
fn end_of_values(entries: &[Entry]) -> usize {
    entries.iter().rposition(|&entry| value_in(entry).is_some()).map_or(0, |last| last + 1)
}

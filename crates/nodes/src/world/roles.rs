//! What the views say about the whole cluster: who leads, and who has its data back.

use crate::world::{Simulator, World};
use crate::{Assignment, Id, LogView};
use highwater_engine::collections::Set;

impl World {
    /// The running node that leads in the latest epoch, with its log.
    pub(crate) fn leader(&self, simulator: Simulator<'_>) -> Option<(Id, LogView)> {
        let up = Id::all(simulator.nodes).filter(|it| !self.shared.down.contains(it));
        let logs = up.filter_map(|node| Some((node, self.log(simulator, node)?)));
        logs.filter(|(_, log)| log.leads).max_by_key(|(_, log)| log.epoch)
    }

    /// The decisions of the controller, if it runs and shows them.
    pub(crate) fn assignment(&self, simulator: Simulator<'_>) -> Option<Assignment> {
        let ask = simulator.assignment?;
        let mut shown = None;
        self.hosts[simulator.nodes].process.inspect(&mut |controller| shown = ask(controller));
        shown
    }

    /// The nodes that the controller may elect, if it runs and shows them.
    pub(crate) fn electable(&self, simulator: Simulator<'_>) -> Option<Set<Id>> {
        let ask = simulator.electable?;
        let mut shown = None;
        self.hosts[simulator.nodes].process.inspect(&mut |controller| shown = ask(controller));
        shown
    }

    /// Stops counting the losses of the nodes that have the whole log of the latest leader, and are in its ISR. Less
    /// would not do: that leader may still count on what such a node had confirmed before its loss.
    pub(super) fn note_repairs(&mut self, simulator: Simulator<'_>) {
        let shared = &self.shared;
        let mut lossy =
            (shared.without_power | shared.without_disk) - shared.down - [Id::CONTROLLER].into();
        if lossy.is_empty() {
            return;
        }
        let assigned = self.assignment(simulator);
        if simulator.assignment.is_some() {
            lossy = lossy
                .iter()
                .filter(|&node| assigned.is_some_and(|it| it.isr.contains(node.into())))
                .collect();
        }
        if lossy.is_empty() {
            return;
        }
        let Some((id, leader)) = self.leader(simulator) else { return };
        let leader = leader.comparable(&simulator);
        // A leader that has lost its own data is no measure, so each log of its epoch must be a prefix of its own.
        let is_latest = |world: &Self| {
            let mut logs = Id::all(simulator.nodes).filter_map(|node| world.log(simulator, node));
            let is_ahead = |log: &LogView| {
                log.entries.len() > leader.entries.len()
                    && (log.lacks_epochs()
                        || log.entries.last().is_some_and(|it| it.leader_epoch() >= leader.epoch))
            };
            assigned.is_none_or(|it| (it.leader, it.epoch) == (Some(id.into()), leader.epoch))
                && logs.all(|log| {
                    log.epoch <= leader.epoch
                        && log.committed.entries() <= leader.entries.len()
                        && !is_ahead(&log)
                })
        };
        for node in lossy - self.recovering(&simulator) {
            let has_all = |log: LogView| {
                let end = leader.entries.len();
                (log.epoch, log.entries.len()) == (leader.epoch, end)
                    && log.comparable(&simulator).has_prefix_of(&leader, end)
            };
            if (leader.isr.is_empty() || leader.isr.contains(node.into()))
                && self.log(simulator, node).is_some_and(has_all)
                && is_latest(self)
            {
                self.shared.without_power.remove(&node);
                self.shared.without_disk.remove(&node);
            }
        }
    }
}

//! The phases after the last operation of a run: does the partition become idle, and does it recover once faults stop?

use crate::{Operation, Partition, Recorder, Settings};
use highwater_invariants::{AckLevel, Event, Settled, View};
use highwater_ticks::kernel::Rest;

impl Partition {
    /// Runs the partition until it is permanently idle, within a bound.
    pub fn settle(&mut self, out: &mut impl Recorder) {
        let bound = self.idle_bound();
        let mut rest = Rest::default();
        let settled = loop {
            if let Some(settled) = rest.look(bound, self.in_flight(), || self.has_pending_timer()) {
                break settled;
            }
            self.tick(out);
            if self.is_halted() {
                return;
            }
        };
        // A partition that never becomes idle may grow without bound.
        if matches!(settled, Settled::StillBusy { .. }) {
            self.halted = Some(Self::NOT_IDLE);
        }
        if !self.is_halted() {
            self.refresh(out);
        }
        out.observe(Event::Settled(settled), self);
    }

    /// Whether time alone can cause new messages: the controller replaces a fenced leader, or the leader resends
    /// missing entries. Only an arriving message can change the answer.
    fn has_pending_timer(&self) -> bool {
        let is_reached = |node| !self.is_cut(self.current_leader(), node);
        self.replacement_leader().is_some() || self.lagging_followers().iter().any(is_reached)
    }

    /// Stops all faults, then writes periodically until the partition has recovered, within
    /// `Settings::recovery_ticks_max`.
    pub fn recover(&mut self, out: &mut impl Recorder) {
        out.observe(Event::RecoveryStarted, self);
        self.stop_faults(out);
        let start = self.now();
        let ticks_max = self.settings.recovery_ticks_max();
        let pause = 2 * self.settings.replication_delay_ticks + 2;
        // These writes may wait for the whole phase.
        self.settings.ack_timeout_ticks = ticks_max;
        let mut write_accepted = false;
        let mut next_write = start;
        while !self.is_halted() && self.now().since(start) < ticks_max {
            if self.now() >= next_write {
                let (key, value) = (Settings::PROBE_KEY, Settings::PROBE_VALUE);
                let answer = self.write(key, value, AckLevel::AllIsr, out);
                write_accepted |= answer.is_ok_and(|answer| answer.accepted);
                next_write = self.now().after(pause);
            }
            if write_accepted && self.is_fully_replicated() {
                break;
            }
            self.tick(out);
        }
        if !self.is_halted() {
            let ticks = self.now().since(start);
            out.observe(Event::RecoveryEnded { write_accepted, ticks }, self);
        }
    }

    /// Restarts every node, the leader first, heals every link, and ends all slowness. Refusals are ignored: a
    /// follower, for example, cannot catch up while the leader is down. Recovery must cope with that.
    fn stop_faults(&mut self, out: &mut impl Recorder) {
        let nodes = self.nodes();
        let leader = self.current_leader();
        let down = nodes.without(self.alive());
        let leader_first = [leader].into_iter().chain(self.peers(leader).iter());
        for node in leader_first.filter(|&node| down.contains(node)) {
            let _ = self.try_to_apply(Operation::Restart { node }, out);
        }
        for node in nodes.iter() {
            if !self.network.cut_from(node).is_empty() {
                let _ = self.try_to_apply(Operation::Heal { node }, out);
            }
        }
        for node in self.slow.iter() {
            let _ = self.try_to_apply(Operation::SetReplicaSlow { node, slow: false }, out);
        }
        self.check_message_budget(out);
    }

    fn is_fully_replicated(&self) -> bool {
        let nodes = self.nodes();
        let leader = self.current_leader();
        self.isr() == nodes
            && self.alive() == nodes
            && nodes.iter().all(|node| self.log(node) == self.log(leader))
    }
}

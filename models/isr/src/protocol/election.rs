//! The controller elects a leader (PROTOCOL.md section 7).

use crate::error::Granted;
use crate::protocol::state::Controller;
use crate::{Branch, Guard, IsrError, IsrEvent, Partition, Recorder};
use highwater_invariants::vocabulary::protocol::Step;
use highwater_invariants::{Event, MAX_NODES, NodeId, Offset, View};

impl Partition {
    /// Refuses to elect `node` unless it is a live follower in the ISR.
    pub(crate) fn require_candidate(&self, node: NodeId) -> Granted<()> {
        self.require_up(node)?;
        if self.has(Guard::ElectFromIsr) && !self.isr().contains(node) {
            return Err(IsrError::NotInIsr(node));
        }
        if node == self.current_leader() { Err(IsrError::AlreadyLeader(node)) } else { Ok(()) }
    }

    /// Replaces a leader that lost entries in a crash and restarted. Candidates are live nodes that have all committed
    /// entries, ISR members first. Without a candidate, every copy of a committed entry may be lost, and the partition
    /// refuses to serve.
    pub(crate) fn replace_fenced_leader(&mut self, out: &mut impl Recorder) {
        if let Some(node) = self.replacement_leader() {
            self.reach(Branch::LeaderReplaced);
            self.begin_epoch(node, out).expect("a new leader catches up only live followers");
        }
    }

    /// The replacement for a fenced leader, if the rules allow one and there is a candidate.
    pub(crate) fn replacement_leader(&self) -> Option<NodeId> {
        if self.has(Guard::ReplaceFencedLeader) { self.replacement_candidate() } else { None }
    }

    /// The candidate to replace a fenced leader, whether or not the rules allow it.
    pub(crate) fn replacement_candidate(&self) -> Option<NodeId> {
        let alive = self.alive();
        if !self.leader_is_fenced || !alive.contains(self.current_leader()) {
            return None;
        }
        let mut members_first = self.live_isr().iter().chain(alive.iter());
        members_first.find(|&node| self.has_committed_prefix(node))
    }

    /// Starts a new epoch with `node` as leader. Truncates its log to the high watermark, unless nodes learn high
    /// watermarks only from packets. Applies no entries and does not refresh.
    pub(crate) fn begin_epoch(&mut self, node: NodeId, out: &mut impl Recorder) -> Granted<()> {
        out.observe_step(Step::Electing(node), self);
        self.assert_electable(node);
        let old_leader = self.current_leader();
        let controller = self.controller.changed();
        controller.leader = node;
        controller.leader_epoch.0 += 1;
        controller.controller_epoch += 1;
        let high_watermark = self.known_high_watermark(node);
        let cuts = self.log_end_offset(node) > high_watermark && !self.learns_by_packets();
        self.reach(if cuts { Branch::ElectionTruncates } else { Branch::ElectionKeepsLog });
        self.reach_if(self.pending_writes() > 0, Branch::ElectionWhileWriteWaits);
        if cuts {
            self.replica_mut(node).truncate(high_watermark);
        }
        self.compare_logs(self.nodes());
        self.former_leaders.insert(old_leader);
        self.controller.leave_isr(old_leader);
        self.prepare_leader(node);
        self.renew_lease();
        let Controller { controller_epoch, leader_epoch, .. } = self.controller;
        self.trace(out, || IsrEvent::ControllerElected {
            old_leader,
            new_leader: node,
            controller_epoch,
            leader_epoch,
            high_watermark,
        });
        out.observe(Event::Elected { node }, self);
        for follower in self.peers(node).and(self.alive()).iter() {
            self.synchronize(follower, out)?;
        }
        Ok(())
    }

    /// Asserts facts that no rule guards, so that they hold with every rule disabled.
    fn assert_electable(&self, node: NodeId) {
        let Controller { leader_epoch, controller_epoch, .. } = self.controller;
        assert!(self.alive().contains(node), "only a live node is elected");
        // A state's identity omits the controller epoch.
        assert!(controller_epoch == leader_epoch.0, "both epochs count the elections");
        // Logs are compared by epochs, so the new one must be unused.
        let last = self.log(node).last();
        assert!(
            last.is_none_or(|last| last.leader_epoch() <= leader_epoch),
            "no entry has a future epoch"
        );
        self.assert_compared(node);
    }

    /// Steps of a new leader beyond the published protocol.
    fn prepare_leader(&mut self, node: NodeId) {
        self.leader_is_fenced = false;
        self.catch_up_started = [None; MAX_NODES];
        if self.has(Guard::CutDurableImage) {
            self.replica_mut(node).cut_durable_image();
        }
        let entries = self.log(node).len();
        if self.has(Guard::RetainLeadersLog) {
            let from = entries.saturating_sub(self.settings.log_retention_entries);
            let log = self.replicas[node.index()].log.iter().zip(1..).skip(from);
            self.retained.clear();
            self.retained.extend(log.map(|(&entry, offset)| (Offset(offset), entry)));
        }
        if self.keeps_append_times() {
            self.appended_at.clear();
            self.appended_at.resize(entries, self.now());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Settings;
    use highwater_invariants::{Entry, KeyId, LeaderEpoch, Table, ValueId};
    use highwater_ticks::kernel::Untraced;

    /// Every refresh applies committed entries, and no operation advances the high watermark or a follower's log
    /// without a refresh. So the test builds a candidate with unapplied entries by hand, to check that elections do not
    /// apply them.
    #[test]
    fn an_election_applies_nothing() {
        let mut partition = Partition::new(Settings::DEFAULTS, &mut Untraced);
        let node = NodeId::new(1);
        let [first, second] = [0, 1]
            .map(|index| Entry::new(LeaderEpoch(1), KeyId(0), ValueId::from_index(index).unwrap()));
        partition.replica_mut(node).append(first);
        partition.replica_mut(node).append(second);
        partition.controller.high_watermark = Offset(1);

        partition.begin_epoch(node, &mut Untraced).unwrap();
        let replica = partition.replica(node);
        assert_eq!((&replica.log, &replica.data), (&vec![first], &Table::replay(&[first])));
        assert_eq!(replica.applied_high_watermark, Offset::ZERO);
        assert_eq!(replica.committed_data, Table::default());
    }
}

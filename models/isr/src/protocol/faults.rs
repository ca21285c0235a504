//! Slow followers, syncs, crashes and partitions (PROTOCOL.md section 8), and faults of single messages and of one
//! direction of a link (section 11). [`Partition::admit`] has checked their preconditions.

use crate::error::Granted;
use crate::protocol::payload::{Content, Payload};
use crate::{Branch, Guard, IsrError, IsrEvent, Partition, Recorder};
use highwater_invariants::{Event, NodeId, View};
use highwater_ticks::kernel::NetworkFault;

impl Partition {
    /// Marks a follower slow (no entries are sent to it, and it cannot join the ISR), or removes the mark and catches
    /// it up.
    pub(crate) fn set_replica_slow(
        &mut self,
        node: NodeId,
        slow: bool,
        out: &mut impl Recorder,
    ) -> Granted<()> {
        if slow {
            self.slow.insert(node);
        } else {
            self.slow.remove(node);
            self.synchronize(node, out)?;
        }
        self.trace(out, || IsrEvent::ReplicaSpeedChanged { node, slow });
        Ok(())
    }

    /// Makes the current log of `node` durable.
    pub(crate) fn fsync(&mut self, node: NodeId, out: &mut impl Recorder) {
        self.replica_mut(node).fsync();
        let offset = self.durable_offset(node);
        self.trace(out, || IsrEvent::NodeFsynced { node, offset });
    }

    /// Crashes `node`. With `loses`, its log reverts to the durable image.
    pub(crate) fn crash(&mut self, node: NodeId, loses: bool, out: &mut impl Recorder) {
        let is_leader = node == self.current_leader();
        let has_lost = loses && self.durable_offset(node) < self.log_end_offset(node);
        self.reach_if(is_leader, Branch::LeaderCrashes);
        self.reach_if(is_leader && has_lost, Branch::LeaderCrashesLossy);
        self.reach_if(!is_leader && has_lost, Branch::FollowerCrashesLossy);
        self.reach_if(self.pending_writes() > 0, Branch::CrashWhileWriteWaits);
        if loses {
            if is_leader && has_lost && self.has(Guard::FenceLossyLeader) {
                self.leader_is_fenced = true;
                self.reach(Branch::LeaderFenced);
            }
            let high_watermark = self.known_high_watermark(node);
            self.replica_mut(node).restore_durable_image();
            self.compare_logs(self.nodes());
            let end = self.applicable_end(node, high_watermark);
            self.replica_mut(node).rebuild_committed(end);
            let restored_offset = self.log_end_offset(node);
            self.trace(out, || IsrEvent::FsyncLoss { node, restored_offset });
        }
        self.controller.changed().alive.remove(node);
        self.controller.leave_isr(node);
        self.network.isolate(node, self.nodes(), out);
        self.refresh(out);
        self.trace(out, || IsrEvent::NodeCrashed { node, lost_unfsynced: loses });
        out.observe(Event::Crashed { node, lost_unfsynced: loses }, self);
    }

    /// Restarts a node that is down, and catches it up. If catch-up fails, returns the error, but the node stays up.
    pub(crate) fn restart(&mut self, node: NodeId, out: &mut impl Recorder) -> Granted<()> {
        assert!(!self.alive().contains(node), "only a crashed node restarts");
        assert!(!self.isr().contains(node), "a node is outside the ISR while it is down");
        self.assert_compared(node);
        self.controller.changed().alive.insert(node);
        self.reconnect(node, out);
        self.trace(out, || IsrEvent::NodeRestarted { node });
        if self.leader_is_fenced {
            // Replacing the leader catches up all live followers.
            self.replace_fenced_leader(out);
            return self.require_leader().map(drop);
        }
        self.synchronize_unless_leader(node, out)
    }

    /// Cuts `node` off from every peer.
    pub(crate) fn isolate(&mut self, node: NodeId, out: &mut impl Recorder) {
        self.network.isolate(node, self.nodes(), out);
        self.controller.leave_isr(node);
        self.refresh(out);
        self.trace(out, || IsrEvent::NodeIsolated { node });
    }

    /// Heals all links of `node`, including those to isolated and crashed peers.
    pub(crate) fn heal(&mut self, node: NodeId, out: &mut impl Recorder) -> Granted<()> {
        self.reconnect(node, out);
        self.trace(out, || IsrEvent::NodeHealed { node });
        self.synchronize_unless_leader(node, out)
    }

    fn reconnect(&mut self, node: NodeId, out: &mut impl Recorder) {
        let was_deposed = self.former_leaders.contains(node) && node != self.current_leader();
        self.reach_if(was_deposed, Branch::DeposedLeaderReturns);
        self.network.reconnect(node, self.nodes(), out);
    }

    fn synchronize_unless_leader(&mut self, node: NodeId, out: &mut impl Recorder) -> Granted<()> {
        if node == self.current_leader() { Ok(()) } else { self.synchronize(node, out) }
    }

    /// Applies a fault to a message in flight or to one direction of a link.
    pub(crate) fn inject(&mut self, fault: NetworkFault, out: &mut impl Recorder) -> Granted<()> {
        use NetworkFault::{Cut, Delay, Drop, Duplicate, Mend, Reorder};
        let (nth, branch) = match fault {
            Drop(nth) => (nth, Some(Branch::MessageLost)),
            Duplicate(nth) => (nth, Some(Branch::MessageDuplicated)),
            Delay(nth, _) => (nth, Some(Branch::MessageDelayed)),
            Reorder(nth) => (nth, Some(Branch::MessagesReordered)),
            Cut(node, peer) | Mend(node, peer) if node == peer => {
                return Err(IsrError::NoLinkToItself(node));
            }
            Cut(..) => (0, Some(Branch::LinkCutOneWay)),
            Mend(..) => (0, None),
        };
        let copy = |payload: Payload| match payload.content {
            Content::Append { .. } => payload,
            Content::Snapshot(slot) => {
                Payload { content: Content::Snapshot(self.snapshots.copy(slot)), ..payload }
            }
        };
        let lost = self.network.inject(fault, copy, out);
        if let Some(lost) = lost.map_err(|_| IsrError::NoSuchMessage(nth))? {
            self.release(lost.payload.content);
        }
        if matches!(fault, Duplicate(_)) {
            self.sent_by_operations += 1;
        }
        if let Some(branch) = branch {
            self.reach(branch);
        }
        Ok(())
    }
}

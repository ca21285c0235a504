//! Sending, catching up and receiving (PROTOCOL.md section 6).

use crate::error::Granted;
use crate::protocol::payload::{Content, Payload};
use crate::protocol::state::Replica;
use crate::{Branch, CatchUpMode, Guard, IsrEvent, Partition, Recorder, RejectReason};
use highwater_invariants::vocabulary::protocol::Step;
use highwater_invariants::{Entry, Event, LeaderEpoch, NodeId, NodeSet, Offset, Packet, View};
use highwater_ticks::kernel::{Arrival, Message, Slot};

impl Partition {
    /// Sends one entry to a follower, unless it is marked slow.
    pub(crate) fn send_entry(
        &mut self,
        follower: NodeId,
        offset: Offset,
        entry: Entry,
        out: &mut impl Recorder,
    ) {
        if self.slow.contains(follower) {
            self.reach(Branch::ReplicationDelayed);
            self.trace(out, || IsrEvent::ReplicationDelayed { follower, offset });
            return;
        }
        let after = self.leaders_epoch_at(offset.entries().saturating_sub(1));
        self.send(follower, Content::Append { offset, entry, after }, out);
    }

    fn send(&mut self, follower: NodeId, content: Content, out: &mut impl Recorder) {
        let source_leader = self.current_leader();
        let leader_epoch = self.leader_epoch();
        let high_watermark = if self.learns_by_packets() {
            self.applied_high_watermark(source_leader)
        } else {
            Offset::ZERO
        };
        let payload = Payload { source_leader, leader_epoch, high_watermark, content };
        let shown = || payload.shown(&self.snapshots);
        let is_sent = self.network.send(source_leader, follower, payload, shown, out);
        out.observe_step(Step::Sent(self.transfer(follower, payload)), self);
        if !is_sent {
            self.release(content);
        } else if !self.is_reacting {
            self.sent_by_operations += 1;
        }
    }

    pub(crate) fn release(&mut self, content: Content) {
        if let Content::Snapshot(slot) = content {
            self.snapshots.release(slot);
        }
    }

    /// Catches up a follower, by replaying retained entries or by a snapshot.
    pub(crate) fn synchronize(&mut self, follower: NodeId, out: &mut impl Recorder) -> Granted<()> {
        let leader = self.require_leader()?;
        self.require_up(follower)?;
        self.catch_up_started[follower.index()] = Some(self.now());
        let end = self.log_end_offset(follower);
        let is_caught_up = end == self.log_end_offset(leader);
        let is_in_window = self.retained_offsets().next().is_some_and(|first| end.next() >= first);
        let is_replayable =
            !self.has(Guard::MatchBeforeReplay) || self.is_prefix_of_leader(follower);
        if (is_caught_up || is_in_window) && is_replayable {
            self.replay_retained(follower, end, out);
        } else {
            self.send_snapshot(follower, out);
        }
        Ok(())
    }

    /// Sends every retained entry after `end`, in the order of the window. They may be unsorted, and beyond the
    /// leader's log end.
    fn replay_retained(&mut self, follower: NodeId, end: Offset, out: &mut impl Recorder) {
        self.catch_up_modes[follower.index()] = CatchUpMode::Incremental;
        let has_more = self.retained_offsets().any(|offset| offset > end);
        self.reach_if(has_more, Branch::IncrementalCatchUp);
        self.reach_if(!has_more, Branch::IncrementalCatchUpOfNothing);
        for index in 0..self.retained.len() {
            let (offset, entry) = self.retained[index];
            if offset > end {
                self.send_entry(follower, offset, entry, out);
            }
        }
        self.trace(out, || IsrEvent::IncrementalCatchupStarted { follower, from_offset: end });
    }

    /// Sends a snapshot, even to a slow follower.
    fn send_snapshot(&mut self, follower: NodeId, out: &mut impl Recorder) {
        self.catch_up_modes[follower.index()] = CatchUpMode::Full;
        self.reach(Branch::FullCatchUp);
        self.reach_if(self.slow.contains(follower), Branch::SnapshotToSlowNode);
        let leader = self.current_leader();
        let high_watermark = self.known_high_watermark(leader);
        self.trace(out, || IsrEvent::FullCatchupStarted { follower, high_watermark });
        let Replica { log, data, .. } = &*self.replicas[leader.index()];
        let (slot, snapshot) = self.snapshots.take();
        snapshot.log.clone_from(log);
        snapshot.data.clone_from(data);
        snapshot.high_watermark = high_watermark;
        self.send(follower, Content::Snapshot(slot), out);
    }

    pub(crate) fn deliver_due_messages(&mut self, out: &mut impl Recorder) {
        while let Some(arrival) = self.network.arrive(|it| it.shown(&self.snapshots), out) {
            let (Arrival::Dropped(message) | Arrival::Delivered(message)) = arrival;
            if let Arrival::Delivered(_) = arrival {
                self.receive(message, out);
                let transfer = self.transfer(message.destination, message.payload);
                out.observe_step(Step::Delivered(transfer), self);
            }
            self.release(message.payload.content);
        }
    }

    /// Receives a message. Ignores it if its receiver or sender is down, or its sender is fenced.
    fn receive(&mut self, message: Message<Payload>, out: &mut impl Recorder) {
        let Message { source, destination: receiver, payload, .. } = message;
        let is_from_fenced = self.leader_is_fenced && source == self.current_leader();
        let alive = self.alive();
        if !alive.contains(receiver) || !alive.contains(source) || is_from_fenced {
            self.reach(Branch::DeliveredToDeadNode);
            return;
        }
        let Payload { source_leader, leader_epoch, high_watermark, content } = payload;
        let packet = Packet { source, receiver, source_leader, leader_epoch };
        out.observe(Event::PacketArrived(packet), self);
        if let Some((reason, branch)) = self.reason_to_reject(packet) {
            self.reach(branch);
            self.trace(out, || IsrEvent::AppendRejected { node: receiver, reason, leader_epoch });
        } else if self.apply_packet(receiver, content, out) {
            self.compare_logs(NodeSet::from_iter([receiver]));
            self.learn(receiver, high_watermark);
            self.refresh(out);
        }
        out.observe(Event::PacketHandled(packet), self);
    }

    /// Checks the packet's authority: its leader epoch and its leader must be the current ones.
    fn reason_to_reject(&self, packet: Packet) -> Option<(RejectReason, Branch)> {
        let leader = self.current_leader();
        if self.has(Guard::EpochCheck) && packet.leader_epoch != self.leader_epoch() {
            Some((RejectReason::StaleLeaderEpoch, Branch::StaleEpochRejected))
        } else if packet.source != leader || packet.source_leader != leader {
            Some((RejectReason::NonCurrentLeader, Branch::NonCurrentLeaderRejected))
        } else {
            None
        }
    }

    /// Applies an authorized packet. If its entry does not fit the log, returns false, and starts a catch-up unless one
    /// is in progress.
    fn apply_packet(
        &mut self,
        receiver: NodeId,
        content: Content,
        out: &mut impl Recorder,
    ) -> bool {
        let (offset, entry, after) = match content {
            Content::Snapshot(slot) => {
                self.apply_snapshot(receiver, slot);
                return true;
            }
            Content::Append { offset, entry, after } => (offset, entry, after),
        };
        let last = self.log(receiver).last().map_or(LeaderEpoch(0), |last| last.leader_epoch());
        let next = self.log_end_offset(receiver).next();
        let is_next = offset == next || !self.has(Guard::NextOffset);
        if is_next && (!self.has(Guard::MatchBeforeAppend) || last == after) {
            self.replica_mut(receiver).append(entry);
            if self.catch_up_modes[receiver.index()] != CatchUpMode::Incremental {
                self.catch_up_modes[receiver.index()] = CatchUpMode::Streaming;
            }
            let leader_epoch = entry.leader_epoch();
            self.trace(out, || IsrEvent::EntryAppended { node: receiver, leader_epoch, offset });
            return true;
        }
        self.reach(if offset > next { Branch::GapDetected } else { Branch::DuplicateDetected });
        if !(self.has(Guard::OneCatchUp) && self.is_catching_up(receiver)) {
            self.synchronize(receiver, out).expect("both are up, and the sender is the leader");
        }
        false
    }

    fn apply_snapshot(&mut self, receiver: NodeId, slot: Slot) {
        let never_back = self.has(Guard::SnapshotNeverBack);
        let cuts_durable = self.has(Guard::CutDurableImage);
        let snapshot = self.snapshots.get(slot);
        let held = self.log(receiver).len();
        let sent = snapshot.log.len();
        if never_back && held >= sent && self.is_prefix_of_leader(receiver) {
            return;
        }
        self.controller.changed();
        self.catch_up_modes[receiver.index()] = CatchUpMode::Full;
        let replica = &mut *self.replicas[receiver.index()];
        let applied = if never_back { replica.applied_high_watermark } else { Offset::ZERO };
        replica.install(&snapshot.log, &snapshot.data, snapshot.high_watermark.max(applied));
        if cuts_durable {
            replica.cut_durable_image();
        }
        self.reach(Branch::SnapshotInstalled);
        self.reach_if(sent < held, Branch::SnapshotShortensLog);
    }

    /// Whether messages of the receiver's last catch-up may still be in flight.
    pub(crate) fn is_catching_up(&self, receiver: NodeId) -> bool {
        let started = self.catch_up_started[receiver.index()];
        let delay = self.settings.replication_delay_ticks;
        started.is_some_and(|started| self.now().since(started) <= delay)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::payload::Snapshot;
    use crate::{IsrError, Settings};
    use highwater_invariants::{KeyId, Table, ValueId};
    use highwater_ticks::kernel::Untraced;

    const NODE_1: NodeId = NodeId::new(0);
    const NODE_2: NodeId = NodeId::new(1);
    const NODE_3: NodeId = NodeId::new(2);

    fn entry(value: usize) -> Entry {
        Entry::new(LeaderEpoch(1), KeyId(0), ValueId::from_index(value).unwrap())
    }

    /// Only the leader sends, in its own name and in the current epoch, and an election changes leader and epoch
    /// together. So no run produces most of these packets.
    #[test]
    fn a_packet_needs_the_current_epoch_and_then_the_current_leader() {
        let partition = Partition::new(Settings::DEFAULTS, &mut Untraced);
        let stale = RejectReason::StaleLeaderEpoch;
        let other = RejectReason::NonCurrentLeader;
        for (source, source_leader, leader_epoch, reason) in [
            (NODE_1, NODE_1, 1, None),
            (NODE_2, NODE_2, 1, Some(other)),
            (NODE_2, NODE_1, 1, Some(other)),
            (NODE_1, NODE_2, 1, Some(other)),
            (NODE_1, NODE_1, 0, Some(stale)),
            (NODE_2, NODE_2, 2, Some(stale)),
        ] {
            let leader_epoch = LeaderEpoch(leader_epoch);
            let packet = Packet { source, receiver: NODE_3, source_leader, leader_epoch };
            assert_eq!(partition.reason_to_reject(packet).map(|(reason, _)| reason), reason);
        }
    }

    /// No operation synchronizes a node that is down, so only this test exercises the check that the follower is up.
    #[test]
    fn synchronizing_checks_the_leader_before_the_follower() {
        let mut partition = Partition::new(Settings::DEFAULTS, &mut Untraced);
        for node in [NODE_3, NODE_1] {
            partition.controller.alive.remove(node);
            let result = partition.synchronize(NODE_3, &mut Untraced);
            assert_eq!(result, Err(IsrError::NodeCrashed(node)));
        }
    }

    /// The next refresh applies the other committed entries, so the test looks before and after it.
    #[test]
    fn a_snapshot_restores_data_up_to_its_own_high_watermark() {
        let mut partition = Partition::new(Settings::DEFAULTS, &mut Untraced);
        let log = vec![entry(0), entry(1), entry(2)];
        let (slot, snapshot) = partition.snapshots.take();
        let data = Table::replay(&log);
        *snapshot = Snapshot { log: log.clone(), data: data.clone(), high_watermark: Offset(1) };
        partition.controller.high_watermark = Offset(2);

        assert!(partition.apply_packet(NODE_3, Content::Snapshot(slot), &mut Untraced));
        for applied in [1, 2] {
            let replica = partition.replica(NODE_3);
            assert_eq!((&replica.log, &replica.data), (&log, &data));
            assert_eq!(replica.applied_high_watermark, Offset(applied as u32));
            assert_eq!(replica.committed_data, Table::replay(&log[..applied]));
            partition.refresh(&mut Untraced);
        }
    }
}

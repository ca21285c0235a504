//! Client reads and writes (PROTOCOL.md section 5).

use crate::error::Granted;
use crate::protocol::pending::PendingWrite;
use crate::{
    Branch, CatchUpMode, Guard, IsrError, IsrEvent, Partition, Recorder, WriteReason, WriteResult,
    WriteTicket,
};
use highwater_invariants::{
    AckLevel, Entry, Event, KeyId, NodeId, Offset, ReadLevel, ValueId, View,
};
use highwater_ticks::ReadAnswer;

/// The state of a write directly after its submission.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Submission {
    /// Accepted or refused at once.
    Answered(WriteResult),
    /// Appended, and waiting for the ISR. A later tick answers it.
    Pending(WriteTicket),
}

impl Partition {
    /// Submits a write, and ticks until it is answered.
    pub(crate) fn write(
        &mut self,
        key: KeyId,
        value: ValueId,
        ack: AckLevel,
        out: &mut impl Recorder,
    ) -> Granted<WriteResult> {
        let ticket = match self.submit(key, value, ack, out)? {
            Submission::Answered(answer) => return Ok(answer),
            Submission::Pending(ticket) => ticket,
        };
        loop {
            self.tick(out);
            if let Some(answer) = self.pending.take_answer(ticket) {
                return Ok(answer);
            }
            if self.is_halted() {
                return Err(IsrError::OverMessageBudget);
            }
        }
    }

    /// Submits a write without waiting.
    pub(crate) fn submit(
        &mut self,
        key: KeyId,
        value: ValueId,
        ack: AckLevel,
        out: &mut impl Recorder,
    ) -> Granted<Submission> {
        if matches!(ack, AckLevel::None | AckLevel::Quorum) {
            return Err(IsrError::UnsupportedAck(ack));
        }
        let leader = self.require_leader()?;
        let write = self.pending.next_write(value);
        out.observe(Event::WriteSubmitted { write, key, value, ack }, self);
        self.refresh(out);
        if ack == AckLevel::AllIsr && !self.has_min_insync() && self.has(Guard::AdmitOnMinInsync) {
            out.observe(Event::WriteRefused { write }, self);
            let answer = WriteReason::BelowMinInsync.at(self.log_end_offset(leader));
            return Ok(Submission::Answered(answer));
        }
        let entry = Entry::new(self.leader_epoch(), key, value).of_write(write);
        let offset = self.append_to_leader(entry, out);
        out.observe(Event::WriteAppended { write, offset, entry }, self);
        for follower in self.peers(leader).iter() {
            self.send_entry(follower, offset, entry, out);
        }
        let ticket = WriteTicket { write, offset };
        let polls_left = self.settings.ack_timeout_ticks;
        let mut pending = PendingWrite { ticket, entry, polls_left };
        if ack == AckLevel::Leader {
            let answer = self.answer(pending, WriteReason::LeaderAppended, out);
            return Ok(Submission::Answered(answer));
        }
        if let Some(answer) = self.poll_write(&mut pending, out) {
            return Ok(Submission::Answered(answer));
        }
        self.pending.waiting.push(pending);
        Ok(Submission::Pending(ticket))
    }

    fn append_to_leader(&mut self, entry: Entry, out: &mut impl Recorder) -> Offset {
        let leader = self.current_leader();
        let leader_epoch = self.leader_epoch();
        self.replica_mut(leader).append(entry);
        self.compare_logs(self.nodes());
        self.catch_up_modes[leader.index()] = CatchUpMode::Streaming;
        if self.keeps_append_times() {
            self.appended_at.push(self.now());
        }
        let offset = self.log_end_offset(leader);
        self.trace(out, || IsrEvent::EntryAppended { node: leader, leader_epoch, offset });
        if self.retained.len() == self.settings.log_retention_entries {
            self.retained.remove(0);
            self.reach(Branch::RetentionOverflows);
        }
        self.retained.push((offset, entry));
        self.trace(out, || IsrEvent::LeaderAppended { leader, leader_epoch, offset });
        offset
    }

    /// Reads a key at a consistency level. Reads never refresh.
    pub(crate) fn read(
        &mut self,
        key: KeyId,
        level: ReadLevel,
        node: Option<NodeId>,
        out: &mut impl Recorder,
    ) -> Granted<ReadAnswer> {
        if level != ReadLevel::Local && node.is_some() {
            return Err(IsrError::NodeNotAccepted(level));
        }
        let node = node.unwrap_or(self.current_leader());
        self.require_up(node)?;
        if level != ReadLevel::Local {
            self.require_leader()?;
        }
        let answer = if level == ReadLevel::Linearizable {
            self.read_committed(node, key)?
        } else {
            let value = self.replica(node).data.get(key);
            ReadAnswer { node, offset: self.log_end_offset(node), value }
        };
        self.record_read(key, level, answer, out);
        Ok(answer)
    }

    /// Reads at `node`, which must be the leader and have a valid lease.
    pub(crate) fn lease_read(
        &mut self,
        node: NodeId,
        key: KeyId,
        out: &mut impl Recorder,
    ) -> Granted<ReadAnswer> {
        let leads = node == self.current_leader();
        if !leads && self.has(Guard::LeaseOwner) || !self.lease_is_valid() {
            self.reach(if leads { Branch::LeaseExpired } else { Branch::LeaseReadFenced });
            return Err(IsrError::LeaseExpiredOrFenced);
        }
        self.require_up(node)?;
        self.require_leader()?;
        let answer = self.read_committed(node, key)?;
        self.record_read(key, ReadLevel::Linearizable, answer, out);
        Ok(answer)
    }

    /// Reads committed data: an authoritative read must not return uncommitted entries, and by default is refused while
    /// the leader has any.
    fn read_committed(&mut self, node: NodeId, key: KeyId) -> Granted<ReadAnswer> {
        let is_committed_only = self.has(Guard::ReadCommitted);
        let refusal = if is_committed_only && self.may_have_stale_high_watermark(node) {
            Branch::UncommittedSuffix
        } else if !self.lease_is_valid() {
            Branch::LeaseExpired
        } else if !self.has_min_insync() {
            Branch::ReadBelowMinInsync
        } else {
            let replica = self.replica(node);
            let data = if is_committed_only { &replica.committed_data } else { &replica.data };
            let offset = self.known_high_watermark(node);
            let value = data.get(key);
            return Ok(ReadAnswer { node, offset, value });
        };
        self.reach(refusal);
        Err(IsrError::NoCommittedLease)
    }

    fn record_read(
        &self,
        key: KeyId,
        level: ReadLevel,
        answer: ReadAnswer,
        out: &mut impl Recorder,
    ) {
        let ReadAnswer { node, offset, value } = answer;
        self.trace(out, || IsrEvent::ClientRead { node, level, offset, value });
        out.observe(Event::ReadServed { level, node, key, value, offset }, self);
    }
}

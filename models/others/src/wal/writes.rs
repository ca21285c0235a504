//! Writes, and clients that wait for acknowledgements (PROTOCOL.md section 4).

use crate::wal::prelude::*;

impl WalGroup {
    /// Writes at QUORUM for a client that waits without a timeout, while other operations go on.
    pub(super) fn submit(&mut self, key: KeyId, value: ValueId) -> Granted<Offset> {
        self.hosts.require_up(self.primary)?;
        let (lsn, record) = self.write_record(key, value);
        self.waiting.push(Waiting { lsn, record, acks: NodeSet::EMPTY, is_submitted: true });
        self.answer_submitted_writes();
        Ok(lsn)
    }

    /// Appends a record at the primary, flushes it, and sends it to all standbys.
    pub(super) fn write_record(&mut self, key: KeyId, value: ValueId) -> (Offset, Entry) {
        let primary = self.primary;
        let lsn = self.applied_lsn(primary).next();
        let record = Entry::new(self.timeline, key, value);
        self.append(primary, record, WalSyncMode::Streaming);
        if self.retained.len() >= self.settings.retention_records {
            self.retained.remove(0);
            self.reach(WalBranch::WindowOverflows);
        }
        self.retained.push((lsn, record));
        self.flush(primary);
        // A new record at an LSN invalidates earlier acknowledgements of that LSN.
        for waiting in self.waiting.iter_mut().filter(|waiting| waiting.lsn == lsn) {
            waiting.acks = NodeSet::EMPTY;
        }
        for peer in self.hosts.peers(primary) {
            self.send(primary, peer, Content::Record { lsn, record });
        }
        (lsn, record)
    }

    /// Waits for the synchronous standbys. Returns whether the write was accepted in time, and which nodes acknowledged
    /// it.
    pub(super) fn wait(&mut self, lsn: Offset, record: Entry) -> (bool, NodeSet) {
        self.waiting.push(Waiting { lsn, record, acks: NodeSet::EMPTY, is_submitted: false });
        // No other write starts meanwhile, so this one stays last.
        let acks = |group: &Self| group.waiting.last().map_or(NodeSet::EMPTY, |last| last.acks);
        let mut accepted = false;
        for _ in 0..self.settings.ack_timeout_ticks {
            accepted = self.has_required_acks(acks(self));
            if accepted || self.hosts.limit.is_some() {
                break;
            }
            self.tick();
        }
        if !accepted {
            self.reach(WalBranch::WriteTimesOut);
        }
        let acks = acks(self);
        self.waiting.pop();
        (accepted, acks)
    }

    /// Whether a QUORUM write with these acknowledgements is accepted.
    fn has_required_acks(&self, acks: NodeSet) -> bool {
        self.synchronous.without(acks).is_empty()
            || !acks.is_empty() && !self.has(WalRule::AllSynchronous)
    }

    /// Answers clients that wait without a timeout, once enough standbys have acknowledged their writes.
    pub(super) fn answer_submitted_writes(&mut self) {
        for place in (0..self.waiting.len()).rev() {
            let Waiting { lsn, record, acks, is_submitted } = self.waiting[place];
            if !is_submitted || !self.has_required_acks(acks) {
                continue;
            }
            self.waiting.remove(place);
            self.reach(WalBranch::PatientWriterAnswered);
            self.promises.accept(lsn, record, AckLevel::Quorum);
            let (timeline, ack_level) = (record.leader_epoch(), AckLevel::Quorum);
            let (accepted, flush_acks) = (true, acks);
            let event = Event::ClientWriteResult { lsn, timeline, ack_level, accepted, flush_acks };
            self.hosts.tell(|| event);
        }
    }
}

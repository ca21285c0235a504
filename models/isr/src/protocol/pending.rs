//! Writes that wait for the ISR. They do not block: ticks resolve them, so that faults can happen during a wait.

use crate::{Branch, Guard, IsrEvent, Partition, Recorder, WriteResult, WriteTicket};
use highwater_invariants::{
    AckLevel, Entry, Event, Offset, ValueId, View, WriteId, clone_in_place,
};

/// Why a write was accepted or not.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
#[non_exhaustive]
pub enum WriteReason {
    /// Refused at admission; nothing was appended.
    BelowMinInsync,
    /// Accepted by the leader alone.
    LeaderAppended,
    /// Accepted: every ISR member has it, and it is committed.
    IsrAcknowledged,
    /// Appended, but not acknowledged in time or by enough ISR members.
    NotAcknowledged,
}

impl WriteReason {
    /// The reference simulator's message.
    pub const fn message(self) -> &'static str {
        match self {
            Self::BelowMinInsync => "current ISR is below min.insync.replicas",
            Self::LeaderAppended => "leader appended without waiting for ISR",
            Self::IsrAcknowledged => "all current ISR replicas acknowledged and HW advanced",
            Self::NotAcknowledged => "ALL_ISR could not satisfy min.insync or HW before timeout",
        }
    }

    /// The answer to a write at `offset`.
    pub(crate) const fn at(self, offset: Offset) -> WriteResult {
        let accepted = matches!(self, Self::LeaderAppended | Self::IsrAcknowledged);
        WriteResult { accepted, offset: offset.0, reason: self }
    }
}

/// An appended write without an answer.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct PendingWrite {
    pub ticket: WriteTicket,
    pub entry: Entry,
    /// Number of checks left before the write times out.
    pub polls_left: u64,
}

/// Waiting writes, and the answers to completed ones.
#[derive(Debug, Default)]
pub(crate) struct PendingWrites {
    /// In order of submission.
    pub waiting: Vec<PendingWrite>,
    /// Kept until taken, or until an engine's operation ends.
    pub answers: Vec<(WriteTicket, WriteResult)>,
    /// Number of writes so far.
    pub submitted: u32,
    /// Whether some write chose its own value, so that values may repeat. Otherwise, a
    /// value identifies its write.
    pub has_repeated: bool,
}

clone_in_place!(PendingWrites: copied { waiting, answers } cloned { submitted, has_repeated });

impl PendingWrites {
    pub(crate) fn next_write(&mut self, value: ValueId) -> WriteId {
        let write = WriteId(self.submitted);
        self.has_repeated |= value.index() != self.submitted as usize;
        self.submitted += 1;
        write
    }

    /// Returns the answer to a write, once; `None` while the write is pending.
    pub(crate) fn take_answer(&mut self, ticket: WriteTicket) -> Option<WriteResult> {
        let index = self.answers.iter().position(|&(other, _)| other == ticket)?;
        Some(self.answers.remove(index).1)
    }
}

impl Partition {
    /// Number of writes that wait for the ISR.
    pub fn pending_writes(&self) -> usize {
        self.pending.waiting.len()
    }

    /// Offsets of the writes that wait for the ISR, in order of submission.
    pub fn pending_offsets(&self) -> impl Iterator<Item = Offset> {
        self.pending.waiting.iter().map(|pending| pending.ticket.offset)
    }

    pub(crate) fn poll_pending_writes(&mut self, out: &mut impl Recorder) {
        let mut index = 0;
        while index < self.pending.waiting.len() {
            let mut pending = self.pending.waiting[index];
            if let Some(answer) = self.poll_write(&mut pending, out) {
                self.pending.waiting.remove(index);
                self.pending.answers.push((pending.ticket, answer));
            } else {
                self.pending.waiting[index] = pending;
                index += 1;
            }
        }
    }

    /// Checks a pending write, and returns its answer once it is decided. If no checks remain, the write fails.
    pub(crate) fn poll_write(
        &mut self,
        pending: &mut PendingWrite,
        out: &mut impl Recorder,
    ) -> Option<WriteResult> {
        let epoch = pending.entry.leader_epoch();
        let is_over = || !self.leader_serves() || epoch != self.leader_epoch();
        let failure = if pending.polls_left == 0 {
            Some(Branch::WriteTimesOut)
        } else if self.has(Guard::FenceWaitingWrites) && is_over() {
            Some(Branch::WriteFenced)
        } else {
            pending.polls_left -= 1;
            self.refresh(out);
            let fails = self.has(Guard::WaitAboveMinInsync) && !self.has_min_insync();
            fails.then_some(Branch::WriteFailsWhileWaiting)
        };
        let mut reason = WriteReason::NotAcknowledged;
        let offset = pending.ticket.offset;
        if let Some(branch) = failure {
            self.reach(branch);
        } else if !self.isr().iter().all(|node| self.acknowledged_end(node) >= offset) {
            return None;
        // PROTOCOL.md section 5 has another refresh here, which would change nothing.
        } else if self.known_high_watermark(self.current_leader()) >= offset {
            reason = WriteReason::IsrAcknowledged;
            let has_lost = self.has_reached(Branch::LeaderCrashesLossy)
                || self.has_reached(Branch::FollowerCrashesLossy);
            self.reach_if(self.controller.controller_epoch > 1, Branch::WriteAfterElection);
            self.reach_if(has_lost, Branch::WriteAfterLossyCrash);
            self.reach_if(self.has_reached(Branch::Rejoins), Branch::WriteAfterRejoin);
        }
        Some(self.answer(*pending, reason, out))
    }

    /// Creates the answer for the client, and records it.
    pub(crate) fn answer(
        &self,
        pending: PendingWrite,
        reason: WriteReason,
        out: &mut impl Recorder,
    ) -> WriteResult {
        let PendingWrite { ticket: WriteTicket { write, offset }, entry, .. } = pending;
        let answer = reason.at(offset);
        let is_leaders = reason == WriteReason::LeaderAppended;
        let ack = if is_leaders { AckLevel::Leader } else { AckLevel::AllIsr };
        let accepted = answer.accepted;
        let isr = self.isr();
        let high_watermark = self.high_watermark();
        self.trace(out, || IsrEvent::ClientWriteResult {
            ack_level: ack,
            accepted,
            offset,
            isr,
            high_watermark,
        });
        out.observe(Event::WriteAnswered { write, ack, accepted, offset, entry }, self);
        answer
    }
}

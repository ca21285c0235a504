//! Applies operations, and checks their answers.

use crate::wal::prelude::*;

/// The outcome of a write.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct WalWritten {
    /// The record's LSN.
    pub lsn: Offset,
    /// Whether the write succeeded at its level.
    pub accepted: bool,
}

/// The answer to an operation.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Answer {
    /// Done, without a result.
    Done,
    /// The result of a write.
    Written(WalWritten),
    /// The write has this LSN, and its client waits for the acknowledgement.
    Submitted(Offset),
    /// The result of a read.
    Served(ReadAnswer),
    /// The node is back, but not synchronized, because the primary is down.
    NotSynchronized,
}

answers! { Answer:
    Self::Done => "done";
    Self::Written(WalWritten { lsn, accepted: true }) => "accepted", format!("accepted, LSN {lsn}");
    Self::Written(WalWritten { lsn, .. }) => "not accepted", format!("not accepted, LSN {lsn}");
    Self::Submitted(lsn) => "submitted", format!("submitted, LSN {lsn}");
    Self::Served(served) => "served", served.value.map_or("nothing".into(), value_in_words);
    Self::NotSynchronized => "not brought up to date", "not brought up to date: the primary is down";
}

impl WalGroup {
    /// Applies an operation. A refused one changes nothing.
    pub(super) fn apply(&mut self, operation: Op) -> Outcome<Answer> {
        let answer = self.perform(operation);
        // A primary misses nothing: its own log is authoritative.
        self.promises.missed.remove(self.primary);
        self.check_in_flight();
        self.hosts.outcome(answer)
    }

    fn perform(&mut self, operation: Op) -> Granted<Answer> {
        use NetworkFault::{Cut, Delay, Drop, Duplicate, Mend, Reorder};
        self.hosts.check(operation)?;
        let back = |node, back| Refusal::back(node, back, Answer::Done, Answer::NotSynchronized);
        match operation {
            Op::Write { key, ack } => return self.write_next(key, ack),
            Op::Submit { key } => {
                return self.submit(key, self.next_value()).map(Answer::Submitted);
            }
            Op::Read { key, node } => {
                let served = self.read(key, ReadLevel::Local, Some(node))?;
                let newest = self.get(self.primary, key);
                self.promises.has_read |= served.node != self.primary;
                self.promises.has_stale_read |= served.value != newest;
                return Ok(Answer::Served(served));
            }
            Op::Tick => self.tick(),
            Op::RunUntilIdle => {
                // Without new operations, a group must become idle within this time.
                let delays = self.settings.replication_delay_ticks.saturating_mul(64);
                if let Err(refusal) = self.settle(delays.saturating_add(64)) {
                    self.hosts.limit.get_or_insert(refusal.in_short());
                }
            }
            Op::Promote { node } => self.promote(node)?,
            Op::Fsync { node } => self.fsync(node)?,
            Op::Crash { node, lose_unfsynced } => self.crash(node, lose_unfsynced)?,
            Op::Restart { node } => return back(node, self.restart(node)),
            Op::Isolate { node } => self.isolate(node)?,
            Op::Heal { node } => return back(node, self.heal(node)),
            Op::DropMessage { nth } => self.inject(Drop(nth.into()))?,
            Op::DuplicateMessage { nth } => self.inject(Duplicate(nth.into()))?,
            Op::DelayMessage { nth, ticks } => self.inject(Delay(nth.into(), ticks.into()))?,
            Op::ReorderMessage { nth } => self.inject(Reorder(nth.into()))?,
            Op::CutLink { node, peer } => self.inject(Cut(node, peer))?,
            Op::HealLink { node, peer } => {
                self.inject(Mend(node, peer))?;
                // The protocol does not detect messages lost on that link.
                self.promises.missed.insert(peer);
            }
        }
        Ok(Answer::Done)
    }

    fn write_next(&mut self, key: KeyId, ack: WalAck) -> Granted<Answer> {
        let is_healthy = self.can_ack_in_time() && self.is_healthy();
        let level = match ack {
            WalAck::Leader => AckLevel::Leader,
            WalAck::Quorum => AckLevel::Quorum,
        };
        let (lsn, accepted) = self.write(key, self.next_value(), level)?;
        self.promises.was_refused_while_healthy |= ack == WalAck::Quorum && !accepted && is_healthy;
        Ok(Answer::Written(WalWritten { lsn, accepted }))
    }

    /// The value of the next write; all are distinct.
    fn next_value(&self) -> ValueId {
        value_at(self.applied_lsn(self.primary).next(), self.timeline)
    }

    /// Applies a fault of a single message or of a one-way link, and records which node misses a message.
    fn inject(&mut self, fault: NetworkFault) -> Granted<()> {
        if let NetworkFault::Drop(nth) = fault
            && let Some((_, lost)) = self.hosts.network.messages().nth(nth)
            && !matches!(lost.payload.content, Content::FlushAck { .. })
        {
            self.promises.missed.insert(lost.destination);
        }
        self.hosts.inject(fault)
    }

    /// Whether an answer can arrive before the writer's timeout.
    fn can_ack_in_time(&self) -> bool {
        self.settings.ack_timeout_ticks > 2 * self.settings.replication_delay_ticks
    }

    /// Whether all nodes are up and connected, no message is in flight, and no node missed a message through a fault
    /// that the protocol cannot detect.
    pub(super) fn is_healthy(&self) -> bool {
        let Hosts { all, up, network, .. } = &self.hosts;
        up == all
            && self.promises.missed.is_empty()
            && network.in_flight() == 0
            && all.iter().all(|node| network.cut_from(node).is_empty())
    }
}

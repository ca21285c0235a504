//! The high watermark, and its effect on producers and consumers.

use crate::kraft::broker::{Known, Progress};
use crate::kraft::ids::{BrokerId, Brokers};
use crate::kraft::records::Record;
use crate::kraft::rules::Protection;
use crate::kraft::state::{KraftState, NO_OFFSET};
use std::ops::Range;

/// The answer to a producer.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Answer {
    Acknowledged,
    Refused,
}

impl KraftState {
    /// The high watermark for a leader's log that ends at `end`: the end of the part that all `members` have. In an
    /// empty log, nothing is committed, even if `end` counts a record that is about to be written.
    pub(super) fn committed_end(&self, leader: BrokerId, members: Brokers, end: u8) -> u8 {
        let broker = self.broker(leader);
        if broker.end == 1 {
            return 1;
        }
        let others = members.without(leader).iter();
        others.fold(end, |least, member| least.min(broker.followers[member.index()].end.max(1)))
    }

    /// Whether the HW may advance with an ISR of this size (KIP-966).
    #[inline]
    pub(super) fn may_commit(&self, isr: Brokers) -> bool {
        !self.settings.rules.has(Protection::MinIsrForHw) || isr.len() >= self.settings.min_isr
    }

    /// Values at these offsets that `leader` has written in its present term, and whose producers are waiting.
    pub(super) fn open(&self, leader: BrokerId, offsets: Range<u8>) -> u8 {
        let first = offsets.start.max(self.counters.first_written[leader.index()]);
        let records = (first..offsets.end).filter_map(|offset| self.broker(leader).get(offset));
        let values = records.fold(0, |values, record| values | 1 << (record.value - 1));
        let clients = self.clients;
        let answered = clients.acknowledged | clients.refused | self.producers.without_followers();
        clients.sent & !answered & values
    }

    /// Answers the producers of records that `leader` has written at these offsets.
    pub(super) fn tell(&mut self, leader: BrokerId, offsets: Range<u8>, answer: Answer) {
        let open = self.open(leader, offsets);
        match answer {
            Answer::Acknowledged => self.clients.acknowledged |= open,
            Answer::Refused => self.clients.refused |= open,
        }
    }

    /// If `new` is above a leader's HW, advances the HW to `new` and lets consumers read up to it.
    pub(super) fn advance(&mut self, leader: BrokerId, new: u8, answer: Answer) {
        let broker = self.broker(leader);
        let (old, end) = (broker.high_watermark, broker.end);
        if new <= old {
            return;
        }
        let answered = if answer == Answer::Acknowledged { old..new } else { old..end };
        self.tell(leader, answered, answer);
        self.broker_mut(leader).high_watermark = new;
        self.answer_waiting(leader, new, answer);
        let known = self.clients.high_watermark;
        if new > known {
            let records = known - 1..new - 1;
            for place in records.map(usize::from) {
                self.clients.consumed[place] = self.brokers[leader.index()].log[place];
            }
            self.clients.high_watermark = new;
        }
    }

    /// Advances the HW of a leader as far as its new ISR allows.
    pub(super) fn advance_over(&mut self, leader: BrokerId, known: Known) {
        if !self.may_commit(known.isr) {
            return;
        }
        let new = self.committed_end(leader, known.maximal_isr, self.broker(leader).end);
        let is_enough = known.maximal_isr.len() >= self.settings.min_isr;
        let answer = if is_enough { Answer::Acknowledged } else { Answer::Refused };
        self.advance(leader, new, answer);
    }

    /// Answers waiting producers when a broker stops leading.
    pub(super) fn resign(&mut self, own: BrokerId, isr: Brokers, leader: Option<BrokerId>) {
        let broker = self.broker(own);
        let (high_watermark, end) = (broker.high_watermark, broker.end);
        if high_watermark < end && (isr.len() < self.settings.min_isr || leader != Some(own)) {
            if self.settings.rules.has(Protection::FailWaitingWrites) {
                self.tell(own, high_watermark..end, Answer::Refused);
            } else {
                self.leave_waiting(own, high_watermark..end);
            }
        }
        let broker = self.broker_mut(own);
        broker.followers.fill(Progress::default());
        broker.proposed = None;
        self.counters.first_written[own.index()] = NO_OFFSET;
    }

    /// Whether a broker accepts a new value, apart from conditions on followers.
    pub(super) fn takes(&self, leader: BrokerId, value: u8) -> bool {
        let broker = self.broker(leader);
        broker.runs()
            && broker.leads()
            && (1..=self.settings.values).contains(&value)
            && self.clients.sent & 1 << (value - 1) == 0
    }

    pub(super) fn may_write(&self, leader: BrokerId, value: u8) -> bool {
        self.takes(leader, value)
            && self.broker(leader).known.maximal_isr.len() >= self.settings.min_isr
    }

    /// A producer writes. If a write needs no follower to be committed, the published models read its record before it
    /// exists, and TLC stops with an error. This model ends the run.
    ///
    /// # Errors
    /// The limit that ends the run.
    pub(super) fn write(&mut self, leader: BrokerId, value: u8) -> Result<(), &'static str> {
        let broker = self.broker(leader);
        let (end, known) = (broker.end, broker.known);
        let new = self.committed_end(leader, known.maximal_isr, end + 1);
        if self.may_commit(known.isr) && new > broker.high_watermark {
            if new > end {
                return Err(
                    "a write that commits itself, which the published model does not define",
                );
            }
            self.advance(leader, new, Answer::Acknowledged);
        }
        self.clients.sent |= 1 << (value - 1);
        let first = &mut self.counters.first_written[leader.index()];
        if *first == NO_OFFSET {
            *first = end;
        }
        self.broker_mut(leader).append(Record { epoch: known.leader_epoch, value });
        Ok(())
    }
}

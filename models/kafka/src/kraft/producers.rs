//! Producers that do not wait for followers, and writes that still wait after their leader has stopped leading.
//!
//! These exist only if clients are enabled. In the published models, all writes have acks=all (`high_watermark.rs`).

use crate::kraft::additions::Waiting;
use crate::kraft::high_watermark::Answer;
use crate::kraft::ids::BrokerId;
use crate::kraft::records::Record;
use crate::kraft::state::KraftState;
use std::ops::Range;

impl KraftState {
    /// Whether a leader accepts a write with acks=0 or acks=1. The size of the ISR does not matter.
    pub(super) fn may_write_without_followers(
        &self,
        leader: BrokerId,
        value: u8,
        acks: u8,
    ) -> bool {
        self.settings.rules.has_clients() && acks <= 1 && self.takes(leader, value)
    }

    pub(super) fn write_without_followers(&mut self, leader: BrokerId, value: u8, acks: u8) {
        let bit = 1 << (value - 1);
        self.clients.sent |= bit;
        match acks {
            0 => self.producers.unanswered |= bit,
            _ => self.producers.answered_by_leader |= bit,
        }
        let known = self.broker(leader).known;
        self.broker_mut(leader).append(Record { epoch: known.leader_epoch, value });
        self.advance_over(leader, known);
    }

    /// When `leader` stops leading, keeps the producers of its records at these offsets waiting (KAFKA-20634).
    pub(super) fn leave_waiting(&mut self, leader: BrokerId, offsets: Range<u8>) {
        for offset in offsets {
            let value = self.open(leader, offset..offset + 1);
            if value != 0 {
                let waiting = Waiting { broker: leader, offset };
                self.producers.waiting[value.trailing_zeros() as usize] = Some(waiting);
            }
        }
    }

    /// Answers producers that wait for an offset below `end`, whatever record is stored there.
    pub(super) fn answer_waiting(&mut self, own: BrokerId, end: u8, answer: Answer) {
        for (value, waiting) in self.producers.waiting.iter_mut().enumerate() {
            if waiting.is_some_and(|it| it.broker == own && it.offset < end) {
                *waiting = None;
                match answer {
                    Answer::Acknowledged => self.clients.acknowledged |= 1 << value,
                    Answer::Refused => self.clients.refused |= 1 << value,
                }
            }
        }
    }
}

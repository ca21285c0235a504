//! Removal of lagging followers from the ISR.
//!
//! In the published models a leader can remove any member (`leader_shrinks`). Here it can remove only members behind
//! its log, like `replica.lag.time.max.ms`. Ghost state records replicas that joined without catching up (KAFKA-19996).
//! All of this exists only if `lags` is positive.

use crate::kraft::ids::{BrokerId, Brokers};
use crate::kraft::rules::Protection;
use crate::kraft::state::KraftState;

impl KraftState {
    /// Members whose log end, as the leader knows it, is behind the leader's.
    fn behind(&self, leader: BrokerId, members: Brokers) -> Brokers {
        let broker = self.broker(leader);
        let lags = |member: &BrokerId| broker.followers[member.index()].end.max(1) < broker.end;
        members.without(leader).iter().filter(lags).collect()
    }

    /// Members that a leader can remove for lag.
    pub(super) fn laggards(&self, leader: BrokerId) -> Brokers {
        if self.lag.removals >= self.settings.lags {
            return Brokers::NONE;
        }
        self.behind(leader, self.broker(leader).known.isr)
    }

    /// Whether a replica must have the leader's whole log to join this ISR.
    pub(super) fn joins_at_end(&self, isr: Brokers) -> bool {
        self.settings.lags > 0
            && isr.len() < self.settings.min_isr
            && self.settings.rules.has(Protection::JoinAtEnd)
    }

    /// Records proposed new members, and those removed for lag.
    pub(super) fn note_lag(&mut self, leader: BrokerId, joining: Brokers, left_out: Brokers) {
        if self.settings.lags == 0 {
            return;
        }
        let broker = *self.broker(leader);
        let is_too_small = broker.known.isr.len() < self.settings.min_isr;
        let behind = self.behind(leader, joining);
        for member in joining.iter() {
            let is_early = is_too_small && behind.contains(member);
            self.lag.joined_before[member.index()] = if is_early { broker.end } else { 0 };
        }
        for member in left_out.iter() {
            self.lag.was_removed_early |=
                std::mem::take(&mut self.lag.joined_before[member.index()]) > 0;
        }
        self.lag.removals += u8::from(!left_out.is_empty());
    }
}

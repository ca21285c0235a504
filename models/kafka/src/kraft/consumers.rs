//! Consumers read from leaders and, since KIP-392, from followers, and ask leaders for the log end.
//!
//! The published models lack consumers; they exist only if clients are enabled. Their observations are ghost state. All
//! consumers count as one, because they can inform each other.

use crate::kraft::additions::Consumers;
use crate::kraft::broker::{Broker, Role};
use crate::kraft::ids::BrokerId;
use crate::kraft::messages::{Fetch, Fetched};
use crate::kraft::records::Record;
use crate::kraft::rules::Protection;
use crate::kraft::state::KraftState;

impl Consumers {
    /// The observations after reading everything that `broker` serves.
    fn after_reading(mut self, broker: &Broker, is_up_to_hw: bool) -> Self {
        let end = if is_up_to_hw { broker.high_watermark.min(broker.end) } else { broker.end };
        for (known, &record) in self.read.iter_mut().zip(&broker.records()[..usize::from(end) - 1])
        {
            if *known == Record::default() {
                *known = record;
            }
            self.has_conflicting_reads |= *known != record;
        }
        self.end = self.end.max(end);
        self.leader_epoch = self.leader_epoch.max(broker.known.leader_epoch);
        self
    }

    /// The observations after `leader` has reported its log end.
    fn after_list_offsets(mut self, leader: &Broker) -> Self {
        self.has_end_regressed |= leader.high_watermark < self.end;
        self.end = self.end.max(leader.high_watermark);
        self.leader_epoch = leader.known.leader_epoch;
        self
    }
}

impl KraftState {
    /// The observations after reading from `broker`; `None` if it does not serve consumers.
    fn reading(&self, broker: BrokerId) -> Option<Consumers> {
        let rules = self.settings.rules;
        let broker = self.broker(broker);
        let serves = rules.has_clients() && broker.runs() && broker.role != Role::Nothing;
        serves.then(|| self.consumers.after_reading(broker, rules.has(Protection::ReadsBelowHw)))
    }

    /// The observations after `broker` has reported its log end. `None` if it refuses: it does not lead, leads in an
    /// outdated epoch (KIP-320), or may have a HW below records that were read.
    fn listing_offsets(&self, broker: BrokerId) -> Option<Consumers> {
        let rules = self.settings.rules;
        let broker = self.broker(broker);
        let waits = rules.has(Protection::EndFromEpochStart);
        let answers = rules.has_clients()
            && broker.runs()
            && broker.leads()
            && broker.known.leader_epoch >= self.consumers.leader_epoch
            && (broker.high_watermark >= broker.epoch_start || !waits);
        answers.then(|| self.consumers.after_list_offsets(broker))
    }

    /// Whether consumers observe anything new by reading from `broker`.
    pub(super) fn may_read(&self, broker: BrokerId) -> bool {
        self.reading(broker).is_some_and(|seen| seen != self.consumers)
    }

    pub(super) fn read(&mut self, broker: BrokerId) {
        self.consumers = self.reading(broker).unwrap_or(self.consumers);
    }

    /// Whether consumers observe anything new by asking `broker` for its log end.
    pub(super) fn may_list_offsets(&self, broker: BrokerId) -> bool {
        self.listing_offsets(broker).is_some_and(|seen| seen != self.consumers)
    }

    pub(super) fn list_offsets(&mut self, broker: BrokerId) {
        self.consumers = self.listing_offsets(broker).unwrap_or(self.consumers);
    }

    /// The HW that a follower takes from a fetch response that also tells it to truncate its log. Until the truncation,
    /// consumers can read diverging records (KAFKA-14704).
    fn high_watermark_before_cut(&self, own: BrokerId, leader: BrokerId) -> Option<u8> {
        let rules = self.settings.rules;
        if !rules.has_clients() || rules.has(Protection::CutBeforeHw) {
            return None;
        }
        let Some(Fetch::Response {
            leader_epoch,
            offset,
            high_watermark,
            outcome: Fetched::Diverging { .. },
        }) = self.fetches[own.index()][leader.index()]
        else {
            return None;
        };
        let broker = self.broker(own);
        let fetcher = broker.fetchers[leader.index()];
        let is_expected = broker.runs()
            && broker.known.leader_epoch == leader_epoch
            && fetcher.is_some_and(|fetcher| fetcher.offset == offset);
        let new = high_watermark.min(broker.end);
        (is_expected && new > broker.high_watermark).then_some(new)
    }

    pub(super) fn may_take_high_watermark(&self, own: BrokerId, leader: BrokerId) -> bool {
        self.high_watermark_before_cut(own, leader).is_some()
    }

    pub(super) fn take_high_watermark(&mut self, own: BrokerId, leader: BrokerId) {
        if let Some(new) = self.high_watermark_before_cut(own, leader) {
            self.broker_mut(own).high_watermark = new;
        }
    }
}

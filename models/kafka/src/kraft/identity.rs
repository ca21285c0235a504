//! The identity of a state in each view.

use crate::kraft::additions::{Consumers, Lag, Producers};
use crate::kraft::broker::{Broker, Known};
use crate::kraft::ids::BROKERS_MAX;
use crate::kraft::messages::{AlterPartition, Fetch};
use crate::kraft::records::{Partition, Record};
use crate::kraft::settings::{VALUES_MAX, View};
use crate::kraft::state::{Clients, Counters, KraftState};
use highwater_engine::model::{Identity, Words};
use highwater_invariants::Sink;

impl Identity for KraftState {
    fn identify(&self, words: &mut Words) {
        self.identify_seen(words);
        if self.settings.view == View::Published {
            return;
        }
        let Counters {
            broker_epoch,
            incarnation,
            no_data_loss_shutdowns,
            data_loss_shutdowns,
            fencings,
            leader_shrinks,
            reassignments,
            first_written: [a, b, c, d],
        } = self.counters;
        words.word(u64::from_le_bytes([
            broker_epoch,
            incarnation,
            no_data_loss_shutdowns << 4 | data_loss_shutdowns,
            fencings << 4 | leader_shrinks,
            a,
            b,
            c,
            d,
        ]));
        words.word(u64::from(reassignments) << 32 | self.handled.len() as u64);
        for message in self.handled.iter() {
            wide(words, message.word());
        }
    }
}

#[inline]
fn wide(words: &mut Words, word: u128) {
    words.word(word as u64);
    words.word((word >> 64) as u64);
}

const fn log([a, b, c, d]: [Record; VALUES_MAX]) -> u64 {
    u64::from_le_bytes([a.epoch, a.value, b.epoch, b.value, c.epoch, c.value, d.epoch, d.value])
}

impl KraftState {
    /// Encodes the published view.
    #[inline]
    fn identify_seen(&self, words: &mut Words) {
        let Clients { sent, acknowledged, refused, high_watermark, consumed } = self.clients;
        let lengths = [self.metadata.len() as u8, self.messages.len() as u8];
        words.word(u64::from_le_bytes([
            self.unfenced.bits(),
            lengths[0],
            lengths[1],
            sent,
            acknowledged,
            refused,
            high_watermark,
            0,
        ]));
        words.word(log(consumed));
        let registrations = self.registrations.iter().take(self.settings.brokers.into());
        words.word(registrations.fold(0, |word, it| {
            word << 16 | u64::from(it.broker_epoch) << 8 | u64::from(it.incarnation)
        }));
        self.metadata.iter().for_each(|record| words.word(record.word()));
        for own in self.ids() {
            self.broker(own).identify(words);
            for leader in self.ids().filter(|&leader| leader != own) {
                let fetch = self.fetches[own.index()][leader.index()];
                words.word(fetch.map_or(0, Fetch::word));
            }
        }
        self.messages.iter().for_each(|message| wide(words, message.word()));
        if self.settings.rules.has_clients() {
            self.identify_clients(words);
        }
        if self.settings.lags > 0 {
            let Lag { removals, joined_before: [a, b, c, d], was_removed_early } = self.lag;
            words.word(u64::from_le_bytes([
                removals,
                a,
                b,
                c,
                d,
                u8::from(was_removed_early),
                0,
                0,
            ]));
        }
    }

    /// Encodes additions to the published models.
    fn identify_clients(&self, words: &mut Words) {
        let Consumers { read, end, leader_epoch, has_conflicting_reads, has_end_regressed } =
            self.consumers;
        let Producers { unanswered, answered_by_leader, waiting } = self.producers;
        words.word(log(read));
        words.word(u64::from_le_bytes([
            end,
            leader_epoch,
            u8::from(has_conflicting_reads) << 1 | u8::from(has_end_regressed),
            unanswered,
            answered_by_leader,
            0,
            0,
            0,
        ]));
        words.word(waiting.iter().fold(0, |word, waiting| {
            let waiting =
                waiting.map_or(0, |it| (it.broker.index() as u64 + 1) << 8 | u64::from(it.offset));
            word << 16 | waiting
        }));
    }
}

impl Partition {
    #[inline]
    fn word(&self) -> u64 {
        let Self { replicas, isr, leader, leader_epoch, partition_epoch, .. } = *self;
        let Self { adding, removing, elr, last_known_elr, .. } = *self;
        u64::from_le_bytes([
            replicas.bits() << 4 | isr.bits(),
            adding.bits() << 4 | removing.bits(),
            elr.bits() << 4 | last_known_elr.bits(),
            leader.map_or(0, |leader| leader.index() as u8 + 1),
            leader_epoch,
            partition_epoch,
            0,
            0,
        ])
    }
}

impl Broker {
    #[inline]
    fn identify(&self, words: &mut Words) {
        let Known { replicas, isr, maximal_isr, leader, leader_epoch, partition_epoch } =
            self.known;
        words.word(u64::from_le_bytes([
            (self.status as u8) << 4 | (self.role as u8) << 2 | u8::from(self.is_registered),
            self.broker_epoch,
            self.incarnation,
            self.metadata_length,
            self.end,
            self.high_watermark,
            self.epoch_start,
            maximal_isr.bits(),
        ]));
        let request = self.proposed.map_or(0, AlterPartition::word);
        let known = u64::from_le_bytes([
            0,
            0,
            0,
            0,
            replicas.bits() << 4 | isr.bits(),
            leader.map_or(0, |leader| leader.index() as u8 + 1),
            leader_epoch,
            partition_epoch,
        ]);
        wide(words, request | u128::from(known) << 64);
        words.word(log(self.log));
        let mut followers = 0;
        let mut fetchers = 0;
        for place in 0..BROKERS_MAX {
            let known = self.followers[place];
            followers = followers << 16 | u64::from(known.end) << 8 | u64::from(known.broker_epoch);
            let fetcher = self.fetchers[place].map_or(0, |it| {
                u64::from(it.last_fetched_epoch) << 8
                    | u64::from(it.offset) << 1
                    | u64::from(it.is_delayed)
            });
            fetchers = fetchers << 16 | fetcher;
        }
        words.word(followers);
        words.word(fetchers);
    }
}

//! The canonical encoding of a partition: its identity when states are compared.
//!
//! Times are relative to the current tick, and clipped where they stop mattering. Message ids and the trace are
//! excluded.
//!
//! With endless writes, the logs never repeat. But entries that every replica has applied, the *past*, do not influence
//! the future. Neither does the number of these entries. Without them, the partition can return to an equivalent state.

use crate::protocol::payload::Content;
use crate::protocol::state::{Replica, in_common};
use crate::{Guard, Partition, Settings};
use highwater_engine::model::{Identity, Words};
use highwater_invariants::{Canonical, Entry, NodeId, Offset, Sink, Table, View};

impl Partition {
    /// Length of the prefix that all logs share and that no event can change. It never decreases. Entries beyond the
    /// high watermark can be truncated, so they do not count. Snapshots in flight can replace a log, so they count as
    /// logs. If crashes can lose unsynced data, durable images count as logs too.
    fn prefix(&self, has_losses: bool) -> usize {
        let high_watermark = self.high_watermark();
        let leader = self.log(self.current_leader());
        let shared = |(log, end): (&[Entry], Offset)| in_common(log, leader).min(end.entries());
        let logs = self.replicas.iter().map(|it| (&*it.log, it.applied_high_watermark));
        let disks = self.replicas.iter().filter(|_| has_losses);
        let disks = disks.map(|it| (&*it.durable_log, high_watermark));
        let in_flight = self.network.messages().filter_map(|(_, message)| {
            let Content::Snapshot(slot) = message.payload.content else { return None };
            let snapshot = self.snapshots.get(slot);
            Some((&*snapshot.log, snapshot.high_watermark))
        });
        let prefix = logs.chain(disks).chain(in_flight).map(shared).min();
        prefix.unwrap_or_default().min(high_watermark.entries())
    }

    /// Number of the leader's entries after the [past](Self::prefix).
    pub(super) fn backlog(&self, has_losses: bool) -> usize {
        self.log(self.current_leader()).len() - self.prefix(has_losses)
    }
}

impl Identity for Partition {
    fn identify(&self, words: &mut Words) {
        encode_cluster(CommonPrefix(0), self, words);
        self.replicas.iter().for_each(|replica| replica.encode(words));
        words.word(self.sent_by_operations as u64);
    }
}

/// Encodes everything after the [past](Partition::prefix) of `state`, and the part of the past that still matters. The
/// number of sent messages is omitted, since only a limit of the engine uses it.
pub(super) fn encode_future(state: &Partition, has_losses: bool, sink: &mut impl Sink) {
    let prefix = CommonPrefix(state.prefix(has_losses));
    encode_cluster(prefix, state, sink);
    for replica in &state.replicas {
        encode_replica(prefix, replica, sink);
        if has_losses {
            prefix.rest(&replica.durable_log).encode(sink);
        }
    }
    // Future behaviour depends on only three facts about the past: the number of entries that an election can retain,
    // the last epoch, and the data.
    let common_prefix = &state.log(state.current_leader())[..prefix.0];
    sink.word(prefix.0.min(state.settings.log_retention_entries) as u64);
    sink.word(common_prefix.last().map_or(0, |last| last.leader_epoch().0.into()));
    Table::replay(common_prefix).encode(sink);
}

/// Length of the common log prefix that the encoding omits.
#[derive(Clone, Copy)]
struct CommonPrefix(usize);

impl CommonPrefix {
    /// `offset` relative to the end of the past; 0 within the past.
    fn beyond(self, offset: Offset) -> u64 {
        offset.entries().saturating_sub(self.0) as u64
    }

    fn rest(self, log: &[Entry]) -> &[Entry] {
        &log[self.0..]
    }
}

/// Encodes everything except the replicas.
fn encode_cluster(prefix: CommonPrefix, state: &Partition, sink: &mut impl Sink) {
    encode_control(prefix, state, sink);
    encode_messages(prefix, state, sink);
    sink.word(state.pending.waiting.len() as u64);
    for pending in &state.pending.waiting {
        sink.word(pending.polls_left);
        sink.word(prefix.beyond(pending.ticket.offset));
        sink.entry(pending.entry);
    }
}

fn encode_control(prefix: CommonPrefix, state: &Partition, sink: &mut impl Sink) {
    let now = state.now();
    let sets = [state.isr(), state.alive(), state.slow].map(|set| u64::from(set.bits()));
    let leader = state.current_leader().index() as u64;
    sink.word(sets.into_iter().fold(leader, |word, set| word << 16 | set));
    sink.word(u64::from(state.leader_epoch().0) << 32 | prefix.beyond(state.high_watermark()));
    // All expired leases are equivalent.
    let lease_left = state.lease_expiry.saturating_sub(now.0 as i64).max(-1);
    sink.word(lease_left as u64);
    // Lag matters up to the timeout; with some guards, up to the timeout plus the delay.
    let Settings { replica_lag_timeout_ticks: timeout, replication_delay_ticks: delay, .. } =
        state.settings;
    let lag_max = timeout.saturating_add(if state.keeps_append_times() { delay } else { 0 });
    for node in state.nodes().iter() {
        let lag = now.since(state.last_caught_up[node.index()]).min(lag_max);
        sink.word(lag << 16 | u64::from(state.network.cut_from(node).bits()));
    }
    sink.word(state.retained.len() as u64);
    for &(offset, entry) in &state.retained {
        sink.word(prefix.beyond(offset));
        // Entries that every replica has are never sent again.
        if prefix.beyond(offset) > 0 {
            sink.entry(entry);
        }
    }
    sink.word(u64::from(state.is_halted()) << 1 | u64::from(state.leader_is_fenced));
    if state.keeps_append_times() {
        for &appended in state.appended_at.iter().skip(prefix.0) {
            sink.word(now.since(appended).min(lag_max));
        }
        sink.word(u64::MAX);
    }
    // Both guards depend on whether a catch-up may still be in progress.
    if state.has(Guard::RetryCatchUp) || state.has(Guard::OneCatchUp) {
        for started in &state.catch_up_started[..state.settings.nodes] {
            sink.word(started.map_or(delay + 1, |started| now.since(started).min(delay + 1)));
        }
    }
    sink.word(u64::from(state.committed_epoch.0));
}

impl Canonical for Replica {
    fn encode(&self, sink: &mut impl Sink) {
        encode_replica(CommonPrefix(0), self, sink);
        self.durable_log.encode(sink);
    }
}

fn encode_replica(prefix: CommonPrefix, replica: &Replica, sink: &mut impl Sink) {
    prefix.rest(&replica.log).encode(sink);
    replica.data.encode(sink);
    replica.committed_data.encode(sink);
    sink.word(prefix.beyond(replica.applied_high_watermark));
}

fn encode_messages(prefix: CommonPrefix, state: &Partition, sink: &mut impl Sink) {
    sink.word(state.network.in_flight() as u64);
    let index_of = |node: NodeId| node.index() as u64;
    for (due, message) in state.network.messages() {
        let payload = message.payload;
        let route = index_of(message.source) << 8 | index_of(message.destination);
        sink.word(due.since(state.now()) << 24 | route << 8 | index_of(payload.source_leader));
        let epoch = u64::from(payload.leader_epoch.0) << 32;
        match payload.content {
            Content::Append { offset, entry, after } => {
                sink.word(prefix.beyond(payload.high_watermark) << 32 | u64::from(after.0));
                sink.word(epoch | prefix.beyond(offset));
                sink.entry(entry);
            }
            Content::Snapshot(slot) => {
                let snapshot = state.snapshots.get(slot);
                // The second word distinguishes a snapshot from an append. In a snapshot it is a log length; in an
                // append it is an epoch and an offset.
                sink.word(epoch);
                prefix.rest(&snapshot.log).encode(sink);
                snapshot.data.encode(sink);
                sink.word(prefix.beyond(snapshot.high_watermark));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{IsrModel, Rules};
    use highwater_base::dice::Dice;
    use highwater_engine::model::Model;
    use highwater_engine::run::Run;
    use highwater_invariants::GENERAL;
    use highwater_ticks::Variant;
    use std::collections::HashMap;

    /// If each write has a distinct value, digests of parts identify the same states as the complete encoding.
    #[test]
    fn digests_identify_the_same_states_as_full_encodings() {
        let mut model = IsrModel::default().for_exploration();
        model.settings.rules = Rules::of(Variant::Hardened);
        let mut by_all = HashMap::new();
        let mut by_parts = HashMap::new();
        let mut states = 0;
        for sequence in 0..600 {
            let mut dice = Dice::new(0, sequence);
            let mut run = Run::new(&model, 0, GENERAL);
            for _ in 0..20 {
                let offered: Vec<_> = model.operations(run.state()).into_iter().collect();
                run.apply(&offered[dice.below(offered.len() as u32) as usize]);
                if run.is_halted() {
                    break;
                }
                let mut all = Words::default();
                let mut parts = Words::default();
                run.state().identify(&mut all);
                run.ghost().encode(&mut all);
                all.word(run.state().pending.submitted.into());
                model.identify(run.state(), &mut parts);
                run.ghost().encode(&mut parts);
                assert!(parts.words().len() < all.words().len());
                let all = all.wide_hash();
                let parts = parts.wide_hash();
                assert_eq!(*by_all.entry(all).or_insert(parts), parts, "one state has two digests");
                assert_eq!(
                    *by_parts.entry(parts).or_insert(all),
                    all,
                    "two states have the same digest"
                );
                states += 1;
            }
        }
        let different = by_all.len();
        assert!(states > 5_000 && different > 2_000, "{different} of {states}");
        assert!(different < states * 9 / 10, "too few states repeat: {different} of {states}");
    }
}

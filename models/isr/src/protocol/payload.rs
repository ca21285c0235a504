//! The content of replication messages.

use highwater_invariants::{Entry, LeaderEpoch, Log, NodeId, Offset, Table, clone_in_place};
use highwater_ticks::kernel::{Slot, Slots};
use highwater_ticks::{Carried, TraceNames, object};
use serde_json::Value;

/// A message's content as the network carries it: small and `Copy`. A [`Snapshot`] is stored beside the network.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Payload {
    /// The leader that sends it.
    pub source_leader: NodeId,
    /// The sender's epoch; packets of another epoch are rejected.
    pub leader_epoch: LeaderEpoch,
    /// The high watermark known to the sender; 0 if all nodes share one.
    pub high_watermark: Offset,
    pub content: Content,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Content {
    /// One entry, with the leader epoch in which it was written. `after` is the epoch of its predecessor in the
    /// sender's log; 0 if it is the first.
    Append { offset: Offset, entry: Entry, after: LeaderEpoch },
    /// The leader's whole log.
    Snapshot(Slot),
}

/// A leader's log, data and high watermark at one moment.
#[derive(PartialEq, Eq, Debug, Default)]
pub struct Snapshot {
    pub log: Log,
    pub data: Table,
    pub high_watermark: Offset,
}

clone_in_place!(Snapshot: copied { log } cloned { data, high_watermark });

/// A message's complete content, for a trace.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ShownPayload {
    /// The content.
    pub payload: Payload,
    /// The snapshot; empty for an append.
    snapshot: Snapshot,
}

impl Payload {
    /// The complete content, for a trace.
    pub fn shown(self, snapshots: &Slots<Snapshot>) -> ShownPayload {
        let snapshot = match self.content {
            Content::Snapshot(slot) => snapshots.get(slot).clone(),
            Content::Append { .. } => Snapshot::default(),
        };
        ShownPayload { payload: self, snapshot }
    }
}

impl Carried for ShownPayload {
    fn details(&self, _sender: NodeId, names: &dyn TraceNames) -> Value {
        let Payload { source_leader, leader_epoch, high_watermark, content } = self.payload;
        if let Content::Append { offset, entry, .. } = content {
            let mut details = object! { names:
                type = "isr_append", source_leader, leader_epoch, entry_leader_epoch = entry.leader_epoch(), offset,
                key = entry.key(), value = entry.value(),
            };
            if high_watermark > Offset::ZERO {
                details["high_watermark"] = high_watermark.0.into();
            }
            return details;
        }
        let Snapshot { log, data, high_watermark } = &self.snapshot;
        let mut details = object! { names: type = "isr_snapshot", leader_epoch, source_leader };
        if log.len() > names.entries_max() {
            details["entries"] = log.len().into();
        } else {
            let entry = |(entry, offset): (&Entry, u32)| {
                object! { names:
                    offset, leader_epoch = entry.leader_epoch(), key = entry.key(), value = entry.value(),
                }
            };
            details["log"] = log.iter().zip(1..).map(entry).collect();
            details["data"] = names.table(data);
        }
        details["high_watermark"] = high_watermark.0.into();
        details
    }

    fn in_words(&self, names: &dyn TraceNames) -> String {
        let Payload { leader_epoch, high_watermark, content, .. } = self.payload;
        let Content::Append { offset, entry, .. } = content else {
            let Snapshot { log, high_watermark, .. } = &self.snapshot;
            let entries = log.len();
            return format!(
                "a snapshot of {entries} entries, HW {high_watermark}, in epoch {leader_epoch}"
            );
        };
        let (key, value) = (names.key_called(entry.key()), names.value_called(entry.value()));
        let mut words = format!("{key}={value} at offset {offset} in epoch {leader_epoch}");
        if entry.leader_epoch() != leader_epoch {
            words += &format!(" (an entry of epoch {})", entry.leader_epoch());
        }
        if high_watermark > Offset::ZERO {
            words += &format!(", HW {high_watermark}");
        }
        words
    }
}

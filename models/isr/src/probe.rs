//! A partition's visible state, with names and bytes: for tests, and as JSON for golden runs.

use crate::protocol::state::Controller;
use crate::{CatchUpMode, IsrGroup};
use highwater_invariants::{Entry, NodeId, Table, View};
use highwater_ticks::{Bytes, field_name};
use serde::{Serialize, Serializer};
use std::collections::BTreeMap;

/// The state of a group at one moment.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
#[non_exhaustive]
pub struct Probe {
    /// The current tick.
    pub tick: u64,
    /// The current leader, up or down.
    pub leader: String,
    /// The current leader epoch, from 1.
    pub leader_epoch: u32,
    /// Starts at 1; each election increments it.
    pub controller_epoch: u32,
    /// The in-sync replica set, sorted by name.
    pub isr: Vec<String>,
    /// The offset of the last committed entry; 0 if there is none.
    pub high_watermark: u32,
    /// The last tick at which authoritative reads are served.
    pub lease_expiry: i64,
    /// The offsets that can be replayed, oldest append first.
    pub retained_offsets: Vec<u32>,
    /// Messages in flight.
    #[serde(skip)]
    pub in_flight: usize,
    /// Writes that wait for the ISR.
    #[serde(skip)]
    pub pending_writes: usize,
    /// The nodes, by name.
    pub nodes: BTreeMap<String, NodeProbe>,
}

/// The state of one node.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
pub struct NodeProbe {
    /// Whether it is up.
    pub alive: bool,
    /// Whether it is the controller's leader.
    #[serde(rename = "role", serialize_with = "role")]
    pub is_leader: bool,
    /// Its log.
    pub log: Vec<ProbeEntry>,
    /// The offset of its last entry; 0 if it has none.
    pub log_end_offset: u32,
    /// The offset of the last committed entry that it has applied.
    pub applied_hw: u32,
    /// The offset of the last entry that survives a crash with data loss.
    pub durable_offset: u32,
    /// The replay of its whole log.
    #[serde(serialize_with = "table")]
    pub data: Bytewise,
    /// The replay of its log through the applied high watermark.
    #[serde(serialize_with = "table")]
    pub committed_data: Bytewise,
    /// How it last received entries.
    pub catch_up_mode: CatchUpMode,
}

/// A log entry.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct ProbeEntry {
    /// Its place in the log, from 1.
    pub offset: u32,
    /// The leader epoch in which it was written.
    pub leader_epoch: u32,
    /// The key.
    pub key: Vec<u8>,
    /// The value.
    pub value: Vec<u8>,
}

type Bytewise = BTreeMap<Vec<u8>, Vec<u8>>;

#[allow(clippy::trivially_copy_pass_by_ref, reason = "serde hands it over so")]
fn role<S: Serializer>(is_leader: &bool, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_str(if *is_leader { "leader" } else { "follower" })
}

fn table<S: Serializer>(table: &Bytewise, serializer: S) -> Result<S::Ok, S::Error> {
    serializer
        .collect_map(table.iter().map(|(key, value)| (field_name(key), Bytes::to_json(value))))
}

impl Serialize for ProbeEntry {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let (key, value) = (Bytes::to_json(&self.key), Bytes::to_json(&self.value));
        (self.offset, self.leader_epoch, key, value).serialize(serializer)
    }
}

impl<R> IsrGroup<R> {
    /// A copy of the visible state.
    pub fn probe(&self) -> Probe {
        let Self { names, partition, .. } = self;
        let name = |node| names.node_name(node).to_owned();
        let Controller { leader, leader_epoch, controller_epoch, .. } = partition.controller;
        Probe {
            tick: partition.now().0,
            leader: name(leader),
            leader_epoch: leader_epoch.0,
            controller_epoch,
            isr: self.isr().into_iter().map(str::to_owned).collect(),
            high_watermark: self.high_watermark(),
            lease_expiry: partition.lease_expiry,
            retained_offsets: partition.retained_offsets().map(|offset| offset.0).collect(),
            in_flight: partition.in_flight(),
            pending_writes: partition.pending_writes(),
            nodes: partition.nodes().iter().map(|it| (name(it), self.probe_node(it))).collect(),
        }
    }

    fn probe_node(&self, node: NodeId) -> NodeProbe {
        let Self { names, partition, .. } = self;
        let key = |it| names.key_bytes(it).to_vec();
        let value = |it| names.value_bytes(it).to_vec();
        let table = |it: &Table| it.iter().map(|(of, it)| (key(of), value(it))).collect();
        let replica = partition.replica(node);
        let entry = |(entry, offset): (&Entry, u32)| ProbeEntry {
            offset,
            leader_epoch: entry.leader_epoch().0,
            key: key(entry.key()),
            value: value(entry.value()),
        };
        NodeProbe {
            alive: partition.alive().contains(node),
            is_leader: partition.current_leader() == node,
            log: replica.log.iter().zip(1..).map(entry).collect(),
            log_end_offset: partition.log_end_offset(node).0,
            applied_hw: replica.applied_high_watermark.0,
            durable_offset: partition.durable_offset(node).0,
            data: table(&replica.data),
            committed_data: table(&replica.committed_data),
            catch_up_mode: partition.catch_up_modes[node.index()],
        }
    }
}

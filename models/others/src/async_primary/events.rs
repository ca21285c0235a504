//! Events of a group, with the names and fields of PROTOCOL.md section 8.

use crate::async_primary::prelude::*;

/// Why a message was rejected.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum RejectReason {
    /// Its sender is not the current primary.
    NonCurrentPrimary,
    /// It has another generation than the current one.
    StaleGeneration,
    /// It belongs to another history than the primary's.
    StaleReplicationId,
}

const fn why(reason: RejectReason) -> &'static str {
    match reason {
        RejectReason::NonCurrentPrimary => "it is not from the present primary",
        RejectReason::StaleGeneration => "it is of another generation",
        RejectReason::StaleReplicationId => "it is of another history than the primary's",
    }
}

details! {
    ReplicationId: it, _names => it.to_string();
    RejectReason: it, _names => it;
    SyncMode: it, _names => it;
    EntryMode: it, _names => it;
}

events! {
    /// An event of replication.
    pub enum Event(names) {
        NetworkCreated "network_created" { seed: u64 };
        GroupCreated "group_created"
            { primary: NodeId, replicas: Vec<NodeId>, replication_id: ReplicationId, backlog_size: usize };
        PrimaryApplied "primary_applied"
            { node: NodeId, replication_id: ReplicationId, offset: Offset, entry: Entry }
            => node "writes offset {}, generation {}"(offset, entry.leader_epoch()) { appends: true };
        ClientAcknowledged "client_acknowledged" { ack_level: AckLevel, primary: NodeId, offset: Offset };
        ClientRead "client_read"
            { level: ReadLevel, node: NodeId, key: KeyId, value: Option<ValueId>, offset: Offset };
        PartialResyncStarted "partial_resync_started"
            { primary: NodeId, replica: NodeId, from_offset: Offset, entries: usize }
            => replica "is sent {} writes after offset {}"(entries, from_offset)
                { labels: &["sync after {1}", "sync {1}…"], follows: DELIVERY };
        FullResyncStarted "full_resync_started" { primary: NodeId, replica: NodeId, offset: Offset }
            => replica "is sent all data, through offset {}"(offset)
                { labels: &["full sync", "sync all"], follows: DELIVERY };
        FullResyncApplied "full_resync_applied" { replica: NodeId, offset: Offset }
            => replica "takes all data, through offset {}"(offset)
                { labels: &["all data: {0}", "all: {0}"], follows: DELIVERY };
        GapDetected "replication_gap_detected"
            { replica: NodeId, replica_offset: Offset, received_offset: Offset }
            => replica "has offset {}, and this is offset {}"(replica_offset, received_offset)
                { labels: &["gap: {0}, {1}", "gap"], tone: Tone::Notable, follows: DELIVERY };
        ReplicaApplied "replica_applied" { replica: NodeId, offset: Offset, mode: EntryMode, entry: Entry }
            => replica "applies offset {}, generation {}"(offset, entry.leader_epoch())
                { appends: true, follows: DELIVERY };
        MessageIgnored "protocol_message_ignored" { message: MessageId, node: NodeId }
            as { message_id = message, reason = "endpoint_not_alive" }
            => node rejects "does not have it: {}"("its sender or its receiver is down")
                { labels: &["ignored"], tone: Tone::Notable, follows: DELIVERY };
        MessageRejected "replication_message_rejected"
            { message: MessageId, packet: Packet, node: NodeId, reason: RejectReason }
            as {
                message_id = message, message_type = packet.kind(), source_primary = packet.source_primary,
                generation = packet.generation, replication_id = packet.replication_id, reason,
            }
            => node rejects "rejects it: {}"(why(*reason))
                { labels: &["rejects it", "rejects"], tone: Tone::Bad, follows: DELIVERY };
        ReplicaPromoted "replica_promoted"
            { old_primary: NodeId, new_primary: NodeId, replication_id: ReplicationId, offset: Offset }
            => new_primary "is the primary now, in place of {}, with offset {} of {}"
                (old_primary, offset, replication_id)
                { labels: &["primary: {2}", "{2}"], tone: Tone::Notable, turns: &[(Look::Leads, true)] };
        /// Not in the reference simulator: see [`Guard::NewHistoryAfterLoss`](super::Guard::NewHistoryAfterLoss).
        HistoryBegun "history_begun" { primary: NodeId, replication_id: ReplicationId, offset: Offset }
            => primary "has lost writes, and goes on in a new history, {}, from offset {}"(replication_id, offset)
                { labels: &["begins {0}", "{0}"], tone: Tone::Notable };
        NodeFsynced "protocol_node_fsynced" { node: NodeId, offset: Offset }
            => node "syncs through offset {}"(offset) { labels: &["▣ on disk: {0}", "▣ disk {0}"] };
        NodeCrashed "protocol_node_crashed" { node: NodeId, lost_unfsynced: bool }
            => node "crashes" like CRASHES;
        NodeRestarted "protocol_node_restarted" { node: NodeId } => node "restarts" like RESTARTS;
        NodeIsolated "protocol_node_isolated" { node: NodeId } => node "is cut off" like IS_CUT_OFF;
        NodeHealed "protocol_node_healed" { node: NodeId } => node "is reachable again" like IS_REACHABLE;
    }
}

//! Events of a group, with the names and fields of PROTOCOL.md section 8.

use crate::wal::prelude::*;

/// Why a packet was rejected.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum WalRejectReason {
    /// It belongs to another timeline than the current one.
    StaleTimeline,
    /// Its sender is not the current primary.
    NonCurrentPrimary,
}

fn why(reason: WalRejectReason, timeline: LeaderEpoch) -> String {
    match reason {
        WalRejectReason::StaleTimeline => format!("it is of timeline {timeline}, which is over"),
        WalRejectReason::NonCurrentPrimary => "it is not from the primary".into(),
    }
}

details! {
    WalSyncMode: it, _names => it;
    WalRejectReason: it, _names => it;
}

events! {
    /// An event of log shipping.
    pub enum Event(names) {
        NetworkCreated "network_created" { seed: u64 };
        GroupCreated "wal_group_created"
            {
                primary: NodeId,
                standbys: Vec<NodeId>,
                synchronous_standbys: Vec<NodeId>,
                timeline: LeaderEpoch,
                seed: u64,
            }
            => primary "is the primary, on timeline {}"(timeline) { labels: &[""] };
        Applied "wal_applied" { node: NodeId, lsn: Offset, record: Entry }
            as { node, timeline = record.leader_epoch(), lsn, wal_bytes = encoded(&[*record], names) }
            => node "appends LSN {}, timeline {}"(lsn, record.leader_epoch()) { appends: true, follows: DELIVERY };
        Fsynced "wal_fsynced" { node: NodeId, timeline: LeaderEpoch, lsn: Offset }
            => node "flushes its log through LSN {}"(lsn)
                { labels: &["▣ on disk: {0}", "▣ disk {0}"], follows: &["wal_applied"] };
        ClientWriteResult "wal_client_write_result"
            { lsn: Offset, timeline: LeaderEpoch, ack_level: AckLevel, accepted: bool, flush_acks: NodeSet }
            if (*accepted) => "the {} write at LSN {} is accepted"(ack_level, lsn) { labels: &["✓ ack @{1}"] }
            => "the {} write at LSN {} is not accepted"(ack_level, lsn)
                { labels: &["✗ ack @{1}"], tone: Tone::Notable };
        IncrementalCatchupStarted "wal_incremental_catchup_started"
            { standby: NodeId, from_lsn: Offset, records: usize }
            => standby "is sent again what follows LSN {}: {} records"(from_lsn, records)
                { labels: &["sync after {0}", "sync {0}…"], follows: DELIVERY };
        FullCatchupStarted "wal_full_catchup_started" { standby: NodeId, lsn: Offset, timeline: LeaderEpoch }
            => standby "is sent a full copy through LSN {}"(lsn)
                { labels: &["full copy", "copy"], follows: DELIVERY };
        Rejected "wal_rejected"
            { node: NodeId, source: NodeId, reason: WalRejectReason, timeline: LeaderEpoch }
            => node rejects "rejects it: {}"(why(*reason, *timeline))
                { labels: &["rejects it", "rejects"], tone: Tone::Bad, follows: DELIVERY };
        StandbyPromoted "wal_standby_promoted"
            { old_primary: NodeId, new_primary: NodeId, timeline: LeaderEpoch, lsn: Offset }
            => new_primary "is promoted, on timeline {}, in place of {}"(timeline, old_primary) {
                labels: &["promoted, timeline {0}", "t{0}"],
                tone: Tone::Notable,
                turns: &[(Look::Leads, true)],
            };
        FsyncLoss "wal_fsync_loss" { node: NodeId, restored_lsn: Offset }
            => node "has what was flushed: LSN {} is its last"(restored_lsn)
                { labels: &["has its disk: {0}", "disk {0}"], tone: Tone::Bad };
        NodeCrashed "wal_node_crashed" { node: NodeId, lost_unfsynced: bool } => node "crashes" like CRASHES;
        NodeRestarted "wal_node_restarted" { node: NodeId } => node "restarts" like RESTARTS;
        NodeIsolated "wal_node_isolated" { node: NodeId } => node "is cut off" like IS_CUT_OFF;
        NodeHealed "wal_node_healed" { node: NodeId }
            => node "is connected again" like IS_REACHABLE { labels: &["○ connected", "○ back"] };
    }
}

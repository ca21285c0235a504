//! Details that golden runs do not show (PROTOCOL.md section 10).
//!
//! Some appear only in states that no sequence of calls reaches. Their tests are beside the code, in
//! `models/isr/src/`: removing a dead ISR member (`refresh.rs`), the order of nodes during synchronization, a
//! snapshot older than the high watermark, the reason `non_current_leader` (`replication.rs`), and a new leader with
//! unapplied entries (`election.rs`).

use crate::support::isr::{isr_events_since, kinds_since, mark, table, three_nodes, tick};
use highwater::invariants::{LeaderEpoch, NodeId, NodeSet, Offset};
use highwater::isr::{
    AckLevel, CatchUpMode, ConfigurationError, GroupBuilder, IsrError, IsrGroup, NodeProbe,
    WriteReason,
};
use highwater_isr::{IsrEvent, Trace};

const NODE_2: NodeId = NodeId::new(1);
const NODE_3: NodeId = NodeId::new(2);

#[test]
fn dropping_a_dead_follower_records_nothing() {
    let mut group = three_nodes().replica_lag_timeout_ticks(2).build_traced().unwrap();
    group.client_write("k", "v", AckLevel::Leader).unwrap();
    let before = mark(&group);
    group.crash("node-3", false).unwrap();
    assert_eq!(
        kinds_since(before, &group),
        ["partition_added", "partition_added", "isr_node_crashed"]
    );
    assert_eq!(group.isr(), ["node-1", "node-2"]);

    let before = tick(&mut group, 4);
    let (leader_epoch, offset) = (LeaderEpoch(1), Offset(1));
    assert_eq!(
        isr_events_since(before, &group),
        [
            IsrEvent::EntryAppended { node: NODE_2, leader_epoch, offset },
            IsrEvent::HighWatermarkAdvanced { high_watermark: Offset(1), isr: NodeSet::first(2) },
        ]
    );
}

// PROTOCOL.md section 5 has two refreshes while an `ALL_ISR` write waits. The second changes nothing, because nothing
// happens between them: `models/isr/src/protocol/refresh.rs` tests that. This test shows that there is a refresh between the
// append and the answer.
#[test]
fn a_single_isr_member_accepts_writes_at_once() {
    let mut group = three_nodes().min_insync_replicas(1).build_traced().unwrap();
    group.crash("node-2", false).unwrap();
    group.crash("node-3", false).unwrap();
    let before = mark(&group);
    let result = group.client_write("k", "v", AckLevel::AllIsr).unwrap();
    assert!(result.accepted);
    assert_eq!(result.reason, WriteReason::IsrAcknowledged);
    assert_eq!(group.probe().tick, 0);
    assert_eq!(group.high_watermark(), 1);
    let (isr, high_watermark) = (NodeSet::first(1), Offset(1));
    assert_eq!(
        isr_events_since(before, &group)[2..],
        [
            IsrEvent::HighWatermarkAdvanced { high_watermark, isr },
            IsrEvent::ClientWriteResult {
                ack_level: AckLevel::AllIsr,
                accepted: true,
                offset: Offset(1),
                isr,
                high_watermark,
            },
        ]
    );
}

#[test]
fn messages_of_stopped_senders_are_ignored() {
    let mut group = three_nodes().build_traced().unwrap();
    group.client_write("k", "v", AckLevel::Leader).unwrap();
    group.crash("node-1", false).unwrap();
    // Healing restores the links to dead peers, too. It fails only afterwards, because the leader is down.
    assert_eq!(group.heal("node-2"), Err(IsrError::NodeCrashed("node-1".into())));
    let before = tick(&mut group, 1);
    assert_eq!(
        kinds_since(before, &group),
        ["event_started", "message_delivered", "event_started", "message_dropped"]
    );
    assert_eq!(group.log_end_offset("node-2"), Ok(0));
}

#[test]
fn old_messages_of_stopped_senders_are_ignored() {
    let mut group = three_nodes().build_traced().unwrap();
    group.client_write("k", "v", AckLevel::Leader).unwrap();
    // The new leader does not send retained entries to a slow follower, so nothing new is in flight after the election.
    group.set_replica_slow("node-3", true).unwrap();
    group.crash("node-1", false).unwrap();
    group.controller_elect("node-2").unwrap();
    group.heal("node-3").unwrap();
    let before = tick(&mut group, 1);
    assert_eq!(
        kinds_since(before, &group),
        ["event_started", "message_dropped", "event_started", "message_delivered"]
    );
    assert_eq!(group.log_end_offset("node-3"), Ok(0));
}

#[test]
fn messages_to_stopped_receivers_are_ignored() {
    let mut group = three_nodes().build_traced().unwrap();
    group.client_write("k", "v", AckLevel::Leader).unwrap();
    group.crash("node-3", false).unwrap();
    group.heal("node-1").unwrap();
    let before = tick(&mut group, 1);
    assert_eq!(
        kinds_since(before, &group),
        [
            "event_started",
            "message_delivered",
            "isr_entry_appended",
            "isr_high_watermark_advanced",
            "event_started",
            "message_delivered",
        ]
    );
    assert_eq!(group.log_end_offset("node-3"), Ok(0));
}

#[test]
fn an_election_only_truncates_the_new_leaders_log() {
    let mut group = three_nodes().build().unwrap();
    group.client_write("k", "v1", AckLevel::AllIsr).unwrap();
    // node-3, slow but still in the ISR, holds the high watermark back at 1.
    group.set_replica_slow("node-3", true).unwrap();
    group.client_write("k", "v2", AckLevel::Leader).unwrap();
    group.tick();
    group.fsync("node-2").unwrap();
    let before = group.probe().nodes["node-2"].clone();
    assert_eq!((before.log_end_offset, before.applied_hw, before.durable_offset), (2, 1, 2));

    group.controller_elect("node-2").unwrap();
    let after = group.probe().nodes["node-2"].clone();
    let expected = NodeProbe {
        is_leader: true,
        log: before.log[..1].to_vec(),
        log_end_offset: 1,
        data: table([("k", "v1")]),
        ..before
    };
    assert_eq!(after, expected);
    assert_eq!(after.applied_hw, 1);
    assert_eq!(after.committed_data, table([("k", "v1")]));
    assert_eq!(after.durable_offset, 2);
    assert_eq!(after.catch_up_mode, CatchUpMode::Streaming);
}

#[test]
fn a_lossy_crash_rebuilds_committed_data_through_the_high_watermark() {
    let mut group =
        three_nodes().replica_lag_timeout_ticks(2).log_retention_entries(1).build_traced().unwrap();
    let write = |group: &mut IsrGroup<Trace>, key| {
        assert!(group.client_write(key, "v", AckLevel::AllIsr).unwrap().accepted);
    };
    write(&mut group, "a");
    group.fsync("node-1").unwrap();
    write(&mut group, "b");
    write(&mut group, "c");
    group.fsync("node-2").unwrap();
    group.isolate("node-2").unwrap();
    write(&mut group, "d");
    write(&mut group, "e");
    // The leader loses all but one entry, and sends its short log to node-2 as a snapshot. Node-2 has then applied
    // fewer entries than it has synced, and fewer than are committed.
    group.crash("node-1", true).unwrap();
    group.restart("node-1").unwrap();
    group.heal("node-2").unwrap();
    group.run_until_idle().unwrap();
    let node = &group.probe().nodes["node-2"];
    assert_eq!((node.log_end_offset, node.applied_hw, node.durable_offset), (1, 1, 3));
    assert_eq!(group.high_watermark(), 5);

    // Without a leader there is no refresh after the crash, so only the crash itself can apply entries.
    group.crash("node-1", false).unwrap();
    let before = mark(&group);
    group.crash("node-2", true).unwrap();
    let lost = IsrEvent::FsyncLoss { node: NODE_2, restored_offset: Offset(3) };
    let crashed = IsrEvent::NodeCrashed { node: NODE_2, lost_unfsynced: true };
    assert_eq!(isr_events_since(before, &group), [lost, crashed]);
    let node = &group.probe().nodes["node-2"];
    assert_eq!((node.log_end_offset, node.applied_hw, node.durable_offset), (3, 3, 3));
    assert_eq!(node.committed_data, table([("a", "v"), ("b", "v"), ("c", "v")]));
}

#[test]
fn slow_nodes_do_not_rejoin_the_isr() {
    let mut group = three_nodes().log_retention_entries(1).build().unwrap();
    group.isolate("node-3").unwrap();
    group.client_write("k", "v1", AckLevel::AllIsr).unwrap();
    group.client_write("k", "v2", AckLevel::AllIsr).unwrap();
    group.set_replica_slow("node-3", true).unwrap();
    // A snapshot is sent even to a slow node.
    group.heal("node-3").unwrap();
    assert_eq!(group.run_until_idle(), Ok(1));
    assert_eq!(group.log_end_offset("node-3"), Ok(2));
    assert_eq!(group.isr(), ["node-1", "node-2"]);

    group.set_replica_slow("node-3", false).unwrap();
    assert_eq!(group.isr(), ["node-1", "node-2"], "the next refresh takes it in");
    group.tick();
    assert_eq!(group.isr(), ["node-1", "node-2", "node-3"]);
}

#[test]
fn a_lossy_crash_forgets_unsynced_committed_entries() {
    let mut group = three_nodes().build().unwrap();
    group.client_write("k", "v1", AckLevel::AllIsr).unwrap();
    group.fsync("node-3").unwrap();
    group.client_write("k", "v2", AckLevel::AllIsr).unwrap();
    group.crash("node-3", true).unwrap();
    let node = &group.probe().nodes["node-3"];
    assert_eq!((node.log_end_offset, node.applied_hw, node.durable_offset), (1, 1, 1));
    assert_eq!(node.committed_data, table([("k", "v1")]));
    assert_eq!(group.high_watermark(), 2);
}

#[test]
fn a_failed_catch_up_names_the_leader() {
    let mut group = three_nodes().build_traced().unwrap();
    group.crash("node-3", false).unwrap();
    group.crash("node-1", false).unwrap();
    let before = mark(&group);
    let leader_is_down = Err(IsrError::NodeCrashed("node-1".into()));
    assert_eq!(group.restart("node-3"), leader_is_down);
    assert_eq!(
        kinds_since(before, &group),
        ["partition_healed", "partition_healed", "isr_node_restarted"]
    );
    assert!(group.probe().nodes["node-3"].alive);

    let before = mark(&group);
    assert_eq!(group.set_replica_slow("node-3", false), leader_is_down);
    assert_eq!(isr_events_since(before, &group), []);
    assert!(!group.partition().slow.contains(NODE_3));
}

#[test]
fn configuration_errors_have_a_fixed_order() {
    use ConfigurationError::{Leader, MinInsyncReplicas, Nodes, NotPositive};
    let all_wrong = |nodes: &[&str], leader: &str, min_insync_replicas| {
        let builder = IsrGroup::builder()
            .nodes(nodes.iter().copied())
            .leader(leader)
            .min_insync_replicas(min_insync_replicas);
        builder.replica_lag_timeout_ticks(0).build().map(|_| ()).unwrap_err()
    };
    assert_eq!(all_wrong(&["a"], "x", 0), Nodes);
    assert_eq!(all_wrong(&["a", "a"], "x", 3), Nodes);
    assert_eq!(all_wrong(&["a", "b"], "x", 0), Leader);
    assert_eq!(all_wrong(&["a", "b"], "b", 0), MinInsyncReplicas);
    assert_eq!(all_wrong(&["a", "b"], "b", 3), MinInsyncReplicas);
    assert_eq!(all_wrong(&["a", "b"], "b", 2), NotPositive);
    let words = [Nodes, Leader, MinInsyncReplicas, NotPositive].map(|error| error.to_string());
    assert_eq!(
        words,
        [
            "ISR requires at least two unique node IDs",
            "leader_id must be a member",
            "min.insync.replicas must fit the group",
            "timeouts, retention, and delay must be positive",
        ]
    );
}

#[test]
fn four_numbers_must_be_positive_and_the_lease_duration_is_not_checked() {
    for zero in [
        GroupBuilder::replica_lag_timeout_ticks as fn(GroupBuilder, u64) -> GroupBuilder,
        GroupBuilder::log_retention_entries,
        GroupBuilder::replication_delay_ticks,
        GroupBuilder::ack_timeout_ticks,
    ] {
        assert_eq!(zero(three_nodes(), 0).build().err(), Some(ConfigurationError::NotPositive));
        assert!(zero(three_nodes(), 1).build().is_ok());
    }
    let group = three_nodes().lease_duration_ticks(-1).build().unwrap();
    assert_eq!(group.probe().lease_expiry, -1);
}

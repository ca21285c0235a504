//! The hands-on example: a slow replica leaves the ISR, the others continue, and it returns. In the exercise after it,
//! too many leave.

use highwater::isr::{AckLevel, IsrGroup, WriteReason, WriteResult};

fn three_nodes(replica_lag_timeout_ticks: u64) -> IsrGroup {
    IsrGroup::builder()
        .nodes(["node-1", "node-2", "node-3"])
        .min_insync_replicas(2)
        .replica_lag_timeout_ticks(replica_lag_timeout_ticks)
        .build()
        .unwrap()
}

/// node-3 is slow, and three writes are acknowledged by all of the ISR.
fn after_three_writes_past_a_slow_replica() -> (IsrGroup, Vec<WriteResult>) {
    let mut group = three_nodes(2);
    group.set_replica_slow("node-3", true).unwrap();
    let write = |value| group.client_write("k", value, AckLevel::AllIsr).unwrap();
    let results = ["v1", "v2", "v3"].map(write).to_vec();
    (group, results)
}

#[test]
fn a_slow_replica_does_not_prevent_the_third_write() {
    let (group, results) = after_three_writes_past_a_slow_replica();
    let accepted =
        |offset| WriteResult { accepted: true, offset, reason: WriteReason::IsrAcknowledged };
    assert_eq!(results, [accepted(1), accepted(2), accepted(3)]);
    assert_eq!(group.isr(), ["node-1", "node-2"]);
    assert_eq!(group.high_watermark(), 3);
    assert_eq!(group.log_end_offset("node-3"), Ok(0));
}

#[test]
fn only_the_first_write_waits_for_the_slow_replica_to_be_dropped() {
    let mut group = three_nodes(2);
    group.set_replica_slow("node-3", true).unwrap();
    // node-2 has each entry one tick later; node-3 was last caught up at tick 0, and is out when
    // its lag reaches the timeout, 2.
    for tick_after in [2, 3, 4] {
        group.client_write("k", "v", AckLevel::AllIsr).unwrap();
        assert_eq!(group.probe().tick, tick_after);
        assert_eq!(group.isr(), ["node-1", "node-2"]);
    }
}

#[test]
fn a_recovered_replica_returns_to_the_isr() {
    let (mut group, _) = after_three_writes_past_a_slow_replica();
    group.set_replica_slow("node-3", false).unwrap();
    assert_eq!(group.isr(), ["node-1", "node-2"], "catching up has only begun");
    assert_eq!(group.run_until_idle(), Ok(1));
    assert_eq!(group.isr(), ["node-1", "node-2", "node-3"]);
    assert_eq!(group.log_end_offset("node-3"), Ok(3));
    assert_eq!(group.high_watermark(), 3);
}

#[test]
fn exercise_two_slow_followers_block_writes() {
    let mut group = three_nodes(1);
    group.set_replica_slow("node-2", true).unwrap();
    group.set_replica_slow("node-3", true).unwrap();
    // Something to lag behind: a follower that misses nothing is caught up, however slow.
    group.client_write("k", "v1", AckLevel::Leader).unwrap();
    group.tick();
    group.tick();
    assert_eq!(group.isr(), ["node-1"]);

    let refused = group.client_write("k", "v2", AckLevel::AllIsr).unwrap();
    let reason = WriteReason::BelowMinInsync;
    assert_eq!(refused, WriteResult { accepted: false, offset: 1, reason });
    assert_eq!(group.log_end_offset("node-1"), Ok(1));
    assert_eq!(group.probe().tick, 2, "a refusal takes no time");
}

#[test]
fn exercise_slow_followers_leave_only_when_they_lag() {
    let mut group = three_nodes(1);
    group.set_replica_slow("node-2", true).unwrap();
    group.set_replica_slow("node-3", true).unwrap();
    group.tick();
    group.tick();
    assert_eq!(group.isr(), ["node-1", "node-2", "node-3"]);

    let failed = group.client_write("k", "v1", AckLevel::AllIsr).unwrap();
    let reason = WriteReason::NotAcknowledged;
    assert_eq!(failed, WriteResult { accepted: false, offset: 1, reason });
    assert_eq!(group.isr(), ["node-1"]);
    assert_eq!(group.log_end_offset("node-1"), Ok(1), "it was admitted, so it was appended");
}

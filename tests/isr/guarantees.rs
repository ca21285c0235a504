//! The protocol's guarantees to its users, with at least one test for each.

use crate::support::isr::{
    accepted, isr_events_since, kinds_since, mark, table, three_nodes, tick,
};
use highwater::invariants::{LeaderEpoch, NodeId, NodeSet, Offset};
use highwater::isr::{
    AckLevel, CatchUpMode, IsrError, IsrGroup, Probe, ReadLevel, WriteReason, WriteResult,
};
use highwater_isr::{IsrEvent, RejectReason, ShownPayload, Trace, TraceEvent};
use highwater_ticks::kernel::KernelEvent;

const NODE_1: NodeId = NodeId::new(0);
const NODE_2: NodeId = NodeId::new(1);
const NODE_3: NodeId = NodeId::new(2);

/// Messages sent to `node` after the first `mark` events.
fn sent_since(mark: usize, node: NodeId, group: &IsrGroup<Trace>) -> Vec<ShownPayload> {
    let sent = group.trace().records()[mark..].iter().filter_map(|record| match &record.event {
        TraceEvent::Kernel(KernelEvent::MessageSent { destination, payload, .. })
            if *destination == node =>
        {
            Some(payload.clone())
        }
        _ => None,
    });
    sent.collect()
}

/// The entry epochs and values of a node's log.
fn log_of<'a>(probe: &'a Probe, node: &str) -> Vec<(u32, &'a [u8])> {
    let log = probe.nodes[node].log.iter();
    log.map(|entry| (entry.leader_epoch, entry.value.as_slice())).collect()
}

#[test]
fn all_isr_waits_for_every_member() {
    let mut group =
        three_nodes().replication_delay_ticks(3).replica_lag_timeout_ticks(10).build().unwrap();
    let ticket = group.submit("k", "v", AckLevel::AllIsr).unwrap().unwrap_err();
    for tick in 1..=2 {
        group.tick();
        assert_eq!(group.take_answer(ticket), None, "at tick {tick}");
        assert_eq!(group.high_watermark(), 0, "at tick {tick}");
    }
    group.tick();
    assert_eq!(group.take_answer(ticket), Some(accepted(1)));
    assert_eq!(group.isr(), ["node-1", "node-2", "node-3"]);
    assert_eq!(group.high_watermark(), 1);
    for node in ["node-1", "node-2", "node-3"] {
        assert_eq!(group.log_end_offset(node), Ok(1), "{node}");
    }
}

#[test]
fn all_isr_answers_after_the_high_watermark_moved() {
    let mut group = three_nodes().build_traced().unwrap();
    assert!(group.submit("k", "v", AckLevel::AllIsr).unwrap().is_err(), "it waits");
    let before = tick(&mut group, 1);
    assert_eq!(
        kinds_since(before, &group),
        [
            "event_started",
            "message_delivered",
            "isr_entry_appended",
            "event_started",
            "message_delivered",
            "isr_entry_appended",
            "isr_high_watermark_advanced",
            "isr_client_write_result",
        ]
    );
}

#[test]
fn writes_continue_without_a_slow_replica() {
    let mut group = three_nodes().replica_lag_timeout_ticks(4).build_traced().unwrap();
    group.set_replica_slow("node-3", true).unwrap();
    let before = mark(&group);
    assert_eq!(group.client_write("k", "v1", AckLevel::AllIsr), Ok(accepted(1)));
    assert_eq!(group.probe().tick, 4, "node-3 was last caught up at tick 0");
    let events = isr_events_since(before, &group);
    let removed = IsrEvent::MemberRemoved { node: NODE_3, lag: 1 };
    assert_eq!(events.iter().filter(|&event| *event == removed).count(), 1);

    assert_eq!(group.client_write("k", "v2", AckLevel::AllIsr), Ok(accepted(2)));
    assert_eq!(group.probe().tick, 5, "nobody waits for node-3 any more");
    assert_eq!(group.isr(), ["node-1", "node-2"]);
    assert_eq!(group.log_end_offset("node-3"), Ok(0));
}

#[test]
fn min_insync_refuses_writes_but_not_shrinking() {
    let mut group = three_nodes().build_traced().unwrap();
    group.set_replica_slow("node-2", true).unwrap();
    group.set_replica_slow("node-3", true).unwrap();
    let failed = group.client_write("k", "v1", AckLevel::AllIsr).unwrap();
    let reason = WriteReason::NotAcknowledged;
    assert_eq!(failed, WriteResult { accepted: false, offset: 1, reason });
    assert_eq!(group.isr(), ["node-1"], "both are out at tick 3");

    let events = mark(&group);
    let refused = group.client_write("k", "v2", AckLevel::AllIsr).unwrap();
    let reason = WriteReason::BelowMinInsync;
    assert_eq!(refused, WriteResult { accepted: false, offset: 1, reason });
    assert_eq!(group.log_end_offset("node-1"), Ok(1));
    assert_eq!(mark(&group), events, "a refusal at admission leaves no trace");

    let leader_only = group.client_write("k", "v3", AckLevel::Leader).unwrap();
    let reason = WriteReason::LeaderAppended;
    assert_eq!(leader_only, WriteResult { accepted: true, offset: 2, reason });

    group.set_replica_slow("node-2", false).unwrap();
    assert_eq!(group.run_until_idle(), Ok(1));
    assert_eq!(group.client_write("k", "v4", AckLevel::AllIsr), Ok(accepted(3)));
}

#[test]
fn a_replica_rejoins_after_catching_up() {
    let mut group = three_nodes().build_traced().unwrap();
    group.isolate("node-3").unwrap();
    for (value, offset) in [("v1", 1), ("v2", 2), ("v3", 3)] {
        assert_eq!(group.client_write("k", value, AckLevel::AllIsr), Ok(accepted(offset)));
    }
    group.heal("node-3").unwrap();
    assert_eq!(group.isr(), ["node-1", "node-2"]);
    // Because of a fourth write, node-3 is behind even when it has the first three.
    let ticket = group.submit("k", "v4", AckLevel::AllIsr).unwrap().unwrap_err();

    let before = tick(&mut group, 1);
    let leader_epoch = LeaderEpoch(1);
    let appended =
        |node, offset| IsrEvent::EntryAppended { node, leader_epoch, offset: Offset(offset) };
    let high_watermark = Offset(4);
    assert_eq!(
        isr_events_since(before, &group),
        [
            appended(NODE_3, 1),
            appended(NODE_3, 2),
            appended(NODE_3, 3),
            appended(NODE_2, 4),
            IsrEvent::HighWatermarkAdvanced { high_watermark, isr: NodeSet::first(2) },
            appended(NODE_3, 4),
            IsrEvent::MemberAdded { node: NODE_3, log_end_offset: Offset(4) },
            IsrEvent::ClientWriteResult {
                ack_level: AckLevel::AllIsr,
                accepted: true,
                offset: Offset(4),
                isr: NodeSet::first(3),
                high_watermark,
            },
        ]
    );
    assert_eq!(group.take_answer(ticket), Some(accepted(4)));
}

#[test]
fn an_election_fences_the_old_epoch() {
    let mut group = three_nodes().build_traced().unwrap();
    group.client_write("k", "v1", AckLevel::Leader).unwrap();
    // The new leader does not send retained entries to a slow follower, so only the two old messages are in flight.
    group.set_replica_slow("node-3", true).unwrap();
    group.controller_elect("node-2").unwrap();

    let before = group.probe();
    assert_eq!(before.leader, "node-2");
    assert_eq!((before.leader_epoch, before.controller_epoch), (2, 2));
    assert_eq!(before.isr, ["node-2", "node-3"]);
    assert_eq!(before.in_flight, 2);

    let events = tick(&mut group, 1);
    let rejected = |node| IsrEvent::AppendRejected {
        node,
        reason: RejectReason::StaleLeaderEpoch,
        leader_epoch: LeaderEpoch(1),
    };
    // node-1, which has an entry that node-2 lacks, counts as caught up and joins at the tick's end.
    let joined = IsrEvent::MemberAdded { node: NODE_1, log_end_offset: Offset(1) };
    assert_eq!(isr_events_since(events, &group), [rejected(NODE_2), rejected(NODE_3), joined]);

    let after = group.probe();
    assert_eq!(after.nodes, before.nodes);
    assert_eq!(after.high_watermark, 0);
    assert_eq!(after.in_flight, 0);
    assert_eq!(log_of(&after, "node-1"), [(1, b"v1".as_slice())]);
    assert_eq!(log_of(&after, "node-2"), []);
    assert_eq!(log_of(&after, "node-3"), []);
}

#[test]
fn entries_keep_their_epoch_after_an_election() {
    for (log_retention_entries, mode) in [(8, CatchUpMode::Incremental), (1, CatchUpMode::Full)] {
        let mut group =
            three_nodes().log_retention_entries(log_retention_entries).build_traced().unwrap();
        group.crash("node-3", false).unwrap();
        assert_eq!(group.client_write("a", "v1", AckLevel::AllIsr), Ok(accepted(1)));
        assert_eq!(group.client_write("b", "v2", AckLevel::AllIsr), Ok(accepted(2)));
        group.controller_elect("node-2").unwrap();
        assert_eq!(group.client_write("a", "v3", AckLevel::AllIsr), Ok(accepted(3)));

        let before = mark(&group);
        group.restart("node-3").unwrap();
        assert_eq!(group.run_until_idle(), Ok(1));
        let authorities = sent_since(before, NODE_3, &group).into_iter();
        let authorities = authorities.map(|it| (it.payload.source_leader, it.payload.leader_epoch));
        let messages = if mode == CatchUpMode::Full { 1 } else { 3 };
        assert_eq!(
            authorities.collect::<Vec<_>>(),
            vec![(NODE_2, LeaderEpoch(2)); messages],
            "authority is the new leader's, {mode:?}"
        );

        let probe = group.probe();
        let [v1, v2, v3] = [b"v1".as_slice(), b"v2", b"v3"];
        assert_eq!(log_of(&probe, "node-3"), [(1, v1), (1, v2), (2, v3)], "{mode:?}");
        assert_eq!(probe.nodes["node-3"].catch_up_mode, mode);
        assert_eq!(probe.nodes["node-3"].applied_hw, 3);
        assert_eq!(probe.nodes["node-3"].committed_data, table([("a", "v3"), ("b", "v2")]));
        assert_eq!(probe.isr, ["node-1", "node-2", "node-3"]);
    }
}

/// node-3 gets `shared` entries, misses `missed` while it is cut off, and reconnects.
fn reconnect_after(shared: usize, missed: usize) -> (IsrGroup<Trace>, usize) {
    let mut group = three_nodes().log_retention_entries(2).build_traced().unwrap();
    for _ in 0..shared {
        group.client_write("k", "shared", AckLevel::AllIsr).unwrap();
    }
    group.isolate("node-3").unwrap();
    for _ in 0..missed {
        group.client_write("k", "missed", AckLevel::Leader).unwrap();
    }
    group.tick();
    let before = mark(&group);
    group.heal("node-3").unwrap();
    (group, before)
}

/// Checks that healing has caused the event `started` and this number of messages, and that node-3 then gets the whole
/// log and is in `mode`.
fn assert_reconnects(
    (mut group, before): (IsrGroup<Trace>, usize),
    started: IsrEvent,
    messages: usize,
    mode: CatchUpMode,
) {
    let healed = IsrEvent::NodeHealed { node: NODE_3 };
    assert_eq!(isr_events_since(before, &group), [healed, started]);
    assert_eq!(sent_since(before, NODE_3, &group).len(), messages);
    group.run_until_idle().unwrap();
    let probe = group.probe();
    assert_eq!(probe.nodes["node-3"].log, probe.nodes["node-1"].log);
    assert_eq!(probe.nodes["node-3"].catch_up_mode, mode);
}

#[test]
fn a_short_absence_is_replayed_entry_by_entry() {
    // In the first two cases, node-3 misses two entries, and both are retained (1 and 2, then 2 and 3). In the last two
    // cases it misses nothing.
    for (shared, missed) in [(0, 2), (1, 2), (3, 0), (0, 0)] {
        let from_offset = Offset(shared as u32);
        let started = IsrEvent::IncrementalCatchupStarted { follower: NODE_3, from_offset };
        let reconnected = reconnect_after(shared, missed);
        assert_reconnects(reconnected, started, missed, CatchUpMode::Incremental);
    }
}

#[test]
fn a_long_absence_needs_a_snapshot() {
    // Retained: entries 2, 3; then 3, 4. The follower misses one more.
    for (shared, missed) in [(0, 3), (1, 3)] {
        let high_watermark = Offset(shared as u32);
        let started = IsrEvent::FullCatchupStarted { follower: NODE_3, high_watermark };
        assert_reconnects(reconnect_after(shared, missed), started, 1, CatchUpMode::Full);
    }
}

#[test]
fn read_levels_have_their_guarantees() {
    let mut group = three_nodes().build().unwrap();
    group.client_write("k", "v1", AckLevel::AllIsr).unwrap();
    group.client_write("k", "v2", AckLevel::Leader).unwrap();

    let mut read = |level, node| {
        let read = group.client_read("k", level, node)?;
        Ok((read.node, read.offset, read.value.map(|value| String::from_utf8(value).unwrap())))
    };
    let answer =
        |node: &str, offset, value: &str| Ok((node.to_owned(), offset, Some(value.to_owned())));
    assert_eq!(read(ReadLevel::Local, Some("node-2")), answer("node-2", 1, "v1"), "stale");
    assert_eq!(read(ReadLevel::Local, None), answer("node-1", 2, "v2"), "the leader by default");
    assert_eq!(read(ReadLevel::Leader, None), answer("node-1", 2, "v2"), "uncommitted");
    assert_eq!(read(ReadLevel::Linearizable, None), Err(IsrError::NoCommittedLease));
    assert_eq!(group.lease_read("node-1", "k"), Err(IsrError::NoCommittedLease));

    group.tick();
    let read = group.client_read("k", ReadLevel::Linearizable, None).unwrap();
    assert_eq!((read.offset, read.value.as_deref()), (2, Some(b"v2".as_slice())));
    assert_eq!(group.lease_read("node-1", "k"), Ok(read));
}

#[test]
fn unsupported_ack_levels_change_nothing() {
    let mut group = three_nodes().build_traced().unwrap();
    let (before, events) = (group.probe(), mark(&group));
    for (ack, words) in [
        (AckLevel::None, "ISR does not support AckLevel.NONE"),
        (AckLevel::Quorum, "ISR does not support AckLevel.QUORUM"),
    ] {
        let refused = group.client_write("k", "v", ack).unwrap_err();
        assert_eq!(refused, IsrError::UnsupportedAck(ack));
        assert_eq!(refused.to_string(), words);
    }
    assert_eq!(group.probe(), before);
    assert_eq!(mark(&group), events);

    group.crash("node-1", false).unwrap();
    let refused = group.client_write("k", "v", AckLevel::Quorum);
    assert_eq!(refused, Err(IsrError::UnsupportedAck(AckLevel::Quorum)), "checked first");
    let refused = group.client_write("k", "v", AckLevel::AllIsr);
    assert_eq!(refused, Err(IsrError::NodeCrashed("node-1".into())));
}

/// A run with a bit of everything.
fn eventful_run(seed: u64) -> IsrGroup<Trace> {
    let mut group = three_nodes().seed(seed).log_retention_entries(2).build_traced().unwrap();
    let writes = |group: &mut IsrGroup<Trace>, values: &[&str]| {
        for value in values {
            let _ = group.client_write("k", value, AckLevel::AllIsr);
        }
    };
    group.set_replica_slow("node-3", true).unwrap();
    writes(&mut group, &["v1", "v2", "v3"]);
    group.fsync("node-2").unwrap();
    group.set_replica_slow("node-3", false).unwrap();
    group.run_until_idle().unwrap();
    group.client_write("k", "v4", AckLevel::Leader).unwrap();
    group.controller_elect("node-2").unwrap();
    group.crash("node-1", true).unwrap();
    group.tick();
    group.restart("node-1").unwrap();
    writes(&mut group, &["v5"]);
    group.isolate("node-3").unwrap();
    writes(&mut group, &["v6", "v7"]);
    group.heal("node-3").unwrap();
    let _ = group.client_read("k", ReadLevel::Linearizable, None);
    tick(&mut group, 4);
    group
}

#[test]
fn the_same_seed_replays_event_for_event() {
    let (first, second) = (eventful_run(7), eventful_run(7));
    assert_eq!(first.trace(), second.trace());
    assert_eq!(first.probe(), second.probe());
}

#[test]
fn another_seed_is_recorded_and_changes_nothing_else() {
    let (seven, eight) = (eventful_run(7), eventful_run(8));
    let [seven, eight] = [&seven, &eight].map(|group| group.trace().records());
    let created = |seed| TraceEvent::Protocol(IsrEvent::NetworkCreated { seed });
    assert_eq!((&seven[0].event, &eight[0].event), (&created(7), &created(8)));
    assert_ne!(seven[1], eight[1]);
    assert_eq!(seven[2..], eight[2..]);
}

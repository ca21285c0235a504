//! Writes that wait. A submitted write with ticks has the same effect as a blocking write, except that faults can
//! happen in between.

use crate::support::isr::{accepted, three_nodes, tick};
use highwater::invariants::{NodeSet, Offset};
use highwater::isr::{AckLevel, GroupBuilder, IsrGroup, WriteReason, WriteResult, WriteTicket};
use highwater_isr::{IsrEvent, Trace, TraceEvent};
use highwater_ticks::Told;

/// Three nodes with `min.insync.replicas` 2, none of which leaves the ISR for lag.
fn patient() -> GroupBuilder {
    three_nodes().replica_lag_timeout_ticks(100)
}

fn not_acknowledged(offset: u32) -> WriteResult {
    WriteResult { accepted: false, offset, reason: WriteReason::NotAcknowledged }
}

/// Submits a write that has to wait.
fn submit(group: &mut IsrGroup<Trace>, value: &str) -> WriteTicket {
    group.submit("k", value, AckLevel::AllIsr).unwrap().expect_err("it waits")
}

/// The last answer that the group received.
fn last_answer(group: &IsrGroup<Trace>) -> (u64, IsrEvent) {
    let is_answer = |event: &TraceEvent| event.kind() == "isr_client_write_result";
    let mut records = group.trace().records().iter().rev();
    let record = records.find(|record| is_answer(&record.event)).expect("an answer");
    match &record.event {
        TraceEvent::Protocol(event) => (record.tick.0, event.clone()),
        TraceEvent::Kernel(_) => unreachable!("answers are events of replication"),
    }
}

fn answer(accepted: bool, offset: u32, isr: NodeSet, high_watermark: u32) -> IsrEvent {
    let (offset, high_watermark) = (Offset(offset), Offset(high_watermark));
    let ack_level = AckLevel::AllIsr;
    IsrEvent::ClientWriteResult { ack_level, accepted, offset, isr, high_watermark }
}

/// A starting state, the answers to three `ALL_ISR` writes, and the tick at the end.
type Situation = (&'static str, IsrGroup<Trace>, [WriteResult; 3], u64);

fn situations() -> Vec<Situation> {
    let group = |builder: GroupBuilder, slow: &[&str]| {
        let mut group = builder.build_traced().unwrap();
        for node in slow {
            group.set_replica_slow(node, true).unwrap();
        }
        group
    };
    let refused = WriteResult { accepted: false, offset: 1, reason: WriteReason::BelowMinInsync };
    let all_accepted = [accepted(1), accepted(2), accepted(3)];
    let never = [not_acknowledged(1), not_acknowledged(2), not_acknowledged(3)];
    vec![
        // A tick for each write.
        ("all is well", group(patient(), &[]), all_accepted, 3),
        // The first write takes two ticks, until the slow node is dropped. The other writes take one each.
        (
            "a slow node is dropped",
            group(patient().replica_lag_timeout_ticks(2), &["node-3"]),
            all_accepted,
            4,
        ),
        // Both are dropped at tick 2, in the middle of the first write.
        (
            "too many are dropped",
            group(patient().replica_lag_timeout_ticks(2), &["node-2", "node-3"]),
            [not_acknowledged(1), refused, refused],
            2,
        ),
        // The slow node stays in the ISR, so each write times out after three ticks.
        ("time is up", group(patient().ack_timeout_ticks(3), &["node-3"]), never, 9),
        // Each write is checked four times. The last check comes three ticks after the first, when the entry has
        // arrived.
        (
            "just in time",
            group(patient().ack_timeout_ticks(4).replication_delay_ticks(3), &[]),
            all_accepted,
            9,
        ),
        // Each write is checked three times, and the entry arrives one tick after the last check.
        (
            "just too late",
            group(patient().ack_timeout_ticks(3).replication_delay_ticks(3), &[]),
            never,
            9,
        ),
    ]
}

#[test]
fn submitting_with_ticks_equals_a_blocking_write() {
    for (situation, mut waiting, answers, ticks) in situations() {
        let mut ticking = waiting.clone();
        for answer in answers {
            assert_eq!(waiting.client_write("k", "v", AckLevel::AllIsr), Ok(answer), "{situation}");
            match ticking.submit("k", "v", AckLevel::AllIsr).unwrap() {
                Ok(at_once) => assert_eq!(at_once, answer, "{situation}"),
                Err(ticket) => {
                    assert_eq!(ticking.probe().pending_writes, 1);
                    let told = loop {
                        ticking.tick();
                        if let Some(told) = ticking.take_answer(ticket) {
                            break told;
                        }
                    };
                    assert_eq!(told, answer, "{situation}");
                    assert_eq!(ticking.take_answer(ticket), None, "an answer is given once");
                }
            }
            assert_eq!(ticking.trace(), waiting.trace(), "{situation}");
            assert_eq!(ticking.probe(), waiting.probe(), "{situation}");
        }
        assert_eq!(waiting.probe().tick, ticks, "{situation}");
    }
}

#[test]
fn leader_writes_and_refused_ones_never_wait() {
    let mut group = patient().build_traced().unwrap();
    let result = group.submit("k", "v", AckLevel::Leader).unwrap();
    let reason = WriteReason::LeaderAppended;
    assert_eq!(result, Ok(WriteResult { accepted: true, offset: 1, reason }));
    group.crash("node-2", false).unwrap();
    group.crash("node-3", false).unwrap();
    let result = group.submit("k", "v", AckLevel::AllIsr).unwrap();
    let reason = WriteReason::BelowMinInsync;
    assert_eq!(result, Ok(WriteResult { accepted: false, offset: 1, reason }));
    assert_eq!(group.probe().pending_writes, 0);
}

#[test]
fn several_writes_wait_at_once_and_are_answered_in_order() {
    let mut group = patient().build_traced().unwrap();
    let tickets = ["v1", "v2", "v3"].map(|value| submit(&mut group, value));
    assert_eq!(group.probe().pending_writes, 3);
    group.tick();
    let answers = tickets.map(|ticket| group.take_answer(ticket));
    assert_eq!(answers, [1, 2, 3].map(|offset| Some(accepted(offset))));
    let kinds = group.trace().records().iter().rev().map(|record| record.event.kind());
    assert_eq!(kinds.take(3).collect::<Vec<_>>(), ["isr_client_write_result"; 3]);
    assert_eq!(last_answer(&group), (1, answer(true, 3, NodeSet::first(3), 3)));
}

#[test]
fn a_crashed_follower_no_longer_delays_a_write() {
    let mut group = patient().replication_delay_ticks(2).build_traced().unwrap();
    group.set_replica_slow("node-3", true).unwrap();
    let ticket = submit(&mut group, "v");
    tick(&mut group, 5);
    assert_eq!(group.take_answer(ticket), None, "node-3 has nothing, and is in the ISR");
    group.crash("node-3", false).unwrap();
    assert_eq!(group.take_answer(ticket), None, "only ticks resolve it");
    assert_eq!(group.high_watermark(), 1, "what the others have is committed already");
    group.tick();
    assert_eq!(group.take_answer(ticket), Some(accepted(1)));
    assert_eq!(last_answer(&group), (6, answer(true, 1, NodeSet::first(2), 1)));
}

#[test]
fn a_committed_write_fails_below_min_insync() {
    let mut group = patient().build_traced().unwrap();
    let ticket = submit(&mut group, "v");
    group.crash("node-2", false).unwrap();
    group.crash("node-3", false).unwrap();
    // The leader alone is the ISR, and min.insync does not hold the high watermark back.
    assert_eq!(group.high_watermark(), 1);
    group.tick();
    assert_eq!(group.take_answer(ticket), Some(not_acknowledged(1)));
    assert_eq!(last_answer(&group), (1, answer(false, 1, NodeSet::first(1), 1)));
}

#[test]
fn a_stopped_leader_accepts_no_waiting_write() {
    let nodes = ["node-1", "node-2", "node-3", "node-4"];
    let mut group = patient().nodes(nodes).build_traced().unwrap();
    group.set_replica_slow("node-4", true).unwrap();
    let ticket = submit(&mut group, "v");
    group.tick();
    assert_eq!(group.take_answer(ticket), None, "node-4 has nothing, and is in the ISR");
    group.crash("node-1", false).unwrap();
    group.crash("node-4", false).unwrap();
    assert_eq!(group.isr(), ["node-2", "node-3"]);
    group.tick();
    assert_eq!(group.take_answer(ticket), Some(not_acknowledged(1)));
    let probe = group.probe();
    assert_eq!(probe.high_watermark, 0);
    assert_eq!(
        (probe.nodes["node-2"].log_end_offset, probe.nodes["node-3"].log_end_offset),
        (1, 1)
    );
}

#[test]
fn an_election_can_truncate_a_waiting_write() {
    let mut group = patient().ack_timeout_ticks(4).build_traced().unwrap();
    let ticket = submit(&mut group, "v");
    group.controller_elect("node-2").unwrap();
    for tick in 1..=3 {
        group.tick();
        assert_eq!(group.take_answer(ticket), None, "at tick {tick}");
    }
    group.tick();
    assert_eq!(group.take_answer(ticket), Some(not_acknowledged(1)));
    assert_eq!(last_answer(&group), (4, answer(false, 1, NodeSet::first(3), 0)));
    let probe = group.probe();
    let log_ends = ["node-1", "node-2", "node-3"].map(|node| probe.nodes[node].log_end_offset);
    // The new leader's log lacks the entry, but the leader has retained it, and sends it to node-3.
    assert_eq!(log_ends, [1, 0, 1]);
}

#[test]
fn after_an_election_waiting_writes_are_answered_by_offset() {
    let mut group = patient().build_traced().unwrap();
    let ticket = submit(&mut group, "cut");
    group.controller_elect("node-2").unwrap();
    group.tick();
    // The others still have the cut entry, so their logs already reach the offset of the next one.
    let written = group.client_write("k", "new", AckLevel::AllIsr);
    assert_eq!(written, Ok(accepted(1)));
    assert_eq!(group.probe().tick, 1);
    assert_eq!(group.take_answer(ticket), None, "only ticks resolve it");
    group.tick();
    assert_eq!(group.take_answer(ticket), Some(accepted(1)));

    let probe = group.probe();
    let first_entry = |node: &str| {
        let entry = &probe.nodes[node].log[0];
        (entry.leader_epoch, String::from_utf8(entry.value.clone()).unwrap())
    };
    assert_eq!(first_entry("node-1"), (1, "cut".to_owned()));
    assert_eq!(first_entry("node-2"), (2, "new".to_owned()));
    assert_eq!(first_entry("node-3"), (1, "cut".to_owned()));
}

#[test]
fn a_write_is_checked_once_per_tick_until_its_timeout() {
    // The entry arrives, and is committed, at tick 3, so only a fourth check sees it.
    for (ack_timeout_ticks, result) in [(3, not_acknowledged(1)), (4, accepted(1))] {
        let builder = patient().replication_delay_ticks(3).ack_timeout_ticks(ack_timeout_ticks);
        let mut group = builder.build_traced().unwrap();
        let ticket = submit(&mut group, "v");
        for _ in 0..2 {
            group.tick();
            assert_eq!(group.take_answer(ticket), None);
        }
        group.tick();
        assert_eq!(group.take_answer(ticket), Some(result));
        let told = answer(result.accepted, 1, NodeSet::first(3), 1);
        assert_eq!(last_answer(&group), (3, told));
    }
}

#[test]
fn a_timeout_of_one_tick_lasts_one_tick() {
    let mut group = patient().ack_timeout_ticks(1).build_traced().unwrap();
    assert_eq!(group.client_write("k", "v", AckLevel::AllIsr), Ok(not_acknowledged(1)));
    assert_eq!(last_answer(&group), (1, answer(false, 1, NodeSet::first(3), 1)));
}

#[test]
fn waiting_writes_are_listed_by_offset() {
    let mut group = patient().build().unwrap();
    let offsets = |group: &IsrGroup| {
        let offsets: Vec<u32> = group.partition().pending_offsets().map(|it| it.0).collect();
        assert_eq!(offsets.len(), group.partition().pending_writes());
        offsets
    };
    assert_eq!(offsets(&group), Vec::<u32>::new());
    group.submit("k", "v1", AckLevel::AllIsr).unwrap().unwrap_err();
    group.client_write("k", "v2", AckLevel::Leader).unwrap();
    group.submit("k", "v3", AckLevel::AllIsr).unwrap().unwrap_err();
    assert_eq!(offsets(&group), [1, 3]);
    group.run_until_idle().unwrap();
    assert_eq!(offsets(&group), Vec::<u32>::new());
}

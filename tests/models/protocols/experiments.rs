//! The protocols of the family give the same results as the reference simulator's own experiments.

use crate::support::command::{Printed, run};
use highwater::invariants::AckLevel;
use highwater::strategy;
use highwater_experiments::family::{
    Contender, EXPERIMENTS, PROTOCOLS, Protocol, first_disagreement,
};
use highwater_others::{async_primary, raft, wal};
use serde_json::{Value, json};

/// The observations of an experiment, trial by trial.
fn facts(protocol: &str, number: usize) -> Value {
    let protocol = PROTOCOLS.iter().find(|one| one.name == protocol).unwrap();
    let trials = (EXPERIMENTS[number - 1].run)(protocol);
    let facts = trials.into_iter().flat_map(|trial| trial.facts);
    facts.map(|(_, value)| value).collect()
}

/// Two leaders each accept a write; the first one's is lost.
fn replaced(by: &str) -> Value {
    let (old, new) = (json!(["old-primary", null]), json!([null, "new-primary"]));
    json!([true, true, by, old, new, true, new])
}

#[test]
fn experiments_agree_with_the_reference() {
    let table = [
        ("async", 1, json!([1, null, "MiniDist", 1, 1])),
        ("async", 2, json!([true, 1, "confirmed", null, "primary", "replica-1"])),
        ("async", 3, replaced("replica-1")),
        ("async", 4, json!([true, true, "replica is not a voter"])),
        ("async", 5, json!(["incremental", true, "full", true])),
        ("async", 6, json!(["stale", "fresh", "unsupported"])),
        ("async", 7, json!(["before", "after", "unsupported"])),
        ("wal", 4, json!([true, true, "async standby does not gate commit"])),
        ("wal", 5, json!(["incremental", true, "full", true])),
        ("wal", 6, json!(["stale", "fresh", "unsupported"])),
        ("wal", 7, json!(["before", "after", "unsupported"])),
        ("isr", 4, json!([true, true, "removed from ISR"])),
        ("isr", 5, json!(["incremental", true, "full", true])),
        ("isr", 6, json!(["stale", "fresh", "blocked"])),
        ("isr", 7, json!(["before", "after", "lease fenced"])),
        ("raft", 2, json!([true, 2, "confirmed", "confirmed", "node-1", "node-3"])),
        (
            "raft",
            3,
            // The old leader's write is never acknowledged, and no node has it in the end.
            json!([
                false,
                true,
                "node-1",
                [null, null],
                [null, "new-primary"],
                true,
                [null, "new-primary"]
            ]),
        ),
        ("raft", 4, json!([true, true, "fixed voter; majority unaffected"])),
        ("raft", 5, json!(["replays the log", true, "replays the log", true])),
        ("raft", 6, json!(["stale", "fresh", "fresh"])),
        ("raft", 7, json!(["before", "after", "read-index fenced"])),
    ];
    for (protocol, number, expected) in table {
        assert_eq!(facts(protocol, number), expected, "{protocol}, experiment {number}");
    }
}

/// Every protocol answers every question, also those that the reference does not ask of it.
#[test]
fn every_experiment_runs_on_every_protocol() {
    for protocol in &PROTOCOLS {
        for experiment in &EXPERIMENTS {
            for trial in (experiment.run)(protocol) {
                assert_ne!(trial.facts.len(), 0);
                let picture = trial.subject.picture("a title".into());
                assert_eq!(picture.actors.len(), trial.subject.nodes.len());
            }
        }
    }
}

#[test]
fn all_protocols_agree_without_faults() {
    let contenders = Contender::all_of(&PROTOCOLS.iter().collect::<Vec<_>>());
    assert_eq!(first_disagreement(&contenders, 0, 500, &|| true), None);
}

#[test]
fn a_protocol_that_refuses_all_writes_is_detected() {
    // The protocol does not have this acknowledgement level, so it refuses all writes.
    static MUTE: Protocol = Protocol { ack: AckLevel::Quorum, ..PROTOCOLS[2] };
    let contenders = Contender::all_of(&[&PROTOCOLS[2], &MUTE]);
    let words = first_disagreement(&contenders, 0, 20, &|| true).unwrap();
    assert!(words.contains("returned different values"), "{words}");
}

#[test]
fn protocols_with_all_rules_pass_property_tests() {
    strategy::check(async_primary::registration().strict(), 1..=30);
    strategy::check(wal::registration().strict(), 1..=30);
    strategy::check(raft::registration().strict(), 1..=30);
}

#[test]
fn each_experiment_fits_a_screen_or_two() {
    for (experiment, number) in EXPERIMENTS.iter().zip(1..) {
        let text = run(&format!("lab {number} --runs 1"), 0).text();
        assert!(text.lines().count() <= 50 && text.contains(experiment.question), "{text}");
        for protocol in &PROTOCOLS {
            assert!(text.contains(&format!("\n  {}", protocol.name)), "{text}");
        }
        assert!(text.ends_with("add --html DIR\n"), "{text}");
    }
}

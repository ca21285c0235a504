//! Guarantees of the hardened variant, which must not buy safety by refusing everything.

use crate::support::command::command;
use crate::support::isr::{generator, scenario, search};
use highwater::invariants::{AckLevel, Event, InvariantId, Selection, View};
use highwater::isr::{Operation, Outcome, Partition, Variant};
use highwater::model;
use highwater::run::{Scenario, run};
use highwater_engine::run::Run;
use highwater_engine::search::Source;
use highwater_invariants::{GENERAL, ISR_PROTOCOL, Observer};
use highwater_isr::{Branch, Generator, Observed, Profile};

fn hardened(profile: Option<Profile>) -> Generator {
    Generator { profile, ..generator(Variant::Hardened) }
}

/// A failure prints the shrunk run, and saves it in `findings/`.
#[test]
fn the_command_search_finds_no_violation() {
    let search = ["search", "--variant", "hardened", "--sequences", "50000", "--require-coverage"];
    let output = command().args(search).output().unwrap();
    assert!(
        output.status.success(),
        "{}",
        String::from_utf8_lossy(&[output.stdout, output.stderr].concat())
    );
}

#[test]
fn hardened_is_clean_in_all_profiles() {
    let results = search(&hardened(None), 4, 0..60_000, GENERAL.or(ISR_PROTOCOL));
    assert!(results.groups.is_empty(), "{:?}", results.groups);
    for invariant in InvariantId::GENERAL {
        let tested = results.tally.tested[invariant.index()];
        assert!(tested > 1_000, "{invariant:?}: {tested}");
    }
    assert_eq!(results.tally.undecided.iter().sum::<u64>(), 0);
    assert_eq!(results.tally.halted, 0);
}

#[test]
fn hardened_is_clean_in_long_sequences() {
    for profile in Profile::ALL {
        let generator = Generator { operations: 100..=200, ..hardened(Some(profile)) };
        let results = search(&generator, 5, 0..1_500, GENERAL.or(ISR_PROTOCOL));
        assert!(results.groups.is_empty(), "{profile:?}: {:?}", results.groups);
    }
}

#[test]
fn hardened_accepts_writes_after_each_fault() {
    let tally = search(&hardened(None), 6, 0..20_000, GENERAL).tally;
    let branches = [
        Branch::WriteAfterElection,
        Branch::WriteAfterLossyCrash,
        Branch::WriteAfterRejoin,
        Branch::LeaderReplaced,
        Branch::CatchUpRetried,
        Branch::WriteFenced,
    ];
    for branch in branches {
        let count = tally.branches[branch as usize];
        assert!(count > 200, "{}: {count}", Branch::WORDS[branch as usize]);
    }
}

/// Counts the answers to `ALL_ISR` writes.
#[derive(Default)]
struct Answers {
    accepted: u64,
    not_accepted: u64,
}

impl Observer for Answers {
    fn observe<V: View>(&mut self, event: Event, _view: &V) {
        match event {
            Event::WriteAnswered { ack: AckLevel::AllIsr, accepted: true, .. } => {
                self.accepted += 1;
            }
            Event::WriteAnswered { ack: AckLevel::AllIsr, .. } | Event::WriteRefused { .. } => {
                self.not_accepted += 1;
            }
            _ => {}
        }
    }
}

#[test]
fn without_faults_every_all_isr_write_is_accepted() {
    let (generator, mut answers) = (hardened(Some(Profile::Calm)), Answers::default());
    for index in 0..20_000 {
        let Scenario { model, operations, .. } = Source::draw(&generator, 8, index, Vec::new());
        let mut settings = model.settings;
        // Gives every client enough time for an answer over the network.
        settings.ack_timeout_ticks += settings.replication_delay_ticks;
        let mut state = Partition::new(settings, &mut Observed(&mut answers));
        let is_fault =
            |operation: &Operation| matches!(operation, Operation::SetReplicaSlow { .. });
        for &operation in operations.iter().filter(|operation| !is_fault(operation)) {
            state.apply(operation, &mut Observed(&mut answers));
        }
        state.settle(&mut Observed(&mut answers));
    }
    assert!(answers.accepted > 50_000, "{}", answers.accepted);
    assert_eq!(answers.not_accepted, 0);
}

/// Applies the operations and gives back the last outcome.
fn last_outcome(operations: &str) -> model::Outcome<Outcome> {
    let scenario = scenario("hardened", operations).scenario;
    let mut run = Run::of(&scenario, Selection::NONE);
    let outcomes = scenario.operations.iter().map(|operation| run.apply(operation));
    outcomes.last().unwrap()
}

const LOSE_EVERYTHING: &str = r#"
    {"op": "write", "key": "k", "value": "v", "ack": "ALL_ISR"},
    {"op": "crash", "node": "b", "lose_unfsynced": true},
    {"op": "crash", "node": "c", "lose_unfsynced": true},
    {"op": "crash", "node": "a", "lose_unfsynced": true},
    {"op": "restart", "node": "a"}, {"op": "restart", "node": "b"}, {"op": "restart", "node": "c"},
    {"op": "run_until_idle"}, {"op": "tick"}, {"op": "tick"},"#;

#[test]
fn without_a_complete_copy_hardened_refuses_service() {
    let requests = [
        r#"{"op": "write", "key": "k", "value": "w", "ack": "ALL_ISR"}"#,
        r#"{"op": "write", "key": "k", "value": "w", "ack": "LEADER"}"#,
        r#"{"op": "read", "key": "k", "level": "LINEARIZABLE"}"#,
        r#"{"op": "read", "key": "k", "level": "LEADER"}"#,
        r#"{"op": "lease_read", "node": "a", "key": "k"}"#,
    ];
    for request in requests {
        let outcome = last_outcome(&format!("{LOSE_EVERYTHING} {request}"));
        assert!(outcome.is_refused(), "{request}: {outcome:?}");
    }
}

#[test]
fn a_node_with_the_last_copy_takes_over() {
    let with_a_copy = LOSE_EVERYTHING.replacen(
        r#"{"op": "crash", "node": "b", "lose_unfsynced": true}"#,
        r#"{"op": "fsync", "node": "b"}, {"op": "crash", "node": "b", "lose_unfsynced": true}"#,
        1,
    );
    let read = r#"{"op": "read", "key": "k", "level": "LINEARIZABLE"}"#;
    let outcome = last_outcome(&format!("{with_a_copy} {read}"));
    let reads_it =
        matches!(outcome, model::Outcome::Applied(Outcome::Read(answer)) if answer.value.is_some());
    assert!(reads_it, "{outcome:?}");
    let write = r#"{"op": "write", "key": "k", "value": "w", "ack": "ALL_ISR"}"#;
    let outcome = last_outcome(&format!("{with_a_copy} {write}"));
    let is_accepted =
        matches!(outcome, model::Outcome::Applied(Outcome::Written(answer)) if answer.accepted);
    assert!(is_accepted, "{outcome:?}");
}

#[test]
fn recovery_is_tested_with_and_without_losses() {
    let results = search(&hardened(Some(Profile::PowerLoss)), 9, 0..20_000, GENERAL);
    assert!(results.tally.tested[InvariantId::Recovery.index()] >= 20_000);
    assert!(results.groups.is_empty());
}

#[test]
fn requested_faults_are_no_message_storm() {
    let write = r#"{"op": "submit", "key": "k", "value": "v", "ack": "ALL_ISR"},"#;
    let duplicate = r#"{"op": "duplicate_message", "message": 0},"#.repeat(400);
    let delay = r#"{"op": "delay_message", "message": 0, "ticks": 500},"#;
    let idle = r#"{"op": "run_until_idle"}"#;
    for text in [format!("{write}{duplicate}{idle}"), format!("{write}{delay}{idle}")] {
        let verdict = run(&scenario("hardened", &text).scenario, GENERAL);
        assert!(verdict.is_clean(), "{verdict:?}");
    }
}

//! The Raft group under every engine: its five guarantees, a bug that breaks each of them, and the identity of states.

use crate::support::command::highwater;
use crate::support::identity::identity;
use highwater::invariants::Selection;
use highwater::model::{Model, Outcome};
use highwater::raft::RaftModel;
use highwater::run::Scenario;
use highwater_base::test_size::sized;
use highwater_engine::explore::{Bounds, Exploration, Extent};
use highwater_engine::model::without;
use highwater_engine::scenario::property_named;
use highwater_engine::search::{SequenceOptions, Sequences};
use highwater_others::raft;
use highwater_others::raft::{RaftSettings, RaftState, RaftVariant, Rules};
use predicates::str::contains;
use std::collections::HashMap;

/// All rules, and one entry per append: only then are all rules needed.
fn hardened() -> RaftModel {
    let settings = RaftSettings {
        append_entries_max: 1,
        heartbeat_interval_ticks: 1,
        rules: Rules::of(RaftVariant::Hardened),
        ..RaftSettings::DEFAULTS
    };
    RaftModel { settings, ..RaftModel::default() }
}

#[test]
fn a_group_takes_the_rules_of_another_and_keeps_the_rest() {
    let published = RaftModel { keys: 3, ..RaftModel::default() };
    assert_ne!(published.settings.rules, hardened().settings.rules);
    let taken = published.under_rules_of(&hardened());
    assert_eq!((taken.settings.rules, taken.keys), (hardened().settings.rules, 3));
}

/// For each guarantee: a rule that protects it, the operations that reveal its absence, and the length of the shortest
/// counterexample.
const PLANTED: [(&str, &str, &str, usize); 7] = [
    ("election-safety", "vote-once", "time_out=2,tick", 4),
    ("leader-append-only", "follow-before-append", "time_out=2,isolate=1,heal,tick", 9),
    ("log-matching", "match-before-append", "time_out=3,isolate=1,heal,tick", 8),
    ("leader-completeness", "vote-up-to-date", "time_out=2,isolate=1,heal,tick", 8),
    ("state-machine-safety", "cut-conflict", "time_out=2,isolate=1,heal,tick", 8),
    ("leader-completeness", "commit-own-term", "time_out=4,crash=2,restart,tick", 15),
    ("linearizable-reads", "read-by-quorum", "write=1,read=1,time_out=2,isolate=1,tick", 16),
];

#[test]
fn each_guarantee_fails_without_its_rule() {
    for (promise, rule, bounds, operations) in PLANTED.into_iter().take(sized(5, 7)) {
        let explore = |model: &RaftModel| {
            let exploration = Exploration {
                bounds: Bounds::parse(&RaftModel::default(), bounds).unwrap(),
                selection: Selection::only(property_named(model, promise).unwrap()),
                ..Exploration::of(model)
            };
            exploration.run(|| true, |_| ())
        };
        let broken = explore(&without(&hardened(), rule).unwrap());
        let found = broken.counterexamples.first().map(|one| one.scenario.operations.len());
        assert_eq!(found, Some(operations), "{promise} without {rule}");
        if operations < sized(5, 10) {
            let kept = explore(&hardened());
            assert!(kept.counterexamples.is_empty() && kept.extent == Extent::Exhausted);
        }
    }
}

#[test]
fn hardened_is_clean_in_every_state_within_bounds() {
    for bounds in [
        "write=1,read=1,time_out=2,crash=1,restart,tick",
        "write=1,time_out=2,isolate=1,heal,tick",
        "write=1,time_out=2,drop_message=1,tick",
    ]
    .into_iter()
    .take(sized(1, 3))
    {
        let model = hardened();
        let bounds = Bounds::parse(&RaftModel::default(), bounds).unwrap();
        let explored = Exploration { bounds, ..Exploration::of(&model) }.run(|| true, |_| ());
        assert!(explored.counterexamples.is_empty(), "{:?}", explored.counterexamples);
        assert_eq!(explored.extent, Extent::Exhausted);
        assert!(explored.levels.iter().sum::<u64>() > 5_000);
    }
}

#[test]
fn search_finds_a_violation_of_each_invariant() {
    let strict = ["--variant", "hardened", "--append-entries-max", "1"];
    for (promise, rule, ..) in &PLANTED[..5] {
        let search = ["search", "--model", "raft", "--without", rule, "--invariant", promise];
        highwater(&[&search[..], &strict].concat(), 1).stdout(contains("VIOLATED"));
    }
    let clean = ["search", "--model", "raft", "--sequences", sized("3000", "20000")];
    highwater(&clean, 0);
    highwater(&[&clean[..], &strict].concat(), 0);
    // The published protocol is safe only because a leader always sends its whole log.
    let search = ["search", "--model", "raft", "--append-entries-max", "1"];
    highwater(&search, 1).stdout(contains("VIOLATED state-machine-safety"));
}

/// Applies every offered operation to both states, and compares the results.
fn have_one_future(model: &RaftModel, one: &RaftState, other: &RaftState) {
    let (mut offered, mut offered_other) = (Vec::new(), Vec::new());
    model.offer(one, &mut offered);
    model.offer(other, &mut offered_other);
    assert_eq!(offered, offered_other);
    for operation in &offered {
        let (mut one, mut other) = (one.clone(), other.clone());
        let outcomes = [model.apply(&mut one, operation), model.apply(&mut other, operation)];
        assert_eq!(outcomes[0], outcomes[1], "{operation:?}");
        assert_eq!(identity(model, &one), identity(model, &other), "{operation:?}");
        assert_eq!(one.promises().news, other.promises().news, "{operation:?}");
    }
}

/// States with equal identities have equal futures: no operation distinguishes them, by its answer, by its violations
/// or by the next identity.
#[test]
fn equal_identities_have_equal_futures() {
    let published = RaftModel::default();
    for (model, profile) in [(hardened(), 0), (hardened(), 1), (published, 2), (hardened(), 3)] {
        let sequences = raft::sequences();
        let wishes = SequenceOptions {
            profile: Some(sequences.profiles[profile]),
            ..SequenceOptions::default()
        };
        let source = Sequences::source(&sequences, &model, &wishes);
        let (mut known, mut merged) = (HashMap::<_, RaftState>::new(), 0);
        for index in 0..sized(500, 4_000) {
            let Scenario { operations, .. } = source.draw(1, index, Vec::new());
            let mut state = model.start(0).unwrap();
            for operation in &operations {
                if !matches!(model.apply(&mut state, operation), Outcome::Applied(_)) {
                    break;
                }
                let before = known.insert(identity(&model, &state), state.clone());
                if let Some(before) = before {
                    merged += 1;
                    if merged % 8 == 0 {
                        have_one_future(&model, &before, &state);
                    }
                }
            }
        }
        assert!(merged > sized(100, 1_000), "{merged} of profile {profile}");
    }
}

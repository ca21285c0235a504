//! A primary that answers at once, and replicas that follow it.

use crate::support::command::{Folder, run};
use crate::support::golden::assert_all_pass;
use crate::support::identity::identity;
use highwater::async_primary::{AsyncPrimaryCluster, AsyncPrimaryConfiguration, AsyncPrimaryModel};
use highwater::cluster::Cluster;
use highwater::invariants::{AckLevel, NodeId, ReadLevel, Renaming, Selection};
use highwater::model::{Checked, Model, Outcome, Words};
use highwater_base::test_size::sized;
use highwater_engine::search::{Source, Walk};
use highwater_invariants::Findings;
use highwater_others::async_primary::{
    AsyncPrimaryAnswer as Answer, AsyncPrimaryOperation, AsyncPrimarySettings, GoldenAsyncPrimary,
    Guard, Rules, Variant,
};
use predicates::str::contains;
use std::collections::HashMap;

#[test]
fn all_150_golden_runs_pass() {
    assert_all_pass::<GoldenAsyncPrimary>("async", 150);
}

/// A cluster of a primary and this number of replicas.
fn cluster(replicas: usize) -> AsyncPrimaryCluster {
    let replicas = (1..=replicas).map(|number| format!("r{number}")).collect();
    let configuration = AsyncPrimaryConfiguration { replicas, ..Default::default() };
    AsyncPrimaryCluster::new(&configuration).unwrap()
}

fn write(cluster: &mut AsyncPrimaryCluster, key: &str, value: &str) {
    assert!(cluster.write(key.as_bytes(), value.as_bytes(), AckLevel::Leader).unwrap().accepted);
}

/// Reads from a node, or from the primary if none is named.
fn read(cluster: &mut AsyncPrimaryCluster, key: &str, node: Option<&str>) -> Option<String> {
    let level = if node.is_some() { ReadLevel::Local } else { ReadLevel::Leader };
    let served = cluster.read(key.as_bytes(), level, node).unwrap();
    served.value.map(|value| String::from_utf8(value).unwrap())
}

#[test]
fn an_old_primary_keeps_its_own_history_until_it_returns() {
    let mut cluster = cluster(2);
    cluster.isolate("primary").unwrap();
    write(&mut cluster, "old", "1");
    cluster.promote("r1").unwrap();
    write(&mut cluster, "new", "2");
    cluster.settle().unwrap();
    let mut both = |node| ["old", "new"].map(|key| read(&mut cluster, key, Some(node)));
    assert_eq!(both("primary"), [Some("1".into()), None]);
    assert_eq!(both("r1"), [None, Some("2".into())]);
    cluster.heal("primary").unwrap();
    cluster.settle().unwrap();
    for node in ["primary", "r1", "r2"] {
        let both = ["old", "new"].map(|key| read(&mut cluster, key, Some(node)));
        assert_eq!(both, [None, Some("2".into())], "{node}");
    }
}

#[test]
fn replicas_lag_and_no_read_is_linearizable() {
    let mut cluster = cluster(1);
    write(&mut cluster, "k", "v");
    assert_eq!(read(&mut cluster, "k", Some("r1")), None);
    assert_eq!(read(&mut cluster, "k", None), Some("v".into()));
    let refused = cluster.read(b"k", ReadLevel::Linearizable, None).unwrap_err();
    assert_eq!(refused.to_string(), "async primary does not support ReadLevel.LINEARIZABLE");
    cluster.tick();
    assert_eq!(read(&mut cluster, "k", Some("r1")), Some("v".into()));
}

/// A model under these rules, with a backlog that overflows soon.
fn model(rules: Rules, nodes: usize) -> AsyncPrimaryModel {
    let settings =
        AsyncPrimarySettings { rules, nodes, backlog_entries: 2, ..AsyncPrimarySettings::DEFAULTS };
    AsyncPrimaryModel::of(settings)
}

/// Both variants, and `hardened` without each of its rules.
fn all_rules() -> impl Iterator<Item = Rules> {
    let without = |&guard: &Guard| Rules::of(Variant::Hardened).without(guard);
    let whole = [Variant::Published, Variant::Hardened].map(Rules::of);
    whole.into_iter().chain(Guard::ALL.iter().map(without))
}

type State = <AsyncPrimaryModel as Model>::State;

/// The result of an operation: its answer, the violations, and the state.
type Future = (String, Vec<&'static str>, Vec<u64>);

/// An answer in words. It says whether a read returned a value, but not which: equal states may number their writes
/// differently.
fn answer(outcome: &Outcome<Answer>) -> String {
    match outcome {
        Outcome::Applied(Answer::Read { offset, value }) => {
            format!("read {offset} {}", value.is_some())
        }
        other => format!("{other:?}"),
    }
}

fn future(
    model: &AsyncPrimaryModel,
    state: &State,
    operation: AsyncPrimaryOperation,
    identity: impl Fn(&State) -> Vec<u64>,
) -> Future {
    let mut after = state.clone();
    let all = model.properties().into_iter().fold(model.usual(), Selection::with);
    // A violated property is not checked again. A new group violates none, so this watches all.
    let mut ghost = model.watch(&model.start(0).unwrap(), all, &mut Findings::default());
    let mut findings = Findings::default();
    let outcome = model.apply_watched(&mut after, &operation, &mut ghost, &mut findings);
    let violated = findings.violations.iter().map(|violation| violation.property.name());
    (answer(&outcome), violated.collect(), identity(&after))
}

/// The encoding without names of nodes.
fn without_names(model: &AsyncPrimaryModel, state: &State) -> Vec<u64> {
    let renamed = |renaming: &Renaming| {
        let mut words = Words::default();
        model.identify_renamed(state, renaming, &mut words);
        words.words().to_vec()
    };
    model.symmetries().unwrap().iter().map(renamed).min().unwrap()
}

/// Calls `meet` with pairs of states from random walks that have the same identity and differ otherwise. Returns the
/// number of pairs.
fn twins(
    model: &AsyncPrimaryModel,
    walks: u64,
    identity: impl Fn(&State) -> Vec<u64>,
    mut meet: impl FnMut(&State, &State),
) -> usize {
    let walk = Walk::new(*model, 4..=16);
    let (mut known, mut met) = (HashMap::<Vec<u64>, State>::new(), 0);
    for index in 0..walks {
        let mut state = model.start(0).unwrap();
        for operation in walk.draw(7, index, Vec::new()).operations {
            if let Outcome::Halted(_) = model.apply(&mut state, &operation) {
                break;
            }
            let twin = known.entry(identity(&state)).or_insert_with(|| state.clone());
            if format!("{twin:?}") != format!("{state:?}") {
                meet(twin, &state);
                met += 1;
            }
        }
    }
    met
}

/// Merging states with different futures would hide states.
#[test]
fn equal_identities_have_equal_futures() {
    for rules in all_rules() {
        let model = model(rules, 3);
        let identity = |state: &State| identity(&model, state);
        let met = twins(&model, sized(100, 400), identity, |one, other| {
            let offered: Vec<_> = model.operations(one).into_iter().collect();
            assert!(offered.iter().copied().eq(model.operations(other)), "{one:?}\n{other:?}");
            for operation in offered {
                let futures = [one, other].map(|state| future(&model, state, operation, identity));
                assert_eq!(futures[0], futures[1], "{operation:?}\n{one:?}\n{other:?}");
            }
        });
        assert!(met > sized(100, 500), "{met} twins under {rules:?}");
    }
}

/// The state after these operations.
fn after(model: &AsyncPrimaryModel, operations: &[AsyncPrimaryOperation]) -> State {
    let mut state = model.start(0).unwrap();
    for operation in operations {
        let outcome = model.apply(&mut state, operation);
        assert!(matches!(outcome, Outcome::Applied(_)), "{operation:?}: {outcome:?}");
    }
    state
}

/// Random walks rarely find two states that differ only in their effects on later steps.
#[test]
fn the_identity_includes_future_effects() {
    use AsyncPrimaryOperation::{CrashLosing, DropMessage, Isolate, Restart, Tick, Write};
    let mut model = model(Rules::of(Variant::Published), 2);
    model.settings.backlog_entries = 3;
    let [one, two] = [0, 1].map(NodeId::new);
    let written = |keys: [u8; 3]| {
        let writes = keys.map(|key| Write { key });
        identity(&model, &after(&model, &[&[Isolate { node: two }][..], &writes].concat()))
    };
    assert_eq!(written([0, 1, 1]), written([0, 1, 1]));
    assert_ne!(written([0, 1, 1]), written([1, 0, 1]), "the backlog has other writes");

    let write = Write { key: 0 };
    let follows = after(&model, &[write, Tick, write]);
    let lost = [CrashLosing { node: one }, Restart { node: one }, write];
    let lost =
        [&[write, Tick][..], &lost, &[DropMessage { node: two, message: 0 }, write]].concat();
    let skips = after(&model, &lost);
    assert_ne!(identity(&model, &follows), identity(&model, &skips), "a write is left out next");
}

#[test]
fn renamed_states_have_renamed_futures() {
    for rules in all_rules() {
        let model = model(rules, 3);
        let identity = |state: &State| without_names(&model, state);
        let met = twins(&model, 60, identity, |one, other| {
            let futures = |state| {
                let offered = model.operations(state).into_iter();
                let mut futures: Vec<_> =
                    offered.map(|operation| future(&model, state, operation, identity)).collect();
                futures.sort();
                futures
            };
            assert_eq!(futures(one), futures(other), "{one:?}\n{other:?}");
        });
        assert!(met > 80, "{met} twins under {rules:?}");
    }
}

#[test]
fn only_hardened_keeps_the_apparent_guarantees() {
    let sequences = sized(5000, 40_000);
    let search = &format!("search --model async --sequences {sequences} --keep-going");
    let broken = ["one-history", "no-write-left-out", "never-back", "convergence"];
    let found = run(&format!("{search} --json"), 1);
    broken
        .iter()
        .fold(found, |found, name| found.stdout(contains(format!("\"signature\": \"{name}-"))));
    run(&format!("{search} --variant hardened"), 0).stdout(contains("clean"));
}

#[test]
fn every_rule_is_needed() {
    let ablate = format!("ablate --model async --sequences {}", sized(2000, 100_000));
    run(&ablate, 0).stdout(contains("9 of 9 rules caught"));
}

#[test]
fn hardened_is_clean_in_every_state_within_the_usual_bounds() {
    run("explore --model async --variant hardened", 0).stdout(contains("exhausted: clean"));
    run("explore --model async --variant hardened --symmetry", 0)
        .stdout(contains("exhausted: clean"));
}

/// A read leads to a known state, but its result must still be checked.
#[test]
fn exploration_finds_violations_of_optional_properties() {
    for (name, operations) in [
        ("acknowledged-survives", "write=1,promote=1"),
        ("fresh-reads", "write=1,read"),
        ("no-split-brain", "promote=1,read"),
    ] {
        let explore = "explore --model async --variant hardened";
        let found = run(&format!("{explore} --operations {operations} --invariant {name}"), 1);
        found.stdout(contains(format!("VIOLATED {name} at operation 2")));
    }
}

#[test]
fn an_unknown_node_is_refused_with_its_place() {
    let folder = Folder::new();
    let scenario = r#"{"format":"highwater-scenario/2","model":"async","parameters":{"nodes":2},
        "operations":[{"op":"promote","node":3}]}"#;
    folder.write("bad.json", scenario);
    folder
        .run("replay bad.json", 2)
        .stderr(contains("operations[0]"))
        .stderr(contains("there is no node 3: nodes are numbered 1 to 2"));
}

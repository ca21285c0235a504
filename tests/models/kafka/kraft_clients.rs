//! Consumers and producers in `KRaft` (`--clients on`): their guarantees hold, and fail without each rule that protects
//! them.

use crate::support::command::run;
use highwater::invariants::Selection;
use highwater::kraft::{KraftModel, Preset};
use highwater::model::{Checked, Model, Rule};
use highwater_base::test_size::{is_full, sized};
use highwater_engine::explore::{Bounds, Exploration, Explored, Extent};
use highwater_engine::model::{rules_on, without};
use highwater_kafka::kraft::KraftSettings;
use predicates::prelude::PredicateBooleanExt;
use predicates::str::contains;
use std::collections::BTreeSet;

/// Two brokers without faults, and clients.
fn with_clients(preset: Preset) -> KraftModel {
    let mut model = KraftModel::of(preset).for_exploration();
    model.settings.data_loss_shutdowns = 0;
    model.settings.rules = model.settings.rules.with_clients(true);
    model
}

fn select(model: &KraftModel, name: &str) -> Selection {
    Selection::only(model.properties().into_iter().find(|one| one.name() == name).unwrap())
}

fn explore(model: &KraftModel, selection: Selection, bounds: &Bounds) -> Explored<KraftModel> {
    let exploration = Exploration::of(model);
    Exploration { selection, bounds: bounds.clone(), ..exploration }.run(|| true, |_| ())
}

#[test]
fn all_guarantees_to_clients_hold() {
    type Change = fn(&mut KraftSettings);
    let lossy: Change = |it| it.data_loss_shutdowns = 1;
    let fence: Change = |it| (it.fencings, it.values) = (1, 2);
    let states = [(Preset::V35, lossy), (Preset::Kip966, lossy), (Preset::Kip966, fence)];
    for (preset, change) in states.into_iter().skip(sized(2, 0)) {
        let mut model = with_clients(preset);
        change(&mut model.settings);
        let explored = explore(&model, model.usual(), &Bounds::none(&model));
        assert_eq!(explored.extent, Extent::Exhausted);
        assert!(explored.is_clean(), "{preset}");
        for name in ["committed-reads", "repeatable-reads", "end-never-goes-back"] {
            let number = model.properties().iter().position(|one| one.name() == name).unwrap();
            assert!(explored.counts.tested[number] > 0, "{name} was not tested");
        }
    }
}

/// For each rule, an event that needs it, and the shortest run that breaks a guarantee without it.
#[test]
fn each_rule_for_clients_is_needed() {
    type Change = fn(&mut KraftSettings);
    let nothing: Change = |_| ();
    let fence: Change = |it| it.fencings = 1;
    let alone: Change = |it| (it.fencings, it.values, it.min_isr) = (1, 2, 1);
    let fence_twice: Change = |it| (it.fencings, it.values) = (2, 2);
    let any = KraftModel::of(Preset::Kip966);
    let all = Bounds::none(&any);
    // Reads do not affect producers, so this leaves them out.
    let reads = ["consumer_read", "list_offsets"];
    let classes = any.facts().classes.iter().filter(|class| !reads.contains(class));
    let writes = Bounds::parse(&any, &classes.copied().collect::<Vec<_>>().join(","));
    let writes = writes.unwrap();
    let expected = [
        ("reads-below-hw", "committed-reads", nothing, &all, 2),
        ("cut-before-hw", "committed-reads", alone, &all, 9),
        ("cut-before-hw", "repeatable-reads", alone, &all, 10),
        ("end-from-epoch-start", "end-never-goes-back", fence, &all, 10),
        ("fail-waiting-writes", "leader-completeness", fence_twice, &writes, 21),
    ];
    let (mut caught, mut wanted) = (Vec::new(), Vec::new());
    for (rule, invariant, change, bounds, steps) in expected.into_iter().take(sized(4, 5)) {
        let mut model = with_clients(Preset::Kip966);
        change(&mut model.settings);
        let selection = select(&model, invariant);
        assert!(
            !is_full() || explore(&model, selection, bounds).counterexamples.is_empty(),
            "{invariant}"
        );
        let explored = explore(&without(&model, rule).unwrap(), selection, bounds);
        let first = explored.counterexamples.first();
        caught.push((rule, invariant, first.map_or(0, |one| one.scenario.operations.len())));
        wanted.push((rule, invariant, steps));
    }
    assert_eq!(caught, wanted);
    let names =
        |model: &KraftModel| rules_on(model).iter().map(Rule::name).collect::<BTreeSet<_>>();
    let others = names(&KraftModel::of(Preset::Kip966));
    let for_clients = &names(&with_clients(Preset::Kip966)) - &others;
    assert_eq!(for_clients, expected.iter().map(|row| row.0).collect());
}

/// An election loses records that only the leader has; `acks=1` allows that.
#[test]
fn elections_may_lose_writes_with_acks_1() {
    let mut model = with_clients(Preset::Kip966);
    model.settings.fencings = 1;
    let selection = select(&model, "acks-1-survives-elections");
    assert!(model.usual().and(selection).is_empty());
    let explored = explore(&model, selection, &Bounds::none(&model));
    assert_eq!(explored.counterexamples[0].scenario.operations.len(), 2);
}

#[test]
fn rules_for_clients_need_clients() {
    let on = |line: &str, code| run(&format!("{line} --model kraft:kip-966"), code);
    on("explore", 0).stdout(contains("9262 states").and(contains("clients on").not()));
    on("explore --without cut-before-hw", 2)
        .stderr(contains("no rule \"cut-before-hw\"").and(contains("with clients on")));
    on("explore --clients many", 2).stderr(contains("off, on"));
    on("list rules", 0).stdout(contains("(KIP-207) [only with --clients on]"));
    let rules = "--clients on --rule reads-below-hw,cut-before-hw,end-from-epoch-start";
    on(&format!("ablate {rules} --sequences {}", sized(4000, 1_000_000)), 0)
        .stdout(contains("3 of 3 rules caught"));
}

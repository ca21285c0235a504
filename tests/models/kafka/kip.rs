//! The models of Kafka's history have the same numbers of states as TLC finds for their specifications, in every row of
//! `corpus/reference/tlc-counts.json`.

use crate::support;
use highwater::invariants::{InvariantId, Selection, View};
use highwater::kip::{AsyncIsrModel, KipModel, Preset};
use highwater::model::{Checked, Identity, Model, Outcome, Words};
use highwater_base::test_size::{is_full, sized};
use highwater_engine::explore::{Checkpoint, Exploration, Explored, Extent, Limits};
use highwater_engine::model::rules_on;
use highwater_kafka::kip::{AsyncIsrSettings, HwOver, KipSettings, KipState};
use serde_json::Value;
use std::collections::BTreeSet;

/// A specification with constants of this size.
fn model(
    preset: Preset,
    replicas: usize,
    [log_size, max_records, max_leader_epoch]: [u8; 3],
) -> KipModel {
    let rules = preset.rules();
    KipModel { settings: KipSettings { replicas, log_size, max_records, max_leader_epoch, rules } }
}

fn exploration<M: Checked>(model: &M, selection: Selection) -> Exploration<'_, M> {
    Exploration { selection, ..Exploration::of(model) }
}

fn explore<M: Checked>(exploration: &Exploration<'_, M>) -> Explored<M> {
    exploration.run(|| true, |_| ())
}

fn rows() -> Vec<Value> {
    let counts = include_str!("../../../corpus/reference/tlc-counts.json");
    let counts: Value = serde_json::from_str(counts).unwrap();
    counts["rows"].as_array().unwrap().clone()
}

/// The specification that a row is about, unless it is the asynchronous one.
fn model_of(row: &Value) -> Option<KipModel> {
    let preset = Preset::ALL.into_iter().find(|preset| row["spec"] == preset.module())?;
    let constant = |name: &str| row["constants"][name].as_u64().unwrap() as u8;
    let sizes = ["LogSize", "MaxRecords", "MaxLeaderEpoch"].map(constant);
    Some(model(preset, constant("Replicas").into(), sizes))
}

/// The number of states on a shortest path to a state that is not good, found by brute force.
fn shortest_way(model: &KipModel, is_good: fn(&KipState) -> bool) -> Option<u64> {
    let mut level: Vec<_> = model.initial().into_iter().collect();
    let mut seen = BTreeSet::new();
    for states in 1.. {
        if level.iter().any(|state| !is_good(state)) {
            return Some(states);
        }
        let mut next = Vec::new();
        for state in level {
            for step in model.operations(&state) {
                let mut after = state;
                assert_eq!(model.apply(&mut after, &step), Outcome::Applied(()), "{step:?}");
                let mut words = Words::default();
                after.identify(&mut words);
                if seen.insert(words.wide_hash()) {
                    next.push(after);
                }
            }
        }
        if next.is_empty() {
            return None;
        }
        level = next;
    }
    None
}

#[test]
fn every_row_of_tlc_is_reproduced() {
    let mut reproduced = 0;
    for row in rows() {
        let Some(model) = model_of(&row) else {
            assert_eq!(row["spec"], "AsyncIsr", "{row}");
            continue;
        };
        let names: Vec<_> = row["invariants"]
            .as_array()
            .unwrap()
            .iter()
            .map(|name| name.as_str().unwrap())
            .collect();
        let trace = row["trace_states"].as_u64();
        reproduced += 1;
        if !is_full()
            && reproduced % 8 != 0
            && row["distinct"].as_u64().is_none_or(|states| states > 5_000)
        {
            continue;
        }
        match names[..] {
            // The published invariant fails in the initial state.
            ["LeaderInIsr"] => {
                let is_good = |state: &KipState| {
                    state.leader().is_some_and(|leader| View::isr(state).contains(leader))
                };
                assert_eq!(shortest_way(&model, is_good), trace, "{row}");
                continue;
            }
            ["IsrNonEmpty"] => {
                let is_good = |state: &KipState| !View::isr(state).is_empty();
                assert_eq!(shortest_way(&model, is_good), trace, "{row}");
                continue;
            }
            _ => {}
        }
        let selection = names.iter().fold(Selection::NONE, |selection, &name| match name {
            "WeakIsr" => selection.with(InvariantId::WeakIsr),
            "StrongIsr" => selection.with(InvariantId::StrongIsr),
            "LeaderInIsrOrNone" => selection.with(InvariantId::LeaderInIsr),
            // Rust checks the types.
            "TypeOk" => selection,
            _ => panic!("{row}"),
        });
        let explored = explore(&exploration(&model, selection));
        if row["verdict"] == "violated" {
            assert_eq!(explored.extent, Extent::AtViolation, "{row}");
            let states = explored.counterexamples[0].scenario.operations.len() as u64 + 1;
            assert_eq!(Some(states), trace, "{row}");
            continue;
        }
        assert_eq!(explored.extent, Extent::Exhausted, "{row}");
        assert_eq!(Some(explored.distinct()), row["distinct"].as_u64(), "{row}");
        assert_eq!(Some(explored.levels.len() as u64), row["depth"].as_u64(), "{row}");
        // TLC generates a successor twice if two disjuncts of the specification lead to it, as in these two modules.
        if !["Kip279", "Kip320"].iter().any(|&spec| row["spec"] == spec) {
            assert_eq!(Some(explored.generated()), row["generated"].as_u64(), "{row}");
        }
    }
    assert_eq!(reproduced, 88, "rows of the five specifications");
}

fn async_isr(row: &Value, hw_over: HwOver) -> AsyncIsrModel {
    let constant = |name: &str| row["constants"][name].as_u64().unwrap() as u8;
    let settings = AsyncIsrSettings {
        replicas: constant("Replicas").into(),
        max_offset: constant("MaxOffset"),
        max_version: constant("MaxVersion"),
        hw_over,
    };
    AsyncIsrModel { settings }
}

#[test]
fn async_isr_needs_both_halves_of_its_rule() {
    let selection = Selection::only(InvariantId::ValidHighWatermark);
    let (mut reproduced, mut broken) = (0, BTreeSet::new());
    for row in rows().iter().filter(|row| row["spec"] == "AsyncIsr") {
        let explored = |hw_over| explore(&exploration(&async_isr(row, hw_over), selection));
        let published = explored(HwOver::Both);
        assert!(published.is_clean());
        assert_eq!(Some(published.distinct()), row["distinct"].as_u64(), "{row}");
        assert_eq!(Some(published.levels.len() as u64), row["depth"].as_u64(), "{row}");
        for hw_over in [HwOver::Committed, HwOver::Proposed] {
            if explored(hw_over).extent == Extent::AtViolation {
                broken.insert(hw_over);
            }
        }
        reproduced += 1;
    }
    assert_eq!((reproduced, broken.len()), (3, 2));
}

#[test]
fn a_checkpoint_is_of_the_invariants_that_were_checked() {
    let model = model(Preset::Kip279, 3, [1, 1, 1]);
    let folder = tempfile::tempdir().unwrap();
    let run = |invariant, checkpoint: Checkpoint| {
        let exploration = exploration(&model, Selection::only(invariant));
        exploration.run_with(Some(&checkpoint), || true, |_| ())
    };
    // The first invariant holds in all states, and the second does not.
    let written = run(InvariantId::WeakIsr, Checkpoint::write(folder.path())).unwrap();
    assert!(written.is_clean());
    let refused = run(InvariantId::StrongIsr, Checkpoint::resume(folder.path())).unwrap_err();
    assert!(refused.to_string().contains("properties is"), "{refused}");
    let resumed = run(InvariantId::WeakIsr, Checkpoint::resume(folder.path())).unwrap();
    assert_eq!(resumed.levels, written.levels);
}

/// How many operations the shortest violation takes.
fn shortest(explored: &Explored<KipModel>) -> Option<usize> {
    explored.counterexamples.first().map(|one| one.scenario.operations.len())
}

#[test]
fn replicas_are_symmetric() {
    let mut quotients = Vec::new();
    for (preset, replicas, epochs, invariant) in [
        (Preset::TruncateToHw, 2, 1, InvariantId::StrongIsr),
        (Preset::Kip101, 3, 1, InvariantId::StrongIsr),
        (Preset::Kip279, 3, 1, InvariantId::StrongIsr),
        (Preset::Kip279, 3, 2, InvariantId::WeakIsr),
        (Preset::Kip320FirstTry, 3, 2, InvariantId::WeakIsr),
        (Preset::Kip320, 3, 1, InvariantId::StrongIsr),
        (Preset::Kip320, 2, 2, InvariantId::WeakIsr),
    ] {
        let model = model(preset, replicas, [1, 1, epochs]);
        let all = exploration(&model, Selection::only(invariant));
        let symmetries = model.symmetries().unwrap();
        let quotient = Exploration { symmetries, ..exploration(&model, all.selection) };
        let (all, quotient) = (explore(&all), explore(&quotient));
        assert_eq!(all.extent, quotient.extent, "{preset}");
        assert_eq!(shortest(&all), shortest(&quotient), "{preset}");
        if all.extent == Extent::Exhausted {
            assert_eq!(all.levels.len(), quotient.levels.len());
            quotients.push((all.distinct(), quotient.distinct()));
        }
    }
    assert_eq!(quotients, [(6_787, 1_165), (1_365, 683)]);
}

#[test]
fn switching_off_any_rule_of_kip_320_is_caught() {
    let model = model(Preset::Kip320, 3, [2, 2, 2]);
    let caught = rules_on(&model).into_iter().take(sized(2, usize::MAX)).map(|rule| {
        let without = rule.taken_from(&model);
        let limits = Limits { states_max: 3_000_000, ..Limits::default() };
        let explored =
            explore(&Exploration { limits, ..exploration(&without, KipModel::SPECIFIED) });
        let first = explored.counterexamples.first();
        let violated = first.map(|one| one.failure.property().name());
        (rule.name(), violated.zip(shortest(&explored)))
    });
    let expected = [
        ("truncation", "weak-isr", 11),
        ("fence-truncation", "weak-isr", 13),
        ("fence-fetch", "weak-isr", 12),
        ("fence-high-watermark", "weak-isr", 12),
        ("fence-isr", "weak-isr", 14),
        ("expand-in-current-epoch", "strong-isr", 11),
    ];
    let expected = expected.map(|(name, invariant, steps)| (name, Some((invariant, steps))));
    assert_eq!(caught.collect::<Vec<_>>(), expected[..sized(2, 6)]);
}

/// The number of operations after which each specification violates a property that only `kip:320` has; see
/// `docs/reference/kafka.md`.
#[test]
fn only_kip_320_protects_consumers() {
    let page = include_str!("../../../docs/reference/kafka.md");
    let small = [(3, 1), (2, 2), (3, 1), (3, 1), (3, 1)];
    let larger = [(2, 2), (3, 2), (3, 2), (3, 2), (3, 2)];
    for (invariant, sizes, expected) in [
        ("truncation-above-own-hw", small, [None, Some(12), Some(11), Some(13), None]),
        ("own-hw-monotonicity", small, [None, Some(11), Some(11), Some(13), None]),
        ("repeatable-reads", larger, [Some(14), Some(17), Some(17), None, None]),
    ]
    .into_iter()
    .take(sized(1, 3))
    {
        let steps = |(preset, (replicas, records))| {
            support::shortest::shortest(&model(preset, replicas, [records, records, 2]), invariant)
        };
        let steps: Vec<_> = Preset::ALL.into_iter().zip(sizes).map(steps).collect();
        assert_eq!(steps, expected, "{invariant}");
        let cells = steps.iter().map(|steps| steps.map_or("-".into(), |steps| steps.to_string()));
        let cells = cells.collect::<Vec<_>>().join(" | ");
        let mut rows = page.lines().filter(|row| row.starts_with(&format!("| `{invariant}` |")));
        assert!(rows.next().unwrap().ends_with(&format!("| {cells} |")), "{invariant}: {cells}");
    }
}

/// In the other specifications, a follower that truncates too little, or fetches from a leader of another epoch, gets
/// records of an older epoch after those of a newer one.
#[test]
fn only_kip_320_keeps_epoch_order() {
    let explored = |model: &KipModel| {
        assert!(model.usual().contains(InvariantId::EpochOrder));
        let explored = explore(&exploration(model, Selection::only(InvariantId::EpochOrder)));
        assert!(explored.counts.tested[InvariantId::EpochOrder.index()] > 0);
        explored
    };
    for preset in Preset::ALL {
        let small = model(preset, 2, [2, 2, 2]);
        let of_small = explored(&small);
        if preset == Preset::Kip320 {
            assert!(of_small.is_clean() && explored(&model(preset, 3, [2, 2, 1])).is_clean());
            continue;
        }
        let [one] = of_small.counterexamples.as_slice() else { panic!("{preset} breaks it") };
        let evidence = &one.failure.violation.evidence;
        assert_eq!((shortest(&of_small), evidence.kind()), (Some(9), "epoch-decreased-in-log"));
        assert_eq!(shortest_way(&small, epochs_are_in_order), Some(10));
    }
}

fn epochs_are_in_order(state: &KipState) -> bool {
    let epochs = |node| state.records(node).map(|(_, epoch)| epoch).collect::<Vec<_>>();
    View::nodes(state).iter().all(|node| epochs(node).is_sorted())
}

/// Explorations that are compared with TLC have no ghost state.
#[test]
fn default_checks_of_specifications_add_no_states() {
    let model = model(Preset::Kip320, 2, [2, 2, 1]);
    let usual = explore(&exploration(&model, model.usual_of_states()));
    let bare = explore(&exploration(&model, Selection::NONE));
    assert_eq!(usual.levels, bare.levels);
    assert!(!model.usual_of_states().contains(InvariantId::EpochOrder));
}

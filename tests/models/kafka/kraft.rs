//! The models of `KRaft` have the same numbers of states as TLC finds for their specifications, in every row of
//! `corpus/reference/kraft-counts.json`.

use highwater::invariants::Selection;
use highwater::kraft::{KraftModel, Preset};
use highwater::model::{Checked, Model, Outcome, Rule, Words};
use highwater_base::test_size::{is_full, sized};
use highwater_engine::explore::{Exploration, Explored, Extent};
use highwater_engine::model::{rules_on, without};
use highwater_kafka::kraft::{KraftSettings, KraftState, Protection, Rules, View};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

fn rows() -> Vec<Value> {
    let counts = include_str!("../../../corpus/reference/kraft-counts.json");
    let counts: Value = serde_json::from_str(counts).unwrap();
    counts["rows"].as_array().unwrap().clone()
}

/// The model that a row is about.
fn model_of(row: &Value) -> KraftModel {
    let constants = &row["constants"];
    let number = |names: [&str; 2]| {
        let number = names.iter().find_map(|&name| constants[name].as_u64());
        u8::try_from(number.unwrap()).unwrap()
    };
    let preset = if row["spec"] == "v3.5" { Preset::V35 } else { Preset::Kip966 };
    let rules = Rules::of(preset);
    let avoids = constants["AvoidLastReplicaStanding"] != false;
    let settings = KraftSettings {
        preset,
        brokers: number(["BrokerCount"; 2]),
        replication_factor: number(["InitReplicationFactor"; 2]),
        values: constants["Values"].as_array().unwrap().len() as u8,
        min_isr: number(["MinISR"; 2]),
        init_isr_size: number(["InitIsrSize"; 2]),
        no_data_loss_shutdowns: number(["CleanShutdownLimit", "NoDataLossShutdownLimit"]),
        data_loss_shutdowns: number(["UncleanShutdownLimit", "DataLossShutdownLimit"]),
        fencings: number(["FenceBrokerLimit"; 2]),
        leader_shrinks: number(["LeaderShrinkIsrLimit"; 2]),
        reassignments: number(["ReassignmentLimit"; 2]),
        view: match &row["view"] {
            Value::Bool(true) => View::Published,
            Value::Bool(false) => View::None,
            _ => View::Exact,
        },
        rules: if avoids { rules } else { rules.without(Protection::AvoidLastReplicaStanding) },
        ..KraftSettings::of(preset)
    };
    let mut model = KraftModel { settings };
    model.complete().unwrap();
    model
}

/// The invariant for a name of the specification; `None` if no state of this model can break it.
fn invariant(name: &Value) -> Option<&'static str> {
    Some(match name.as_str().unwrap() {
        "LeaderCompletenessProperty" => "leader-completeness",
        "LeaderCandidateCompletenessProperty" => "leader-candidate-completeness",
        "ReplicationQuorumSupersetProperty" => "replication-quorum-superset",
        "LogMatchingProperty" => "log-matching",
        "ConsistentReadProperty" => "consistent-read",
        "NoCommittedRecordLostGlobally" => "no-committed-record-lost-globally",
        "MinIsrRecoveryQuorum" => "min-isr-recovery-quorum",
        "ValidBrokerState" => "valid-broker-state",
        "ValidFetcherState" => "valid-fetcher-state",
        "ValidControllerState" => "valid-controller-state",
        "ValidControllerIsrAndElr" => "valid-isr-and-elr",
        // These hold by construction: a broker stores only the length of its metadata log, and a log is a list of
        // records.
        "MetadataLogMatchingProperty" | "ValidReplicaState" => return None,
        other => panic!("{other}"),
    })
}

fn select(model: &KraftModel, names: &[&str]) -> Selection {
    let properties = model.properties().into_iter();
    let selected = properties.filter(|one| names.contains(&one.name()));
    let selection = selected.fold(Selection::NONE, Selection::with);
    assert_eq!(selection.bits().count_ones() as usize, names.len(), "{names:?}");
    selection
}

fn explore(model: &KraftModel, selection: Selection) -> Explored<KraftModel> {
    Exploration { selection, ..Exploration::of(model) }.run(|| true, |_| ())
}

#[test]
fn every_row_of_tlc_is_reproduced() {
    let mut verdicts = BTreeMap::new();
    for row in rows() {
        let verdict = row["verdict"].as_str().unwrap().to_owned();
        *verdicts.entry(verdict.clone()).or_insert(0) += 1;
        if row["distinct"].as_u64() > Some(sized(7_000, u64::MAX)) {
            continue;
        }
        let model = model_of(&row);
        let names: Vec<_> =
            row["invariants"].as_array().unwrap().iter().filter_map(invariant).collect();
        let explored = explore(&model, select(&model, &names));
        match verdict.as_str() {
            "holds" => {
                assert_eq!(explored.extent, Extent::Exhausted, "{row}");
                assert_eq!(Some(explored.distinct()), row["distinct"].as_u64(), "{row}");
                assert_eq!(Some(explored.levels.len() as u64), row["depth"].as_u64(), "{row}");
            }
            "violated" => {
                assert_eq!(explored.extent, Extent::AtViolation, "{row}");
                let states = explored.counterexamples[0].scenario.operations.len() as u64 + 1;
                assert_eq!(Some(states), row["trace_states"].as_u64(), "{row}");
            }
            // TLC cannot evaluate a step here. The exploration ends at such steps, so it must not be clean.
            "evaluation error" => assert!(explored.counts.halted > 0 && !explored.is_clean()),
            _ => panic!("{row}"),
        }
    }
    let verdicts: Vec<_> =
        verdicts.iter().map(|(verdict, rows)| (verdict.as_str(), *rows)).collect();
    assert_eq!(verdicts, [("evaluation error", 2), ("holds", 85), ("violated", 22)]);
}

/// The number that TLC calls generated: all successors of all states, and the initial state.
fn generated(model: &KraftModel) -> u64 {
    let identity = |state: &KraftState| {
        let mut words = Words::default();
        model.identify(state, &mut words);
        words.wide_hash()
    };
    let mut level: Vec<_> = model.initial().into_iter().collect();
    let mut seen: BTreeSet<_> = level.iter().map(identity).collect();
    let mut generated = 1;
    while !level.is_empty() {
        let mut next = Vec::new();
        for state in &level {
            for step in model.operations(state) {
                let mut after = state.clone();
                assert_eq!(model.apply(&mut after, &step), Outcome::Applied(()), "{step:?}");
                // TLC generates a step once for each condition that enables it.
                generated += state.times_generated(step) as u64;
                if seen.insert(identity(&after)) {
                    next.push(after);
                }
            }
        }
        level = next;
    }
    generated
}

#[test]
fn as_many_states_are_generated_as_by_tlc() {
    let mut known = BTreeMap::new();
    for row in rows().iter().filter(|row| row["verdict"] == "holds") {
        let model = model_of(row);
        let KraftSettings { brokers, init_isr_size, view, .. } = model.settings;
        // Of two states with the same view, TLC expands only the first one found. Here the two have different numbers
        // of successors.
        let depends_on_order = view == View::Published && (brokers, init_isr_size) == (3, 1);
        // Larger ones take more than a second each.
        if row["distinct"].as_u64().unwrap() < 60_000 && !depends_on_order {
            let generated = known.entry(format!("{model:?}")).or_insert_with(|| generated(&model));
            assert_eq!(Some(*generated), row["generated"].as_u64(), "{row}");
        }
    }
    assert_eq!(known.len(), 63, "configurations");
}

fn small(preset: Preset) -> KraftModel {
    KraftModel::of(preset).for_exploration()
}

/// Without its changes, KIP-966 has as many states as the earlier model. Each change adds some.
#[test]
fn rules_of_kip_966_account_for_its_states() {
    let states = |preset: Preset, off: &[&str]| {
        let mut model = small(preset);
        model.settings.view = View::Published;
        let model = off.iter().fold(model, |model, rule| without(&model, rule).unwrap());
        explore(&model, Selection::NONE).distinct()
    };
    assert_eq!(states(Preset::Kip966, &[]), 6_192);
    assert_eq!(states(Preset::Kip966, &["min-isr-for-hw"]), 6_008);
    assert_eq!(states(Preset::Kip966, &["unclean-registration"]), 1_025);
    assert_eq!(states(Preset::Kip966, &["min-isr-for-hw", "unclean-registration"]), 869);
    assert_eq!(states(Preset::V35, &[]), 869);
}

/// For each protection, an event that needs it, and the shortest run that violates an invariant without it.
#[test]
fn every_rule_is_needed() {
    type Change = fn(&mut KraftSettings);
    let fence: Change = |it| (it.data_loss_shutdowns, it.fencings) = (0, 1);
    let fence_twice: Change = |it| (it.data_loss_shutdowns, it.fencings) = (0, 2);
    let two_values: Change = |it| (it.data_loss_shutdowns, it.fencings, it.values) = (0, 1, 2);
    let three_brokers: Change = |it| {
        (it.brokers, it.replication_factor, it.init_isr_size) = (3, 3, 3);
        (it.data_loss_shutdowns, it.leader_shrinks) = (0, 1);
    };
    let lossy: Change = |_| ();
    let lossy_and_fence: Change = |it| it.fencings = 1;
    let expected: [(&str, &str, Change, usize); 11] = [
        ("maximal-isr", "replication-quorum-superset", three_brokers, 7),
        ("broker-epochs", "leader-candidate-completeness", lossy, 13),
        ("refuse-fenced", "isr-can-lead", fence_twice, 7),
        ("epoch-start", "leader-candidate-completeness", lossy, 16),
        ("diverging-fetch", "leader-candidate-completeness", two_values, 12),
        ("fetcher-owns", "leader-completeness", fence_twice, 20),
        ("min-isr-for-hw", "leader-candidate-completeness", fence, 3),
        ("last-member-leaves", "leader-completeness", lossy_and_fence, 16),
        ("eligible-leader-replicas", "min-isr-recovery-quorum", fence_twice, 2),
        ("unclean-registration", "leader-completeness", lossy_and_fence, 11),
        ("unclean-registration", "leader-candidate-completeness", lossy, 10),
    ];
    let (mut caught, mut wanted) = (Vec::new(), Vec::new());
    for (rule, invariant, change, steps) in expected {
        let mut model = small(Preset::Kip966);
        change(&mut model.settings);
        let selection = select(&model, &[invariant]);
        assert!(
            !is_full() || explore(&model, selection).is_clean(),
            "{invariant} holds with all rules"
        );
        let explored = explore(&without(&model, rule).unwrap(), selection);
        let first = explored.counterexamples.first();
        let found = first.map_or(0, |one| one.scenario.operations.len());
        caught.push((rule, invariant, found));
        wanted.push((rule, invariant, steps));
    }
    assert_eq!(caught, wanted);
    let rules: BTreeSet<_> = rules_on(&small(Preset::Kip966)).iter().map(Rule::name).collect();
    assert_eq!(rules, expected.iter().map(|row| row.0).collect());
}

/// Before KIP-966 an acknowledged record is lost if the only member of the ISR loses its log.
#[test]
fn last_replica_standing_loses_acknowledged_records() {
    let steps = |change: fn(&mut KraftSettings)| {
        let mut model = small(Preset::V35);
        change(&mut model.settings);
        let selection = select(&model, &["acknowledged-on-leader"]);
        assert!(explore(&model, selection).is_clean());
        let without = without(&model, "avoid-last-replica-standing").unwrap();
        explore(&without, selection).counterexamples[0].scenario.operations.len()
    };
    let after = [
        steps(|it| it.fencings = 1),
        steps(|it| it.leader_shrinks = 1),
        steps(|it| it.no_data_loss_shutdowns = 1),
    ];
    assert_eq!(after, [11, 12, 11]);
}

#[test]
fn exploration_does_not_depend_on_threads() {
    let mut model = small(Preset::Kip966);
    model.settings.fencings = sized(0, 1);
    let on = |threads| {
        let pool = rayon::ThreadPoolBuilder::new().num_threads(threads).build().unwrap();
        let explored = pool.install(|| explore(&model, model.usual()));
        (explored.levels, explored.counts)
    };
    assert_eq!(on(1), on(2));
}

#[test]
fn more_detailed_views_have_more_states() {
    let states = [View::Published, View::Exact, View::None].map(|view| {
        let mut model = small(Preset::Kip966);
        model.settings.view = view;
        explore(&model, Selection::NONE).distinct()
    });
    assert_eq!(states, [6_192, 9_262, 111_555]);
}

//! Exploration: visited states, findings, and their independence of threads and time.

use highwater::invariants::{AckLevel, InvariantId, KeyId, NodeId, Selection, ValueId};
use highwater::isr::{Guard, IsrModel, Operation, Rules, Settings, Variant};
use highwater::model::Model;
use highwater_base::test_size::{is_full, sized};
use highwater_engine::explore::{Bounds, Checkpoint, Exploration, Explored, Extent, Limits};
use highwater_engine::run::Run;
use highwater_invariants::GENERAL;
use highwater_isr::Offers;
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

/// A small partition that follows these rules.
fn small(rules: Rules) -> IsrModel {
    IsrModel::of(Settings { rules, ..Settings::SMALL }).offering(Offers::FRESH)
}

/// An exploration within bounds, without the second phase of runs.
fn exploration<'m>(model: &'m IsrModel, bounds: &str) -> Exploration<'m, IsrModel> {
    let bounds = Bounds::parse(&IsrModel::default(), bounds).unwrap();
    Exploration { bounds, second_phase: false, ..Exploration::of(model) }
}

fn explore(exploration: &Exploration<'_, IsrModel>) -> Explored<IsrModel> {
    exploration.run(|| true, |_| ())
}

const HARDENED: Rules = Rules::of(Variant::Hardened);
const PUBLISHED: Rules = Rules::of(Variant::Published);

/// A class of operations, and how often they may be applied: any number of times if `None`.
type Limit = (&'static str, Option<usize>);

/// A brute-force exploration: runs all sequences of operations from the start. Returns the number of states on each
/// level down to `depth`, and the length of the shortest violation, at whose level it ends.
fn brute_force(
    exploration: &Exploration<'_, IsrModel>,
    bounds: &[Limit],
    depth: usize,
) -> (Vec<u64>, Option<usize>) {
    let class =
        |operation: &Operation| IsrModel::default().facts().classes[IsrModel::class(operation).0];
    let (mut seen, mut levels) = (BTreeSet::new(), Vec::new());
    let mut ways: Vec<Vec<Operation>> = vec![Vec::new()];
    for level in 0..=depth {
        let mut next = Vec::new();
        let mut states = 0;
        for way in ways {
            let mut run = Run::new(exploration.model, 0, exploration.selection);
            let mut used: BTreeMap<&str, usize> = BTreeMap::new();
            for operation in &way {
                if !run.apply(operation).is_refused() {
                    *used.entry(class(operation)).or_default() += 1;
                }
            }
            if !run.failures().is_empty() {
                return (levels, Some(level));
            }
            let times = |name| used.get(name).copied().unwrap_or(0);
            let counted = bounds.iter().filter(|(_, limit)| limit.is_some());
            let counted: Vec<_> = counted.map(|&(name, _)| times(name)).collect();
            if !seen.insert((run.fingerprint(), counted)) {
                continue;
            }
            states += 1;
            for operation in exploration.model.operations(run.state()) {
                let name = class(&operation);
                let bound = bounds.iter().find(|(bounded, _)| *bounded == name);
                if bound.is_some_and(|(_, limit)| limit.is_none_or(|limit| times(name) < limit)) {
                    next.push([way.clone(), vec![operation]].concat());
                }
            }
        }
        levels.push(states);
        ways = next;
    }
    (levels, None)
}

fn bounds_text(bounds: &[Limit]) -> String {
    let part = |(name, limit): &Limit| match limit {
        None => (*name).to_owned(),
        Some(limit) => format!("{name}={limit}"),
    };
    bounds.iter().map(part).collect::<Vec<_>>().join(",")
}

#[test]
fn exploration_agrees_with_brute_force() {
    let (elect, tick) = (("controller_elect", Some(1)), ("tick", None));
    let (submit, write) = (("submit", Some(1)), ("write", Some(1)));
    let crash = ("crash_losing", Some(1));
    let mut violated = 0;
    for (rules, bounds) in [
        (HARDENED, vec![write, elect, tick]),
        (HARDENED, vec![submit, crash, ("restart", None), tick]),
        (PUBLISHED, vec![submit, write, elect]),
        (PUBLISHED, vec![write, crash, ("restart", Some(1))]),
        (
            HARDENED.without(Guard::FenceWaitingWrites),
            vec![submit, elect, write, ("tick", Some(2))],
        ),
    ] {
        let model = small(rules);
        let exploration = exploration(&model, &bounds_text(&bounds));
        let (levels, shortest) = brute_force(&exploration, &bounds, 5);
        let explored = explore(&exploration);
        let found = explored.counterexamples.first().map(|one| one.scenario.operations.len());
        assert_eq!(found, shortest, "{rules} {bounds:?}");
        assert!(levels.len() > 1);
        assert_eq!(explored.levels[..levels.len()], levels, "{rules} {bounds:?}");
        violated += usize::from(shortest.is_some());
    }
    assert!((2..5).contains(&violated), "{violated}");
}

#[test]
fn published_breaks_within_3_operations_and_no_fewer_do() {
    let bounds = "write=2,controller_elect=1,tick";
    let selection = Selection::only(InvariantId::CommittedPrefixAgreement);
    let model = small(PUBLISHED);
    let exploration = Exploration { selection, ..exploration(&model, bounds) };
    let explored = explore(&exploration);
    assert_eq!(explored.extent, Extent::AtViolation);
    let [counterexample] = explored.counterexamples.as_slice() else { panic!("one is found") };
    assert_eq!(counterexample.scenario.operations.len(), 3);
    let limits = Limits { depth_max: 2, ..Limits::default() };
    let shorter = explore(&Exploration { limits, ..exploration });
    assert_eq!((shorter.extent, shorter.counterexamples.len()), (Extent::Depth, 0));
}

/// Bounds for tests that explore several times.
fn usual_bounds() -> &'static str {
    sized(
        "submit=1,controller_elect=1,crash_losing=1,restart,tick",
        "submit=1,write=1,controller_elect=1,crash_losing=1,restart,tick",
    )
}

#[test]
fn hardened_is_exhausted_and_clean_and_its_states_are_counted() {
    // Two writes that may wait during faults, two elections, a lossy crash with its restart, an isolation with its
    // heal.
    let bounds = "submit=2,controller_elect=2,crash_losing=1,restart,isolate=1,heal=1,tick";
    let levels = [
        1, 14, 134, 963, 5_739, 27_452, 100_538, 270_918, 521_938, 674_027, 577_216, 276_324,
        72_566, 12_365, 1_670, 89,
    ];
    let limits = Limits { depth_max: sized(6, usize::MAX), ..Limits::default() };
    let explored = explore(&Exploration { limits, ..exploration(&small(HARDENED), bounds) });
    assert_eq!(explored.levels, levels[..sized(7, 16)]);
    assert!(explored.counterexamples.is_empty());
    if is_full() {
        assert!(explored.is_clean(), "{:?}", explored.extent);
        assert_eq!((explored.distinct(), explored.generated()), (2_541_954, 15_323_099));
    }
}

#[test]
fn blocking_writes_reach_no_additional_states() {
    let bounds = "submit=2,controller_elect=1,crash_losing=1,restart,tick";
    let model = small(HARDENED);
    let waiting = explore(&exploration(&model, bounds));
    let blocking = bounds.replace("submit=2", "write+submit=2");
    let blocking = explore(&exploration(&model, &blocking));
    assert!(waiting.is_clean() && blocking.is_clean());
    assert_eq!(waiting.distinct(), blocking.distinct());
    assert!(waiting.generated() < blocking.generated());
}

#[test]
fn the_recovery_phase_is_checked_from_every_state() {
    let bounds = "write=1,controller_elect=1,crash_losing=1,restart,tick";
    let model = small(HARDENED);
    let clean = explore(&Exploration { second_phase: true, ..exploration(&model, bounds) });
    assert!(clean.is_clean());
    for invariant in [InvariantId::Quiescence, InvariantId::Recovery] {
        assert!(clean.counts.tested[invariant.index()] >= clean.distinct(), "{invariant:?}");
    }
    let without = small(HARDENED.without(Guard::ReplaceFencedLeader));
    let selection = Selection::only(InvariantId::Recovery);
    let violated =
        explore(&Exploration { second_phase: true, selection, ..exploration(&without, bounds) });
    assert_eq!(violated.counterexamples[0].scenario.operations.len(), 2);
}

#[test]
fn threads_and_checkpoints_change_nothing() {
    let bounds = usual_bounds();
    for (rules, keep_going) in [(HARDENED, false), (PUBLISHED, false), (PUBLISHED, true)] {
        let model = small(rules);
        let exploration =
            Exploration { keep_going, second_phase: true, ..exploration(&model, bounds) };
        let on = |threads| {
            let pool = rayon::ThreadPoolBuilder::new().num_threads(threads).build().unwrap();
            pool.install(|| explore(&exploration))
        };
        let one = on(1);
        let folder = tempfile::tempdir().unwrap();
        let checkpoint = Checkpoint::write(folder.path());
        let with_checkpoint = exploration.run_with(Some(&checkpoint), || true, |_| ()).unwrap();
        for other in [on(7), with_checkpoint].into_iter().chain(is_full().then(|| on(2))) {
            same(&one, &other);
        }
        assert_eq!(one.counterexamples.is_empty(), rules == HARDENED);
        assert!(!keep_going || one.counterexamples.len() > 5);
    }
}

fn same(one: &Explored<IsrModel>, other: &Explored<IsrModel>) {
    assert_eq!(one.extent, other.extent);
    assert_eq!((&one.levels, &one.counts), (&other.levels, &other.counts));
    let found = |explored: &Explored<IsrModel>| -> Vec<_> {
        let counterexamples = explored.counterexamples.iter();
        counterexamples.map(|one| (one.scenario.operations.clone(), one.failure.clone())).collect()
    };
    assert_eq!(found(one), found(other));
    assert_eq!(one.collisions, other.collisions);
}

#[test]
fn a_resumed_exploration_has_the_same_result() {
    let bounds = usual_bounds();
    for (rules, keep_going) in [(HARDENED, false), (PUBLISHED, true)] {
        let model = small(rules);
        let exploration = Exploration { keep_going, ..exploration(&model, bounds) };
        let whole = explore(&exploration);
        for stop_after in sized(vec![0, 3, 6], vec![0, 1, 3, 8, 9]) {
            let folder = tempfile::tempdir().unwrap();
            let asked = std::cell::Cell::new(0);
            let go_on = || {
                asked.set(asked.get() + 1);
                asked.get() <= stop_after
            };
            let checkpoint = Checkpoint::write(folder.path());
            let part = exploration.run_with(Some(&checkpoint), go_on, |_| ()).unwrap();
            assert_eq!(part.extent, Extent::Interrupted);
            let resumed = Checkpoint::resume(folder.path());
            same(&whole, &exploration.run_with(Some(&resumed), || true, |_| ()).unwrap());
        }
    }
}

#[test]
fn a_damaged_or_foreign_checkpoint_is_refused_with_a_reason() {
    let model = small(HARDENED);
    let exploration = exploration(&model, "submit=1,controller_elect=1,tick");
    let refused = |folder: &Path, exploration: &Exploration<'_, IsrModel>| {
        let checkpoint = Checkpoint::resume(folder);
        exploration.run_with(Some(&checkpoint), || true, |_| ()).unwrap_err().to_string()
    };
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path();
    assert!(refused(path, &exploration).contains("no checkpoint here"));
    let checkpoint = Checkpoint::write(path);
    exploration.run_with(Some(&checkpoint), || true, |_| ()).unwrap();
    let again = exploration.run_with(Some(&checkpoint), || true, |_| ()).unwrap_err();
    assert!(again.to_string().contains("there is a checkpoint already"));
    let bounds = Bounds::parse(&IsrModel::default(), "submit=2,controller_elect=1,tick").unwrap();
    let other = Exploration { bounds, ..exploration.clone() };
    assert!(refused(path, &other).contains(
        "bounds is submit=1,controller_elect=1,tick there, not submit=2,controller_elect=1,tick"
    ));
    let patient = model.with(Settings { ack_timeout_ticks: 3, ..model.settings });
    let other = Exploration { model: &patient, ..exploration.clone() };
    assert!(
        refused(path, &other).contains("of another exploration: ack timeout is 2 there, not 3")
    );
    let other = Exploration { fingerprint_bits: 128, ..exploration.clone() };
    assert!(refused(path, &other).contains("fingerprint bits is 64 there, not 128"));
    let two_keys = model.clone().offering(Offers { keys: 2, ..Offers::FRESH });
    let other = Exploration { model: &two_keys, ..exploration.clone() };
    assert!(refused(path, &other).contains("of another exploration: keys is 1 there, not 2"));
    // A checkpoint without the file that says which exploration it belongs to.
    let identity = std::fs::read(path.join("exploration.json")).unwrap();
    std::fs::remove_file(path.join("exploration.json")).unwrap();
    let again = exploration.run_with(Some(&checkpoint), || true, |_| ()).unwrap_err();
    assert!(again.to_string().contains("exists, and a checkpoint needs this name"));
    let elsewhere = tempfile::tempdir().unwrap();
    let other = Exploration { fingerprint_bits: 128, ..exploration.clone() };
    other.run_with(Some(&Checkpoint::write(elsewhere.path())), || true, |_| ()).unwrap();
    std::fs::copy(elsewhere.path().join("exploration.json"), path.join("exploration.json"))
        .unwrap();
    assert!(refused(path, &other).contains("progress: damaged"));
    std::fs::write(path.join("exploration.json"), identity).unwrap();
    let left = std::fs::read_dir(path).unwrap().map(|entry| entry.unwrap().path());
    assert!(left.into_iter().all(|file| file.extension().is_none_or(|one| one != "tmp")));
    // Damage is found in every byte up to the end of the last complete level.
    for name in ["progress", "ways"] {
        let file = path.join(name);
        let content = std::fs::read(&file).unwrap();
        let half = content.len() / 2;
        for place in [0, half / 2, half] {
            let mut damaged = content.clone();
            damaged[place] ^= 1;
            std::fs::write(&file, damaged).unwrap();
            let reason = refused(path, &exploration);
            assert!(reason.contains(&format!("{name}: damaged")), "{reason}");
        }
        for left in [0, half] {
            std::fs::write(&file, &content[..left]).unwrap();
            assert!(refused(path, &exploration).contains(&format!("{name}: damaged")));
        }
        std::fs::write(&file, &content).unwrap();
    }
    // An undamaged file of another exploration.
    std::fs::copy(elsewhere.path().join("ways"), path.join("ways")).unwrap();
    assert!(refused(path, &exploration).contains("damaged"));
}

#[test]
fn fingerprints_of_any_length_visit_the_same_states() {
    let bounds = usual_bounds();
    let model = small(HARDENED);
    let narrow = explore(&exploration(&model, bounds));
    let wide = explore(&Exploration { fingerprint_bits: 128, ..exploration(&model, bounds) });
    for fingerprint_bits in [48, 57, 65, 100] {
        let other = explore(&Exploration { fingerprint_bits, ..exploration(&model, bounds) });
        assert_eq!((&narrow.levels, &narrow.counts), (&other.levels, &other.counts));
        let shorter = 2_f64.powi(64 - fingerprint_bits as i32);
        let calculated = narrow.collisions.calculated * shorter;
        assert!((other.collisions.calculated / calculated - 1.0).abs() < 1e-9);
    }
    assert_eq!((narrow.levels, narrow.counts), (wide.levels, wide.counts));
    assert!(wide.collisions.calculated < narrow.collisions.calculated / 1e15);
}

#[test]
fn an_exhausted_budget_is_undecided() {
    let model = small(HARDENED);
    let whole = exploration(&model, "submit=1,write=1,controller_elect=1,crash_losing=1,tick");
    let limited = |limits| {
        let explored = explore(&Exploration { limits, ..whole.clone() });
        assert!(!explored.is_clean() && explored.unexpanded > 0);
        explored.extent
    };
    assert!(explore(&whole).is_clean());
    assert_eq!(limited(Limits { depth_max: 3, ..Limits::default() }), Extent::Depth);
    assert_eq!(limited(Limits { states_max: 100, ..Limits::default() }), Extent::States);
    assert_eq!(limited(Limits { memory_max: 60_000, ..Limits::default() }), Extent::Memory);
}

#[test]
fn states_with_different_catch_ups_are_not_merged() {
    let model = small(HARDENED.without(Guard::RetryCatchUp));
    let model = model.with(Settings { nodes: 2, min_insync_replicas: 1, ..model.settings });
    let [a, b] = [0, 1].map(NodeId::new);
    let (key, value) = (KeyId(0), ValueId::from_index(0).unwrap());
    let mut one = Run::new(&model, 0, GENERAL);
    one.apply(&Operation::Isolate { node: a });
    one.apply(&Operation::Write { key, value, ack: AckLevel::Leader });
    let mut other = one.clone();
    other.apply(&Operation::SetReplicaSlow { node: b, slow: false });
    assert_ne!(one.fingerprint(), other.fingerprint());
}

#[test]
fn findings_survive_the_end_of_a_budget() {
    let selection = Selection::only(InvariantId::Recovery);
    let bounds = "write+submit=2,controller_elect=1,crash_losing=1,restart,isolate=1,heal=1,tick";
    let model = small(PUBLISHED);
    let whole = Exploration { selection, second_phase: true, ..exploration(&model, bounds) };
    assert!(explore(&whole).is_shortest());
    let mut found_in_part = 0;
    for states_max in [1, 20, 200, 1_000] {
        let limits = Limits { states_max, ..Limits::default() };
        let explored = explore(&Exploration { limits, ..whole.clone() });
        if explored.extent == Extent::States {
            assert!(!explored.is_shortest());
            found_in_part += explored.counterexamples.len();
        }
    }
    // Interrupts the exploration in the middle of the level that has the violation.
    let asked = std::cell::Cell::new(0);
    let go_on = || {
        asked.set(asked.get() + 1);
        asked.get() < 6
    };
    found_in_part += whole.run(go_on, |_| ()).counterexamples.len();
    assert!(found_in_part > 0);
}

#[test]
fn an_unfinished_recovery_phase_is_not_clean() {
    let model = small(PUBLISHED);
    let model = model.with(Settings {
        replica_lag_timeout_ticks: 3,
        log_retention_entries: 1,
        ack_timeout_ticks: 32,
        lease_duration_ticks: 4,
        ..model.settings
    });
    let bounds = "write+submit=2,controller_elect=1";
    let selection = Selection::only(InvariantId::HwWithinIsr);
    let cut_off = Exploration { selection, second_phase: true, ..exploration(&model, bounds) };
    let explored = explore(&cut_off);
    assert_eq!(explored.extent, Extent::Exhausted);
    assert!(explored.counts.halted > 0 && !explored.is_clean());
}

#[test]
fn an_exploration_without_checks_is_not_clean() {
    let bounds = "submit=1,tick";
    let model = small(HARDENED);
    let nothing = Exploration { selection: Selection::NONE, ..exploration(&model, bounds) };
    let explored = explore(&nothing);
    assert!(explored.extent == Extent::Exhausted && !explored.is_clean());
    for empty in ["", ",,,", "write=0"] {
        assert!(Bounds::parse(&IsrModel::default(), empty).is_err(), "{empty:?}");
    }
}

#[test]
fn too_many_operations_are_not_clean() {
    let offers = Offers { left_out: 0, delay_ticks_max: 70_000, ..Offers::FRESH };
    let model = small(HARDENED).offering(offers);
    let limits = Limits { depth_max: 2, ..Limits::default() };
    let explored =
        explore(&Exploration { limits, ..exploration(&model, "submit=1,delay_message=1") });
    assert!(explored.counts.halted > 0 && !explored.is_clean());
}

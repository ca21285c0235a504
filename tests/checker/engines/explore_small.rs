//! Explorations of a few hundred states, checked in detail.

use crate::support::files::project;
use highwater::invariants::{InvariantId, PropertyId, Selection};
use highwater::isr::{Guard, IsrModel, Operation, Rules, Settings, Variant};
use highwater::model::Model;
use highwater::run::{Scenario, run};
use highwater::scenario::ScenarioFile;
use highwater_engine::explore::{
    Bounds, Certificate, Checkpoint, Exploration, Explored, Extent, Limits, certify,
};
use highwater_engine::run::Run;
use highwater_isr::Offers;
use std::collections::{BTreeMap, BTreeSet};

/// A small partition that follows these rules.
const fn small(variant: Variant) -> IsrModel {
    let settings = Settings { rules: Rules::of(variant), ..Settings::SMALL };
    IsrModel { settings, offers: Offers::FRESH, names: None }
}

static HARDENED: IsrModel = small(Variant::Hardened);
static PUBLISHED: IsrModel = small(Variant::Published);

fn exploration(model: &'static IsrModel, bounds: &str) -> Exploration<'static, IsrModel> {
    Exploration {
        bounds: Bounds::parse(&IsrModel::default(), bounds).unwrap(),
        ..Exploration::of(model)
    }
}

/// All that an exploration says.
fn said(explored: &Explored<IsrModel>) -> String {
    let of_each = |one: &highwater_engine::explore::Counterexample<IsrModel>| {
        format!("{:?} {:?}", one.scenario.operations, one.failure)
    };
    let counterexamples: Vec<_> = explored.counterexamples.iter().map(of_each).collect();
    let Explored { extent, levels, counts, collisions, .. } = explored;
    format!("{extent:?} {levels:?} {counts:?} {collisions:?} {counterexamples:?}")
}

/// One exploration of each kind: clean, violated, with all violations, and with 128 bits.
fn of_every_kind() -> [Exploration<'static, IsrModel>; 4] {
    let bounds = "submit=1,controller_elect=1,tick";
    [
        exploration(&HARDENED, bounds),
        exploration(&PUBLISHED, "write=1,controller_elect=1"),
        Exploration {
            keep_going: true,
            ..exploration(&PUBLISHED, "submit=1,controller_elect=1,tick=2")
        },
        Exploration { fingerprint_bits: 128, ..exploration(&HARDENED, bounds) },
    ]
}

/// Runs every sequence within the bounds from the start. Returns the number of states on each level, the number of
/// generated states, and the length of the shortest violation of each invariant.
fn brute_force(
    exploration: &Exploration<'_, IsrModel>,
) -> (Vec<u64>, u64, BTreeMap<PropertyId, usize>) {
    let (model, bounds) = (exploration.model, &exploration.bounds);
    let (mut seen, mut levels, mut shortest) = (BTreeSet::new(), Vec::new(), BTreeMap::new());
    // Like TLC, counts the initial state as generated.
    let mut generated = 1;
    let mut ways: Vec<Vec<Operation>> = vec![Vec::new()];
    while !ways.is_empty() {
        let (mut next, mut states) = (Vec::new(), 0);
        for way in ways {
            let mut run = Run::new(model, 0, exploration.selection);
            let mut used = [0; 16];
            for operation in &way {
                if !run.apply(operation).is_refused() {
                    bounds.count(IsrModel::class(operation), &mut used);
                }
            }
            let fingerprint = run.fingerprint();
            let mut to_the_end = run.clone();
            to_the_end.finish();
            for failure in to_the_end.failures() {
                shortest.entry(failure.property()).or_insert(way.len());
            }
            if !seen.insert((fingerprint, used)) {
                continue;
            }
            states += 1;
            let offered = model.operations(run.state()).into_iter();
            for last in offered.filter(|last| bounds.allow(IsrModel::class(last), &used)) {
                generated += 1;
                next.push([way.clone(), vec![last]].concat());
            }
        }
        levels.extend((states > 0).then_some(states));
        ways = next;
    }
    (levels, generated, shortest)
}

#[test]
fn exploration_agrees_with_brute_force() {
    let bounds = "submit=1,controller_elect=1,tick=1";
    for (model, is_clean) in [(&HARDENED, true), (&PUBLISHED, false)] {
        let exploration = Exploration { keep_going: true, ..exploration(model, bounds) };
        let (levels, generated, shortest) = brute_force(&exploration);
        let explored = exploration.run(|| true, |_| ());
        assert_eq!((&explored.levels, explored.generated()), (&levels, generated));
        assert_eq!(explored.distinct(), levels.iter().sum::<u64>());
        let found = explored.counterexamples.iter();
        let found = found.map(|one| (one.failure.property(), one.scenario.operations.len()));
        assert_eq!(found.clone().count(), shortest.len(), "each once");
        assert_eq!(found.collect::<BTreeMap<_, _>>(), shortest);
        assert_eq!((shortest.is_empty(), explored.is_clean()), (is_clean, is_clean));
    }
}

#[test]
fn threads_and_checkpoints_change_nothing_in_small() {
    for exploration in of_every_kind() {
        let on = |threads| {
            let pool = rayon::ThreadPoolBuilder::new().num_threads(threads).build().unwrap();
            pool.install(|| exploration.run(|| true, |_| ()))
        };
        let one = on(1);
        let folder = tempfile::tempdir().unwrap();
        let written = Checkpoint::write(folder.path());
        let written = exploration.run_with(Some(&written), || true, |_| ()).unwrap();
        assert_eq!(said(&on(3)), said(&one));
        assert_eq!(said(&written), said(&one));
        let read = Checkpoint::resume(folder.path());
        let read = exploration.run_with(Some(&read), || true, |_| ()).unwrap();
        assert_eq!(said(&read), said(&one));
        assert!(read.bytes_on_disk > 0 && one.bytes_on_disk == 0);
    }
}

#[test]
fn every_interruption_can_be_resumed() {
    for exploration in of_every_kind() {
        let whole = exploration.run(|| true, |_| ());
        for stop_after in 0.. {
            let folder = tempfile::tempdir().unwrap();
            let asked = std::cell::Cell::new(0);
            let go_on = || {
                asked.set(asked.get() + 1);
                asked.get() <= stop_after
            };
            let written = Checkpoint::write(folder.path());
            let part = exploration.run_with(Some(&written), go_on, |_| ()).unwrap();
            if part.extent != Extent::Interrupted {
                assert_eq!(said(&part), said(&whole));
                assert!(stop_after > 2, "it was never interrupted");
                break;
            }
            assert!(part.distinct() <= whole.distinct());
            let resumed = Checkpoint::resume(folder.path());
            let resumed = exploration.run_with(Some(&resumed), || true, |_| ()).unwrap();
            assert_eq!(said(&resumed), said(&whole), "stopped after {stop_after}");
        }
    }
}

/// The number that TLC calls calculated (optimistic): distinct states times those generated again, divided by the
/// number of fingerprints.
#[test]
fn the_collision_probability_is_tlcs() {
    for bits in [64, 128] {
        let explored =
            Exploration { fingerprint_bits: bits, ..exploration(&HARDENED, "submit=1,tick") };
        let explored = explored.run(|| true, |_| ());
        let (distinct, generated) = (explored.distinct() as f64, explored.generated() as f64);
        assert!(generated > distinct);
        let calculated = distinct * (generated - distinct) / 2_f64.powi(bits as i32);
        assert_eq!(explored.collisions.calculated.to_bits(), calculated.to_bits());
        assert!(explored.collisions.actual > 0.0 && explored.collisions.actual < 1e-6);
    }
}

/// The smallest table has 16 segments of 64 homes.
#[test]
fn the_load_factor_is_the_share_of_occupied_slots() {
    let explored = exploration(&HARDENED, "submit=1,tick=2").run(|| true, |_| ());
    assert!(explored.distinct() > 10);
    assert_eq!(explored.load.to_bits(), (explored.distinct() as f64 / 1024.0).to_bits());
}

/// The depth counts operations, including those to the last level, which is not expanded.
#[test]
fn each_depth_shows_as_many_levels() {
    let whole = exploration(&HARDENED, "submit=1,controller_elect=1,tick=2");
    let explored = whole.run(|| true, |_| ());
    assert!(explored.is_clean() && explored.counts.halted == 0);
    let all = explored.levels;
    for depth_max in 0..all.len() {
        let limits = Limits { depth_max, ..Limits::default() };
        let explored =
            Exploration { limits, ..exploration(&HARDENED, "submit=1,controller_elect=1,tick=2") };
        let explored = explored.run(|| true, |_| ());
        assert_eq!(explored.levels, all[..=depth_max]);
        let last = all[depth_max];
        let is_cut = depth_max + 1 < all.len();
        assert_eq!(explored.unexpanded, if explored.extent == Extent::Depth { last } else { 0 });
        assert!(explored.extent == Extent::Depth || !is_cut, "{:?}", explored.extent);
    }
}

fn regression(guard: Guard) -> Scenario<IsrModel> {
    let root = project(".");
    let file = root.join(format!("corpus/regressions/hardened-without-{guard}.json"));
    ScenarioFile::read(&IsrModel::default(), &file).unwrap().scenario
}

/// `highwater ablate` prints the lengths of the shortest scenarios.
#[test]
fn only_shortest_scenarios_are_certified() {
    for (guard, invariant, shortest) in [
        (Guard::CommitOnMinInsync, InvariantId::CommittedOnMinInsync, 2),
        (Guard::ReadCommitted, InvariantId::LinearizableReadBelowHw, 2),
        (Guard::LeaseOwner, InvariantId::LinearizableReadBelowHw, 3),
        (Guard::FenceWaitingWrites, InvariantId::MinInsyncAdmission, 3),
    ] {
        let regression = regression(guard);
        assert_eq!(regression.operations.len(), shortest, "{guard}");
        let certificate = |operations: &[Operation], limits: Limits| {
            let model = regression.model.offering_like(operations);
            let scenario = Scenario::new(model, operations.to_vec());
            let verdict = run(&scenario, Selection::only(invariant));
            let failure = verdict.failure_of(invariant).unwrap();
            certify(&scenario, failure, limits, || true, |_| ())
        };
        let of_itself = certificate(&regression.operations, Limits::default());
        assert!(matches!(of_itself, Certificate::Shortest(_)), "{guard}");
        let long = [vec![Operation::Tick], regression.operations.clone()].concat();
        let Certificate::Shorter(shorter, _) = certificate(&long, Limits::default()) else {
            panic!("{guard}: there is a shorter one")
        };
        assert_eq!(shorter.scenario.operations.len(), shortest, "{guard}");
        // This depth leaves out some of the shorter sequences.
        let limits = Limits { depth_max: shortest - 2, ..Limits::default() };
        let in_part = certificate(&regression.operations, limits);
        assert!(matches!(in_part, Certificate::Unknown(_)), "{guard}");
    }
}

//! Same seed, same result: on any number of threads, every time.

use highwater::isr::IsrModel;
use highwater::scenario::ScenarioFile;
use highwater_engine::run::Run;
use highwater_engine::search::{Campaign, Results, Source, Stop};
use highwater_invariants::GENERAL;
use highwater_isr::{Generator, Offers};
use std::path::Path;

fn search(threads: usize, seed: u64, stop: Stop) -> Results {
    let pool = rayon::ThreadPoolBuilder::new().num_threads(threads).build().unwrap();
    let campaign = Campaign {
        source: &Generator::default(),
        seed,
        range: 0..3_000,
        selection: GENERAL,
        stop,
        check_determinism: false,
    };
    pool.install(|| campaign.run::<IsrModel>(|| true, |_| ()))
}

#[test]
fn search_results_do_not_depend_on_threads() {
    let one = search(1, 7, Stop::AtEnd);
    assert!(one.tally.sequences == 3_000 && !one.groups.is_empty());
    assert_eq!(one, search(2, 7, Stop::AtEnd));
    assert_eq!(one, search(7, 7, Stop::AtEnd));
    assert_ne!(one.groups, search(1, 8, Stop::AtEnd).groups, "another seed gives other sequences");
}

#[test]
fn the_first_violation_does_not_depend_on_threads() {
    for seed in 0..5 {
        let one = search(1, seed, Stop::AtFirstViolation);
        assert!(one.tally.sequences < 3_000);
        assert_eq!(one, search(2, seed, Stop::AtFirstViolation));
    }
}

#[test]
fn the_same_operations_give_the_same_fingerprints() {
    let fingerprints = |index| {
        let scenario = Source::draw(&Generator::default(), 3, index, Vec::new());
        let mut run = Run::of(&scenario, GENERAL);
        let mut fingerprints = vec![run.fingerprint()];
        for operation in &scenario.operations {
            run.apply(operation);
            fingerprints.push(run.fingerprint());
        }
        fingerprints
    };
    for index in 0..300 {
        assert_eq!(fingerprints(index), fingerprints(index));
    }
}

/// Pinned: a fingerprint must be the same on every machine and in every build.
#[test]
fn fingerprints_do_not_change_from_build_to_build() {
    let text = br#"{
        "format": "highwater-scenario/2",
        "model": "isr",
        "parameters": {"nodes": ["a", "b", "c"]},
        "operations": [
            {"op": "write", "key": "k", "value": "v1", "ack": "ALL_ISR"},
            {"op": "submit", "key": "k", "value": "v2", "ack": "ALL_ISR"},
            {"op": "fsync", "node": "b"},
            {"op": "controller_elect", "node": "b"},
            {"op": "isolate", "node": "c"},
            {"op": "crash", "node": "a", "lose_unfsynced": true},
            {"op": "tick"},
            {"op": "restart", "node": "a"}
        ]
    }"#;
    let file = ScenarioFile::parse(&IsrModel::default(), Path::new("pinned"), text).unwrap();
    let fingerprints = |model: &IsrModel| {
        let mut run = Run::new(model, 0, GENERAL);
        let initial = run.fingerprint();
        for operation in &file.scenario.operations {
            run.apply(operation);
        }
        (initial, run.fingerprint())
    };
    let model = &file.scenario.model;
    assert_eq!(fingerprints(model), (18_443_506_472_982_751_022, 8_904_286_725_289_449_681));
    // The fingerprints that an exploration uses.
    let exploring = model.clone().offering(Offers::FRESH);
    let pinned = (18_240_072_689_655_478_300, 10_928_856_993_509_387_207);
    assert_eq!(fingerprints(&exploring), pinned);
}

//! Every engine agrees with a naive reference, on random models and with random combinations of options.
//!
//! `HIGHWATER_CASES=FIRST..END` selects the seeds; the weekly run takes many more than the default.

mod model;
mod options;
mod reference;

use highwater::invariants::Selection;
use highwater::model::Checked;
use highwater::run::run;
use highwater_base::dice::seeds;
use highwater_base::stop;
use highwater_base::test_size::sized;
use highwater_engine::explore::{Bounds, Explored, Extent};
use highwater_engine::live;
use highwater_engine::live::LiveReport;
use highwater_engine::run::NO_PANIC;
use highwater_engine::search::{Campaign, Dice, Stop, Walk};
use highwater_engine::team::{Workers, run_on};
use highwater_engine::watch::Sightings;
use model::{Flaw, Table};
use options::Options;
use reference::Truth;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

/// Runs `case` for each seed. It returns what it has covered, and all of `expected` must occur.
fn for_each_seed(usual: u64, expected: &[&str], case: impl Fn(&mut Dice) -> Vec<&'static str>) {
    let mut covered = BTreeMap::<_, u64>::new();
    for seed in seeds(usual) {
        let result = highwater_engine::run::caught(|| case(&mut Dice::new(seed, 0)));
        let names =
            result.unwrap_or_else(|why| panic!("HIGHWATER_CASES={seed}..{}: {why}", seed + 1));
        for name in names {
            *covered.entry(name).or_default() += 1;
        }
    }
    println!("{covered:?}");
    let missing: Vec<_> = expected.iter().filter(|name| !covered.contains_key(*name)).collect();
    assert!(missing.is_empty() || seeds(usual).count() < usual as usize, "never seen: {missing:?}");
}

fn numbers(selection: Selection) -> impl Iterator<Item = usize> {
    (0..64).filter(move |&number| selection.contains_index(number))
}

#[test]
fn explorations_agree_with_the_reference() {
    let expected = [
        "clean",
        "violated",
        "merged",
        "reduced",
        "deep",
        "resumed",
        "flaw found",
        "flaw harmless",
    ];
    for_each_seed(sized(70, 250), &expected, |dice| {
        let table = Table::random(dice);
        let options = Options::random(&table, dice);
        let truth = reference::explore(&table, options.selection, options.limit);
        let (explored, was_resumed) = options.explore(&table);
        let case = format!("{options:?}, {table:?}");
        let may_fail =
            table.flaw != Flaw::None && (table.flaw != Flaw::Asymmetry || options.symmetry);
        if let Some(why) = &explored.unsound {
            assert!(may_fail, "{why}: {case}");
            return vec!["flaw found"];
        }
        let mut covered = compare(&table, &options, &explored, &truth, &case);
        covered.extend(may_fail.then_some("flaw harmless"));
        covered.extend(was_resumed.then_some("resumed"));
        if !may_fail {
            covered.extend(compare_counts(&options, &explored, &truth, &case));
            let (plain, _) = options.on_one_thread_in_memory().explore(&table);
            assert_eq!(summary(&explored), summary(&plain), "{case}");
        }
        covered
    });
}

/// Everything that must not depend on threads, workers, disks and fingerprints.
fn summary(explored: &Explored<Table>) -> String {
    let Explored { extent, counterexamples, levels, counts, .. } = explored;
    let runs: Vec<_> = counterexamples.iter().map(|one| (&one.scenario, &one.failure)).collect();
    format!("{extent:?} {levels:?} {counts:?} {runs:?}")
}

/// Compares the verdict, and the lengths of counterexamples.
fn compare(
    table: &Table,
    options: &Options,
    explored: &Explored<Table>,
    truth: &Truth,
    case: &str,
) -> Vec<&'static str> {
    let mut lengths = BTreeMap::new();
    for one in &explored.counterexamples {
        let verdict = run(&one.scenario, options.selection);
        assert_eq!(verdict.failure_of(one.failure.property()), Some(&one.failure), "{case}");
        lengths.insert(one.failure.property().index(), one.scenario.operations.len());
    }
    if explored.is_cut_short() {
        assert!(!explored.is_clean() && !explored.is_shortest(), "{case}");
        return Vec::new();
    }
    assert_eq!(lengths.values().min(), truth.shortest.values().min(), "{case}");
    // Beyond a violation nothing is audited, and the verdict does not depend on it.
    if options.keep_going && table.flaw == Flaw::None {
        assert_eq!(lengths, truth.shortest, "{case}");
    }
    if !truth.shortest.is_empty() {
        return vec!["violated"];
    }
    assert_eq!(explored.extent, Extent::Exhausted, "{case}");
    let has_tested = numbers(options.selection).any(|it| explored.counts.tested.get(it) > Some(&0));
    let has_evidence = has_tested || options.selection.contains(NO_PANIC);
    assert_eq!(explored.is_clean(), has_evidence && explored.collisions.are_improbable(), "{case}");
    // A reduction preserves reachability, but may leave out the states in which a premise holds.
    let is_exact = !explored.is_reduced && table.flaw == Flaw::None;
    let compared =
        if is_exact { options.selection } else { options.selection.and(table.must_be_seen()) };
    for number in numbers(compared) {
        let is_tested = explored.counts.tested[number] > 0;
        assert_eq!(is_tested, truth.tested.contains(&number), "property {number}: {case}");
    }
    vec!["clean"]
}

/// Compares the numbers of states of a sound and clean exploration.
fn compare_counts(
    options: &Options,
    explored: &Explored<Table>,
    truth: &Truth,
    case: &str,
) -> Vec<&'static str> {
    if !truth.shortest.is_empty() {
        return Vec::new();
    }
    let levels = if options.merges_renamed_states() { &truth.orbits } else { &truth.levels };
    if explored.is_reduced {
        assert!(explored.distinct() <= levels.iter().sum(), "{case}");
        return Vec::from_iter((explored.levels != *levels).then_some("reduced"));
    }
    assert_eq!(explored.levels, *levels, "{case}");
    if *levels != truth.levels {
        return vec!["merged"];
    }
    assert_eq!(explored.generated(), truth.generated, "{case}");
    Vec::from_iter((levels.len() > 80).then_some("deep"))
}

#[test]
fn searches_find_only_violations_of_the_reference() {
    for_each_seed(50, &["violated", "clean"], |dice| {
        let table = Table { bound: None, flaw: Flaw::None, ..Table::random(dice) };
        let Options { selection, threads, .. } = Options::random(&table, dice);
        let truth = reference::explore(&table, selection, None);
        let source = Walk::new(table.clone(), 1..=30);
        let (range, stop) = (0..256, Stop::AtEnd);
        let campaign =
            Campaign { source: &source, seed: 1, range, selection, stop, check_determinism: true };
        let search =
            |threads| options::on_threads(threads, || campaign.run::<Table>(|| true, |_| ()));
        let results = search(threads);
        assert_eq!(results, search(1));
        // Without that check, a walk is checked while it is drawn.
        let at_once = Campaign { check_determinism: false, ..campaign };
        assert_eq!(results, at_once.run::<Table>(|| true, |_| ()));
        assert_eq!(results.tally.sequences, 256, "{:?}", results.ended);
        let mut found = BTreeSet::new();
        for (target, group) in results.groups.iter() {
            let shortest = truth.shortest.get(&target.property.index());
            assert!(shortest.is_some_and(|&it| it <= group.candidates[0].operation), "{table:?}");
            found.insert(target.property.index());
        }
        for (number, &length) in &truth.shortest {
            assert!(length > 1 || found.contains(number), "property {number}: {table:?}");
        }
        vec![if found.is_empty() { "clean" } else { "violated" }]
    });
}

#[test]
fn liveness_checks_agree_with_the_reference() {
    for_each_seed(100, &["kept", "broken", "not tested", "flaw found", "resumed"], |dice| {
        let mut table = Table { bound: None, ..Table::random(dice) };
        // The reference is cubic in the number of states.
        if table.deadline > 0 {
            (table.nodes, table.values) = (1, 2);
        }
        let options = Options::random(&table, dice);
        let bounds = Bounds::none(&table);
        let check = |checkpoint, go_on: &(dyn Fn(usize) -> bool + Sync)| {
            let report = || live::report_with(checkpoint, &table, &bounds, &|_| true, go_on);
            options::on_threads(options.threads, report)
        };
        let folder = tempfile::tempdir().unwrap();
        let (write, resume) = options::checkpoints(folder.path());
        let was_resumed = options
            .stop_after
            .is_some_and(|states| check(Some(&write), &|found| found <= states).is_err());
        let report = check(was_resumed.then_some(&resume), &|_| true).unwrap();
        if let Some(why) = report.flaw() {
            assert!(!matches!(table.flaw, Flaw::None | Flaw::Asymmetry), "{why}: {table:?}");
            return vec!["flaw found"];
        }
        let LiveReport { states, promises, .. } = report;
        let (true_states, mut verdicts) = reference::live(&table);
        assert_eq!(
            promises.iter().map(|one| &*one.verdict).collect::<Vec<_>>(),
            verdicts,
            "{table:?}"
        );
        assert!(states == true_states || table.flaw == Flaw::Omission, "{table:?}");
        verdicts.extend(was_resumed.then_some("resumed"));
        verdicts
    });
}

#[test]
fn all_workers_learn_of_a_run_that_is_cut_off() {
    let table = Table { bound: None, flaw: Flaw::None, ..Table::random(&mut Dice::new(0, 0)) };
    let sequences = run_on(Workers::threads(2), move |worker| {
        let (source, sightings) = (Walk::new(table.clone(), 1..=30), Sightings::default());
        let campaign = highwater_tests::campaign::campaign(&source, 4096, Selection::NONE);
        let time = (worker.index() == 1).then_some(Duration::ZERO);
        let search = || sightings.run_together::<Table, _>(&campaign, worker, &[], || true, |_| ());
        // An outer attempt leaves no overtime.
        let results = stop::within(time, || stop::attempt(search)).unwrap();
        results.map(|_| sightings.cut_off().map(|(_, sequence)| sequence))
    });
    assert!(
        matches!(sequences.as_deref(), Ok([Some(one), Some(other)]) if one == other),
        "{sequences:?}"
    );
}

//! Runs the property tests of both ISR models, and reports their failures.

use highwater::invariants::{InvariantId, Selection};
use highwater::model::Checked;
use highwater::picture::Picture;
use highwater::run::{Scenario, run};
use highwater_engine::scenario::Finding;
use highwater_engine::search::shrink::{Shrinker, Target};
use highwater_render::TEXT_WIDTH;
use proptest::prelude::*;
use proptest::test_runner::{Config, RngSeed, TestError, TestRunner};
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

/// A test without a violation passes only if it has exercised each of its invariants this often.
const TESTED_MIN: u64 = 1000;

/// Fails with the shrunk run of the first violation, which it saves in `findings/`.
#[track_caller]
pub(crate) fn require_clean<M: Checked>(
    scenarios: &impl Strategy<Value = Scenario<M>>,
    invariants: Selection,
    cases: u32,
) {
    static IS_DRAWN: AtomicBool = AtomicBool::new(false);
    let Some(case) = counterexample(scenarios, invariants, cases) else { return };
    let is_repetition = IS_DRAWN.swap(true, Relaxed) && invariants != case.model.usual();
    let text = report(&case, invariants, &findings());
    let mut lines: Vec<_> = text.lines().collect();
    if is_repetition {
        // One mistake often fails several tests. The violation and the command are enough for the later ones.
        lines.drain(2..lines.len() - 1);
    }
    panic!("{}", lines.join("\n"));
}

/// Returns a violation of `invariant`. Fails unless there is one, and its report blames the lack of `rule`.
#[track_caller]
pub(crate) fn require_violation<M: Checked>(
    scenarios: &impl Strategy<Value = Scenario<M>>,
    invariant: InvariantId,
    rule: &str,
    cases: u32,
) -> Scenario<M> {
    let only = Selection::only(invariant);
    let case = counterexample(scenarios, only, cases).expect("a violation");
    let text = report(&case, only, tempfile::tempdir().unwrap().path());
    for line in [format!("VIOLATED {}", invariant.name()), format!("PREVENTED BY {rule}")] {
        assert!(text.contains(&line), "{line:?} is missing:\n{}", report(&case, only, &findings()));
    }
    case
}

/// The smallest violation that proptest finds. `PROPTEST_RNG_SEED` selects other cases, and `PROPTEST_CASES` more.
fn counterexample<M: Checked>(
    scenarios: &impl Strategy<Value = Scenario<M>>,
    invariants: Selection,
    cases: u32,
) -> Option<Scenario<M>> {
    let mut config = Config { failure_persistence: None, ..Config::default() };
    config.cases = config.cases.max(cases);
    if config.rng_seed == RngSeed::Random {
        config.rng_seed = RngSeed::Fixed(0);
    }
    let forked =
        config.fork().then(|| forked_counterexample(&config, scenarios, invariants)).flatten();
    // Child processes draw other cases, and their counts are lost. So the usual cases run too.
    config.fork = false;
    config.timeout = 0;
    let tested = RefCell::new(BTreeMap::new());
    let undecided = RefCell::new(Vec::new());
    let result = TestRunner::new(config).run(scenarios, |case| {
        let verdict = run(&case, invariants);
        for invariant in case.model.properties().into_iter().filter(|&it| invariants.contains(it)) {
            *tested.borrow_mut().entry(invariant.name()).or_insert(0) +=
                verdict.tested[invariant.index()];
        }
        if !verdict.is_clean() {
            undecided.borrow_mut().push(verdict.halted);
        }
        prop_assert!(verdict.failures.is_empty());
        Ok(())
    });
    let tested = tested.into_inner();
    let undecided = undecided.into_inner();
    match result {
        Ok(()) if forked.is_some() => forked,
        Ok(()) if !undecided.is_empty() => {
            let limits: BTreeSet<_> = undecided.iter().flatten().collect();
            panic!("{} runs are undecided; the limits that they reach: {limits:?}", undecided.len())
        }
        Ok(()) if tested.values().min() >= Some(&TESTED_MIN) => None,
        Err(TestError::Fail(_, case)) => Some(case),
        other => panic!("an invariant was tested too seldom: {tested:?}, {other:?}"),
    }
}

/// The same in child processes, as `PROPTEST_FORK` and `PROPTEST_TIMEOUT` ask.
fn forked_counterexample<M: Checked>(
    config: &Config,
    scenarios: &impl Strategy<Value = Scenario<M>>,
    invariants: Selection,
) -> Option<Scenario<M>> {
    // proptest starts the test again by its path, and drops the name of the crate.
    let name = format!("crate::{}", std::thread::current().name().unwrap());
    let config = Config { test_name: Some(name.leak()), ..config.clone() };
    let result = TestRunner::new(config).run(scenarios, |case| {
        prop_assert!(run(&case, invariants).failures.is_empty());
        Ok(())
    });
    match result {
        Ok(()) => None,
        Err(TestError::Fail(why, case)) => {
            assert!(!run(&case, invariants).failures.is_empty(), "{why}: {case:?}");
            Some(case)
        }
        Err(error) => panic!("{error}"),
    }
}

/// Shrinks a counterexample, saves it as a scenario file in `folder`, and draws it.
fn report<M: Checked>(case: &Scenario<M>, invariants: Selection, folder: &Path) -> String {
    let verdict = run(case, invariants);
    let shrunk = Shrinker::new(Target::of(&verdict.failures[0]), || true).shrink(case).unwrap();
    let finding = Finding::new(&shrunk, None);
    let path = finding.save(folder).expect("the saved file must repeat the violation");
    let run = Picture::of(&finding.file).text_of_a_finding(TEXT_WIDTH);
    // An installed `highwater` would lack the change that has caused this.
    format!("{run}\ncargo run --release -- replay {}", path.display())
}

/// The folder `findings` of the repository.
fn findings() -> PathBuf {
    let mut folders = Path::new(env!("CARGO_MANIFEST_DIR")).ancestors();
    folders.find(|it| it.ends_with("tests")).unwrap().with_file_name("findings")
}

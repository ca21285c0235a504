//! Replays every counterexample in `corpus/regressions/`: each has its expected violation at its expected operation,
//! and none of its operations can be removed.

use super::stale::{self, Stale};
use crate::support::files::{files, project, regressions};
use highwater::async_primary::AsyncPrimaryModel;
use highwater::invariants::{InvariantId, Selection};
use highwater::isr::IsrModel;
use highwater::kip::{AsyncIsrModel, KipModel, Preset};
use highwater::kraft::{self, KraftModel};
use highwater::model::Checked;
use highwater::raft::RaftModel;
use highwater::run::{Failure, Phase, Scenario, run};
use highwater::scenario::{Expectation, ScenarioFile};
use highwater::wal::WalModel;
use highwater_base::test_size::sized;
use highwater_engine::explore::Exploration;
use highwater_engine::model::rules_off;
use highwater_engine::run::{Run, remedies};
use highwater_engine::scenario::Heading;
use highwater_engine::search::shrink::{Shrinker, Target};
use highwater_kafka::kip::HwOver;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

/// The regressions of one model, each with its file.
fn scenarios<M: Checked>(model: &M) -> Vec<(PathBuf, ScenarioFile<M>)> {
    scenarios_among(model, &regressions())
}

fn scenarios_among<M: Checked>(model: &M, files: &[PathBuf]) -> Vec<(PathBuf, ScenarioFile<M>)> {
    let heading = |file: &PathBuf| Heading::of(&std::fs::read_to_string(file).unwrap());
    let own = files.iter().filter(|file| heading(file).model == Some(model.name().into()));
    own.map(|file| (file.clone(), ScenarioFile::read(model, file).unwrap())).collect()
}

/// Calls a generic function for each model, and collects the results.
macro_rules! for_all_models {
    ($function:ident($($argument:expr),*)) => {{
        let mut all = vec![$function(&IsrModel::default(), $($argument),*)];
        all.extend(Preset::ALL.map(|preset| $function(&KipModel::of(preset), $($argument),*)));
        all.push($function(&AsyncIsrModel::default(), $($argument),*));
        all.push($function(&AsyncPrimaryModel::default(), $($argument),*));
        all.push($function(&RaftModel::default(), $($argument),*));
        all.extend(kraft::Preset::ALL.map(|it| $function(&KraftModel::of(it), $($argument),*)));
        all.push($function(&WalModel::default(), $($argument),*));
        all.push($function(&highwater::isr_distributed::model(), $($argument),*));
        all.push($function(&highwater::isr_fetch::model(), $($argument),*));
        all
    }};
}

/// Checks the first scenario of a model and then one in `step`. Returns the number of all.
fn each<M: Checked>(model: &M, step: usize, check: fn(&Path, &ScenarioFile<M>)) -> usize {
    let scenarios = scenarios(model);
    for (file, scenario) in scenarios.iter().step_by(step) {
        // `every_regression_has_its_expected_result` fails for the others.
        if scenario.judge() == Some(true) {
            check(file, scenario);
        }
    }
    scenarios.len()
}

/// Processes the scenarios of each model with its concrete type, and checks that none is omitted.
macro_rules! with_all_scenarios {
    ($check:ident) => {
        with_all_scenarios!($check; 1)
    };
    ($check:ident; $step:expr) => {
        let counts = for_all_models!(each($step, $check));
        assert_eq!(counts.iter().sum::<usize>(), regressions().len());
    };
}

#[test]
fn every_regression_has_its_expected_result() {
    fn judged<M: Checked>(model: &M, files: &[PathBuf]) -> Vec<Option<Stale>> {
        let all = scenarios_among(model, files);
        all.iter().map(|(file, content)| Stale::of(file, content, model)).collect()
    }
    let mut all = regressions();
    assert!(all.len() >= 55, "{} files", all.len());
    all.extend(files(project("models/isr-distributed/scenarios")));
    all.extend(files(project("tests/isr")));
    all.retain(|file| file.extension().is_some_and(|it| it == "json"));
    let results: Vec<_> = for_all_models!(judged(&all)).into_iter().flatten().collect();
    assert_eq!(results.len(), all.len());
    stale::require_none(results.into_iter().flatten().collect());
}

#[test]
fn no_operation_of_a_counterexample_can_be_left_out() {
    fn leave_out<M: Checked>(file: &Path, content: &ScenarioFile<M>) {
        let ScenarioFile { scenario, expectation, .. } = content;
        let Some(Expectation::Violated { property, .. }) = *expectation else { return };
        let verdict = run(scenario, Selection::only(property));
        let target = Target::of(&verdict.failures[0]);
        let mut shrinker = Shrinker::new(target, || true);
        for index in 0..scenario.operations.len() {
            let mut shorter = scenario.operations.clone();
            shorter.remove(index);
            let found = shrinker.try_case(&scenario.with(shorter));
            assert!(found.is_none(), "{}: operation {} can go", file.display(), index + 1);
        }
        let last = verdict.failures[0].operation;
        assert!(target.phase != Phase::Operations || last == scenario.operations.len());
    }
    with_all_scenarios!(leave_out);
}

#[test]
fn regression_files_are_canonical() {
    fn write_again<M: Checked>(file: &Path, scenario: &ScenarioFile<M>) {
        let content = std::fs::read_to_string(file).unwrap();
        assert_eq!(scenario.to_json(), content, "{}", file.display());
    }
    with_all_scenarios!(write_again);
}

/// The invariants that the scenarios of a model violate. Also checks that each scenario is a shortest one for its
/// parameters.
fn violated_by_the_shortest<M: Checked>(model: &M) -> BTreeSet<InvariantId> {
    let mut violated = BTreeSet::new();
    for (file, ScenarioFile { scenario, expectation, .. }) in scenarios(model) {
        let Some(Expectation::Violated { property, .. }) = expectation else { continue };
        let rules_off = rules_off(&scenario.model);
        assert!(rules_off.is_empty(), "{}: without {rules_off:?}", file.display());
        let explored = Exploration {
            selection: Selection::only(property),
            second_phase: false,
            ..Exploration::of(&scenario.model)
        }
        .run(|| true, |_| ());
        let shortest = explored.counterexamples.first().map(|one| one.scenario.operations.len());
        assert_eq!(Some(scenario.operations.len()), shortest, "{}", file.display());
        violated.insert(property);
    }
    violated
}

#[test]
fn counterexamples_of_specifications_are_shortest() {
    let of_history = BTreeSet::from([InvariantId::WeakIsr, InvariantId::StrongIsr]);
    for preset in Preset::ALL {
        let expected = if preset == Preset::Kip320 { BTreeSet::new() } else { of_history.clone() };
        assert_eq!(violated_by_the_shortest(&KipModel::of(preset)), expected, "{preset:?}");
    }
    let of_async_isr = BTreeSet::from([InvariantId::ValidHighWatermark]);
    assert_eq!(violated_by_the_shortest(&AsyncIsrModel::default()), of_async_isr);
    // Two variants of this model have violations.
    let broken = scenarios(&AsyncIsrModel::default()).into_iter();
    let broken: Vec<_> = broken.map(|(_, file)| file.scenario.model.settings.hw_over).collect();
    assert_eq!(broken, [HwOver::Committed, HwOver::Proposed]);
}

/// The missing rule is reported as the remedy, with the harmful operation: the rule helps if enabled before that, and
/// not after.
#[test]
fn each_missing_rule_is_named_as_the_remedy() {
    /// Whether the violation remains if `model` takes over after this many operations.
    fn is_violated<M: Checked>(
        scenario: &Scenario<M>,
        failure: &Failure,
        model: &M,
        after: usize,
    ) -> bool {
        let (first, rest) = scenario.operations.split_at(after);
        let selection = Selection::of(&scenario.model.properties());
        let mut run = Run::of(scenario, selection);
        for operation in first {
            run.apply(operation);
        }
        let mut run = run.under(model);
        for operation in rest {
            run.apply(operation);
        }
        run.finish();
        run.failures().iter().any(|one| one.property() == failure.property())
    }
    fn check<M: Checked>(file: &Path, content: &ScenarioFile<M>) {
        let ScenarioFile { scenario, .. } = content;
        let verdict = run(scenario, scenario.model.usual());
        let Some(failure) = verdict.failures.first() else { return };
        let found = remedies(scenario, failure);
        let off = rules_off(&scenario.model);
        if let [off] = off.as_slice() {
            let [remedy] = found.as_slice() else { panic!("{}: {found:?}", file.display()) };
            assert_eq!(remedy.rules.len(), 1, "{}", file.display());
            assert_eq!(remedy.rules[0].0, *off, "{}", file.display());
        }
        for remedy in &found {
            let Some(harm) = remedy.harm else {
                assert_ne!(failure.phase, Phase::Operations, "{}", file.display());
                continue;
            };
            let at = |after| is_violated(scenario, failure, &remedy.model, after);
            // Enabled after the harm, these rules of KIP-320 put the violation off beyond the end of the run.
            let shows = !file.ends_with("kip-279-weak-isr.json");
            assert!(!at(harm - 1) && (at(harm) || !shows), "{}", file.display());
        }
    }
    with_all_scenarios!(check; sized(16, 1));
}

//! Replays every counterexample in `corpus/regressions/`: each has its expected violation at its expected operation,
//! and none of its operations can be removed.

use highwater::async_primary::AsyncPrimaryModel;
use highwater::explore::Exploration;
use highwater::invariants::{InvariantId, Selection};
use highwater::isr::IsrModel;
use highwater::kip::{AsyncIsrModel, HwOver, KipModel, Preset};
use highwater::kraft::{self, KraftModel};
use highwater::model::{Checked, rules_off};
use highwater::raft::RaftModel;
use highwater::run::{Failure, Phase, Run, Scenario, remedies, run};
use highwater::scenario::{Expectation, Heading, ScenarioFile};
use highwater::search::shrink::{Shrinker, Target};
use highwater::wal::WalModel;
use std::collections::BTreeSet;
use std::path::PathBuf;

/// The files, in order, each with its content.
fn files() -> Vec<(PathBuf, String)> {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/corpus/regressions");
    let files = std::fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    let is_json = |file: &PathBuf| file.extension().is_some_and(|extension| extension == "json");
    let mut files: Vec<_> = files.filter(is_json).collect();
    files.sort();
    files.into_iter().map(|file| (file.clone(), std::fs::read_to_string(&file).unwrap())).collect()
}

/// The scenarios of one model, each with its file.
fn scenarios<M: Checked>(model: &M) -> Vec<(PathBuf, ScenarioFile<M>)> {
    let is_of_it = |text: &str| Heading::of(text).model == Some(model.name().into());
    let files = files().into_iter().filter(|(_, text)| is_of_it(text));
    files.map(|(file, _)| (file.clone(), ScenarioFile::read(model, &file).unwrap())).collect()
}

/// Processes the scenarios of each model with its concrete type, and checks that none is omitted.
macro_rules! with_all_scenarios {
    ($check:ident) => {
        let mut models = vec![$check(&scenarios(&IsrModel::default()))];
        models.extend(Preset::ALL.map(|preset| $check(&scenarios(&KipModel::of(preset)))));
        models.push($check(&scenarios(&AsyncIsrModel::default())));
        models.push($check(&scenarios(&AsyncPrimaryModel::default())));
        models.push($check(&scenarios(&RaftModel::default())));
        let kraft_presets = kraft::Preset::ALL.into_iter();
        models.extend(kraft_presets.map(|preset| $check(&scenarios(&KraftModel::of(preset)))));
        models.push($check(&scenarios(&WalModel::default())));
        assert_eq!(models.iter().sum::<usize>(), files().len());
    };
}

#[test]
fn every_regression_has_its_expected_result() {
    fn replay<M: Checked>(scenarios: &[(PathBuf, ScenarioFile<M>)]) -> usize {
        for (file, scenario) in scenarios {
            assert!(scenario.expectation.is_some(), "{}", file.display());
            let verdict = run(&scenario.scenario, scenario.usual());
            assert_eq!(scenario.judge(), Some(true), "{}: {:?}", file.display(), verdict.failures);
        }
        scenarios.len()
    }
    assert!(files().len() >= 55, "{} files", files().len());
    with_all_scenarios!(replay);
}

#[test]
fn no_operation_of_a_counterexample_can_be_left_out() {
    fn leave_out<M: Checked>(scenarios: &[(PathBuf, ScenarioFile<M>)]) -> usize {
        for (file, ScenarioFile { scenario, expectation, .. }) in scenarios {
            let Some(Expectation::Violated { property, .. }) = *expectation else { continue };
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
        scenarios.len()
    }
    with_all_scenarios!(leave_out);
}

#[test]
fn regression_files_are_canonical() {
    fn write_again<M: Checked>(scenarios: &[(PathBuf, ScenarioFile<M>)]) -> usize {
        for (file, scenario) in scenarios {
            let content = std::fs::read_to_string(file).unwrap();
            assert_eq!(scenario.to_json(), content, "{}", file.display());
        }
        scenarios.len()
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
    fn check<M: Checked>(scenarios: &[(PathBuf, ScenarioFile<M>)]) -> usize {
        for (file, ScenarioFile { scenario, .. }) in scenarios {
            let verdict = run(scenario, scenario.model.usual());
            let Some(failure) = verdict.failures.first() else { continue };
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
        scenarios.len()
    }
    with_all_scenarios!(check);
}

//! Counterexamples are certified to be shortest, or replaced by shorter ones.

use crate::support::files::project;
use highwater::invariants::Selection;
use highwater::isr::{IsrModel, Operation};
use highwater::model::{Checked, Model, Rule};
use highwater::run::{Failure, Scenario, run};
use highwater::scenario::{Expectation, ScenarioFile};
use highwater_base::test_size::{is_full, sized};
use highwater_engine::explore::{Certificate, Limits, certify};

/// The regression scenario of a guard, with a model that offers its operations.
fn regression(guard: &str) -> ScenarioFile<IsrModel> {
    let file = project(format!("corpus/regressions/hardened-without-{guard}.json"));
    let mut file = ScenarioFile::read(&IsrModel::default(), &file).unwrap();
    file.scenario.model = file.scenario.model.offering_like(&file.scenario.operations);
    file
}

fn certificate(
    scenario: &Scenario<IsrModel>,
    failure: &Failure,
    states_max: u64,
) -> Certificate<IsrModel> {
    certify(scenario, failure, Limits { states_max, ..Limits::default() }, || true, |_| ())
}

/// No scenario with the same violation is shorter than a guard's regression.
#[test]
fn scenarios_of_guards_are_certified_as_shortest() {
    let mut unknown = Vec::new();
    let rules = IsrModel::default().rules();
    // The certificate of this rule is unknown, which takes longest.
    let guards = rules.iter().map(Rule::name).filter(|&name| is_full() || name != "one-catch-up");
    for guard in guards.step_by(sized(4, 1)) {
        let ScenarioFile { scenario, expectation, .. } = regression(guard);
        let Some(Expectation::Violated { property, .. }) = expectation else {
            panic!("{guard}: a violation is expected")
        };
        let verdict = run(&scenario, Selection::only(property));
        let failure = verdict.failure_of(property).unwrap();
        match certificate(&scenario, failure, 300_000) {
            Certificate::Shortest(_) => {}
            Certificate::Shorter(shorter, _) => panic!("{guard}: {:?}", shorter.scenario),
            Certificate::Unknown(_) => unknown.push(guard),
        }
    }
    // This regression has 14 operations of five kinds: too many states to visit.
    assert_eq!(unknown, sized(vec![], vec!["one-catch-up"]));
}

#[test]
fn a_long_scenario_is_replaced_by_a_shortest_one() {
    let shortest = regression("fence-waiting-writes").scenario;
    let long = shortest.with([vec![Operation::Tick], shortest.operations.clone()].concat());
    let verdict = run(&long, long.model.usual());
    let failure = verdict.failures.first().unwrap();
    let certified = certificate(&long, failure, u64::MAX);
    let Certificate::Shorter(shorter, _) = certified else { panic!("{certified:?}") };
    assert_eq!(shorter.scenario.operations.len(), shortest.operations.len());
    assert!(matches!(certificate(&long, failure, 1), Certificate::Unknown(_)));
}

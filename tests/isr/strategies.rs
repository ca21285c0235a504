//! The proptest strategies, used as a user would use them.

use highwater::invariants::{InvariantId, Selection, View};
use highwater::isr::IsrModel;
use highwater::isr::strategy::{IsrReference, scenario, settings};
use highwater::run::{Scenario, run};
use highwater::scenario::ScenarioFile;
use highwater::strategy;
use proptest::prelude::*;
use proptest::strategy::ValueTree;
use proptest::test_runner::{Config, RngAlgorithm, TestError, TestRng, TestRunner};
use proptest_state_machine::ReferenceStateMachine;

proptest! {
    #![proptest_config(Config { cases: 500, failure_persistence: None, ..Config::default() })]

    #[test]
    fn published_passes_two_invariants(case in scenario(1..=30)) {
        let selection = Selection::of(&[InvariantId::StaleEpochRejection, InvariantId::CommittedDataReplay]);
        let verdict = run(&case, selection);
        prop_assert!(verdict.failures.is_empty(), "{:?}", verdict.failures);
    }

    #[test]
    fn drawn_configurations_are_valid(settings in settings()) {
        prop_assert!(settings.nodes >= 2 && (1..=settings.nodes).contains(&settings.min_insync_replicas));
        prop_assert!(settings.replica_lag_timeout_ticks > 0 && settings.ack_timeout_ticks > 0);
    }
}

/// Lets proptest find and shrink a violation of `invariant`.
fn find(invariant: InvariantId) -> Scenario<IsrModel> {
    // The cases are fixed, and a child process would draw others.
    let config = Config {
        cases: 20_000,
        fork: false,
        timeout: 0,
        failure_persistence: None,
        ..Config::default()
    };
    let rng = TestRng::deterministic_rng(RngAlgorithm::ChaCha);
    let result = TestRunner::new_with_rng(config, rng).run(&scenario(1..=30), |case| {
        let verdict = run(&case, Selection::only(invariant));
        prop_assert!(verdict.failures.is_empty());
        Ok(())
    });
    match result {
        Err(TestError::Fail(_, case)) => case,
        other => panic!("nothing was found: {other:?}"),
    }
}

#[test]
fn a_proptest_failure_is_saved_as_a_scenario() {
    let case = find(InvariantId::CommittedPrefixAgreement);
    let verdict = run(&case, Selection::only(InvariantId::CommittedPrefixAgreement));
    let folder = tempfile::tempdir().unwrap();
    let file = strategy::persist(&case, &verdict.failures[0], folder.path()).unwrap();
    let kept = ScenarioFile::read(&IsrModel::default(), &file).unwrap();
    assert!(kept.scenario.operations.len() <= case.operations.len().max(5));
    assert!(kept.expectation.is_some());
    assert_eq!(kept.judge(), Some(true));
}

/// `reference.rs` has a whole state machine test.
#[test]
fn the_partition_serves_as_a_reference_state_machine() {
    let runs = IsrReference::sequential_strategy(30);
    let mut runner = TestRunner::deterministic();
    let mut committed = 0;
    for _ in 0..50 {
        let (start, operations, _) = runs.new_tree(&mut runner).unwrap().current();
        committed += operations.iter().fold(start, IsrReference::apply).high_watermark().0;
    }
    assert!(committed > 50, "{committed}");
}

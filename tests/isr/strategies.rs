//! The proptest strategies, used as a user would use them.

use highwater::invariants::{InvariantId, NodeId, Selection, View};
use highwater::isr::strategy::{IsrReference, scenario, settings};
use highwater::isr::{IsrGroup, IsrModel, Operation, Partition};
use highwater::run::{Scenario, run};
use highwater::scenario::ScenarioFile;
use highwater::strategy;
use proptest::prelude::*;
use proptest::test_runner::{Config, RngAlgorithm, TestError, TestRng, TestRunner};
use proptest_state_machine::{ReferenceStateMachine, StateMachineTest};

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
    let config = Config { cases: 20_000, failure_persistence: None, ..Config::default() };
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

/// The public interface of the partition, compared with the reference.
struct GroupUnderTest;

impl StateMachineTest for GroupUnderTest {
    type SystemUnderTest = IsrGroup;
    type Reference = Offered;

    fn init_test(_reference: &Partition) -> IsrGroup {
        IsrGroup::builder().build().unwrap()
    }

    fn apply(mut group: IsrGroup, reference: &Partition, operation: Operation) -> IsrGroup {
        let name = |node: NodeId| format!("node-{}", node.index() + 1);
        let _ = match operation {
            Operation::Tick => {
                group.tick();
                Ok(())
            }
            Operation::Fsync { node } => group.fsync(&name(node)),
            Operation::Crash { node, lose_unfsynced } => group.crash(&name(node), lose_unfsynced),
            Operation::Restart { node } => group.restart(&name(node)),
            Operation::Isolate { node } => group.isolate(&name(node)),
            Operation::Heal { node } => group.heal(&name(node)),
            Operation::ControllerElect { node } => group.controller_elect(&name(node)),
            Operation::SetReplicaSlow { node, slow } => group.set_replica_slow(&name(node), slow),
            Operation::Write { key, value, ack } => {
                group.client_write(key.0.to_string(), value.index().to_string(), ack).map(drop)
            }
            Operation::Submit { key, value, ack } => {
                group.submit(key.0.to_string(), value.index().to_string(), ack).map(drop)
            }
            Operation::RunUntilIdle => group.run_until_idle().map(drop),
            _ => Ok(()),
        };
        if !reference.is_halted() {
            assert_eq!(group.high_watermark(), reference.high_watermark().0);
            assert_eq!(group.probe().leader_epoch, reference.leader_epoch().0);
            assert_eq!(group.isr().len(), reference.isr().len());
            assert_eq!(group.probe().tick, reference.now().0);
        }
        group
    }
}

proptest_state_machine::prop_state_machine! {
    #![proptest_config(Config { cases: 200, failure_persistence: None, ..Config::default() })]

    #[test]
    fn the_interface_behaves_like_the_partition(sequential 1..30 => GroupUnderTest);
}

/// The reference, with only the operations of the public interface.
struct Offered;

impl ReferenceStateMachine for Offered {
    type State = Partition;
    type Transition = Operation;

    fn init_state() -> BoxedStrategy<Partition> {
        IsrReference::init_state()
    }

    fn transitions(state: &Partition) -> BoxedStrategy<Operation> {
        let offered = |operation: &Operation| {
            !matches!(
                operation,
                Operation::DropMessage { .. }
                    | Operation::DuplicateMessage { .. }
                    | Operation::DelayMessage { .. }
                    | Operation::ReorderMessage { .. }
                    | Operation::CutLink { .. }
                    | Operation::HealLink { .. }
            )
        };
        IsrReference::transitions(state).prop_filter("offered by the door", offered).boxed()
    }

    fn apply(state: Partition, transition: &Operation) -> Partition {
        IsrReference::apply(state, transition)
    }

    fn preconditions(state: &Partition, transition: &Operation) -> bool {
        IsrReference::preconditions(state, transition)
    }
}

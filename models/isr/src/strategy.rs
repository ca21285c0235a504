//! proptest strategies for configurations, operations and whole scenarios of a partition, so that property
//! tests of other models can use them.
//!
//! ```
//! use highwater::invariants::{InvariantId, Selection};
//! use highwater::isr::strategy;
//! use highwater::run::run;
//! use proptest::prelude::*;
//!
//! proptest! {
//!     # #![proptest_config(ProptestConfig { cases: 16, failure_persistence: None, ..ProptestConfig::default() })]
//!     // (with #[test] in a test module)
//!     fn packets_of_other_epochs_are_rejected(case in strategy::scenario(1..=20)) {
//!         let verdict = run(&case, Selection::only(InvariantId::StaleEpochRejection));
//!         prop_assert!(verdict.failures.is_empty(), "{:?}", verdict.failures);
//!     }
//! }
//! # packets_of_other_epochs_are_rejected();
//! ```
//!
//! [`IsrReference`] is the partition as the reference of a state machine test, to check your own implementation.

use crate::{IsrModel, Operation, Partition, Profile, Rules, Settings, fuzz_input};
use highwater_engine::run::Scenario;
use highwater_invariants::MAX_NODES;
use highwater_ticks::kernel::Untraced;
use proptest::collection::vec;
use proptest::prelude::*;
use proptest_state_machine::ReferenceStateMachine;
use std::ops::RangeInclusive;

/// Configurations with small numbers, which shrink towards two nodes and the minimum values.
///
/// They use the published rules; map them to others with `prop_map`.
pub fn settings() -> impl Strategy<Value = Settings> {
    any::<[u8; 8]>().prop_map(|numbers| fuzz_input::settings(numbers, Rules::default()))
}

/// Operations of any kind for a group of `nodes`, which shrink towards an `ALL_ISR` write.
///
/// # Panics
/// If `nodes` is 0 or more than a partition can have.
pub fn operation(nodes: usize) -> impl Strategy<Value = Operation> {
    assert!((1..=MAX_NODES).contains(&nodes), "{nodes} nodes");
    let times = |row: &crate::operation::Row| row.mix[Profile::Chaos as usize] as usize;
    let kinds =
        (0..).zip(Operation::ROWS).flat_map(|(kind, row)| std::iter::repeat_n(kind, times(row)));
    let kind = prop::sample::select(kinds.collect::<Vec<u8>>());
    (kind, any::<[u8; 3]>()).prop_map(move |(kind, [one, two, three])| {
        let mut names = fuzz_input::Names { nodes, keys: vec![0, 1, 2], values: 64 };
        names.operation([kind, one, two, three])
    })
}

/// A configuration and its operations, whose number is in the range. Shrinking removes operations first.
pub fn scenario(operations: RangeInclusive<usize>) -> impl Strategy<Value = Scenario<IsrModel>> {
    // With `prop_flat_map`, proptest would draw new operations whenever it simplifies the configuration.
    (vec(operation(MAX_NODES), operations), settings()).prop_map(|(operations, settings)| {
        let operations = operations.into_iter().map(|one| one.for_nodes(settings.nodes));
        Scenario::new(IsrModel::of(settings), operations.collect())
    })
}

/// A partition of the `published` variant with three nodes and the reference simulator's defaults, as the reference of
/// a state machine test.
///
/// Apply the same [`Operation`]s to the implementation under test, and compare its answers with those of
/// [`Model::apply`](highwater_engine::model::Model::apply) on the state before the transition.
#[derive(Clone, Copy, Debug)]
pub struct IsrReference;

impl IsrReference {
    /// The configuration of the reference.
    pub const fn settings() -> Settings {
        Settings::DEFAULTS
    }
}

impl ReferenceStateMachine for IsrReference {
    type State = Partition;
    type Transition = Operation;

    fn init_state() -> BoxedStrategy<Partition> {
        Just(Partition::new(Self::settings(), &mut Untraced)).boxed()
    }

    fn transitions(_state: &Partition) -> BoxedStrategy<Operation> {
        operation(Self::settings().nodes).boxed()
    }

    fn apply(mut state: Partition, transition: &Operation) -> Partition {
        state.apply(*transition, &mut Untraced);
        state
    }

    /// Every operation is possible at any time, because disabled ones are refused. A message storm ends the test.
    fn preconditions(state: &Partition, _transition: &Operation) -> bool {
        !state.is_halted()
    }
}

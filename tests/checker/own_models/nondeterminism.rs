//! `--check-determinism` finds models that break the contract.

use highwater::invariants::Selection;
use highwater::model::{Model, Outcome};
use highwater::property::{Properties, Property, always};
use highwater_engine::run::{Breach, Promise};
use highwater_engine::search::{Campaign, Ended, Flaw, Unsound, Walk};
use highwater_tests::campaign::campaign;
use std::hash::{Hash, Hasher};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

/// The possible faults of the counter.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Fault {
    None,
    /// One operation in 1001 is swallowed.
    SwallowsOperations,
    /// A refused operation leaves something behind.
    ChangesWhenRefusing,
    /// States that are not equal have the same hash.
    IsComparedByMore,
    /// Equal states have different hashes.
    IsHashedByMore,
}

/// A counter that goes up to ten.
#[derive(Clone, Debug)]
struct Counter {
    fault: Fault,
    applied: Arc<AtomicU64>,
}

#[derive(Clone, Debug, Default)]
struct State {
    count: u64,
    only_compared: u64,
    only_hashed: u64,
}

impl PartialEq for State {
    fn eq(&self, other: &Self) -> bool {
        (self.count, self.only_compared) == (other.count, other.only_compared)
    }
}

impl Eq for State {}

impl Hash for State {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        (self.count, self.only_hashed).hash(hasher);
    }
}

impl Model for Counter {
    type State = State;
    type Operation = ();
    type Answer = ();

    fn name(&self) -> &'static str {
        "counter"
    }

    fn initial(&self) -> impl IntoIterator<Item = State> {
        [State::default()]
    }

    fn operations(&self, _state: &State) -> impl IntoIterator<Item = ()> {
        [()]
    }

    fn apply(&self, state: &mut State, (): &()) -> Outcome {
        let number = self.applied.fetch_add(1, Ordering::Relaxed) + 1;
        if state.count == 10 {
            state.count += u64::from(self.fault == Fault::ChangesWhenRefusing);
            return Outcome::Refused("that is enough");
        }
        match self.fault {
            Fault::SwallowsOperations if number.is_multiple_of(1_001) => {}
            Fault::IsComparedByMore if state.count == 5 => state.only_compared += 1,
            Fault::IsHashedByMore if state.count == 5 => state.only_hashed += 1,
            _ => state.count += 1,
        }
        Outcome::Applied(())
    }
}

impl Properties for Counter {
    const PROPERTIES: &'static [Property<Self>] =
        &[always::<Self>("ten-at-most", |_, state| state.count <= 10)];
}

fn ended(fault: Fault, check_determinism: bool) -> Ended {
    let source = Walk::new(Counter { fault, applied: Arc::default() }, 20..=20);
    let campaign = Campaign { check_determinism, ..campaign(&source, 500, Selection::NONE) };
    campaign.run::<Counter>(|| true, |_| ()).ended
}

#[test]
fn a_valid_model_passes_the_contract_check() {
    assert_eq!(ended(Fault::None, true), Ended::Complete);
    for fault in [Fault::SwallowsOperations, Fault::ChangesWhenRefusing, Fault::IsHashedByMore] {
        assert_eq!(ended(fault, false), Ended::Complete, "{fault:?}");
    }
}

#[test]
fn nondeterminism_is_found() {
    let Ended::Unsound(Unsound { flaw: Flaw::Breach(breach), .. }) =
        ended(Fault::SwallowsOperations, true)
    else {
        panic!("it is not deterministic")
    };
    assert_eq!(breach.promise, Promise::IsDeterministic);
}

#[test]
fn the_first_breach_of_the_contract_is_named() {
    for (fault, promise, operation) in [
        (Fault::ChangesWhenRefusing, Promise::RefusalChangesNothing, 11),
        (Fault::IsComparedByMore, Promise::IdentityIsEquality, 6),
        (Fault::IsHashedByMore, Promise::IdentityIsEquality, 6),
    ] {
        let flaw = Flaw::Breach(Breach { promise, operation });
        assert_eq!(ended(fault, true), Ended::Unsound(Unsound { sequence: 0, flaw }), "{fault:?}");
    }
}

#[test]
fn a_search_applies_each_operation_once() {
    let model = Counter { fault: Fault::None, applied: Arc::default() };
    let source = Walk::new(model.clone(), 1..=10);
    let all = Selection::of(&highwater::model::Checked::properties(&model));
    let campaign = campaign(&source, 500, all);
    let operations = campaign.run::<Counter>(|| true, |_| ()).tally.operations;
    assert!(operations > 2_000);
    assert_eq!(model.applied.load(Ordering::Relaxed), operations);
}

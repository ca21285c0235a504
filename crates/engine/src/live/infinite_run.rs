//! Extends a scenario to an endless run. The fairness conditions take turns, each adding one operation that it
//! requires, until a state repeats. So for every condition, the cycle either takes such an operation, or has a state in
//! which none is possible.

use crate::live::fair::{Fairness, Strength};
use crate::live::promise::{
    Kind, Liveness, condition_bits, first_object, has_step_property, step_violations,
};
use crate::live::{Lasso, Promise};
use crate::model::{Model, Outcome, Words};
use crate::property::Transition;
use crate::run::Scenario;
use std::collections::HashMap;

/// A run, with the observations on its path.
pub(super) struct InfiniteRun<M: Model> {
    start: usize,
    operations: Vec<M::Operation>,
    /// Number of operations before the repeated ones.
    stem: usize,
    /// Initially and after each operation: which conditions on states hold, and which conditions on steps fail.
    conditions: Vec<u64>,
}

/// The search for a cycle ends after this many fair steps without a repeated state.
const STEPS_MAX: usize = 10_000;

impl<M: Liveness> InfiniteRun<M> {
    /// Returns `None` if a limit of the model ends the run, no state repeats, or the cycle is not fair (an operation
    /// that fairness requires is enabled again and again, but never taken).
    pub(super) fn of(scenario: &Scenario<M>, fairness: &[Fairness<M>]) -> Option<Self> {
        Self::of_while(scenario, fairness, &|| true)
    }

    /// Like [`Self::of`], but gives up when `proceed` returns false.
    pub(crate) fn of_while(
        scenario: &Scenario<M>,
        fairness: &[Fairness<M>],
        proceed: &dyn Fn() -> bool,
    ) -> Option<Self> {
        let model = &scenario.model;
        let mut state = model.start(scenario.start)?;
        let conditions = vec![condition_bits(model, &state)];
        let mut run = Self { start: scenario.start, operations: Vec::new(), stem: 0, conditions };
        for operation in &scenario.operations {
            run.take(model, &mut state, operation)?;
        }
        // Never iterated: its order is random.
        let mut known: HashMap<_, usize> = HashMap::new();
        let mut turn = 0;
        for _ in (0..STEPS_MAX).take_while(|_| proceed()) {
            let now = run.operations.len();
            if let Some(&before) = known.get(&(identity(model, &state), turn)) {
                run.stem = before;
                return run.is_fair(model, fairness).then_some(run);
            }
            known.insert((identity(model, &state), turn), now);
            let turns = (0..fairness.len()).map(|after| (turn + after) % fairness.len());
            let next = turns
                .into_iter()
                .find_map(|number| Some((number, fair_step(model, &state, &fairness[number])?)));
            let Some((number, operation)) = next else {
                run.stem = now;
                return Some(run);
            };
            run.take(model, &mut state, &operation)?;
            turn = (number + 1) % fairness.len();
        }
        None
    }

    /// Applies an operation if it is enabled. Returns `None` if the run cannot continue after it.
    fn take(&mut self, model: &M, state: &mut M::State, operation: &M::Operation) -> Option<()> {
        let before = has_step_property::<M>().then(|| state.clone());
        let outcome = model.apply(state, operation);
        if outcome.is_refused() && !M::REFUSAL_CHANGES_STATE {
            return Some(());
        }
        let mut conditions = condition_bits(model, state);
        if let (Some(before), Outcome::Applied(answer)) = (&before, &outcome)
            && identity(model, before) != identity(model, state)
        {
            conditions |=
                step_violations(model, &Transition { before, operation, answer, after: state });
        }
        self.operations.push(operation.clone());
        self.conditions.push(conditions);
        (!outcome.is_halted() && model.is_within_bounds(state)).then_some(())
    }

    /// Whether the cycle satisfies each strong fairness condition that it enables.
    fn is_fair(&self, model: &M, fairness: &[Fairness<M>]) -> bool {
        let (stem, cycle) = self.operations.split_at(self.stem);
        let is_missed = |one: &&Fairness<M>| {
            one.strength == Strength::Strong && !cycle.iter().any(|step| (one.is_meant)(step))
        };
        let missed: Vec<_> = fairness.iter().filter(is_missed).collect();
        let mut state = model.start(self.start).expect("the initial state exists");
        for operation in stem {
            let _ = model.apply(&mut state, operation);
        }
        missed.is_empty()
            || cycle.iter().all(|operation| {
                let can_be = missed.iter().any(|one| fair_step(model, &state, one).is_some());
                let _ = model.apply(&mut state, operation);
                !can_be
            })
    }

    /// Whether the promise was tested, and the first object for which it is broken.
    pub(super) fn judge(&self, promise: usize) -> (bool, Option<usize>) {
        let Promise { kind, .. } = &M::PROMISES[promise];
        let place = first_object::<M>(promise);
        let objects = 0..M::PROMISES[promise].objects();
        let values = |object: usize, bit: usize| {
            self.conditions.iter().map(move |bits| bits >> (2 * (place + object) + bit) & 1 != 0)
        };
        let has_premise = matches!(kind, Kind::LeadsTo(..) | Kind::LeadsToEach(..));
        let is_tested =
            !has_premise || objects.clone().any(|object| values(object, 0).any(|holds| holds));
        let is_broken = |&object: &usize| {
            let mut condition = values(object, 1);
            match kind {
                Kind::Eventually(_) => !condition.any(|holds| holds),
                Kind::AlwaysEventually(_) => !condition.skip(self.stem).any(|holds| holds),
                Kind::EventuallyAlways(_) => !condition.skip(self.stem).all(|holds| holds),
                // Index `stem` belongs to the last step of the stem, not to the cycle.
                Kind::EventuallyEveryStep(_) => condition.skip(self.stem + 1).any(|holds| holds),
                Kind::LeadsTo(..) | Kind::LeadsToEach(..) => {
                    // Broken if the first condition holds at some point, and the second holds neither then nor later,
                    // nor anywhere in the cycle.
                    let last =
                        values(object, 1).collect::<Vec<_>>().iter().rposition(|&holds| holds);
                    let fulfilled = last.map_or(0, |last| last + 1);
                    fulfilled <= self.stem && values(object, 0).skip(fulfilled).any(|holds| holds)
                }
            }
        };
        (is_tested, objects.into_iter().find(is_broken))
    }

    /// Converts the run to a lasso, for one object of a promise.
    pub(crate) fn into_lasso(mut self, object: usize) -> Lasso<M> {
        let cycle = self.operations.split_off(self.stem);
        Lasso { thing: object, start: self.start, stem: self.operations, cycle }
    }
}

fn identity<M: Model>(model: &M, state: &M::State) -> u128 {
    let mut words = Words::default();
    model.identify(state, &mut words);
    words.wide_hash()
}

/// An enabled operation that a fairness condition selects, and that changes the state.
fn fair_step<M: Model>(
    model: &M,
    state: &M::State,
    fairness: &Fairness<M>,
) -> Option<M::Operation> {
    let mut offered = model.operations(state).into_iter().filter(|one| (fairness.is_meant)(one));
    let before = identity(model, state);
    offered.find(|operation| {
        let mut next = state.clone();
        let outcome = model.apply(&mut next, operation);
        (!outcome.is_refused() || M::REFUSAL_CHANGES_STATE) && identity(model, &next) != before
    })
}

//! Liveness properties of a model.

use crate::live::fair::Fairness;
use crate::model::Model;
use crate::property::Transition;

/// A model with liveness properties.
pub trait Liveness: Model {
    /// The liveness properties, at most 32; [`leads_to_each`] counts once for each of its objects.
    const PROMISES: &'static [Promise<Self>];

    /// The fairness conditions, at most 64. If a promise is about steps, each object of each promise lowers this limit
    /// by two. Without any condition, a run may stop at any point.
    fn fairness(&self) -> Vec<Fairness<Self>>;

    /// The default configuration and bounds for liveness checks, if they are not those for explorations.
    fn for_liveness(&self) -> Option<(Self, &'static str)> {
        None
    }
}

type Condition<M> = fn(&M, &<M as Model>::State) -> bool;
type ObjectCondition<M> = fn(&M, &<M as Model>::State, usize) -> bool;

/// A liveness property: it holds in every fair infinite run.
#[derive(Debug)]
pub struct Promise<M: Model> {
    /// Its name.
    pub name: &'static str,
    pub(super) kind: Kind<M>,
}

#[derive(Debug)]
pub(super) enum Kind<M: Model> {
    /// Holds at some time.
    Eventually(Condition<M>),
    /// Holds infinitely often.
    AlwaysEventually(Condition<M>),
    /// Holds from some time on.
    EventuallyAlways(Condition<M>),
    /// The condition holds for every step from some moment on.
    EventuallyEveryStep(fn(&M, &Transition<'_, M>) -> bool),
    /// Whenever the first holds, the second holds then or later.
    LeadsTo(Condition<M>, Condition<M>),
    /// Like [`Kind::LeadsTo`], for each of several objects.
    LeadsToEach(usize, ObjectCondition<M>, ObjectCondition<M>),
}

/// The condition holds at some time.
pub const fn eventually<M: Model>(name: &'static str, condition: Condition<M>) -> Promise<M> {
    Promise { name, kind: Kind::Eventually(condition) }
}

/// The condition holds infinitely often.
pub const fn always_eventually<M: Model>(
    name: &'static str,
    condition: Condition<M>,
) -> Promise<M> {
    Promise { name, kind: Kind::AlwaysEventually(condition) }
}

/// The condition holds from some time on.
pub const fn eventually_always<M: Model>(
    name: &'static str,
    condition: Condition<M>,
) -> Promise<M> {
    Promise { name, kind: Kind::EventuallyAlways(condition) }
}

/// The condition holds for every operation that changes something, from some time on. In TLA+, this is `<>[][A]_v`.
pub const fn eventually_every_step<M: Model>(
    name: &'static str,
    holds: fn(&M, &Transition<'_, M>) -> bool,
) -> Promise<M> {
    Promise { name, kind: Kind::EventuallyEveryStep(holds) }
}

/// Whenever `first` holds, `then` holds at that time or later.
pub const fn leads_to<M: Model>(
    name: &'static str,
    first: Condition<M>,
    then: Condition<M>,
) -> Promise<M> {
    Promise { name, kind: Kind::LeadsTo(first, then) }
}

/// Like [`leads_to`], for each of several objects, such as nodes. Both conditions receive the object's number, from 0.
pub const fn leads_to_each<M: Model>(
    name: &'static str,
    objects: usize,
    first: ObjectCondition<M>,
    then: ObjectCondition<M>,
) -> Promise<M> {
    Promise { name, kind: Kind::LeadsToEach(objects, first, then) }
}

impl<M: Model> Promise<M> {
    /// The number of objects.
    pub(super) const fn objects(&self) -> usize {
        match self.kind {
            Kind::LeadsToEach(objects, ..) => objects,
            _ => 1,
        }
    }

    /// Evaluates both conditions of a promise for one object. If it has only one, both results are equal.
    fn evaluate(&self, model: &M, state: &M::State, object: usize) -> (bool, bool) {
        match self.kind {
            Kind::Eventually(condition)
            | Kind::AlwaysEventually(condition)
            | Kind::EventuallyAlways(condition) => {
                let condition = condition(model, state);
                (condition, condition)
            }
            Kind::EventuallyEveryStep(_) => (false, false),
            Kind::LeadsTo(first, then) => (first(model, state), then(model, state)),
            Kind::LeadsToEach(_, first, then) => {
                (first(model, state, object), then(model, state, object))
            }
        }
    }
}

/// Evaluates the conditions of all promises: two bits for each object of each promise, in order.
pub(super) fn condition_bits<M: Liveness>(model: &M, state: &M::State) -> u64 {
    const {
        assert!(
            first_object::<M>(M::PROMISES.len()) <= 32,
            "liveness properties can cover at most 32 objects in total"
        );
    };
    let mut bits = 0;
    let mut place = 0;
    for promise in M::PROMISES {
        for object in 0..promise.objects() {
            let (first, then) = promise.evaluate(model, state, object);
            bits |= (u64::from(first) | u64::from(then) << 1) << (2 * place);
            place += 1;
        }
    }
    bits
}

/// One bit for each promise about steps whose condition is false for this step. These bits are always 0 in
/// [`condition_bits`], so the two masks can be combined.
pub(super) fn step_violations<M: Liveness>(model: &M, step: &Transition<'_, M>) -> u64 {
    let all = M::PROMISES.iter().enumerate().filter(|(_, promise)| match promise.kind {
        Kind::EventuallyEveryStep(holds) => !holds(model, step),
        _ => false,
    });
    all.fold(0, |bits, (promise, _)| bits | step_bit::<M>(promise))
}

/// The bit of a promise in [`step_violations`].
pub(super) const fn step_bit<M: Liveness>(promise: usize) -> u64 {
    2 << (2 * first_object::<M>(promise))
}

/// Whether any promise is about steps.
pub(super) const fn has_step_property<M: Liveness>() -> bool {
    let mut number = 0;
    let mut has_one = false;
    while number < M::PROMISES.len() {
        has_one |= matches!(M::PROMISES[number].kind, Kind::EventuallyEveryStep(_));
        number += 1;
    }
    has_one
}

/// The index of a promise's first object among the objects of all promises.
pub(super) const fn first_object<M: Liveness>(promise: usize) -> usize {
    let mut place = 0;
    let mut number = 0;
    while number < promise {
        place += M::PROMISES[number].objects();
        number += 1;
    }
    place
}

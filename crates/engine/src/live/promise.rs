//! Liveness properties of a model.

use crate::live::fair::Fairness;
use crate::model::Model;
use crate::property::Transition;

/// A model with liveness properties.
pub trait Lively: Model {
    /// The liveness properties, at most 32; [`leads_to_each`] counts once for each of its objects.
    const PROMISES: &'static [Promise<Self>];

    /// The fairness conditions, at most 64. If a promise is about steps, each object of each promise lowers this limit
    /// by two. Without any condition, a run may stop at any point.
    fn fairness(&self) -> Vec<Fairness<Self>>;
}

type Is<M> = fn(&M, &<M as Model>::State) -> bool;
type IsOf<M> = fn(&M, &<M as Model>::State, usize) -> bool;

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
    Eventually(Is<M>),
    /// Holds infinitely often.
    AlwaysEventually(Is<M>),
    /// Holds from some time on.
    EventuallyAlways(Is<M>),
    /// The condition holds for every step from some moment on.
    EventuallyEveryStep(fn(&M, &Transition<'_, M>) -> bool),
    /// Whenever the first holds, the second holds then or later.
    LeadsTo(Is<M>, Is<M>),
    /// Like [`Kind::LeadsTo`], for each of several objects.
    LeadsToEach(usize, IsOf<M>, IsOf<M>),
}

/// The condition holds at some time.
pub const fn eventually<M: Model>(name: &'static str, is_so: Is<M>) -> Promise<M> {
    Promise { name, kind: Kind::Eventually(is_so) }
}

/// The condition holds infinitely often.
pub const fn always_eventually<M: Model>(name: &'static str, is_so: Is<M>) -> Promise<M> {
    Promise { name, kind: Kind::AlwaysEventually(is_so) }
}

/// The condition holds from some time on.
pub const fn eventually_always<M: Model>(name: &'static str, is_so: Is<M>) -> Promise<M> {
    Promise { name, kind: Kind::EventuallyAlways(is_so) }
}

/// The condition holds for every operation that changes something, from some time on. In TLA+, this is `<>[][A]_v`.
pub const fn eventually_every_step<M: Model>(
    name: &'static str,
    holds: fn(&M, &Transition<'_, M>) -> bool,
) -> Promise<M> {
    Promise { name, kind: Kind::EventuallyEveryStep(holds) }
}

/// Whenever `first` holds, `then` holds at that time or later.
pub const fn leads_to<M: Model>(name: &'static str, first: Is<M>, then: Is<M>) -> Promise<M> {
    Promise { name, kind: Kind::LeadsTo(first, then) }
}

/// Like [`leads_to`], for each of several objects, such as nodes. Both conditions receive the object's number, from 0.
pub const fn leads_to_each<M: Model>(
    name: &'static str,
    things: usize,
    first: IsOf<M>,
    then: IsOf<M>,
) -> Promise<M> {
    Promise { name, kind: Kind::LeadsToEach(things, first, then) }
}

impl<M: Model> Promise<M> {
    /// The number of objects.
    pub(super) const fn things(&self) -> usize {
        match self.kind {
            Kind::LeadsToEach(things, ..) => things,
            _ => 1,
        }
    }

    /// Evaluates both conditions of a promise for one object. If it has only one, both results are equal.
    fn asked_of(&self, model: &M, state: &M::State, thing: usize) -> (bool, bool) {
        match self.kind {
            Kind::Eventually(is_so)
            | Kind::AlwaysEventually(is_so)
            | Kind::EventuallyAlways(is_so) => {
                let is_so = is_so(model, state);
                (is_so, is_so)
            }
            Kind::EventuallyEveryStep(_) => (false, false),
            Kind::LeadsTo(first, then) => (first(model, state), then(model, state)),
            Kind::LeadsToEach(_, first, then) => {
                (first(model, state, thing), then(model, state, thing))
            }
        }
    }
}

/// Evaluates the conditions of all promises: two bits for each object of each promise, in order.
pub(super) fn questions<M: Lively>(model: &M, state: &M::State) -> u64 {
    const {
        assert!(
            question::<M>(M::PROMISES.len()) <= 32,
            "liveness properties can cover at most 32 objects in total"
        );
    };
    let (mut bits, mut place) = (0, 0);
    for promise in M::PROMISES {
        for thing in 0..promise.things() {
            let (first, then) = promise.asked_of(model, state, thing);
            bits |= (u64::from(first) | u64::from(then) << 1) << (2 * place);
            place += 1;
        }
    }
    bits
}

/// One bit for each promise about steps whose condition is false for this step. These bits are always 0 in
/// [`questions`], so the two masks can be combined.
pub(super) fn exceptions<M: Lively>(model: &M, step: &Transition<'_, M>) -> u64 {
    let all = M::PROMISES.iter().enumerate().filter(|(_, promise)| match promise.kind {
        Kind::EventuallyEveryStep(holds) => !holds(model, step),
        _ => false,
    });
    all.fold(0, |bits, (promise, _)| bits | exception::<M>(promise))
}

/// The bit of a promise in [`exceptions`].
pub(super) const fn exception<M: Lively>(promise: usize) -> u64 {
    2 << (2 * question::<M>(promise))
}

/// Whether any promise is about steps.
pub(super) const fn speaks_of_steps<M: Lively>() -> bool {
    let (mut number, mut speaks) = (0, false);
    while number < M::PROMISES.len() {
        speaks |= matches!(M::PROMISES[number].kind, Kind::EventuallyEveryStep(_));
        number += 1;
    }
    speaks
}

/// The index of a promise's first object among the objects of all promises.
pub(super) const fn question<M: Lively>(promise: usize) -> usize {
    let (mut place, mut number) = (0, 0);
    while number < promise {
        place += M::PROMISES[number].things();
        number += 1;
    }
    place
}

//! The steps from one state, as an engine takes them.

use crate::model::{Identity, Model, Words};
use crate::run::state_in_short;
use highwater_base::panics::caught;
use std::fmt;

type State<A> = <<A as Audited>::Model as Model>::State;
type Operation<A> = <<A as Audited>::Model as Model>::Operation;

/// Initial capacity for the steps of a state.
const USUAL_STEPS: usize = 16;

/// The state space of an engine.
pub(crate) trait Audited {
    type Model: Model;
    /// A state of the model, with the engine's own data about it.
    type Node: Clone;

    fn model(&self) -> &Self::Model;

    fn state(node: &Self::Node) -> &State<Self>;

    /// The initial states, newly made.
    fn initial(&self) -> Vec<(Self::Node, Arrival)>;

    /// Whether the bounds of the exploration allow an offered operation.
    fn allows(&self, node: &Self::Node, operation: &Operation<Self>) -> bool;

    /// Applies an allowed operation to `node`, a copy of `before`.
    fn apply(
        &self,
        before: &Self::Node,
        node: &mut Self::Node,
        operation: &Operation<Self>,
    ) -> Effect;

    /// The identity under which the engine merges states.
    fn identity(&self, node: &Self::Node, words: &mut Words) -> u128;

    /// Writes the data of a node with `Debug`, which may show what `Hash` and `Eq` both omit.
    fn describe(node: &Self::Node, text: &mut dyn fmt::Write) -> fmt::Result;

    /// The mistake that makes states count as one although they behave differently.
    fn cause_of_merges(&self) -> &'static str;
}

/// The effect of an operation.
pub(crate) enum Effect {
    /// It is refused, and must have changed nothing.
    Refused,
    /// It has reached a limit, which one of two equivalent states may reach earlier than the other.
    Limited,
    Arrived(Arrival),
}

/// What an engine observes when it reaches a state.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) struct Arrival {
    /// Facts about the state, a bit each.
    pub of_state: u64,
    /// Facts about the step, a bit each.
    pub of_step: u64,
    /// Whether the state is expanded.
    pub continues: bool,
}

/// A state that was reached.
pub(super) struct Visited<A: Audited> {
    pub node: A::Node,
    pub arrival: Arrival,
    pub identity: u128,
}

impl<A: Audited> Clone for Visited<A> {
    fn clone(&self) -> Self {
        Self { node: self.node.clone(), ..*self }
    }
}

impl<A: Audited> Visited<A> {
    pub fn new(space: &A, node: A::Node, arrival: Arrival, words: &mut Words) -> Self {
        Self { identity: space.identity(&node, words), node, arrival }
    }

    pub fn initial(space: &A, words: &mut Words) -> Vec<Self> {
        let initial = space.initial().into_iter();
        initial.map(|(node, arrival)| Self::new(space, node, arrival, words)).collect()
    }
}

/// The result of a step without its state: the observations, and the identity if the state is expanded. `None` for a
/// panic.
pub(super) type Observation = Option<(Arrival, Option<u128>)>;

/// All steps from a state.
pub(super) struct Expansion<A: Audited> {
    pub offered: Vec<Operation<A>>,
    /// The index of each operation that is taken, with its result.
    pub steps: Vec<(usize, Observation)>,
    /// The states to continue from.
    pub successors: Vec<Visited<A>>,
    /// Whether some operation has reached a limit.
    pub is_limited: bool,
}

impl<A: Audited> Expansion<A> {
    /// Takes all steps from a state.
    ///
    /// # Errors
    /// A refusal has changed the state, or `Eq` misses a change.
    pub fn of(space: &A, from: &Visited<A>, words: &mut Words) -> Result<Self, String> {
        let (model, before) = (space.model(), A::state(&from.node));
        let (mut offered, mut steps, mut successors) =
            (Vec::with_capacity(USUAL_STEPS), Vec::with_capacity(USUAL_STEPS), Vec::new());
        if caught(|| model.offer(before, &mut offered)).is_err() {
            offered.clear();
            steps.push((0, None));
        }
        let (mut copy, mut is_limited) = (None, false);
        for (choice, operation) in offered.iter().enumerate() {
            if !space.allows(&from.node, operation) {
                continue;
            }
            let mut node = copy.take().unwrap_or_else(|| from.node.clone());
            match caught(|| space.apply(&from.node, &mut node, operation)) {
                Err(_) => steps.push((choice, None)),
                Ok(Effect::Limited) => is_limited = true,
                Ok(Effect::Refused) => {
                    let after = A::state(&node);
                    if !after
                        .equals(before)
                        .unwrap_or_else(|| same_identity(model, before, after, words))
                    {
                        return Err(changed_by_refusal(model, before, operation));
                    }
                    copy = Some(node);
                }
                Ok(Effect::Arrived(arrival)) => {
                    let next = Visited::new(space, node, arrival, words);
                    let after = A::state(&next.node);
                    // An exploration drops a successor that is equal to its parent.
                    if next.identity != from.identity
                        && after.equals(before) == Some(true)
                        && !same_identity(model, before, after, words)
                    {
                        return Err(missed_by_eq(model, before, operation));
                    }
                    let identity = arrival.continues.then_some(next.identity);
                    steps.push((choice, Some((arrival, identity))));
                    successors.extend(arrival.continues.then_some(next));
                }
            }
        }
        Ok(Self { offered, steps, successors, is_limited })
    }

    /// Compares two expansions of one state. Returns the first operation with different results, or `Some(None)` if
    /// the offered operations differ.
    #[expect(clippy::option_option, reason = "the three cases are documented above")]
    pub fn first_difference<'e>(&'e self, other: &'e Self) -> Option<Option<&'e Operation<A>>> {
        if self.offered != other.offered {
            return Some(None);
        }
        if self.steps == other.steps {
            return None;
        }
        let only = |one: &Self, other: &Self| {
            one.steps.iter().find(|step| !other.steps.contains(step)).map(|step| step.0)
        };
        let choice = only(self, other).or_else(|| only(other, self));
        Some(choice.and_then(|choice| self.offered.get(choice)))
    }
}

/// Whether two states of the model have one identity.
pub(crate) fn same_identity<M: Model>(
    model: &M,
    one: &M::State,
    other: &M::State,
    words: &mut Words,
) -> bool {
    let mut identity = |state| {
        words.clear();
        model.identify(state, words);
        words.wide_hash()
    };
    identity(one) == identity(other)
}

/// The error for a refused operation that has changed `state`.
#[cold]
pub(crate) fn changed_by_refusal<M: Model>(
    model: &M,
    state: &M::State,
    operation: &M::Operation,
) -> String {
    format!(
        "\"{}\" is refused, but changes the state {}; check whether an operation is possible before changing anything",
        model.operation_in_words(operation),
        state_in_short(state)
    )
}

#[cold]
fn missed_by_eq<M: Model>(model: &M, state: &M::State, operation: &M::Operation) -> String {
    format!(
        "the state {} and the one after \"{}\" are equal by `Eq`, but differ by `Hash`; make both use the same fields",
        state_in_short(state),
        model.operation_in_words(operation)
    )
}

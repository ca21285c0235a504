//! The steps from one state, as an engine takes them.

use crate::audit::sample::Member;
use crate::model::{Identity, Model, Words};
use crate::run::state_in_short;
use highwater_base::panics::caught;
use highwater_base::stop;
use std::any::Any;
use std::fmt;
use std::rc::Rc;

type State<A> = <<A as Audited>::Model as Model>::State;
type Operation<A> = <<A as Audited>::Model as Model>::Operation;

/// Initial capacity for the steps of a state.
const USUAL_STEPS: usize = 16;

/// The state space of an engine.
pub(crate) trait Audited {
    type Model: Model;
    /// A state of the model, with the engine's own data about it.
    type Node: Clone + 'static;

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

    /// Facts about the phases that follow a state, a bit each, if two states that count as one must agree in them.
    fn ending(&self, node: &Self::Node) -> Option<u64> {
        let _ = node;
        None
    }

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
#[derive(Clone)]
pub(super) struct Visited {
    /// An [`Audited::Node`].
    pub node: Rc<dyn Any>,
    pub arrival: Arrival,
    pub identity: u128,
}

/// The result of a step without its state: the observations, and the identity if the state is expanded. `None` for a
/// panic.
pub(super) type Observation = Option<(Arrival, Option<u128>)>;

/// All steps from a state.
pub(super) struct Expansion {
    /// A `Vec` of the model's operations.
    offered: Box<dyn Any>,
    /// The index of each operation that is taken, with its result.
    pub steps: Vec<(usize, Observation)>,
    /// The states to continue from.
    pub successors: Vec<Visited>,
    /// Whether some operation has reached a limit.
    pub is_limited: bool,
}

/// An [`Audited`] space without its types, so that the rest of the audit is compiled once for all models.
pub(super) trait Space {
    /// The initial states, newly made.
    fn initial(&self, words: &mut Words) -> Vec<Visited>;

    /// Appends the states of these children of `parent` to `level`; `None` for one that reaches a limit.
    fn follow(
        &self,
        parent: &Visited,
        children: &[Member],
        level: &mut Vec<Option<Visited>>,
        words: &mut Words,
    ) -> Result<(), String>;

    /// Takes all steps from a state. Fails if a refusal has changed the state, or `Eq` misses a change.
    fn expand(&self, from: &Visited, words: &mut Words) -> Result<Expansion, String> {
        self.take_steps(from, None, words)
    }

    /// As [`Space::expand`]. With `scratch`, it keeps no successors, and computes each in that node's memory.
    fn take_steps(
        &self,
        from: &Visited,
        scratch: Option<&mut Option<Rc<dyn Any>>>,
        words: &mut Words,
    ) -> Result<Expansion, String>;

    fn offer_the_same(&self, one: &Expansion, other: &Expansion) -> bool;

    fn operation_in_words(&self, expansion: &Expansion, choice: usize) -> Option<String>;

    /// See [`Audited::ending`].
    fn ending(&self, state: &Visited) -> Option<u64>;

    /// Whether `Eq` tells the states apart.
    fn are_unequal(&self, one: &Visited, other: &Visited) -> bool;

    fn describe(&self, state: &Visited, text: &mut String);

    fn in_short(&self, state: &Visited) -> String;

    fn cause_of_merges(&self) -> &'static str;
}

fn typed<T: 'static>(value: &dyn Any) -> &T {
    value.downcast_ref().expect("an audit has one space")
}

fn state_of<A: Audited>(visited: &Visited) -> &State<A> {
    A::state(typed(&*visited.node))
}

fn visited<A: Audited>(space: &A, node: A::Node, arrival: Arrival, words: &mut Words) -> Visited {
    Visited { identity: space.identity(&node, words), node: Rc::new(node), arrival }
}

impl<A: Audited> Space for A {
    fn initial(&self, words: &mut Words) -> Vec<Visited> {
        let mut initial = Vec::new();
        for (node, arrival) in Audited::initial(self) {
            initial.push(visited(self, node, arrival, words));
        }
        initial
    }

    fn follow(
        &self,
        parent: &Visited,
        children: &[Member],
        level: &mut Vec<Option<Visited>>,
        words: &mut Words,
    ) -> Result<(), String> {
        let before = typed(&*parent.node);
        let mut offered = Vec::with_capacity(USUAL_STEPS);
        self.model().offer(A::state(before), &mut offered);
        for child in children {
            let operation = offered.get(child.choice as usize);
            let operation = operation.filter(|one| self.allows(before, one));
            let operation = operation.ok_or(NOT_REPEATABLE)?;
            let mut node = before.clone();
            level.push(match self.apply(before, &mut node, operation) {
                Effect::Arrived(arrival) => Some(visited(self, node, arrival, words)),
                Effect::Limited => None,
                Effect::Refused => {
                    let operation = self.model().operation_in_words(operation);
                    return Err(not_deterministic(self, parent, Some(operation)));
                }
            });
        }
        Ok(())
    }

    fn take_steps(
        &self,
        from: &Visited,
        scratch: Option<&mut Option<Rc<dyn Any>>>,
        words: &mut Words,
    ) -> Result<Expansion, String> {
        let parent = typed(&*from.node);
        let model = self.model();
        let before = A::state(parent);
        let mut offered = Vec::with_capacity(USUAL_STEPS);
        let mut steps = Vec::with_capacity(USUAL_STEPS);
        let mut successors = Vec::new();
        if caught(|| model.offer(before, &mut offered)).is_err() {
            offered.clear();
            steps.push((0, None));
        }
        let keeps = scratch.is_none();
        let mut own = None;
        let mut is_copied = false;
        let mut is_limited = false;
        let copy = scratch.unwrap_or(&mut own);
        for (choice, operation) in offered.iter().enumerate() {
            if !self.allows(parent, operation) {
                continue;
            }
            stop::check();
            let is_stale = !std::mem::take(&mut is_copied) && copy.is_some();
            let mut shared = copy.take().unwrap_or_else(|| Rc::new(parent.clone()));
            let node = Rc::get_mut(&mut shared).and_then(<dyn Any>::downcast_mut::<A::Node>);
            let node = node.expect("a copy has one owner");
            if is_stale {
                node.clone_from(parent);
            }
            match caught(|| self.apply(parent, node, operation)) {
                Err(_) => steps.push((choice, None)),
                Ok(Effect::Limited) => is_limited = true,
                Ok(Effect::Refused) => {
                    let after = A::state(node);
                    if !after
                        .equals(before)
                        .unwrap_or_else(|| same_identity(model, before, after, words))
                    {
                        return Err(changed_by_refusal(model, before, operation));
                    }
                    *copy = Some(shared);
                    is_copied = true;
                }
                Ok(Effect::Arrived(arrival)) => {
                    let identity = self.identity(node, words);
                    let after = A::state(node);
                    // An exploration drops a successor that is equal to its parent.
                    if identity != from.identity
                        && after.equals(before) == Some(true)
                        && !same_identity(model, before, after, words)
                    {
                        return Err(missed_by_eq(model, before, operation));
                    }
                    steps.push((choice, Some((arrival, arrival.continues.then_some(identity)))));
                    if !keeps {
                        *copy = Some(shared);
                    } else if arrival.continues {
                        successors.push(Visited { node: shared, arrival, identity });
                    }
                }
            }
        }
        Ok(Expansion { offered: Box::new(offered), steps, successors, is_limited })
    }

    fn offer_the_same(&self, one: &Expansion, other: &Expansion) -> bool {
        typed::<Vec<Operation<A>>>(&*one.offered) == typed::<Vec<Operation<A>>>(&*other.offered)
    }

    fn operation_in_words(&self, expansion: &Expansion, choice: usize) -> Option<String> {
        let operation = typed::<Vec<Operation<A>>>(&*expansion.offered).get(choice)?;
        Some(self.model().operation_in_words(operation))
    }

    fn ending(&self, state: &Visited) -> Option<u64> {
        Audited::ending(self, typed(&*state.node))
    }

    fn are_unequal(&self, one: &Visited, other: &Visited) -> bool {
        state_of::<A>(one).equals(state_of::<A>(other)) == Some(false)
    }

    fn describe(&self, state: &Visited, text: &mut String) {
        // A `Debug` that fails has still written what it has.
        let _ = A::describe(typed(&*state.node), text);
    }

    fn in_short(&self, state: &Visited) -> String {
        state_in_short(state_of::<A>(state))
    }

    fn cause_of_merges(&self) -> &'static str {
        Audited::cause_of_merges(self)
    }
}

/// The error for a path that cannot be followed a second time.
pub(crate) const NOT_REPEATABLE: &str = "the same operations led to another state when they were applied again; look for \
     a `HashMap` or `HashSet`, random numbers, clocks or global variables";

/// The error for a state whose steps differ between two runs, in this operation or in those that are offered.
#[cold]
pub(super) fn not_deterministic(
    space: &dyn Space,
    state: &Visited,
    operation: Option<String>,
) -> String {
    let what = operation.map_or_else(
        || "the offered operations or their order differ".into(),
        |one| format!("\"{one}\" has different results"),
    );
    format!(
        "{what} from one run to the next, in state {}: the model is not deterministic. The usual causes are the \
         order of a `HashMap` or `HashSet`, random numbers, clocks and global variables",
        space.in_short(state)
    )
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

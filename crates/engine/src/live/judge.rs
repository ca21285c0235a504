//! Decides whether a promise is kept, or broken by a lasso.

use crate::live::graph::Graph;
use crate::live::lasso::{Asked, Interrupted, Step, cycle, fair_component, shortest_path};
use crate::live::promise::{Kind, Liveness, first_object, step_bit};
use crate::live::states::StateGraph;
use crate::model::Model;

/// The result of a promise.
#[derive(Clone, Debug)]
pub enum Judged<M: Model> {
    /// It holds in every fair behaviour within the model's bounds ([`StateGraph::cut`]).
    Kept,
    /// Its first condition never held, or the graph has a [flaw](StateGraph::flaw).
    NotTested,
    /// It is violated in this behaviour.
    Broken(Lasso<M>),
}

/// An infinite behaviour: a finite path, then a repeated cycle.
#[derive(Clone, Debug)]
pub struct Lasso<M: Model> {
    /// Index of the affected object, if the promise is about several.
    pub thing: usize,
    /// Index of its first state in [`Model::initial`].
    pub start: usize,
    /// The operations before the cycle.
    pub stem: Vec<M::Operation>,
    /// The repeated operations. Empty if no fair operation is enabled after the stem.
    pub cycle: Vec<M::Operation>,
}

/// Decides the promise with this number.
///
/// # Panics
/// If there is no such promise, or these are not the states of this model.
pub fn judge<M: Liveness>(model: &M, states: &StateGraph<M>, promise: usize) -> Judged<M> {
    let judged = judge_while(model, states, promise, &|| true);
    judged.unwrap_or_else(|Interrupted| unreachable!("this search cannot be interrupted"))
}

/// Like [`judge`], until `proceed` returns false.
pub(super) fn judge_while<M: Liveness>(
    model: &M,
    states: &StateGraph<M>,
    promise: usize,
    proceed: &dyn Fn() -> bool,
) -> Result<Judged<M>, Interrupted> {
    let mut all = Judged::NotTested;
    if states.flaw().is_some() {
        return Ok(all);
    }
    for object in 0..M::PROMISES[promise].objects() {
        match judge_of(model, states, (promise, object), proceed)? {
            Judged::NotTested => {}
            Judged::Kept => all = Judged::Kept,
            broken @ Judged::Broken(_) => return Ok(broken),
        }
    }
    Ok(all)
}

/// Decides a promise for one of its objects.
fn judge_of<M: Liveness>(
    model: &M,
    states: &StateGraph<M>,
    (promise, object): (usize, usize),
    proceed: &dyn Fn() -> bool,
) -> Result<Judged<M>, Interrupted> {
    let kind = &M::PROMISES[promise].kind;
    let place = 2 * (first_object::<M>(promise) + object);
    let holds =
        |state: u32, bit: usize| states.conditions[state as usize] >> (place + bit) & 1 != 0;
    // A cycle breaks a promise about steps if one of its steps fails the condition. So the cycle must contain such a
    // step. The search treats this requirement as a strong fairness condition.
    let step_bit = match kind {
        Kind::EventuallyEveryStep(_) => step_bit::<M>(promise).reverse_bits(),
        _ => 0,
    };
    let required = states.required();
    let required = Asked { strong: required.strong | step_bit, ..required };
    let is_missing = |state: u32| match step_bit {
        0 => !holds(state, 1),
        step_bit => states.graph.enabled(state) & step_bit != 0,
    };
    let all = || 0..states.graph.len() as u32;
    let has_premise = matches!(kind, Kind::LeadsTo(..) | Kind::LeadsToEach(..));
    if has_premise && !all().any(|state| holds(state, 0)) {
        return Ok(Judged::NotTested);
    }
    // The states from which the condition must eventually hold. If `for_ever`, a run breaks the promise when the
    // condition never holds from there on. Otherwise, a run breaks it when the condition fails infinitely often.
    let (obligations, for_ever): (Vec<u32>, bool) = match kind {
        Kind::Eventually(_) => (states.initial.clone(), true),
        Kind::AlwaysEventually(_) => (all().collect(), true),
        Kind::EventuallyAlways(_) | Kind::EventuallyEveryStep(_) => (all().collect(), false),
        Kind::LeadsTo(..) | Kind::LeadsToEach(..) => {
            (all().filter(|&state| holds(state, 0)).collect(), true)
        }
    };
    let obligations: Vec<u32> =
        obligations.into_iter().filter(|&state| !for_ever || is_missing(state)).collect();
    let allowed = |state: u32| !for_ever || is_missing(state);
    let reached = reached(&states.graph, &obligations, &allowed);
    let component = fair_component(
        &states.graph,
        required,
        &|state| reached[state as usize] && !states.cut.contains(&state),
        &is_missing,
        proceed,
    )?;
    let Some(component) = component else { return Ok(Judged::Kept) };
    let (entry, cycle) = cycle(&states.graph, &component, required, &is_missing);
    let is_entry = |state: u32| state == entry;
    // For `Eventually`, the condition must fail on the whole stem. For other promises, the stem first leads to a state
    // from which the condition must eventually hold.
    let (start, mut stem) = if let Kind::Eventually(_) = kind {
        shortest_path(&states.graph, &obligations, &allowed, &is_entry).expect(REACHED)
    } else {
        let leads = states.graph.leading_to(&[entry], &allowed);
        let begins =
            |state: u32| leads[state as usize] && obligations.binary_search(&state).is_ok();
        let (start, mut stem) =
            shortest_path(&states.graph, &states.initial, &|_| true, &begins).expect(REACHED);
        let begin = stem.last().map_or(start, |&(_, state)| state);
        stem.extend(shortest_path(&states.graph, &[begin], &allowed, &is_entry).expect(REACHED).1);
        (start, stem)
    };
    let stem_steps = stem.len();
    stem.extend(cycle);
    let start = states.places[&start];
    let mut stem = operations_of(model, start, &stem);
    let cycle = stem.split_off(stem_steps);
    Ok(Judged::Broken(Lasso { thing: object, start, stem, cycle }))
}

const REACHED: &str = "the component can be reached";

/// The states that can be reached from `from` through `allowed` states.
fn reached(graph: &Graph, from: &[u32], allowed: &dyn Fn(u32) -> bool) -> Vec<bool> {
    let mut reached = vec![false; graph.len()];
    let mut todo = from.to_vec();
    while let Some(state) = todo.pop() {
        if !std::mem::replace(&mut reached[state as usize], true) {
            todo.extend(graph.edges(state).map(|edge| edge.to).filter(|&to| allowed(to)));
        }
    }
    reached
}

/// The operations of these steps.
fn operations_of<M: Model>(model: &M, start: usize, steps: &[Step]) -> Vec<M::Operation> {
    let mut state = model.start(start).expect("the initial state exists");
    let operations_of = steps.iter().map(|&(place, _)| {
        let operation = model.operations(&state).into_iter().nth(place as usize);
        let operation = operation.expect("the operation is offered again");
        let _ = model.apply(&mut state, &operation);
        operation
    });
    operations_of.collect()
}

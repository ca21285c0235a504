//! Decides whether a promise is kept, or broken by a lasso.

use crate::live::graph::Graph;
use crate::live::lasso::{Asked, EndedEarly, Step, cycle, fair_component_while, way};
use crate::live::promise::{Kind, Lively, exception, question};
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
pub fn judge<M: Lively>(model: &M, states: &StateGraph<M>, promise: usize) -> Judged<M> {
    let judged = judge_while(model, states, promise, &|| true);
    judged.unwrap_or_else(|EndedEarly| unreachable!("nobody ends it"))
}

/// Like [`judge`], until `go_on` returns false.
pub(super) fn judge_while<M: Lively>(
    model: &M,
    states: &StateGraph<M>,
    promise: usize,
    go_on: &dyn Fn() -> bool,
) -> Result<Judged<M>, EndedEarly> {
    let mut all = Judged::NotTested;
    if states.flaw().is_some() {
        return Ok(all);
    }
    for thing in 0..M::PROMISES[promise].things() {
        match judge_of(model, states, (promise, thing), go_on)? {
            Judged::NotTested => {}
            Judged::Kept => all = Judged::Kept,
            broken @ Judged::Broken(_) => return Ok(broken),
        }
    }
    Ok(all)
}

/// Decides a promise for one of its objects.
fn judge_of<M: Lively>(
    model: &M,
    states: &StateGraph<M>,
    (promise, thing): (usize, usize),
    go_on: &dyn Fn() -> bool,
) -> Result<Judged<M>, EndedEarly> {
    let kind = &M::PROMISES[promise].kind;
    let place = 2 * (question::<M>(promise) + thing);
    let so = |state: u32, bit: usize| states.so[state as usize] >> (place + bit) & 1 != 0;
    // A cycle breaks a promise about steps if one of its steps fails the condition. So the cycle must contain such a
    // step. The search treats this requirement as a strong fairness condition.
    let exception = match kind {
        Kind::EventuallyEveryStep(_) => exception::<M>(promise).reverse_bits(),
        _ => 0,
    };
    let asked = states.asked();
    let asked = Asked { strong: asked.strong | exception, ..asked };
    let is_missing = |state: u32| match exception {
        0 => !so(state, 1),
        exception => states.graph.enabled(state) & exception != 0,
    };
    let all = || 0..states.graph.len() as u32;
    let has_premise = matches!(kind, Kind::LeadsTo(..) | Kind::LeadsToEach(..));
    if has_premise && !all().any(|state| so(state, 0)) {
        return Ok(Judged::NotTested);
    }
    // The states from which the condition must eventually hold. If `for_ever`, a run breaks the promise when the
    // condition never holds from there on. Otherwise, a run breaks it when the condition fails infinitely often.
    let (owed, for_ever): (Vec<u32>, bool) = match kind {
        Kind::Eventually(_) => (states.initial.clone(), true),
        Kind::AlwaysEventually(_) => (all().collect(), true),
        Kind::EventuallyAlways(_) | Kind::EventuallyEveryStep(_) => (all().collect(), false),
        Kind::LeadsTo(..) | Kind::LeadsToEach(..) => {
            (all().filter(|&state| so(state, 0)).collect(), true)
        }
    };
    let owed: Vec<u32> = owed.into_iter().filter(|&state| !for_ever || is_missing(state)).collect();
    let allowed = |state: u32| !for_ever || is_missing(state);
    let reached = reached(&states.graph, &owed, &allowed);
    let component = fair_component_while(
        &states.graph,
        asked,
        &|state| reached[state as usize] && !states.cut.contains(&state),
        &is_missing,
        go_on,
    )?;
    let Some(component) = component else { return Ok(Judged::Kept) };
    let (entry, cycle) = cycle(&states.graph, &component, asked, &is_missing);
    let is_entry = |state: u32| state == entry;
    // For `Eventually`, the condition must fail on the whole stem. For other promises, the stem first leads to a state
    // from which the condition must eventually hold.
    let (start, mut stem) = if let Kind::Eventually(_) = kind {
        way(&states.graph, &owed, &allowed, &is_entry).expect(REACHED)
    } else {
        let leads = states.graph.leading_to(&[entry], &allowed);
        let begins = |state: u32| leads[state as usize] && owed.binary_search(&state).is_ok();
        let (start, mut stem) =
            way(&states.graph, &states.initial, &|_| true, &begins).expect(REACHED);
        let begin = stem.last().map_or(start, |&(_, state)| state);
        stem.extend(way(&states.graph, &[begin], &allowed, &is_entry).expect(REACHED).1);
        (start, stem)
    };
    let stem_steps = stem.len();
    stem.extend(cycle);
    let start = states.places[&start];
    let mut stem = spelled(model, start, &stem);
    let cycle = stem.split_off(stem_steps);
    Ok(Judged::Broken(Lasso { thing, start, stem, cycle }))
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
fn spelled<M: Model>(model: &M, start: usize, steps: &[Step]) -> Vec<M::Operation> {
    let mut state = model.start(start).expect("it was there");
    let spelled = steps.iter().map(|&(place, _)| {
        let operation = model.operations(&state).into_iter().nth(place as usize);
        let operation = operation.expect("it was offered");
        let _ = model.apply(&mut state, &operation);
        operation
    });
    spelled.collect()
}

//! Finds states in which a fair behaviour can remain for ever.
//!
//! The method is that of Emerson and Lei ("Modalities for model checking", 1987), with Tarjan's components. A component
//! in which a weakly fair operation is always enabled but never taken is excluded with all its parts. If a strongly
//! fair operation is never taken, the states in which it is enabled are removed, and the rest is searched again.

use crate::live::graph::{Edge, Graph};
use highwater_base::graph::{path_to, strong_components};
use std::collections::{HashMap, VecDeque};

/// Requirements on an infinite behaviour.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Asked {
    /// Weak fairness conditions, one bit each.
    pub weak: u64,
    /// Strong fairness conditions, one bit each.
    pub strong: u64,
}

/// The computation was interrupted.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Interrupted;

/// A component in which a fair behaviour can remain for ever. All its states satisfy `is_allowed`, and at least one
/// satisfies `is_accepting`. If there are several such components, the one with the lowest state number is chosen.
/// The search ends when `proceed` returns false.
pub(super) fn fair_component(
    graph: &Graph,
    required: Asked,
    is_allowed: &dyn Fn(u32) -> bool,
    is_accepting: &dyn Fn(u32) -> bool,
    proceed: &dyn Fn() -> bool,
) -> Result<Option<Vec<u32>>, Interrupted> {
    let all: Vec<u32> = (0..graph.len() as u32).filter(|&state| is_allowed(state)).collect();
    let mut part = vec![0; graph.len()];
    let mut parts = 0;
    let mut found: Option<Vec<u32>> = None;
    let mut todo = vec![all];
    while let Some(states) = todo.pop() {
        parts += 1;
        for &state in &states {
            part[state as usize] = parts;
        }
        let components = components(graph, &states, &part, parts, proceed)?;
        for component in components.iter() {
            if !component.iter().any(|&state| is_accepting(state)) {
                continue;
            }
            parts += 1;
            for &state in component {
                part[state as usize] = parts;
            }
            let inside = |state| graph.edges(state).filter(|edge| part[edge.to as usize] == parts);
            let done = component
                .iter()
                .flat_map(|&state| inside(state))
                .fold(0, |all, edge| all | edge.fair);
            let (everywhere, somewhere) =
                component.iter().fold((u64::MAX, 0), |(all, any), &state| {
                    (all & graph.enabled(state), any | graph.enabled(state))
                });
            if everywhere & required.weak & !done != 0 {
                continue;
            }
            let never_done = somewhere & required.strong & !done;
            if never_done == 0 {
                let first = |states: &[u32]| states.iter().min().copied();
                if found.as_ref().is_none_or(|other| first(component) < first(other)) {
                    found = Some(component.to_vec());
                }
            } else {
                let can_stay = |state: &u32| graph.enabled(*state) & never_done == 0;
                let rest: Vec<_> = component.iter().copied().filter(can_stay).collect();
                todo.extend((!rest.is_empty()).then_some(rest));
            }
        }
    }
    Ok(found)
}

/// A list of sets of states, stored contiguously, because there are about as many sets as states.
#[derive(Default)]
struct Components {
    states: Vec<u32>,
    ends: Vec<u32>,
}

impl Components {
    fn iter(&self) -> impl Iterator<Item = &[u32]> {
        let begins = std::iter::once(0).chain(self.ends.iter().copied());
        begins.zip(&self.ends).map(|(begin, &end)| &self.states[begin as usize..end as usize])
    }
}

/// The strongly connected components of the states whose `part` is `own`.
fn components(
    graph: &Graph,
    states: &[u32],
    part: &[u32],
    own: u32,
    proceed: &dyn Fn() -> bool,
) -> Result<Components, Interrupted> {
    let is_inside = |state: &u32| part[*state as usize] == own;
    let successors = |state| graph.edges(state).map(|edge| edge.to).filter(&is_inside);
    let mut found = Components::default();
    let add = |component: &[u32]| {
        found.states.extend_from_slice(component);
        found.ends.push(found.states.len() as u32);
    };
    let is_complete =
        strong_components(graph.len(), states.iter().copied(), successors, proceed, add);
    is_complete.then_some(found).ok_or(Interrupted)
}

/// A step of a path: the index of the operation, and the next state.
pub(super) type Step = (u32, u32);

/// Finds a shortest path through `allowed` states, from one of `from` to a state that satisfies `is_end`. Returns its
/// first state and its steps, or `None` if there is no such path.
pub(super) fn shortest_path(
    graph: &Graph,
    from: &[u32],
    allowed: &dyn Fn(u32) -> bool,
    is_end: &dyn Fn(u32) -> bool,
) -> Option<(u32, Vec<Step>)> {
    let mut parents: Vec<Option<(u32, u32)>> = vec![None; graph.len()];
    let mut queue: VecDeque<u32> = from.iter().copied().collect();
    for &state in from {
        parents[state as usize] = Some((state, 0));
    }
    while let Some(state) = queue.pop_front() {
        if is_end(state) {
            return Some(path_to(state, |at| {
                let (before, operation) = parents[at as usize]?;
                (before != at).then_some((before, (operation, at)))
            }));
        }
        for edge in graph.edges(state).filter(|edge| allowed(edge.to)) {
            if parents[edge.to as usize].is_none() {
                parents[edge.to as usize] = Some((state, edge.operation));
                queue.push_back(edge.to);
            }
        }
    }
    None
}

/// Maximum number of states to try as the start of a cycle; fewer in large components, to save time.
const ENTRIES_MAX: usize = 64;
const STATES_LOOKED_AT: usize = 1_000_000;

/// Finds a short fair cycle in a fair component, not always the shortest. Returns its first state, which satisfies
/// `is_accepting`, and its steps. There are no steps if no fair operation is enabled.
pub(super) fn cycle(
    graph: &Graph,
    component: &[u32],
    required: Asked,
    is_accepting: &dyn Fn(u32) -> bool,
) -> (u32, Vec<Step>) {
    let mut states = component.to_vec();
    states.sort_unstable();
    let inside = |state: u32| states.binary_search(&state).is_ok();
    let somewhere = states.iter().fold(0, |all, &state| all | graph.enabled(state));
    // A strong condition that is never enabled in the component requires nothing.
    let required = Asked { strong: required.strong & somewhere, ..required };
    let entries = states.iter().copied().filter(|&state| is_accepting(state));
    let entries = entries.take((STATES_LOOKED_AT / states.len()).clamp(1, ENTRIES_MAX));
    let cycles = entries.map(|entry| {
        let builder = CycleBuilder { graph, inside: &inside, at: entry, steps: Vec::new() };
        (entry, builder.round(required))
    });
    cycles.min_by_key(|(_, steps)| steps.len()).expect("a fair component has an accepting state")
}

/// Builds a fair cycle in a component: always goes to the nearest required state or step next.
struct CycleBuilder<'g> {
    graph: &'g Graph,
    inside: &'g dyn Fn(u32) -> bool,
    at: u32,
    steps: Vec<Step>,
}

impl CycleBuilder<'_> {
    /// Satisfies each condition, and returns to the first state. A weak condition is also satisfied by visiting a state
    /// in which it is disabled.
    fn round(mut self, Asked { weak, strong }: Asked) -> Vec<Step> {
        let graph = self.graph;
        let entry = self.at;
        let disabled = |state: u32| weak & !graph.enabled(state);
        let mut left = (weak | strong) & !disabled(entry);
        while left != 0 {
            let is_end = |state: u32| disabled(state) & left != 0;
            for edge in self.nearest(&is_end, left) {
                left &= !(edge.fair | disabled(edge.to));
                self.take(edge);
            }
        }
        for edge in self.nearest(&|state| state == entry, 0) {
            self.take(edge);
        }
        self.steps
    }

    fn take(&mut self, edge: Edge) {
        self.at = edge.to;
        self.steps.push((edge.operation, edge.to));
    }

    /// A shortest path to a state that satisfies `is_end`, or through a step that one of the `wanted` conditions
    /// selects.
    fn nearest(&self, is_end: &dyn Fn(u32) -> bool, wanted: u64) -> Vec<Edge> {
        // Never iterated: its order is random.
        let mut parents: HashMap<u32, (u32, Edge)> = HashMap::new();
        let back = |parents: &HashMap<_, _>, end| path_to(end, |at| parents.get(&at).copied()).1;
        let mut queue = VecDeque::from([self.at]);
        while let Some(state) = queue.pop_front() {
            if is_end(state) {
                return back(&parents, state);
            }
            for edge in self.graph.edges(state).filter(|edge| (self.inside)(edge.to)) {
                if edge.fair & wanted != 0 {
                    let mut path = back(&parents, state);
                    path.push(edge);
                    return path;
                }
                if edge.to != self.at && !parents.contains_key(&edge.to) {
                    parents.insert(edge.to, (state, edge));
                    queue.push_back(edge.to);
                }
            }
        }
        unreachable!("a component is strongly connected")
    }
}

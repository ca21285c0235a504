//! Naive checkers. They read the tables of a model, and use nothing of the engines or of `Property`.

use super::model::{GOAL, PAST, State, Step, Table, WHEN};
use highwater::invariants::Selection;
use highwater::model::Model;
use std::collections::{BTreeMap, BTreeSet};

#[derive(Default, Debug)]
pub(super) struct Truth {
    /// The length of the shortest violation of each violated property.
    pub shortest: BTreeMap<usize, usize>,
    /// Properties that were checked at least once, or satisfied if they are goals.
    pub tested: BTreeSet<usize>,
    /// Number of states by depth; and of those that differ in more than names.
    pub levels: Vec<u64>,
    pub orbits: Vec<u64>,
    pub generated: u64,
}

/// A state, with all of its past that matters.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Node {
    state: State,
    writes: u8,
    writer: Option<usize>,
    /// The properties whose premise about the past has held, a bit each.
    due: u32,
}

/// Checks the properties in `node`, which is initial or was reached by a step. Their numbers say what they are: four
/// of each kind, without a premise, with `when`, with `once`, and with `if_at_first` and `when`.
fn check(
    table: &Table,
    selection: Selection,
    from: Option<(Node, Step)>,
    node: &mut Node,
    mut note: impl FnMut(usize, bool),
) {
    let (state, mut writer) = (node.state, node.writer);
    let judgement = from.and_then(|(_, step)| table.judge(&mut writer, step, &state));
    for number in (0..18).filter(|&number| selection.contains_index(number.into())) {
        let premise = if number < 16 { number % 4 } else { 0 };
        let was_due = node.due >> number & 1 == 1;
        if (premise == 2 || (premise == 3 && from.is_none())) && table.is(PAST, number, &state) {
            node.due |= 1 << number;
        }
        let (holds, is_due) = match number {
            0..4 => (Some(table.holds(number, &state)), node.due >> number & 1 == 1),
            4..8 => (from.map(|(it, _)| table.allows(number, &it.state, &state)), was_due),
            8..12 => (table.is(GOAL, number, &state).then_some(true), node.due >> number & 1 == 1),
            16 => (Some(table.steps().any(|step| table.next(state, step).is_some())), true),
            _ => {
                node.writer = writer;
                (judgement, was_due)
            }
        };
        let applies =
            (premise < 2 || is_due) && (premise % 2 == 0 || table.is(WHEN, number, &state));
        if let Some(holds) = holds.filter(|_| applies) {
            note(number.into(), holds);
        }
    }
}

/// Breadth-first search, with at most `limit` writes on a path.
pub(super) fn explore(table: &Table, selection: Selection, limit: Option<u8>) -> Truth {
    let (mut truth, mut visited, mut orbits) = (Truth::default(), BTreeSet::new(), BTreeSet::new());
    let initial = table.initial().into_iter();
    let mut reached: Vec<_> =
        initial.map(|state| (None, Node { state, writes: 0, writer: None, due: 0 })).collect();
    for depth in 0.. {
        let mut level = Vec::new();
        truth.generated += reached.len() as u64;
        for (from, mut node) in reached.drain(..) {
            check(table, selection, from, &mut node, |number, holds| {
                truth.tested.insert(number);
                if !holds {
                    truth.shortest.entry(number).or_insert(depth);
                }
            });
            if (depth == 0 || Some(node.state.shared) != table.bound) && visited.insert(node) {
                level.push(node);
            }
        }
        if level.is_empty() {
            break;
        }
        truth.levels.push(level.len() as u64);
        let new =
            level.iter().filter(|&&node| orbits.insert(without_names(node, table.nodes))).count();
        truth.orbits.extend((new > 0).then_some(new as u64));
        for node in level.into_iter().filter(|node| Some(node.state.shared) != table.bound) {
            for step in table.steps() {
                let writes =
                    node.writes + u8::from(limit.is_some() && matches!(step, Step::Write { .. }));
                let next =
                    table.next(node.state, step).filter(|_| limit.is_none_or(|it| writes <= it));
                reached
                    .extend(next.map(|state| (Some((node, step)), Node { state, writes, ..node })));
            }
        }
    }
    truth
}

/// The writer's own value, and the node with its values sorted.
fn without_names(mut node: Node, nodes: usize) -> (Option<u8>, Node) {
    let of_writer = node.writer.take().map(|writer| node.state.own[writer]);
    node.state.own[..nodes].sort_unstable();
    (of_writer, node)
}

type States = BTreeSet<State>;

/// The steps that change a state.
fn edges(table: &Table, state: State) -> impl Iterator<Item = (Step, State)> {
    let next = table.steps().filter_map(move |step| Some((step, table.next(state, step)?)));
    next.filter(move |&(_, next)| next != state)
}

/// The states that can be reached from `from`, through `allowed` ones only.
fn closure(table: &Table, from: &States, allowed: &dyn Fn(&State) -> bool) -> States {
    let (mut all, mut open) = (States::new(), Vec::from_iter(from.clone()));
    while let Some(state) = open.pop() {
        if allowed(&state) && all.insert(state) {
            open.extend(edges(table, state).map(|(_, next)| next));
        }
    }
    all
}

/// Whether a fair run can stay among these states forever, with a set of states that satisfies `is_bad`. It tries every
/// set of strong conditions as those that are never enabled.
fn can_stay(table: &Table, among: &States, is_bad: &dyn Fn(&States) -> bool) -> bool {
    let conditions = table.conditions();
    let is_enabled =
        |steps: &[Step], state| edges(table, state).any(|(step, _)| steps.contains(&step));
    let strong: Vec<_> = conditions.iter().filter(|(_, is_strong)| *is_strong).collect();
    (0..1 << strong.len()).any(|avoided| {
        let avoided = || (0..strong.len()).filter(move |one| avoided >> one & 1 == 1);
        let is_allowed = |state: &&State| !avoided().any(|one| is_enabled(&strong[one].0, **state));
        let allowed: States = among.iter().filter(is_allowed).copied().collect();
        let reach =
            |&state: &State| (state, closure(table, &[state].into(), &|it| allowed.contains(it)));
        let reach: BTreeMap<_, _> = allowed.iter().map(reach).collect();
        let component =
            |state| reach[state].iter().filter(|it| reach[it].contains(state)).copied().collect();
        let components: BTreeSet<States> = allowed.iter().map(component).collect();
        components.iter().any(|states| {
            let is_fair = |(steps, is_strong): &(Vec<Step>, bool)| {
                let mut inside = states
                    .iter()
                    .flat_map(|&it| edges(table, it))
                    .filter(|it| states.contains(&it.1));
                let enabled = states.iter().filter(|&&state| is_enabled(steps, state)).count();
                inside.any(|(step, _)| steps.contains(&step))
                    || enabled < if *is_strong { 1 } else { states.len() }
            };
            conditions.iter().all(is_fair) && is_bad(states)
        })
    })
}

/// The number of states, and the verdict of each promise.
pub(super) fn live(table: &Table) -> (usize, Vec<&'static str>) {
    let initial: States = table.initial().into_iter().collect();
    let all = closure(table, &initial, &|_| true);
    let avoids = |from: &States, goal: &dyn Fn(&State) -> bool| {
        can_stay(table, &closure(table, from, &|state| !goal(state)), &|_| true)
    };
    let leads_to = |first: &dyn Fn(&State) -> bool, then: &dyn Fn(&State) -> bool| {
        let from: States = all.iter().copied().filter(first).collect();
        (!from.is_empty()).then(|| avoids(&from, then))
    };
    let has_bad_step = |states: &States| {
        let is_bad = |&state: &State| {
            edges(table, state)
                .any(|(_, next)| states.contains(&next) && !table.allows(33, &state, &next))
        };
        states.iter().any(is_bad)
    };
    let of_node = |node: usize| leads_to(&|it| it.own[node] == 1, &|it| it.own[node] == 0);
    let are_broken = [
        Some(avoids(&initial, &|it| table.is(GOAL, 30, it))),
        Some(avoids(&all, &|it| table.is(GOAL, 31, it))),
        Some(can_stay(table, &all, &|states| states.iter().any(|it| !table.holds(32, it)))),
        Some(can_stay(table, &all, &has_bad_step)),
        leads_to(&|it| table.is(WHEN, 34, it), &|it| table.is(GOAL, 34, it)),
        of_node(0).max(of_node(1)),
    ];
    let verdict = |is_broken: Option<bool>| {
        is_broken.map_or("not tested", |it| if it { "broken" } else { "kept" })
    };
    (all.len(), are_broken.map(verdict).into())
}

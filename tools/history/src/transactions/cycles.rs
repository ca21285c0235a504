//! Finds cycles of dependencies that an isolation level forbids.

use super::anomaly::{Anomaly, Isolation};
use super::conflicts;
use super::graph::{Edge, EdgeKind, Graph};
use super::order::Orders;
use super::report::{Examples, Found};
use super::transaction::{Fate, Step, Transactions};
use crate::object::Table;
use crate::values::shown;
use highwater_base::graph::{path_to, strong_components};
use std::collections::VecDeque;

/// Number of edges to follow in search of a short example.
const SHOWN_WORK: usize = 20_000_000;

/// Returns a cycle that `level` forbids. Weaker levels are checked first, and the first violated one ends the check,
/// because stronger levels would mostly repeat its cycles.
///
/// # Errors
/// If the check was interrupted or reached a limit: the reason.
pub(super) fn first(
    transactions: &Transactions,
    orders: &Orders,
    level: Isolation,
    go_on: &(dyn Fn() -> bool + Sync),
) -> Result<Vec<Found>, &'static str> {
    let mut graph = Graph::of(transactions, orders, false);
    for of_level in Isolation::ALL.into_iter().filter(|one| *one <= level) {
        if !go_on() {
            return Err("it was stopped");
        }
        if of_level == Isolation::StrictSerializable {
            graph = Graph::of(transactions, orders, true);
        }
        let rule = Rule { graph: &graph, level: of_level };
        let components = rule.components();
        if of_level == Isolation::Serializable
            && let Ok(found) = conflicts::find(transactions, orders, &graph, &components)
            && !found.is_empty()
        {
            return Ok(found);
        }
        let mut examples = Examples::new(transactions);
        if let Some(cycle) = rule.shortest(&components) {
            show(transactions, &cycle, &mut examples);
            let mut found = examples.into_found();
            for found in &mut found {
                found.times = components.len();
            }
            return Ok(found);
        }
        if of_level == Isolation::SnapshotIsolation {
            find_lost_updates(transactions, &mut examples);
            let found = examples.into_found();
            if !found.is_empty() {
                return Ok(found);
            }
        }
    }
    if level == Isolation::SnapshotIsolation {
        let components = Rule { graph: &graph, level: Isolation::Serializable }.components();
        return conflicts::find(transactions, orders, &graph, &components);
    }
    Ok(Vec::new())
}

/// Finds lost updates whose order no read shows; the others appear as cycles.
fn find_lost_updates(transactions: &Transactions, examples: &mut Examples<'_>) {
    // By list and last read value: the first transaction that read the list up to this value, and then appended to it.
    let mut updates: Table<(u32, Option<u32>), u32> = Table::default();
    for (transaction, number) in transactions.all.iter().zip(0..) {
        if transaction.fate != Fate::Committed {
            continue;
        }
        let mut lists: Table<u32, Option<Option<u32>>> = Table::default();
        for step in &transaction.steps {
            match step {
                Step::Read { list, values } => {
                    lists.entry(*list).or_insert_with(|| Some(values.last().copied()));
                }
                Step::Append { list, .. } => {
                    // Only the first append after a read counts.
                    let Some(last) = lists.insert(*list, None).flatten() else { continue };
                    let other = *updates.entry((*list, last)).or_insert(number);
                    if other != number {
                        let name = &transactions.lists[*list as usize].name;
                        examples.add(Anomaly::LostUpdate, &[other, number], || {
                            format!("T1 and T2 read the same version of list {name}, and both appended to it")
                        });
                    }
                }
            }
        }
    }
}

/// The edges that must not form a cycle at a level. The search visits states: a state is twice the number of a node,
/// plus 1 if the level is snapshot isolation and the last edge was [`EdgeKind::Rw`].
pub(super) struct Rule<'g> {
    pub(super) graph: &'g Graph,
    pub(super) level: Isolation,
}

impl Rule<'_> {
    pub(super) const fn node(state: u32) -> u32 {
        state / 2
    }

    /// The next state after an edge; `None` if the level ignores the edge.
    pub(super) fn follow(&self, state: u32, edge: &Edge) -> Option<u32> {
        let is_snapshot = self.level == Isolation::SnapshotIsolation;
        let after_rw = state % 2;
        let after_rw = match edge.why {
            EdgeKind::Wr if self.level < Isolation::ReadCommitted => return None,
            EdgeKind::Rw if self.level < Isolation::SnapshotIsolation || after_rw == 1 => {
                return None;
            }
            EdgeKind::Rw => u32::from(is_snapshot),
            EdgeKind::On => after_rw,
            EdgeKind::Ww | EdgeKind::Wr | EdgeKind::Time => 0,
        };
        Some(edge.to * 2 + after_rw)
    }

    /// The strongly connected components with more than one state.
    pub(super) fn components(&self) -> Vec<Vec<u32>> {
        let successors = |state| {
            let edges = self.graph.from(Self::node(state)).iter();
            edges.filter_map(move |edge| self.follow(state, edge))
        };
        let (nodes, mut components) = (self.graph.nodes, Vec::new());
        let roots = (0..nodes).map(|node| node * 2);
        strong_components(nodes as usize * 2, roots, successors, &|| true, |component| {
            if component.len() > 1 {
                components.push(component.to_vec());
            }
        });
        components
    }

    /// A cycle in the smallest component, as short as the work limit allows.
    fn shortest(&self, components: &[Vec<u32>]) -> Option<Vec<Edge>> {
        let component = components.iter().min_by_key(|component| component.len())?;
        let mut shortest: Option<Vec<Edge>> = None;
        let mut work = SHOWN_WORK;
        for &start in component {
            if Self::node(start) >= self.graph.transactions {
                continue;
            }
            if let Some(cycle) = self.back_to(start, component, &mut work)
                && shortest.as_ref().is_none_or(|known| hops(&cycle).len() < hops(known).len())
            {
                shortest = Some(cycle);
            }
            if work == 0 && shortest.is_some() {
                break;
            }
        }
        shortest
    }

    /// A shortest cycle through a state. Helper nodes do not count.
    fn back_to(&self, start: u32, component: &[u32], work: &mut usize) -> Option<Vec<Edge>> {
        *work = work.saturating_sub(component.len());
        let mut from: Table<u32, (u32, Edge)> = Table::default();
        let mut is_done: Table<u32, bool> = component.iter().map(|state| (*state, false)).collect();
        let mut next = VecDeque::from([start]);
        while let Some(state) = next.pop_front() {
            if std::mem::replace(is_done.get_mut(&state)?, true) {
                continue;
            }
            for edge in self.graph.from(Self::node(state)) {
                *work = work.saturating_sub(1);
                let Some(to) = self.follow(state, edge) else { continue };
                if to == start {
                    let (_, mut cycle) = path_to(state, |at| from.get(&at).copied());
                    cycle.push(*edge);
                    return Some(cycle);
                }
                if is_done.get(&to) == Some(&false) {
                    from.entry(to).or_insert((state, *edge));
                    if edge.to < self.graph.transactions {
                        next.push_back(to);
                    } else {
                        next.push_front(to);
                    }
                }
            }
        }
        None
    }
}

/// The edges between transactions. A path through helpers becomes one edge, with the value of its last edge.
fn hops(cycle: &[Edge]) -> Vec<Edge> {
    let mut hops: Vec<Edge> = Vec::new();
    for edge in cycle {
        match hops.last_mut() {
            Some(hop) if edge.why == EdgeKind::On => (hop.to, hop.value) = (edge.to, edge.value),
            _ => hops.push(*edge),
        }
    }
    hops
}

fn show(transactions: &Transactions, cycle: &[Edge], examples: &mut Examples<'_>) {
    let hops = hops(cycle);
    let is = |why: EdgeKind| hops.iter().filter(move |hop| hop.why == why).count();
    let next = hops.iter().cycle().skip(1);
    let are_adjacent = hops
        .iter()
        .zip(next)
        .any(|(one, next)| (one.why, next.why) == (EdgeKind::Rw, EdgeKind::Rw));
    let anomaly = match is(EdgeKind::Rw) {
        _ if is(EdgeKind::Time) > 0 => Anomaly::Realtime,
        0 if is(EdgeKind::Wr) == 0 => Anomaly::G0,
        0 => Anomaly::G1c,
        1 => Anomaly::GSingle,
        _ if are_adjacent => Anomaly::G2Item,
        _ => Anomaly::GNonadjacent,
    };
    let mut members: Vec<u32> = Vec::new();
    for hop in &hops {
        if !members.contains(&hop.from) {
            members.push(hop.from);
        }
    }
    let name = |node: u32| members.iter().position(|member| *member == node).map_or(0, |at| at + 1);
    examples.add(anomaly, &members, || {
        let hops = hops.iter().map(|hop| {
            let (from, to) = (name(hop.from), name(hop.to));
            let list = &transactions.lists.get(hop.list as usize);
            let (list, value) = list.map_or_else(Default::default, |list| {
                (list.name.to_string(), list.values.get(hop.value as usize).map_or_default(shown))
            });
            match hop.why {
                EdgeKind::Ww => {
                    format!("T{from} appended to list {list} before T{to} appended {value}")
                }
                EdgeKind::Wr => {
                    format!("T{to} read {value} in list {list}, which T{from} appended")
                }
                EdgeKind::Rw => {
                    format!("T{from} read list {list} without {value}, which T{to} appended")
                }
                EdgeKind::Time | EdgeKind::On => {
                    format!("T{from} had returned before T{to} was called")
                }
            }
        });
        hops.collect::<Vec<_>>().join("; ")
    });
}

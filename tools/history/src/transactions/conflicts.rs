//! Orders the transactions whose appends to one list no read shows.
//!
//! Snapshot isolation lets no two writers of a list overlap, so one of them precedes the other. Either order may close a
//! forbidden cycle. That is possible only within a cycle that serializability forbids, so each such component of the
//! graph is searched separately.

use super::anomaly::{Anomaly, Isolation};
use super::cycles::Rule;
use super::graph::{Edge, EdgeKind, Graph};
use super::order::Orders;
use super::report::{Examples, Found};
use super::transaction::Transactions;
use crate::object::Table;
use std::collections::HashSet;

/// Number of edges to follow in all searches.
const WORK_MAX: usize = 50_000_000;

const TOO_MANY: &str =
    "unread appends have too many possible orders; to decide, end with a read of every list";

/// Returns a lost update if each order of the unread appends violates snapshot isolation. `components` are those of the
/// rule for serializability.
///
/// # Errors
/// If the search reaches its limit.
pub(super) fn find(
    transactions: &Transactions,
    orders: &Orders,
    graph: &Graph,
    components: &[Vec<u32>],
) -> Result<Vec<Found>, &'static str> {
    let members = components.iter().zip(0..).flat_map(|(states, component)| {
        states.iter().map(move |state| (Rule::node(*state), component))
    });
    let component: Table<u32, u32> = members.collect();
    // The component, the list and the number of each writer.
    let mut writers = Vec::new();
    for (order, list) in orders.0.iter().zip(0..) {
        let unseen = order.unseen.iter();
        writers.extend(unseen.filter_map(|(it, _)| Some((*component.get(it)?, list, *it))));
    }
    writers.sort_unstable();
    let edge = |from, to, list| Edge { from, to, why: EdgeKind::Ww, list, value: 0 };
    let of_one_list =
        |one: &(u32, u32, u32), next: &(u32, u32, u32)| (one.0, one.1) == (next.0, next.1);
    // Transactions are numbered by their returns, and nearly always commit in that order.
    let chain = writers.windows(2).filter(|two| of_one_list(&two[0], &two[1]));
    let chain: Vec<_> = chain.map(|two| edge(two[0].2, two[1].2, two[0].1)).collect();
    if chain.is_empty() {
        return Ok(Vec::new());
    }
    let level = Isolation::SnapshotIsolation;
    let cycles = Rule { graph: &graph.with(&chain), level }.components();
    let rule = Rule { graph, level };
    let mut search =
        Search { rule, component: &component, chosen: Table::default(), work: WORK_MAX };
    let mut open: Vec<_> = cycles.iter().map(|states| component[&Rule::node(states[0])]).collect();
    open.sort_unstable();
    for writers in writers.chunk_by(|one, next| one.0 == next.0) {
        if open.binary_search(&writers[0].0).is_err() {
            continue;
        }
        let mut pairs = Vec::new();
        for writers in writers.chunk_by(of_one_list) {
            for (place, &(_, list, to)) in writers.iter().enumerate() {
                search.spend(50 * place)?;
                pairs.extend(writers[..place].iter().map(|from| edge(from.2, to, list)));
            }
        }
        if let Some(Edge { from, to, list, .. }) = search.conflict(&pairs)? {
            let mut examples = Examples::new(transactions);
            let name = &transactions.lists[list as usize].name;
            examples.add(Anomaly::LostUpdate, &[from, to], || {
                format!("T1 and T2 appended to list {name}, and no order of the unread appends agrees with all snapshots")
            });
            return Ok(examples.into_found());
        }
    }
    Ok(Vec::new())
}

struct Search<'g> {
    rule: Rule<'g>,
    component: &'g Table<u32, u32>,
    /// The edges between writers that the search has chosen, by their start.
    chosen: Table<u32, Vec<Edge>>,
    work: usize,
}

impl Search<'_> {
    fn spend(&mut self, work: usize) -> Result<(), &'static str> {
        self.work = self.work.checked_sub(work).ok_or(TOO_MANY)?;
        Ok(())
    }

    /// Chooses a direction for each pair, by backtracking. If none fits, returns the furthest pair that it reached.
    fn conflict(&mut self, pairs: &[Edge]) -> Result<Option<Edge>, &'static str> {
        let both = |pair: Edge| [pair, Edge { from: pair.to, to: pair.from, ..pair }];
        for &pair in pairs {
            if self.closes_cycle(pair)? && self.closes_cycle(both(pair)[1])? {
                return Ok(Some(pair));
            }
        }
        let (mut directions, mut next, mut furthest) = (Vec::new(), 0, 0);
        while let Some(&pair) = pairs.get(directions.len()) {
            furthest = directions.len().max(furthest);
            match both(pair).get(next) {
                Some(&edge) if self.closes_cycle(edge)? => next += 1,
                Some(&edge) => {
                    self.chosen.entry(edge.from).or_default().push(edge);
                    directions.push(std::mem::take(&mut next));
                }
                None => {
                    let Some(last) = directions.pop() else { return Ok(Some(pairs[furthest])) };
                    self.chosen.entry(both(pairs[directions.len()])[last].from).or_default().pop();
                    next = last + 1;
                }
            }
        }
        Ok(None)
    }

    fn closes_cycle(&mut self, new: Edge) -> Result<bool, &'static str> {
        let component = self.component.get(&new.from);
        let (mut open, mut seen) = (Vec::from_iter(self.rule.follow(0, &new)), HashSet::new());
        while let Some(state) = open.pop() {
            let node = Rule::node(state);
            if node == new.from {
                return Ok(true);
            }
            if self.component.get(&node) == component && seen.insert(state) {
                let chosen = self.chosen.get(&node).map_or(&[][..], Vec::as_slice);
                let known = self.rule.graph.from(node);
                open.extend(
                    known.iter().chain(chosen).filter_map(|edge| self.rule.follow(state, edge)),
                );
                self.spend(1 + known.len() + chosen.len())?;
            }
        }
        Ok(false)
    }
}

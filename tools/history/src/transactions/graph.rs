//! The graph of dependencies between transactions.

use super::order::{Orders, reads};
use super::transaction::{Fate, Transactions};
use highwater_base::sort;

/// Why one transaction precedes another.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum EdgeKind {
    /// It appended to a list before the other transaction did.
    Ww,
    /// The other transaction read its value.
    Wr,
    /// It read a list without the other transaction's value.
    Rw,
    /// It returned before the other transaction was called.
    Time,
    /// It continues a path through a helper.
    On,
}

/// A dependency, with a list that implies it, and the value that the later transaction read or appended there.
#[derive(Clone, Copy, Debug)]
pub(super) struct Edge {
    pub(super) from: u32,
    pub(super) to: u32,
    pub(super) why: EdgeKind,
    pub(super) list: u32,
    pub(super) value: u32,
}

/// The nodes are the transactions, then helpers. If every transaction of one group precedes every transaction of
/// another, a helper between the groups keeps the number of edges linear instead of quadratic.
pub(super) struct Graph {
    pub(super) nodes: u32,
    pub(super) transactions: u32,
    edges: Vec<Edge>,
    starts: Vec<u32>,
}

impl Graph {
    pub(super) fn of(transactions: &Transactions, orders: &Orders, with_time: bool) -> Self {
        let transactions_count = transactions.all.len() as u32;
        let mut builder = Builder { nodes: transactions_count, edges: Vec::new() };
        builder.appends(transactions, orders);
        builder.reads(transactions, orders);
        if with_time {
            builder.time(transactions);
        }
        Self::new(builder.nodes, transactions_count, builder.edges)
    }

    /// A copy with more edges.
    pub(super) fn with(&self, more: &[Edge]) -> Self {
        Self::new(self.nodes, self.transactions, [&self.edges, more].concat())
    }

    fn new(nodes: u32, transactions: u32, mut edges: Vec<Edge>) -> Self {
        sort::by_number(&mut edges, |edge| edge.from as usize);
        let mut starts = vec![0; nodes as usize + 1];
        for edge in &edges {
            starts[edge.from as usize + 1] += 1;
        }
        for node in 0..nodes as usize {
            starts[node + 1] += starts[node];
        }
        Self { nodes, transactions, edges, starts }
    }

    pub(super) fn from(&self, node: u32) -> &[Edge] {
        let node = node as usize;
        &self.edges[self.starts[node] as usize..self.starts[node + 1] as usize]
    }
}

struct Builder {
    nodes: u32,
    edges: Vec<Edge>,
}

impl Builder {
    fn add(&mut self, from: u32, to: u32, why: EdgeKind, (list, value): (u32, u32)) {
        if from != to {
            self.edges.push(Edge { from, to, why, list, value });
        }
    }

    /// Adds a helper node.
    const fn helper(&mut self) -> u32 {
        self.nodes += 1;
        self.nodes - 1
    }

    fn appends(&mut self, transactions: &Transactions, orders: &Orders) {
        for (order, list) in orders.0.iter().zip(0..) {
            let mut before = None;
            for &value in &order.values {
                let Some(writer) = transactions.writer(list, value) else { continue };
                if let Some(before) = before {
                    self.add(before, writer, EdgeKind::Ww, (list, value));
                }
                before = Some(writer);
            }
            for &(writer, value) in &order.unseen {
                if let Some(before) = before {
                    self.add(before, writer, EdgeKind::Ww, (list, value));
                }
            }
        }
    }

    fn reads(&mut self, transactions: &Transactions, orders: &Orders) {
        // For each list and position: the writer of the next value, and the value.
        let next: Vec<Vec<Option<(u32, u32)>>> = orders
            .0
            .iter()
            .zip(0..)
            .map(|(order, list)| {
                let mut next = vec![None; order.values.len() + 1];
                for (place, &value) in order.values.iter().enumerate().rev() {
                    let writer = transactions.writer(list, value).map(|writer| (writer, value));
                    next[place] = writer.or(next[place + 1]);
                }
                next
            })
            .collect();
        let unseen: Vec<Unseen> = orders
            .0
            .iter()
            .zip(0..)
            .map(|(order, list)| Unseen::of(&order.unseen, list, self))
            .collect();
        for (reader, list, values) in reads(transactions) {
            let order = &orders.0[list as usize];
            let place = match values.last() {
                None => 0,
                Some(last) => {
                    if let Some(writer) = transactions.writer(list, *last) {
                        self.add(writer, reader, EdgeKind::Wr, (list, *last));
                    }
                    // If reads disagree, the values after their common prefix have no known order.
                    let Some(place) = order.places.get(last) else { continue };
                    *place as usize + 1
                }
            };
            match next[list as usize][place] {
                Some((writer, value)) => self.add(reader, writer, EdgeKind::Rw, (list, value)),
                None => unseen[list as usize].after(reader, &order.unseen, list, self),
            }
        }
    }

    /// Adds the edges of real time, through a chain of helpers with one for each return.
    fn time(&mut self, transactions: &Transactions) {
        let numbered = || transactions.all.iter().zip(0..);
        let returned = numbered().filter_map(|(it, number)| Some((it.returned?, number)));
        let mut returned: Vec<(usize, u32)> = returned.collect();
        returned.sort_unstable();
        let first = self.nodes;
        for &(_, transaction) in &returned {
            let helper = self.helper();
            self.add(transaction, helper, EdgeKind::Time, (0, 0));
            if helper > first {
                self.add(helper - 1, helper, EdgeKind::On, (0, 0));
            }
        }
        for (transaction, number) in numbered().filter(|(it, _)| it.fate != Fate::Aborted) {
            let before = returned.partition_point(|(event, _)| *event < transaction.called);
            if before > 0 {
                self.add(first + before as u32 - 1, number, EdgeKind::On, (0, 0));
            }
        }
    }
}

/// Helpers that link each read of a whole list to all transactions with unread appends to it, except the reader itself.
/// So there are two chains: one for transactions with lower numbers than the reader, one for those with higher numbers.
struct Unseen {
    up_to: u32,
}

impl Unseen {
    fn of(unseen: &[(u32, u32)], list: u32, builder: &mut Builder) -> Self {
        let count = unseen.len() as u32;
        let up_to = builder.nodes;
        builder.nodes += 2 * count;
        for (&(writer, value), place) in unseen.iter().zip(0..) {
            let (before, behind) = (up_to + place, up_to + count + place);
            builder.add(before, writer, EdgeKind::On, (list, value));
            builder.add(behind, writer, EdgeKind::On, (list, value));
            if place > 0 {
                builder.add(before, before - 1, EdgeKind::On, (list, value));
            }
            if place + 1 < count {
                builder.add(behind, behind + 1, EdgeKind::On, (list, value));
            }
        }
        Self { up_to }
    }

    fn after(&self, reader: u32, unseen: &[(u32, u32)], list: u32, builder: &mut Builder) {
        let count = unseen.len() as u32;
        // The transactions are sorted by number.
        let place = unseen.binary_search_by_key(&reader, |(writer, _)| *writer);
        let (before, behind) = match place {
            Ok(place) => (place as u32, place as u32 + 1),
            Err(_) => (count, count),
        };
        if before > 0 {
            builder.add(reader, self.up_to + before - 1, EdgeKind::Rw, (list, 0));
        }
        if behind < count {
            builder.add(reader, self.up_to + count + behind, EdgeKind::Rw, (list, 0));
        }
    }
}

//! Finds anomalies in single reads, such as values of aborted transactions and contradictory reads.

use super::anomaly::Anomaly;
use super::order::Orders;
use super::report::{Examples, Found};
use super::transaction::{Append, Fate, List, Step, Transaction, Transactions};
use crate::values::shown;
use std::collections::HashMap;

/// All anomalies that need no cycle, each kind once with an example.
pub(super) fn wrong(transactions: &Transactions, orders: &Orders) -> Vec<Found> {
    let mut examples = Examples::new(transactions);
    for (order, number) in orders.0.iter().zip(0..) {
        if let Some((one, other)) = order.split {
            let name = &transactions.lists[number as usize].name;
            examples.add(Anomaly::IncompatibleOrder, &[one, other], || {
                format!("T1 and T2 read list {name}, and neither read is a prefix of the other")
            });
        }
    }
    let mut marks = Marks::of(transactions);
    for (transaction, number) in transactions.all.iter().zip(0..) {
        let mut reader = Reader { transactions, number, lists: HashMap::new() };
        reader.look(transaction, &mut examples, &mut marks);
    }
    examples.into_found()
}

/// For each value of each list, the last read that contains it. It finds duplicates without a set for each read.
struct Marks {
    last: Vec<Vec<u32>>,
    reads: u32,
}

impl Marks {
    fn of(transactions: &Transactions) -> Self {
        let last = transactions.lists.iter().map(|list| vec![0; list.values.len()]);
        Self { last: last.collect(), reads: 0 }
    }

    /// Finds a value that a read contains without, or before, the previous append of the same transaction.
    fn early(&mut self, list: u32, of_list: &List, values: &[u32]) -> Option<(u32, Append)> {
        self.reads += 1;
        let last = &mut self.last[list as usize];
        values.iter().find_map(|&value| {
            last[value as usize] = self.reads;
            let append = of_list.appends[value as usize]?;
            (last[append.previous as usize] != self.reads).then_some((value, append))
        })
    }

    /// Finds a value that a read contains twice.
    fn twice(&mut self, list: u32, values: &[u32]) -> Option<u32> {
        self.reads += 1;
        let last = &mut self.last[list as usize];
        let mut values = values.iter().copied();
        values.find(|&value| std::mem::replace(&mut last[value as usize], self.reads) == self.reads)
    }
}

/// The expected content of a list within a transaction.
#[derive(Default)]
struct Known<'t> {
    /// The values of the last read; `None` if it has not read the list.
    read: Option<&'t [u32]>,
    /// The values that it has appended.
    appended: Vec<u32>,
    /// The number of those that precede the last read.
    before_read: usize,
}

struct Reader<'t> {
    transactions: &'t Transactions,
    number: u32,
    lists: HashMap<u32, Known<'t>>,
}

impl<'t> Reader<'t> {
    fn look(
        &mut self,
        transaction: &'t Transaction,
        examples: &mut Examples<'t>,
        marks: &mut Marks,
    ) {
        if transaction.fate != Fate::Committed {
            return;
        }
        for step in &transaction.steps {
            match step {
                Step::Append { list, value } => {
                    self.lists.entry(*list).or_default().appended.push(*value);
                }
                Step::Read { list, values } => {
                    self.read(*list, values, examples, marks);
                    let known = self.lists.entry(*list).or_default();
                    known.read = Some(values);
                    known.before_read = known.appended.len();
                }
            }
        }
    }

    fn read(&self, list: u32, values: &[u32], examples: &mut Examples<'t>, marks: &mut Marks) {
        let known = self.lists.get(&list);
        let of_list: &List = &self.transactions.lists[list as usize];
        let name = &of_list.name;
        let spelled = |value: u32| shown(&of_list.values[value as usize]);
        let me = self.number;
        for &value in values {
            let Some(append) = of_list.appends[value as usize] else {
                examples.add(Anomaly::Phantom, &[me], || {
                    format!("T1 read {} in list {name}, which nobody appended", spelled(value))
                });
                continue;
            };
            let writer = append.transaction;
            if writer == me {
                if !known.is_some_and(|known| known.appended.contains(&value)) {
                    examples.add(Anomaly::FutureRead, &[me], || {
                        format!("T1 read {} in list {name} before it appended it", spelled(value))
                    });
                }
            } else if self.transactions.all[writer as usize].fate == Fate::Aborted {
                examples.add(Anomaly::G1a, &[me, writer], || {
                    format!(
                        "T1 read {} in list {name}, which T2 appended, and T2 failed",
                        spelled(value)
                    )
                });
            }
        }
        if let Some(&last) = values.last()
            && let Some(append) = of_list.appends[last as usize]
            && append.transaction != me
            && !append.is_last
        {
            examples.add(Anomaly::G1b, &[me, append.transaction], || {
                format!(
                    "T1 read list {name} up to {}, after which T2 appended more to it",
                    spelled(last)
                )
            });
        }
        if let Some((value, Append { transaction, previous, .. })) =
            marks.early(list, of_list, values)
        {
            // Even a dirty read shows the appends of a transaction in their order.
            let how = if values.contains(&previous) { "before" } else { "without" };
            examples.add(Anomaly::G0, &[me, transaction], || {
                let (value, previous) = (spelled(value), spelled(previous));
                format!("T1 read {value} {how} {previous} in list {name}, but T2 appended {previous} first")
            });
        }
        if let Some(twice) = marks.twice(list, values) {
            examples.add(Anomaly::Duplicate, &[me], || {
                format!("T1 read {} twice in list {name}", spelled(twice))
            });
        }
        if known.is_some_and(|known| !known.fits(values)) {
            examples.add(Anomaly::Internal, &[me], || {
                format!("T1 read list {name} and the result contradicts its own earlier reads and appends")
            });
        }
    }
}

impl Known<'_> {
    fn fits(&self, values: &[u32]) -> bool {
        match self.read {
            Some(read) => values
                .strip_prefix(read)
                .is_some_and(|rest| *rest == self.appended[self.before_read..]),
            None => values.ends_with(&self.appended),
        }
    }
}

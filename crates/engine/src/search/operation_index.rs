//! Numbers the operations that walks meet, so that [`Priorities`](super::priorities::Priorities) need not know their
//! type.

use crate::model::Operation;
use hashbrown::HashTable;

/// Operations, numbered in the order of their first occurrence.
#[derive(Debug)]
pub(super) struct OperationIndex<O> {
    operations: Vec<O>,
    /// The [mark](Operation::mark) and number of each.
    numbers: HashTable<(u64, usize)>,
}

impl<O> Default for OperationIndex<O> {
    fn default() -> Self {
        Self { operations: Vec::new(), numbers: HashTable::new() }
    }
}

impl<O: Operation> OperationIndex<O> {
    /// The number of an operation, which is probably `likely`. Adds a new operation.
    #[inline]
    pub(super) fn number(&mut self, operation: &O, likely: usize) -> usize {
        let Self { operations, numbers } = self;
        if operations.get(likely) == Some(operation) {
            return likely;
        }
        let mark = operation.mark();
        if let Some(found) = numbers.find(mark, |known| operations[known.1] == *operation) {
            return found.1;
        }
        operations.push(operation.clone());
        add(numbers, mark)
    }
}

#[inline(never)]
fn add(numbers: &mut HashTable<(u64, usize)>, mark: u64) -> usize {
    let number = numbers.len();
    numbers.insert_unique(mark, (mark, number), |known| known.0);
    number
}

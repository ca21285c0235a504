//! A key-value table that results from a log, indexed by key id.

use crate::{Entry, KeyId, ValueId};
use std::fmt;
use std::num::NonZeroU16;

/// The last value of each key, as a client reads it.
///
/// Tables are equal if they have the same values, regardless of which writes produced them.
#[derive(Default)]
pub struct Table {
    /// The values of the first keys as numbers, 0 for none. Few tables have more keys, and this part is copied and
    /// compared as a block.
    first: [u16; FIRST],
    /// The values of the other keys; keys beyond the end have none.
    others: Vec<u16>,
}

const FIRST: usize = 8;

crate::clone_in_place!(Table: plain { first } copied { others } cloned {});

impl Table {
    /// The table after all entries of `log`.
    #[inline]
    pub fn replay(log: &[Entry]) -> Self {
        let mut table = Self::default();
        table.apply_all(log);
        table
    }

    /// The value of `key`, if it has one.
    #[inline]
    pub fn get(&self, key: KeyId) -> Option<ValueId> {
        let key = usize::from(key.0);
        let number = self.first.get(key).or_else(|| self.others.get(key - FIRST));
        number.and_then(|&number| value(number))
    }

    /// Applies one entry.
    #[inline]
    pub fn apply(&mut self, entry: Entry) {
        let (key, value) = (usize::from(entry.key().0), entry.value().0.get());
        if let Some(first) = self.first.get_mut(key) {
            *first = value;
            return;
        }
        self.set_other(key - FIRST, value);
    }

    #[inline(never)]
    fn set_other(&mut self, index: usize, value: u16) {
        if index >= self.others.len() {
            self.others.resize(index + 1, 0);
        }
        self.others[index] = value;
    }

    /// Applies entries in order.
    #[inline]
    pub fn apply_all(&mut self, entries: &[Entry]) {
        for &entry in entries {
            self.apply(entry);
        }
    }

    /// Removes all values.
    #[inline]
    pub fn clear(&mut self) {
        self.first = [0; FIRST];
        self.others.clear();
    }

    /// The values of the first keys, and of the others, as numbers, 0 for none. Keys beyond the end have none.
    #[inline]
    pub(crate) fn numbers(&self) -> (&[u16; FIRST], &[u16]) {
        (&self.first, &self.others)
    }

    /// The keys with a value, and their values, in key order.
    #[inline]
    pub fn iter(&self) -> impl Iterator<Item = (KeyId, ValueId)> {
        let numbers = (0..).zip(self.first.iter().chain(&self.others));
        numbers.filter_map(|(key, &number)| value(number).map(|value| (KeyId(key), value)))
    }
}

#[inline]
fn value(number: u16) -> Option<ValueId> {
    NonZeroU16::new(number).map(ValueId)
}

impl PartialEq for Table {
    #[inline]
    fn eq(&self, other: &Self) -> bool {
        if self.others.is_empty() && other.others.is_empty() {
            return self.first == other.first;
        }
        let (short, long) =
            if self.others.len() < other.others.len() { (self, other) } else { (other, self) };
        let (head, tail) = long.others.split_at(short.others.len());
        self.first == other.first && head == short.others && tail.iter().all(|&number| number == 0)
    }
}

impl Eq for Table {}

impl fmt::Debug for Table {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_map().entries(self.iter().map(|(key, value)| (key.0, value.index()))).finish()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::LeaderEpoch;

    #[test]
    fn the_last_write_of_a_key_wins() {
        let value = |index| ValueId::from_index(index).unwrap();
        let entry = |key, index| Entry::new(LeaderEpoch(1), KeyId(key), value(index));
        let table = Table::replay(&[entry(3, 0), entry(0, 1), entry(3, 2)]);
        assert_eq!(table.get(KeyId(3)), Some(value(2)));
        assert_eq!(table.get(KeyId(1)), None);
        assert_eq!(table.get(KeyId(99)), None);

        let mut widened = Table::replay(&[entry(0, 1)]);
        widened.others.resize(12, 0);
        assert_eq!(widened, Table::replay(&[entry(0, 1)]));
        assert_ne!(widened, table);
    }

    #[test]
    fn tables_support_many_keys() {
        let value = |index| ValueId::from_index(index).unwrap();
        let entry = |key, index| Entry::new(LeaderEpoch(1), KeyId(key), value(index));
        let keys = [0, 7, 8, 9, 300];
        let log: Vec<_> = keys.map(|key| entry(key, usize::from(key))).into();
        let table = Table::replay(&log);
        let all: Vec<_> = keys.map(|key| (KeyId(key), value(usize::from(key)))).into();
        assert_eq!(table.iter().collect::<Vec<_>>(), all);
        assert!(all.iter().all(|&(key, value)| table.get(key) == Some(value)));
        assert_eq!([table.get(KeyId(10)), table.get(KeyId(301))], [None, None]);
        let mut copy = Table::replay(&[entry(2, 1), entry(900, 1)]);
        assert_ne!(copy, table);
        copy.clone_from(&table);
        assert_eq!(copy, table);
        copy.clear();
        assert_eq!(copy, Table::default());
    }
}

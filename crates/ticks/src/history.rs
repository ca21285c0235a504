//! All logs of a group, as paths in one tree.
//!
//! Each entry links to its predecessor, so the last entry identifies the whole log. Logs are equal if they end in the
//! same entry, a message carries a part of a log as two numbers, and sending a log copies nothing.

use highwater_engine::panel::{self, LogEntry};
use highwater_invariants::{Entry, KeyId, LeaderEpoch, Log, Table, ValueId, clone_in_place};
use smallvec::SmallVec;
use std::num::NonZeroU16;
use std::ops::Deref;

/// A place in a log, from 1; 0 stands before the first entry.
pub type Index = u32;

/// An entry, by its place in the [`History`]. Entries with equal content and equal predecessors are the same entry.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct EntryId(u32);

impl EntryId {
    /// The root of every log: an unwritten entry of index 0. On its own, it is the empty log.
    pub const START: Self = Self(0);

    /// Its place among the entries of its history.
    #[inline]
    pub const fn place(self) -> usize {
        self.0 as usize
    }
}

/// An entry of a log. It dereferences to its content.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct InLog<T> {
    /// The previous entry; the start is its own predecessor.
    pub before: EntryId,
    /// Its index in the log.
    pub index: Index,
    /// Its content.
    pub content: T,
}

impl<T> Deref for InLog<T> {
    type Target = T;

    #[inline]
    fn deref(&self) -> &T {
        &self.content
    }
}

/// Every entry ever written.
#[derive(Debug)]
pub struct History<T> {
    entries: SmallVec<InLog<T>, 16>,
}

clone_in_place!(History<T: Copy>: copied { entries } cloned {});

impl<T: Copy + PartialEq> History<T> {
    /// A history with only the start, which has this content.
    pub fn new(start: T) -> Self {
        Self {
            entries: SmallVec::from([InLog { before: EntryId::START, index: 0, content: start }]),
        }
    }

    /// An entry with its content.
    #[inline]
    pub fn get(&self, entry: EntryId) -> InLog<T> {
        self.entries[entry.place()]
    }

    /// Number of entries, including the start.
    #[inline]
    pub fn entries(&self) -> usize {
        self.entries.len()
    }

    /// The index of the last entry of a log.
    #[inline]
    pub fn last_index(&self, log: EntryId) -> Index {
        self.get(log).index
    }

    /// `log` extended by a new entry.
    pub fn append(&mut self, log: EntryId, content: T) -> EntryId {
        let entry = InLog { before: log, index: self.last_index(log) + 1, content };
        // An entry is always stored before its successors.
        let later = log.place() + 1;
        let known = self.entries[later..].iter().position(|known| *known == entry);
        let place = known.map_or(self.entries.len(), |known| later + known);
        if known.is_none() {
            self.entries.push(entry);
        }
        EntryId(place as u32)
    }

    /// `log` extended by a copy of `entry`.
    #[inline]
    pub fn append_copy(&mut self, log: EntryId, entry: EntryId) -> EntryId {
        let InLog { before, content, .. } = self.get(entry);
        if before == log { entry } else { self.append(log, content) }
    }

    /// The prefix of `log` through `index`, or all of `log` if it is shorter.
    #[inline]
    pub fn through(&self, log: EntryId, index: Index) -> EntryId {
        let mut last = log;
        loop {
            let entry = self.get(last);
            if entry.index <= index {
                return last;
            }
            last = entry.before;
        }
    }

    /// Whether `log` begins with `beginning`.
    #[inline]
    pub fn begins_with(&self, log: EntryId, beginning: EntryId) -> bool {
        self.through(log, self.last_index(beginning)) == beginning
    }

    /// The entries of `log` in reverse order, without the start.
    pub fn backwards(&self, log: EntryId) -> impl Iterator<Item = (EntryId, InLog<T>)> {
        let mut next = log;
        std::iter::from_fn(move || {
            let (id, entry) = (next, self.get(next));
            next = entry.before;
            (id != EntryId::START).then_some((id, entry))
        })
    }

    /// The entries of `log` beyond `index`, in order.
    pub fn beyond(&self, log: EntryId, index: Index) -> SmallVec<EntryId, 16> {
        let beyond = self.backwards(log).take_while(|(_, entry)| entry.index > index);
        let mut entries: SmallVec<_, _> = beyond.map(|(id, _)| id).collect();
        entries.reverse();
        entries
    }

    /// Shows a log in a picture.
    pub fn show(&self, log: EntryId, shown: &mut panel::Log, tell: impl Fn(InLog<T>) -> LogEntry) {
        let entries = self.beyond(log, 0);
        shown.show(&entries, None, |entry| entry.place() as u64, |entry| tell(self.get(*entry)));
    }

    /// The entries of `log`, in order.
    #[inline]
    pub fn read(&self, log: EntryId) -> impl Iterator<Item = InLog<T>> {
        self.beyond(log, 0).into_iter().map(|entry| self.get(entry))
    }
}

// These functions run in the hot loops of other crates, which can inline them only if they are marked.
impl Default for History<Entry> {
    #[inline]
    fn default() -> Self {
        Self::new(Entry::new(LeaderEpoch(0), KeyId(0), ValueId(NonZeroU16::MIN)))
    }
}

impl History<Entry> {
    /// A whole log.
    #[inline]
    pub fn log(&self, log: EntryId) -> Log {
        self.read(log).map(|entry| *entry).collect()
    }

    /// The data after applying a whole log.
    #[inline]
    pub fn data(&self, log: EntryId) -> Table {
        let mut data = Table::default();
        self.read(log).for_each(|entry| data.apply(*entry));
        data
    }

    /// The value of a key after applying a whole log.
    #[inline]
    pub fn value(&self, log: EntryId, key: KeyId) -> Option<ValueId> {
        self.backwards(log).find(|(_, entry)| entry.key() == key).map(|(_, entry)| entry.value())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn equal_logs_have_the_same_identity() {
        let mut history = History::new('.');
        let one = history.append(EntryId::START, 'a');
        let two = history.append(one, 'b');
        let other = history.append(one, 'c');
        assert_eq!(history.append(one, 'b'), two);
        assert_eq!(history.append_copy(one, two), two);
        let copied = history.append_copy(other, two);
        assert_eq!((history.last_index(copied), history.entries()), (3, 5));
        assert!(history.begins_with(copied, one) && !history.begins_with(copied, two));
        assert_eq!(history.beyond(copied, 1).to_vec(), [other, copied]);
        assert_eq!((history.through(copied, 0), history.through(one, 9)), (EntryId::START, one));
        assert!(history.read(copied).map(|entry| *entry).eq(['a', 'c', 'b']));
    }
}

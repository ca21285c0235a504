//! A log entry in two machine words, and comparisons of logs.

use crate::{KeyId, LeaderEpoch, Offset, ValueId, WriteId};
use std::fmt;
use std::num::NonZeroU16;

/// A log: the entry at offset *i* is element *i - 1*.
pub type Log = Vec<Entry>;

/// A log entry: its value, leader epoch and write number. The offset is its position in the log.
///
/// Two writes of the same value in one epoch are different entries: if one replaces the other, the log was rewritten. A
/// model numbers either all its writes or none.
///
/// An entry is packed into two words, so that comparisons are fast.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub struct Entry {
    content: u64,
    /// The number of the write, from 1; 0 if the model has none.
    write: u64,
}

impl Entry {
    /// An entry without a write number.
    #[inline]
    pub const fn new(leader_epoch: LeaderEpoch, key: KeyId, value: ValueId) -> Self {
        let content = (leader_epoch.0 as u64) << 32 | (key.0 as u64) << 16 | value.0.get() as u64;
        Self { content, write: 0 }
    }

    /// The entry with this write number.
    #[inline]
    #[must_use]
    pub const fn of_write(self, write: WriteId) -> Self {
        Self { write: write.0 as u64 + 1, ..self }
    }

    /// The number of the write, if the model provides one.
    #[inline]
    pub const fn write(self) -> Option<WriteId> {
        match self.write {
            0 => None,
            number => Some(WriteId((number - 1) as u32)),
        }
    }

    /// The leader epoch in which the entry was first written.
    #[inline]
    pub const fn leader_epoch(self) -> LeaderEpoch {
        LeaderEpoch((self.content >> 32) as u32)
    }

    /// The key.
    #[inline]
    pub const fn key(self) -> KeyId {
        KeyId((self.content >> 16) as u16)
    }

    /// The value.
    #[inline]
    pub const fn value(self) -> ValueId {
        match NonZeroU16::new(self.content as u16) {
            Some(id) => ValueId(id),
            // `new` takes a `ValueId`, which is never 0.
            None => unreachable!(),
        }
    }

    /// Everything except the write number, as one word whose lowest 16 bits are not all 0.
    #[inline]
    pub const fn content(self) -> u64 {
        self.content
    }

    /// The number of the write, from 1; 0 if the model has none.
    #[inline]
    pub(crate) const fn write_number(self) -> u64 {
        self.write
    }
}

impl fmt::Debug for Entry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "e{}:k{}=v{}", self.leader_epoch(), self.key().0, self.value().index())?;
        self.write().map_or(Ok(()), |write| write!(f, "#{}", write.0))
    }
}

/// The entry of `log` at `offset`, if it has one.
#[inline]
pub fn entry_at(log: &[Entry], offset: Offset) -> Option<Entry> {
    offset.entries().checked_sub(1).and_then(|index| log.get(index)).copied()
}

/// Whether `prefix` is a prefix of `log`.
#[inline]
pub fn is_prefix(prefix: &[Entry], log: &[Entry]) -> bool {
    prefix.len() <= log.len() && difference_bits(prefix, log) == 0
}

/// The first offset at which the logs differ, within the length of the shorter one.
#[inline]
pub fn first_difference(a: &[Entry], b: &[Entry]) -> Option<Offset> {
    if difference_bits(a, b) == 0 {
        return None;
    }
    a.iter().zip(b).position(|(a, b)| a != b).map(|index| Offset(index as u32 + 1))
}

/// Zero if and only if the logs agree over the shorter length. There is no early exit: logs are short and nearly always
/// agree, and a loop without a branch is compiled to vector instructions.
#[inline]
fn difference_bits(a: &[Entry], b: &[Entry]) -> u64 {
    let length = a.len().min(b.len());
    let (a, b) = (&a[..length], &b[..length]);
    let mut bits = 0;
    for (index, a) in a.iter().enumerate() {
        bits |= (a.content ^ b[index].content) | (a.write ^ b[index].write);
    }
    bits
}

#[cfg(test)]
mod tests {
    use super::*;

    fn entry(epoch: u32, key: u16, value: usize) -> Entry {
        Entry::new(LeaderEpoch(epoch), KeyId(key), ValueId::from_index(value).unwrap())
    }

    #[test]
    fn entries_are_packed_without_loss() {
        let entry = entry(u32::MAX, u16::MAX, 65_534).of_write(WriteId(u32::MAX));
        assert_eq!(entry.write(), Some(WriteId(u32::MAX)));
        assert_eq!(entry.leader_epoch(), LeaderEpoch(u32::MAX));
        assert_eq!(entry.key(), KeyId(u16::MAX));
        assert_eq!(entry.value().index(), 65_534);
    }

    #[test]
    fn entries_differ_if_any_part_does() {
        let base = entry(1, 1, 1);
        assert_eq!(base.write(), None);
        let written = [base.of_write(WriteId(0)), base.of_write(WriteId(1))];
        assert_ne!(written[0], written[1]);
        for other in [entry(2, 1, 1), entry(1, 2, 1), entry(1, 1, 2)].into_iter().chain(written) {
            assert_ne!(base, other);
            assert_eq!(first_difference(&[base, base], &[base, other]), Some(Offset(2)));
        }
    }

    #[test]
    fn offsets_count_from_one() {
        let log = [entry(1, 0, 0), entry(1, 0, 1)];
        let at = |offset| entry_at(&log, Offset(offset));
        assert_eq!([at(0), at(1), at(2), at(3)], [None, Some(log[0]), Some(log[1]), None]);
    }

    #[test]
    fn a_prefix_is_no_longer_than_its_log() {
        let (a, b) = (entry(1, 0, 0), entry(1, 0, 1));
        assert!(is_prefix(&[], &[]) && is_prefix(&[a], &[a, b]));
        assert!(!is_prefix(&[a, b], &[a]) && !is_prefix(&[b], &[a, b]));
    }
}

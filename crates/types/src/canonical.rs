//! Canonical encodings: equal values have equal encodings, on every machine and in every build.

use crate::stamped::Stamped;
use crate::{Entry, Table};

/// Receives the words of an encoding.
pub trait Sink {
    /// Adds a word.
    fn word(&mut self, word: u64);

    /// Encodes an entry with the number of its write. To compare states regardless of these numbers, a sink needs a
    /// [`Numbering`].
    #[inline]
    fn entry(&mut self, entry: Entry) {
        self.word(entry.content());
        self.word(entry.write_number());
    }

    /// Encodes a part of a state. A sink that compares states can use the cached digest instead, so that unchanged
    /// parts are not encoded again.
    #[inline]
    fn part<T: Canonical>(&mut self, part: &Stamped<T>)
    where
        Self: Sized,
    {
        T::encode(part, self);
    }
}

/// Makes an encoding independent of write numbers: it shows which entries are the same write, but not the number of the
/// write.
///
/// The first entry of a write is encoded by its content. Further entries of this write are encoded by its position: the
/// writes of a state are counted in the order of their first entries.
#[derive(Clone, Debug, Default)]
pub struct Numbering {
    /// For each write, its content and its position, from 1; 0 if it has not occurred.
    first: Vec<(u64, u64)>,
    places: u64,
}

/// Marks an entry whose write had different content before, which is an error in the model.
const SAME_WRITE_OTHER_CONTENT: u64 = 1 << 63;

impl Numbering {
    /// Starts a new state.
    #[inline]
    pub fn clear(&mut self) {
        self.first.clear();
        self.places = 0;
    }

    /// Encodes `entry`, the next entry of the state.
    #[inline]
    pub fn encode(&mut self, entry: Entry, mut word: impl FnMut(u64)) {
        let (content, write) = (entry.content(), entry.write_number() as usize);
        if write == 0 {
            return word(content);
        }
        if write >= self.first.len() {
            self.first.resize(write + 1, (0, 0));
        }
        let first = &mut self.first[write];
        match *first {
            (_, 0) => {
                self.places += 1;
                *first = (content, self.places);
                word(content);
            }
            // The lowest 16 bits of content are never all 0, so positions cannot be confused with it.
            (before, place) if before == content => word(place << 16),
            (_, place) => {
                word(SAME_WRITE_OTHER_CONTENT | place << 16);
                word(content);
            }
        }
    }
}

impl Sink for Vec<u64> {
    fn word(&mut self, word: u64) {
        self.push(word);
    }
}

/// A value with a canonical encoding, by which states are compared.
pub trait Canonical {
    /// Writes the encoding. No encoding is a prefix of another.
    fn encode(&self, sink: &mut impl Sink);
}

impl Canonical for () {
    fn encode(&self, _sink: &mut impl Sink) {}
}

impl<T: Canonical> Canonical for Stamped<T> {
    #[inline]
    fn encode(&self, sink: &mut impl Sink) {
        sink.part(self);
    }
}

impl Canonical for [Entry] {
    fn encode(&self, sink: &mut impl Sink) {
        sink.word(self.len() as u64);
        for entry in self {
            sink.entry(*entry);
        }
    }
}

impl Canonical for Table {
    /// Four values in a word for the first keys, then a word for each further key that has a value.
    fn encode(&self, sink: &mut impl Sink) {
        let (first, others) = self.numbers();
        for four in first.chunks(4) {
            sink.word(four.iter().fold(0, |word, &number| word << 16 | u64::from(number)));
        }
        for (key, &number) in others.iter().enumerate().filter(|(_, number)| **number != 0) {
            sink.word((key as u64) << 16 | u64::from(number));
        }
        sink.word(0);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{KeyId, LeaderEpoch, ValueId};

    fn entry(epoch: u32, key: u16, value: usize) -> Entry {
        Entry::new(LeaderEpoch(epoch), KeyId(key), ValueId::from_index(value).unwrap())
    }

    #[test]
    fn encodings_are_prefix_free() {
        let both = |first: &[Entry], second: &[Entry]| {
            let (mut logs, mut tables) = (Vec::new(), Vec::new());
            first.encode(&mut logs);
            second.encode(&mut logs);
            Table::replay(first).encode(&mut tables);
            Table::replay(second).encode(&mut tables);
            (logs, tables)
        };
        let (a, b) = (entry(1, 0, 0), entry(1, 1, 0));
        let splits: [(&[_], &[_]); 3] = [(&[], &[a, b]), (&[a], &[b]), (&[a, b], &[])];
        for (index, (first, second)) in splits.into_iter().enumerate() {
            for (other, another) in &splits[..index] {
                assert_ne!(both(first, second).0, both(other, another).0);
                assert_ne!(both(first, second).1, both(other, another).1);
            }
        }
    }

    fn encoded(log: &[Entry]) -> Vec<u64> {
        let (mut numbering, mut words) = (Numbering::default(), Vec::new());
        for &entry in log {
            numbering.encode(entry, |word| words.push(word));
        }
        words
    }

    #[test]
    fn numbers_of_writes_do_not_matter() {
        use crate::WriteId;
        let of = |writes: [u32; 4]| writes.map(|write| entry(1, 0, 0).of_write(WriteId(write)));
        let patterns: [[u32; 4]; 15] = [
            [0, 0, 0, 0],
            [0, 0, 0, 1],
            [0, 0, 1, 0],
            [0, 0, 1, 1],
            [0, 0, 1, 2],
            [0, 1, 0, 0],
            [0, 1, 0, 1],
            [0, 1, 0, 2],
            [0, 1, 1, 0],
            [0, 1, 1, 1],
            [0, 1, 1, 2],
            [0, 1, 2, 0],
            [0, 1, 2, 1],
            [0, 1, 2, 2],
            [0, 1, 2, 3],
        ];
        let mut seen = std::collections::BTreeSet::new();
        for pattern in patterns {
            let words = encoded(&of(pattern));
            for names in [[9, 4, 2, 7], [3, 2, 1, 0]] {
                let renamed = pattern.map(|write| names[write as usize]);
                assert_eq!(encoded(&of(renamed)), words);
            }
            assert!(seen.insert(words), "{pattern:?}");
        }
        // Different contents have different encodings, even if they have the same write.
        let one = entry(1, 0, 0).of_write(WriteId(0));
        let other = entry(2, 0, 0).of_write(WriteId(0));
        let all = [[one, one], [one, other], [other, one], [other, other]];
        let words: std::collections::BTreeSet<_> = all.iter().map(|log| encoded(log)).collect();
        assert_eq!(words.len(), 4);
        // Without a write number, an entry is encoded by its content.
        assert_eq!(encoded(&[entry(1, 0, 0), entry(1, 0, 0)]), [entry(1, 0, 0).content(); 2]);
    }

    #[test]
    fn a_table_is_encoded_in_the_order_of_keys() {
        let words = |log: &[Entry]| {
            let mut words = Vec::new();
            Table::replay(log).encode(&mut words);
            words
        };
        let few = [entry(1, 2, 6), entry(1, 0, 4), entry(9, 2, 5), entry(1, 7, 1)];
        assert_eq!(words(&few), [5 << 48 | 6 << 16, 2, 0]);
        let many = [entry(1, 10, 6), entry(1, 0, 4), entry(9, 8, 5)];
        assert_eq!(words(&many), [5 << 48, 0, 6, 2 << 16 | 7, 0]);
    }
}

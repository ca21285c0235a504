//! Canonical encoding of a state.

use highwater_types::{Canonical, Entry, Numbering, Sink, Stamped};
use std::fmt::Debug;
use std::hash::{Hash, Hasher};
use std::mem;
use xxhash_rust::xxh3::{xxh3_64, xxh3_128};

/// Encodes everything that a state's future depends on, for comparing states.
///
/// Every type that implements [`Hash`] has a default. Implement this by hand, without [`Hash`], to omit irrelevant
/// data, to make times relative, or for speed.
pub trait Identity {
    /// Whether equal identities mean equal states. False, for example, for a real implementation that hides a part of
    /// its state: its runs can be compared, but not explored.
    const IS_COMPLETE: bool = true;

    /// Writes the identity. Equal states must write the same words, and different states must write different words. No
    /// identity may be a prefix of another.
    fn identify(&self, words: &mut Words);

    /// Compares two states directly, if the type supports that.
    fn equals(&self, other: &Self) -> Option<bool> {
        let _ = other;
        None
    }
}

impl<T: Hash + Eq> Identity for T {
    #[inline]
    fn identify(&self, words: &mut Words) {
        self.hash(words);
    }

    #[inline]
    fn equals(&self, other: &Self) -> Option<bool> {
        Some(self == other)
    }
}

/// Encodes an identity, the same on every machine and in every build: numbers are little-endian, the last word is
/// padded with zeros, and XXH3 hashes the result.
#[derive(Clone, Debug, Default)]
pub struct Words {
    packed: Packed,
    numbering: Numbering,
    /// Whether entries with equal content are the same write.
    content_identifies_write: bool,
    /// A spare buffer, to encode parts.
    spare: Packed,
}

/// Numbers packed without gaps.
#[derive(Clone, Debug, Default)]
struct Packed {
    words: Vec<u64>,
    /// Number of free bits in the last word.
    free: u32,
}

impl Packed {
    #[inline]
    fn clear(&mut self) {
        self.words.clear();
        self.free = 0;
    }

    /// Like `Vec::push`, but passes no reference to the code that grows the list. So the compiler keeps the length in a
    /// register from one word to the next.
    #[inline]
    fn append(&mut self, word: u64) {
        #[cold]
        #[inline(never)]
        fn grown(mut words: Vec<u64>, word: u64) -> Vec<u64> {
            words.push(word);
            words
        }
        if self.words.len() == self.words.capacity() {
            self.words = grown(mem::take(&mut self.words), word);
        } else {
            self.words.push(word);
        }
    }

    #[inline]
    fn push_word(&mut self, mut word: u64) {
        if self.free > 0
            && let Some(last) = self.words.last_mut()
        {
            *last |= word << (u64::BITS - self.free);
            word >>= self.free;
        }
        self.append(word);
    }

    /// Appends a number of `bits` bits; its higher bits are 0. Only whole words are stored, because reading a word that
    /// was stored in pieces takes as long as hashing a state.
    #[inline]
    fn push(&mut self, number: u64, bits: u32) {
        if self.free > 0
            && let Some(last) = self.words.last_mut()
        {
            *last |= number << (u64::BITS - self.free);
        }
        if bits > self.free {
            self.append(number >> self.free);
            self.free += u64::BITS;
        }
        self.free -= bits;
    }
}

impl Words {
    /// Removes all words, and keeps the memory.
    #[inline]
    pub fn clear(&mut self) {
        self.packed.clear();
        self.numbering.clear();
        self.content_identifies_write = false;
    }

    /// Declares that entries with equal content are the same write in all compared states, until [`Words::clear`].
    /// Equal [parts](Sink::part) of these states then have the same encoding, so digests can replace them.
    #[inline]
    pub fn tell_writes_by_content(&mut self) {
        debug_assert!(self.packed.words.is_empty(), "call this before writing any word");
        self.content_identifies_write = true;
    }

    /// The hash of a part that is encoded separately.
    fn digest(&mut self, part: &impl Canonical) -> u128 {
        let before = mem::replace(&mut self.packed, mem::take(&mut self.spare));
        part.encode(self);
        let digest = self.wide_hash();
        self.spare = mem::replace(&mut self.packed, before);
        self.spare.clear();
        digest
    }

    /// The encoded words.
    pub fn words(&self) -> &[u64] {
        &self.packed.words
    }

    /// XXH3 with 64 bits.
    #[inline]
    pub fn hash(&self) -> u64 {
        self.hash_by(xxh3_64)
    }

    /// XXH3 with 128 bits.
    pub fn wide_hash(&self) -> u128 {
        self.hash_by(xxh3_128)
    }

    #[inline]
    fn hash_by<T>(&self, hash: impl Fn(&[u8]) -> T) -> T {
        if cfg!(target_endian = "little") {
            return hash(bytemuck::cast_slice(&self.packed.words));
        }
        hash(&self.packed.words.iter().flat_map(|word| word.to_le_bytes()).collect::<Vec<_>>())
    }
}

impl Sink for Words {
    #[inline]
    fn word(&mut self, word: u64) {
        self.packed.push_word(word);
    }

    #[inline]
    fn entry(&mut self, entry: Entry) {
        if self.content_identifies_write {
            return self.word(entry.content());
        }
        let Self { packed, numbering, .. } = self;
        numbering.encode(entry, |word| packed.push_word(word));
    }

    #[inline]
    fn part<T: Canonical>(&mut self, part: &Stamped<T>) {
        if !self.content_identifies_write {
            return T::encode(part, self);
        }
        let digest = part.digest(|part| self.digest(part));
        debug_assert_eq!(digest, self.digest(&**part) | 1, "the cached digest is stale");
        self.word((digest >> 64) as u64);
        self.word(digest as u64);
    }
}

macro_rules! write_lowest_first {
    ($($method:ident: $number:ty as $unsigned:ty,)*) => {
        $(
            #[inline]
            fn $method(&mut self, number: $number) {
                self.packed.push(u64::from(number as $unsigned), <$unsigned>::BITS);
            }
        )*
    };
}

/// Accepts the output of `#[derive(Hash)]`.
impl Hasher for Words {
    #[inline]
    fn write(&mut self, bytes: &[u8]) {
        let (words, rest) = bytes.as_chunks();
        for word in words {
            self.word(u64::from_le_bytes(*word));
        }
        for &byte in rest {
            self.write_u8(byte);
        }
    }

    write_lowest_first! {
        write_u8: u8 as u8,
        write_u16: u16 as u16,
        write_u32: u32 as u32,
        write_i8: i8 as u8,
        write_i16: i16 as u16,
        write_i32: i32 as u32,
    }

    #[inline]
    fn write_u64(&mut self, number: u64) {
        self.word(number);
    }

    #[inline]
    fn write_i64(&mut self, number: i64) {
        self.word(number as u64);
    }

    #[inline]
    fn write_usize(&mut self, number: usize) {
        self.word(number as u64);
    }

    #[inline]
    fn write_isize(&mut self, number: isize) {
        self.word(number as i64 as u64);
    }

    fn write_u128(&mut self, number: u128) {
        self.word(number as u64);
        self.word((number >> 64) as u64);
    }

    fn write_i128(&mut self, number: i128) {
        self.write_u128(number as u128);
    }

    fn finish(&self) -> u64 {
        self.hash()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    fn hash(state: &impl Identity) -> u64 {
        let mut words = Words::default();
        state.identify(&mut words);
        words.hash()
    }

    #[test]
    fn an_identity_is_the_same_in_every_build() {
        let mut words = Words::default();
        (7_u16, 3_u8, vec![42_u8]).identify(&mut words);
        assert_eq!(words.words(), [0x0103_0007, 42 << 24]);
        words.clear();
        (1_u8, -1_i64, 'a', u128::MAX - 1).identify(&mut words);
        let filled = [0xffff_ffff_ffff_ff01, 0xffff_fe00_0000_61ff, u64::MAX, 0xff_ffff_ffff];
        assert_eq!(words.words(), filled);
    }

    #[test]
    fn identities_are_prefix_free() {
        let states =
            [vec![vec![1_u8]], vec![vec![1], vec![]], vec![vec![], vec![1]], vec![vec![1, 0]]];
        let hashes: BTreeSet<_> = states.iter().map(hash).collect();
        assert_eq!(hashes.len(), states.len());
    }
}

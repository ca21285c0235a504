//! State identity: the first bits of a hash of the canonical encoding.

use crate::model::Words;
use std::ops::RangeInclusive;

/// Identifies a state with 48 to 128 bits. All fingerprints of an exploration have the same length.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Fingerprint {
    high: u64,
    low: u64,
}

impl Fingerprint {
    /// The possible numbers of bits.
    pub const BITS: RangeInclusive<u32> = 48..=128;

    /// The first `bits` of the hash of `words`.
    #[inline]
    pub fn of(words: &Words, bits: u32) -> Self {
        if bits <= 64 {
            return Self::from_words(words.hash(), 0, bits);
        }
        Self::wide(words, bits)
    }

    #[inline(never)]
    fn wide(words: &Words, bits: u32) -> Self {
        let hash = words.wide_hash();
        Self::from_words((hash >> 64) as u64, hash as u64, bits)
    }

    /// The first `bits` of two words.
    #[inline]
    pub(crate) const fn from_words(high: u64, low: u64, bits: u32) -> Self {
        if bits <= 64 {
            Self { high: high & u64::MAX << (64 - bits), low: 0 }
        } else {
            Self { high, low: low & u64::MAX << (128 - bits) }
        }
    }

    /// The words: the low one is 0 if there are 64 bits or fewer.
    pub const fn words(self) -> (u64, u64) {
        (self.high, self.low)
    }

    /// Both words as one number.
    #[inline]
    pub(super) const fn as_number(self) -> u128 {
        (self.high as u128) << 64 | self.low as u128
    }

    /// The part that contains this fingerprint, if the range is divided into 2^`bits` equal parts.
    #[inline]
    pub const fn part(self, bits: u32) -> usize {
        (self.high >> (64 - bits)) as usize
    }

    /// The worker that stores this fingerprint. Each has an equal part of the range.
    #[inline]
    pub(super) const fn owner(self, workers: usize) -> usize {
        let carry = (self.low as u128 * workers as u128) >> 64;
        ((self.high as u128 * workers as u128 + carry) >> 64) as usize
    }

    /// This fingerprint as its owner stores it. The owner's part is stretched to the whole range, which keeps
    /// fingerprints distinct and in order, and spreads them over all slots of a table.
    #[inline]
    pub(super) const fn stretched(self, workers: usize) -> Self {
        let number = self.as_number().wrapping_mul(workers as u128);
        Self { high: (number >> 64) as u64, low: number as u64 }
    }

    /// Like [`Fingerprint::part`], but `bits` bits in the middle of the high word select the part.
    #[inline]
    pub(super) const fn part_after(self, bits: u32) -> usize {
        (self.high >> 24) as usize & ((1 << bits) - 1)
    }
}

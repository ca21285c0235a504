//! Detects changes without a copy of the old value.

use highwater_types::canonical::Sink;

/// A digest of words, for comparisons only: it never appears in a file or verdict. Two different sequences of words
/// have the same digest with a probability of about 2^-64.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Digest(pub u64);

impl Digest {
    /// The digest of no words.
    pub(crate) const EMPTY: Self = Self(0x2545_f491_4f6c_dd1d);
}

impl Sink for Digest {
    #[inline]
    fn word(&mut self, word: u64) {
        // Fibonacci hashing: the odd multiplier loses no information, and the rotation mixes the bits.
        self.0 = (self.0.rotate_left(23) ^ word).wrapping_mul(0x9e37_79b9_7f4a_7c15);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    #[test]
    fn digests_depend_on_every_bit_and_the_order() {
        let digest = |words: &[u64]| {
            let mut digest = Digest::EMPTY;
            for &word in words {
                digest.word(word);
            }
            digest.0
        };
        let bits: Vec<u64> = (0..64).map(|bit| 1 << bit).collect();
        let of_one = bits.iter().map(|&bit| digest(&[bit]));
        let of_two = bits.iter().map(|&bit| digest(&[bit, 7]));
        let others = [digest(&[]), digest(&[0]), digest(&[0, 7]), digest(&[7, 0]), digest(&[0, 0])];
        let all: Vec<u64> = of_one.chain(of_two).chain(others).collect();
        assert_eq!(all.iter().collect::<BTreeSet<_>>().len(), 64 + 64 + 5);
    }
}

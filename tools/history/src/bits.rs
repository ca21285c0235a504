//! Sets of small numbers.

use smallvec::SmallVec;

/// A bit set of small numbers. Its length depends on its largest number.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Bits(SmallVec<u64, 2>);

impl Bits {
    pub(super) fn contains(&self, number: usize) -> bool {
        self.0.get(number / 64).is_some_and(|word| word >> (number % 64) & 1 == 1)
    }

    #[must_use]
    pub(super) fn with(&self, number: usize) -> Self {
        let mut bits = self.clone();
        if bits.0.len() <= number / 64 {
            bits.0.resize(number / 64 + 1, 0);
        }
        bits.0[number / 64] |= 1 << (number % 64);
        bits
    }

    /// The set without `number`. Equal sets have equal representations.
    #[must_use]
    pub(super) fn without(&self, number: usize) -> Self {
        let mut bits = self.clone();
        if let Some(word) = bits.0.get_mut(number / 64) {
            *word &= !(1 << (number % 64));
        }
        while bits.0.last() == Some(&0) {
            bits.0.pop();
        }
        bits
    }

    pub(super) fn is_within(&self, other: &Self) -> bool {
        let word = |place: usize| other.0.get(place).copied().unwrap_or(0);
        self.0.iter().enumerate().all(|(place, bits)| bits & !word(place) == 0)
    }

    pub(super) fn len(&self) -> u32 {
        self.0.iter().map(|word| word.count_ones()).sum()
    }
}

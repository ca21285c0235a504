//! Declares what operations read and write, so that an exploration can leave out equivalent orders.

use std::fmt;
use std::ops::{BitOr, BitOrAssign};

/// A set of places: parts of a state, or facts about it, which the model numbers as it likes.
#[derive(Clone, Copy, PartialEq, Eq, Default)]
pub struct Places(u128);

impl Places {
    /// Maximum number of places of a model. Places with higher numbers belong to the bounds of an exploration.
    pub const MAX: usize = 112;
    /// No place.
    pub const NONE: Self = Self(0);
    /// All places.
    pub const ALL: Self = Self(u128::MAX);

    /// The place with this number.
    ///
    /// # Panics
    /// The number is [`Places::MAX`] or higher.
    pub const fn one(number: usize) -> Self {
        assert!(number < Self::MAX, "place numbers must be below 112");
        Self(1 << number)
    }

    /// The place of the counted bound with this number.
    pub(crate) const fn of_bound(number: usize) -> Self {
        Self(1 << (Self::MAX + number))
    }

    /// The places with these numbers.
    pub fn each(numbers: impl IntoIterator<Item = usize>) -> Self {
        numbers.into_iter().fold(Self::NONE, |all, number| all | Self::one(number))
    }

    /// Whether the two sets overlap.
    #[inline]
    pub const fn meet(self, other: Self) -> bool {
        self.0 & other.0 != 0
    }

    /// Whether this set contains all of `other`.
    #[inline]
    pub(crate) const fn contain(self, other: Self) -> bool {
        other.0 & !self.0 == 0
    }
}

impl BitOr for Places {
    type Output = Self;

    #[inline]
    fn bitor(self, other: Self) -> Self {
        Self(self.0 | other.0)
    }
}

impl BitOrAssign for Places {
    #[inline]
    fn bitor_assign(&mut self, other: Self) {
        self.0 |= other.0;
    }
}

impl fmt::Debug for Places {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_set().entries((0..128).filter(|place| self.0 >> place & 1 != 0)).finish()
    }
}

/// What an operation reads and writes, from a given state on.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Footprint {
    /// Everything that its guard or its effect depends on.
    pub reads: Places,
    /// Everything that it may change.
    pub writes: Places,
    /// For a disabled operation: it stays disabled until one of these places changes. Empty if it stays disabled for
    /// ever.
    pub waits_for: Places,
}

impl Footprint {
    /// An operation that reads and writes these places. While it is disabled, any of the places that it reads may
    /// enable it.
    pub const fn new(reads: Places, writes: Places) -> Self {
        Self { reads, writes, waits_for: reads }
    }

    /// Narrows the places that can enable the operation.
    #[must_use]
    pub const fn waiting_for(self, waits_for: Places) -> Self {
        Self { waits_for, ..self }
    }

    /// Whether the order of the two operations matters.
    #[inline]
    pub fn conflicts(&self, other: &Self) -> bool {
        self.writes.meet(other.reads | other.writes) || other.writes.meet(self.reads)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn writes_conflict_with_reads_and_writes() {
        let of = |reads: &[usize], writes: &[usize]| {
            let places = |numbers: &[usize]| Places::each(numbers.iter().copied());
            Footprint::new(places(reads), places(writes))
        };
        for (one, other, conflict) in [
            (of(&[1], &[]), of(&[1], &[]), false),
            (of(&[1], &[2]), of(&[1], &[3]), false),
            (of(&[1], &[2]), of(&[2], &[]), true),
            (of(&[], &[2]), of(&[], &[2]), true),
        ] {
            assert_eq!(one.conflicts(&other), conflict);
            assert_eq!(other.conflicts(&one), conflict);
        }
    }

    #[test]
    fn sets_of_places() {
        let some = Places::each([0, 5, 111]);
        assert_eq!(format!("{some:?}"), "{0, 5, 111}");
        assert!(Places::ALL.contain(some) && some.contain(Places::one(5)));
        assert!(!some.contain(Places::one(1)) && !some.meet(Places::one(1)));
        assert!(!some.meet(Places::of_bound(0)));
    }
}

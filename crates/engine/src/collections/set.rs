//! A set as bits.

use crate::collections::Small;
use crate::symmetry;
use serde::de::{Error, SeqAccess, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::cmp::Ordering;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::marker::PhantomData;
use std::ops::{BitAnd, BitOr, BitXor, Sub};

/// A set of numbers below 64, in one word. It is used like a [`BTreeSet`](std::collections::BTreeSet), but its
/// iterators return items by value.
pub struct Set<T = usize> {
    bits: u64,
    items: PhantomData<fn() -> T>,
}

/// The bit of an item; 0 if its number is too large.
#[inline]
fn bit_of<T: Small>(item: T) -> u64 {
    let number = item.number();
    if number < 64 { 1 << number } else { 0 }
}

impl<T> Set<T> {
    /// The empty set.
    #[inline]
    pub const fn new() -> Self {
        Self::of(0)
    }

    #[inline]
    const fn of(bits: u64) -> Self {
        Self { bits, items: PhantomData }
    }

    /// Number of items.
    #[inline]
    pub const fn len(&self) -> usize {
        self.bits.count_ones() as usize
    }

    /// Whether the set is empty.
    #[inline]
    pub const fn is_empty(&self) -> bool {
        self.bits == 0
    }

    /// Removes all items.
    #[inline]
    pub const fn clear(&mut self) {
        self.bits = 0;
    }

    /// Whether all items are also in `other`.
    #[inline]
    pub const fn is_subset(&self, other: &Self) -> bool {
        self.bits & !other.bits == 0
    }

    /// Whether all items of `other` are also in this set.
    #[inline]
    pub const fn is_superset(&self, other: &Self) -> bool {
        other.is_subset(self)
    }

    /// Whether the sets have no common item.
    #[inline]
    pub const fn is_disjoint(&self, other: &Self) -> bool {
        self.bits & other.bits == 0
    }
}

impl<T: Small> Set<T> {
    /// Adds an item. Returns whether it is new.
    ///
    /// # Panics
    /// If its number is 64 or more.
    #[inline]
    #[track_caller]
    pub fn insert(&mut self, item: T) -> bool {
        let bit = bit_of(item);
        assert!(bit != 0, "a Set holds numbers below 64; use a BTreeSet for {}", item.number());
        let is_new = self.bits & bit == 0;
        self.bits |= bit;
        is_new
    }

    /// Removes an item. Returns whether it was present.
    #[inline]
    pub fn remove(&mut self, item: &T) -> bool {
        let was_there = self.contains(item);
        self.bits &= !bit_of(*item);
        was_there
    }

    /// Whether the set contains an item.
    #[inline]
    pub fn contains(&self, item: &T) -> bool {
        self.bits & bit_of(*item) != 0
    }

    /// The least item.
    #[inline]
    pub fn first(&self) -> Option<T> {
        (!self.is_empty()).then(|| T::numbered(self.bits.trailing_zeros() as usize))
    }

    /// The greatest item.
    #[inline]
    pub fn last(&self) -> Option<T> {
        (!self.is_empty()).then(|| T::numbered(self.bits.ilog2() as usize))
    }

    /// Removes the least item.
    #[inline]
    pub fn pop_first(&mut self) -> Option<T> {
        let first = self.first();
        self.bits &= self.bits.wrapping_sub(1);
        first
    }

    /// Keeps only items for which `is_kept` returns true.
    pub fn retain(&mut self, mut is_kept: impl FnMut(&T) -> bool) {
        *self = self.iter().filter(|item| is_kept(item)).collect();
    }

    /// All items, in ascending order.
    #[inline]
    pub fn iter(&self) -> Items<T> {
        Items(*self)
    }

    /// The items of either set.
    #[inline]
    pub fn union(&self, other: &Self) -> Items<T> {
        (*self | *other).iter()
    }

    /// The common items.
    #[inline]
    pub fn intersection(&self, other: &Self) -> Items<T> {
        (*self & *other).iter()
    }

    /// The items that are not in `other`.
    #[inline]
    pub fn difference(&self, other: &Self) -> Items<T> {
        (*self - *other).iter()
    }
}

/// The items of a [`Set`], in ascending order.
#[derive(Clone, Debug)]
pub struct Items<T: Small>(Set<T>);

impl<T: Small> Iterator for Items<T> {
    type Item = T;

    #[inline]
    fn next(&mut self) -> Option<T> {
        self.0.pop_first()
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        (self.0.len(), Some(self.0.len()))
    }
}

impl<T: Small> ExactSizeIterator for Items<T> {}

macro_rules! combine {
    ($($operator:ident::$method:ident: |$one:ident, $other:ident| $bits:expr;)*) => {
        $(
            impl<T> $operator for Set<T> {
                type Output = Self;

                #[inline]
                fn $method(self, other: Self) -> Self {
                    let ($one, $other) = (self.bits, other.bits);
                    Self::of($bits)
                }
            }

            impl<T> $operator for &Set<T> {
                type Output = Set<T>;

                #[inline]
                fn $method(self, other: Self) -> Set<T> {
                    $operator::$method(*self, *other)
                }
            }
        )*
    };
}

combine! {
    BitOr::bitor: |one, other| one | other;
    BitAnd::bitand: |one, other| one & other;
    BitXor::bitxor: |one, other| one ^ other;
    Sub::sub: |one, other| one & !other;
}

impl<T> Clone for Set<T> {
    #[inline]
    fn clone(&self) -> Self {
        *self
    }
}

impl<T> Copy for Set<T> {}

impl<T> Default for Set<T> {
    #[inline]
    fn default() -> Self {
        Self::new()
    }
}

impl<T> PartialEq for Set<T> {
    #[inline]
    fn eq(&self, other: &Self) -> bool {
        self.bits == other.bits
    }
}

impl<T> Eq for Set<T> {}

impl<T> Hash for Set<T> {
    #[inline]
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        let Some(numbers) = symmetry::numbers_of::<T>() else { return hasher.write_u64(self.bits) };
        let moved = numbers.iter().zip(0..).map(|(new, old)| (self.bits >> old & 1) << new);
        hasher.write_u64(self.bits >> numbers.len() << numbers.len() | moved.sum::<u64>());
    }
}

impl<T> PartialOrd for Set<T> {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

/// Compares the sorted items, like lists.
impl<T> Ord for Set<T> {
    fn cmp(&self, other: &Self) -> Ordering {
        let numbers = |set: &Self| Set::<usize>::of(set.bits).iter();
        numbers(self).cmp(numbers(other))
    }
}

impl<T: Small + fmt::Debug> fmt::Debug for Set<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_set().entries(self.iter()).finish()
    }
}

impl<T: Small> Extend<T> for Set<T> {
    #[track_caller]
    fn extend<I: IntoIterator<Item = T>>(&mut self, items: I) {
        for item in items {
            self.insert(item);
        }
    }
}

impl<T: Small> FromIterator<T> for Set<T> {
    #[track_caller]
    fn from_iter<I: IntoIterator<Item = T>>(items: I) -> Self {
        let mut set = Self::new();
        set.extend(items);
        set
    }
}

impl<T: Small, const N: usize> From<[T; N]> for Set<T> {
    #[track_caller]
    fn from(items: [T; N]) -> Self {
        Self::from_iter(items)
    }
}

impl<T: Small> IntoIterator for Set<T> {
    type Item = T;
    type IntoIter = Items<T>;

    fn into_iter(self) -> Items<T> {
        Items(self)
    }
}

impl<T: Small> IntoIterator for &Set<T> {
    type Item = T;
    type IntoIter = Items<T>;

    fn into_iter(self) -> Items<T> {
        self.iter()
    }
}

impl<T: Small + Serialize> Serialize for Set<T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_seq(self.iter())
    }
}

impl<'de, T: Small + Deserialize<'de>> Deserialize<'de> for Set<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct Reader<T>(Set<T>);

        impl<'de, T: Small + Deserialize<'de>> Visitor<'de> for Reader<T> {
            type Value = Set<T>;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("a list of numbers below 64")
            }

            fn visit_seq<A: SeqAccess<'de>>(mut self, mut items: A) -> Result<Set<T>, A::Error> {
                while let Some(item) = items.next_element::<T>()? {
                    if bit_of(item) == 0 {
                        return Err(Error::custom("expected numbers below 64"));
                    }
                    self.0.insert(item);
                }
                Ok(self.0)
            }
        }

        deserializer.deserialize_seq(Reader(Self::new()))
    }
}

#[cfg(test)]
mod tests;

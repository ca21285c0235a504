//! A short list without allocation.

use crate::collections::narrow::{self, Narrow};
use serde::de::{Error, SeqAccess, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::cmp::Ordering;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::marker::PhantomData;
use std::ops::{Deref, DerefMut};

/// Maximum number of bytes that are compared or hashed together.
const SMALL: usize = 64;

/// A list of at most `N` items, stored in place. It is used like a [`Vec`], and is also a slice.
#[derive(Clone, Copy)]
pub struct List<T, const N: usize> {
    length: u8,
    /// Items after the end have the default value.
    items: [T; N],
}

impl<T: Copy + Default, const N: usize> List<T, N> {
    /// The empty list.
    #[inline]
    pub fn new() -> Self {
        const { assert!(N < 256, "a List has room for at most 255 items; use a Vec") };
        Self { length: 0, items: [T::default(); N] }
    }

    /// A list with `length` copies of an item, like `vec![item; length]`.
    ///
    /// # Panics
    /// If `length` is more than `N`.
    #[inline]
    #[track_caller]
    pub fn of(item: T, length: usize) -> Self {
        let mut list = Self::new();
        assert!(length <= N, "a List of {N} has no room for {length}");
        list.items[..length].fill(item);
        list.length = length as u8;
        list
    }

    /// Appends an item.
    ///
    /// # Panics
    /// If the list is full.
    #[inline]
    #[track_caller]
    pub fn push(&mut self, item: T) {
        assert!(self.len() < N, "a List of {N} has no room for more");
        self.items[self.len()] = item;
        self.length += 1;
    }

    /// Removes the last item.
    #[inline]
    pub fn pop(&mut self) -> Option<T> {
        let last = self.len().checked_sub(1)?;
        self.length -= 1;
        Some(std::mem::take(&mut self.items[last]))
    }

    /// Inserts an item at `place`.
    ///
    /// # Panics
    /// If the list is full, or shorter than `place`.
    #[track_caller]
    pub fn insert(&mut self, place: usize, item: T) {
        self.push(item);
        self[place..].rotate_right(1);
    }

    /// Removes the item at `place`, and moves up the following ones.
    ///
    /// # Panics
    /// If there is no item at `place`.
    #[track_caller]
    pub fn remove(&mut self, place: usize) -> T {
        assert!(place < self.len(), "a List with {} items has no item {place}", self.len());
        let item = self[place];
        self[place..].rotate_left(1);
        self.pop();
        item
    }

    /// Keeps only the first `length` items.
    pub fn truncate(&mut self, length: usize) {
        while self.len() > length {
            self.pop();
        }
    }

    /// Removes all items.
    #[inline]
    pub fn clear(&mut self) {
        *self = Self::new();
    }

    /// Keeps only items for which `is_kept` returns true.
    pub fn retain(&mut self, mut is_kept: impl FnMut(&T) -> bool) {
        *self = self.iter().copied().filter(|item| is_kept(item)).collect();
    }

    /// Whether the list contains an item.
    #[inline]
    pub fn contains(&self, item: &T) -> bool
    where
        T: PartialEq,
    {
        if Self::IS_SMALL {
            // Usually none of the `N` slots, used or unused, holds the item. Comparing all slots at once detects this
            // case quickly.
            let mut is_anywhere = false;
            for other in &self.items {
                is_anywhere |= other == item;
            }
            if !is_anywhere {
                return false;
            }
        }
        self[..].contains(item)
    }

    /// Whether the list has `N` items.
    #[inline]
    pub fn is_full(&self) -> bool {
        self.len() == N
    }
}

impl<T, const N: usize> List<T, N> {
    /// Whether comparing all `N` slots at once is faster than comparing item by item.
    const IS_SMALL: bool = size_of::<T>() == 1 && N <= SMALL;
}

impl<T, const N: usize> Deref for List<T, N> {
    type Target = [T];

    #[inline]
    fn deref(&self) -> &[T] {
        &self.items[..usize::from(self.length)]
    }
}

impl<T, const N: usize> DerefMut for List<T, N> {
    #[inline]
    fn deref_mut(&mut self) -> &mut [T] {
        &mut self.items[..usize::from(self.length)]
    }
}

impl<T: Copy + Default, const N: usize> Default for List<T, N> {
    #[inline]
    fn default() -> Self {
        Self::new()
    }
}

impl<T: PartialEq, const N: usize> PartialEq for List<T, N> {
    #[inline]
    fn eq(&self, other: &Self) -> bool {
        if !Self::IS_SMALL {
            return **self == **other;
        }
        let mut are_equal = self.length == other.length;
        for (place, item) in self.items.iter().enumerate() {
            are_equal &= *item == other.items[place];
        }
        are_equal
    }
}

impl<T: Eq, const N: usize> Eq for List<T, N> {}

impl<T: PartialOrd, const N: usize> PartialOrd for List<T, N> {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        (**self).partial_cmp(&**other)
    }
}

impl<T: Ord, const N: usize> Ord for List<T, N> {
    fn cmp(&self, other: &Self) -> Ordering {
        (**self).cmp(&**other)
    }
}

impl<T: Hash, const N: usize> Hash for List<T, N> {
    #[inline]
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        if Self::IS_SMALL && self.hash_bytes(hasher) {
            return;
        }
        let mut narrow = Narrow::new(hasher);
        narrow.write_u8(self.length);
        for item in &**self {
            item.hash(&mut narrow);
        }
        narrow.end();
    }
}

impl<T: Hash, const N: usize> List<T, N> {
    /// Hashes eight items at a time, with the same result as one by one. Returns false if some item is not hashed as a
    /// single byte.
    #[inline]
    fn hash_bytes<H: Hasher>(&self, hasher: &mut H) -> bool {
        let (mut bytes, mut are_bytes) = ([0; SMALL], true);
        for (place, item) in self.items.iter().enumerate() {
            let number = narrow::byte(item);
            are_bytes &= number.is_some();
            bytes[place] = number.unwrap_or_default();
        }
        if !are_bytes {
            return false;
        }
        // The length comes first.
        let mut before = u64::from(self.length);
        let mut bits = 8 + 8 * u32::from(self.length);
        for items in &bytes.as_chunks().0[..N.min(SMALL).div_ceil(8)] {
            let items = u64::from_le_bytes(*items);
            let word = before | items << 8;
            if bits <= u64::BITS {
                hasher.write_u64(word & u64::MAX >> (u64::BITS - bits));
                return true;
            }
            hasher.write_u64(word);
            before = items >> 56;
            bits -= u64::BITS;
        }
        hasher.write_u64(before);
        true
    }
}

impl<T: fmt::Debug, const N: usize> fmt::Debug for List<T, N> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        (**self).fmt(f)
    }
}

impl<T: Copy + Default, const N: usize> Extend<T> for List<T, N> {
    #[track_caller]
    fn extend<I: IntoIterator<Item = T>>(&mut self, items: I) {
        for item in items {
            self.push(item);
        }
    }
}

impl<T: Copy + Default, const N: usize> FromIterator<T> for List<T, N> {
    #[track_caller]
    fn from_iter<I: IntoIterator<Item = T>>(items: I) -> Self {
        let mut list = Self::new();
        list.extend(items);
        list
    }
}

impl<T: Copy + Default, const N: usize, const M: usize> From<[T; M]> for List<T, N> {
    #[track_caller]
    fn from(items: [T; M]) -> Self {
        Self::from_iter(items)
    }
}

impl<T, const N: usize> IntoIterator for List<T, N> {
    type Item = T;
    type IntoIter = std::iter::Take<std::array::IntoIter<T, N>>;

    fn into_iter(self) -> Self::IntoIter {
        let length = usize::from(self.length);
        self.items.into_iter().take(length)
    }
}

impl<'l, T, const N: usize> IntoIterator for &'l List<T, N> {
    type Item = &'l T;
    type IntoIter = std::slice::Iter<'l, T>;

    fn into_iter(self) -> Self::IntoIter {
        self.iter()
    }
}

impl<'l, T, const N: usize> IntoIterator for &'l mut List<T, N> {
    type Item = &'l mut T;
    type IntoIter = std::slice::IterMut<'l, T>;

    fn into_iter(self) -> Self::IntoIter {
        self.iter_mut()
    }
}

impl<T: Serialize, const N: usize> Serialize for List<T, N> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_seq(self)
    }
}

impl<'de, T: Copy + Default + Deserialize<'de>, const N: usize> Deserialize<'de> for List<T, N> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct Reader<T, const N: usize>(PhantomData<T>);

        impl<'de, T: Copy + Default + Deserialize<'de>, const N: usize> Visitor<'de> for Reader<T, N> {
            type Value = List<T, N>;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                write!(f, "a list of at most {N}")
            }

            fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<List<T, N>, A::Error> {
                let mut list = List::new();
                while let Some(item) = items.next_element()? {
                    if list.is_full() {
                        return Err(Error::invalid_length(N + 1, &self));
                    }
                    list.push(item);
                }
                Ok(list)
            }
        }

        deserializer.deserialize_seq(Reader(PhantomData))
    }
}

#[cfg(test)]
mod tests;

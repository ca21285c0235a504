//! Hashes that ignore the order of items.

use crate::model::Words;
use std::cell::Cell;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::ops::{Deref, DerefMut};

/// A sorted collection, such as a `BTreeSet` of messages, whose hash ignores the order of its items. A renaming changes
/// that order, so symmetric states need this to have the same hash. It dereferences to the collection.
#[derive(Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Unordered<C>(pub C);

impl<C> Hash for Unordered<C>
where
    for<'c> &'c C: IntoIterator<Item: Hash>,
{
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        let digests = self.0.into_iter().map(|item| digest(&item));
        hasher.write_u128(digests.fold(0, u128::wrapping_add));
    }
}

impl<C> Deref for Unordered<C> {
    type Target = C;

    fn deref(&self) -> &C {
        &self.0
    }
}

impl<C> DerefMut for Unordered<C> {
    fn deref_mut(&mut self) -> &mut C {
        &mut self.0
    }
}

impl<C: fmt::Debug> fmt::Debug for Unordered<C> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

/// A hash of 128 bits, the same on every machine.
#[inline]
pub fn digest(value: &impl Hash) -> u128 {
    thread_local! {
        static SPARE: Cell<Option<Box<Words>>> = const { Cell::new(None) };
    }
    let mut words = SPARE.take().unwrap_or_default();
    words.clear();
    value.hash(&mut *words);
    let digest = words.wide_hash();
    SPARE.set(Some(words));
    digest
}

//! A field that a later rule has added to a node.

use std::fmt;
use std::hash::{Hash, Hasher};
use std::ops::{Deref, DerefMut};

/// Until that rule uses the field, states keep the fingerprints that checkpoints have stored.
#[derive(Clone, PartialEq, Eq, Default)]
pub struct Added<T>(T);

impl<T: Hash + PartialEq + Default> Hash for Added<T> {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        if self.0 != T::default() {
            // The mark tells it from the next field.
            (u64::MAX, &self.0).hash(hasher);
        }
    }
}

impl<T: fmt::Debug> fmt::Debug for Added<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl<T> Deref for Added<T> {
    type Target = T;

    fn deref(&self) -> &T {
        &self.0
    }
}

impl<T> DerefMut for Added<T> {
    fn deref_mut(&mut self) -> &mut T {
        &mut self.0
    }
}

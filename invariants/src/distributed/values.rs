//! An index of a log by keys and values, so that the check of a read need not search it.

use crate::{Entry, KeyId, Offset, ValueId};
use std::collections::{BTreeMap, BTreeSet};

/// The keys and values of some entries.
#[derive(Clone, Debug, Default)]
pub struct Values {
    by_key: BTreeMap<(KeyId, Offset), ValueId>,
    by_value: BTreeSet<(KeyId, ValueId, Offset)>,
}

impl Values {
    /// Adds an entry.
    pub fn insert(&mut self, offset: Offset, entry: Entry) {
        self.by_key.insert((entry.key(), offset), entry.value());
        self.by_value.insert((entry.key(), entry.value(), offset));
    }

    /// Removes an entry.
    pub fn remove(&mut self, offset: Offset, entry: Entry) {
        self.by_key.remove(&(entry.key(), offset));
        self.by_value.remove(&(entry.key(), entry.value(), offset));
    }

    /// The last value of a key up to `end`, and its offset.
    pub fn last(&self, key: KeyId, end: Offset) -> Option<(Offset, ValueId)> {
        let last = self.by_key.range((key, Offset::ZERO)..=(key, end)).next_back();
        last.map(|(&(_, offset), &value)| (offset, value))
    }

    /// The offsets at which a key gets a value, beginning at `from`.
    pub(crate) fn offsets(
        &self,
        key: KeyId,
        value: ValueId,
        from: Offset,
    ) -> impl DoubleEndedIterator<Item = Offset> {
        self.by_value.range((key, value, from)..=(key, value, Offset(u32::MAX))).map(|it| it.2)
    }
}

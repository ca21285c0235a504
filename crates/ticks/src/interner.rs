//! Small ids for the byte strings of keys and values.

use highwater_invariants::{KeyId, ValueId};
use std::collections::HashMap;

/// The value of the writes that test whether a cluster has recovered: the last id, which no scenario reaches.
pub const PROBE_VALUE: ValueId = ValueId::from_index(u16::MAX as usize - 1).unwrap();

/// There are no ids left (65,534 keys and as many values).
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
#[error("more distinct keys or values than the 65534 that a cluster can hold")]
pub struct InternerFull;

/// Assigns small ids to keys and values, in the order of their first use, and translates ids back to bytes.
#[derive(Clone, Debug, Default)]
pub struct Interner {
    keys: Names,
    values: Names,
}

#[derive(Clone, Debug, Default)]
struct Names {
    bytes: Vec<Box<[u8]>>,
    /// Never iterated, so its order has no effect.
    index: HashMap<Box<[u8]>, usize>,
}

impl Names {
    fn id(&mut self, bytes: &[u8]) -> Result<usize, InternerFull> {
        if let Some(&id) = self.index.get(bytes) {
            return Ok(id);
        }
        let id = self.bytes.len();
        // The last id is reserved for the probe value of the engines.
        if id >= usize::from(u16::MAX) - 1 {
            return Err(InternerFull);
        }
        self.bytes.push(bytes.into());
        self.index.insert(bytes.into(), id);
        Ok(id)
    }
}

impl Interner {
    /// The id of `key`; assigns one if it has none.
    pub fn key(&mut self, key: &[u8]) -> Result<KeyId, InternerFull> {
        Ok(KeyId(self.keys.id(key)? as u16))
    }

    /// The id of `value`; assigns one if it has none.
    pub fn value(&mut self, value: &[u8]) -> Result<ValueId, InternerFull> {
        ValueId::from_index(self.values.id(value)?).ok_or(InternerFull)
    }

    /// The id of `key`, if it has one.
    pub fn known_key(&self, key: &[u8]) -> Option<KeyId> {
        self.keys.index.get(key).map(|&id| KeyId(id as u16))
    }

    /// The id of `value`, if it has one.
    pub fn known_value(&self, value: &[u8]) -> Option<ValueId> {
        self.values.index.get(value).and_then(|&id| ValueId::from_index(id))
    }

    /// The bytes of a key that was interned.
    pub fn key_bytes(&self, key: KeyId) -> Option<&[u8]> {
        self.keys.bytes.get(usize::from(key.0)).map(AsRef::as_ref)
    }

    /// The bytes of a value that was interned.
    pub fn value_bytes(&self, value: ValueId) -> Option<&[u8]> {
        self.values.bytes.get(value.index()).map(AsRef::as_ref)
    }
}

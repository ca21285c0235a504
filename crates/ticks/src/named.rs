//! Fields of operations in scenarios that name their nodes, keys and values: as JSON, as text, and renamed.

use crate::prelude::*;
use crate::{Bytes, ScenarioNames, ack_level, ack_level_named, read_level, read_level_named};
use highwater_engine::model::rows::{Changes, FromJson, Supplies, ToJson, ToWords, Visits};
use highwater_invariants::Names;
use std::borrow::{Borrow, BorrowMut};

/// Largest timeout, delay or retention, so that a scenario ends within seconds.
pub const NUMBER_MAX: u64 = 100_000;

/// A node, key, value, level or number.
#[derive(Clone, Copy, Debug)]
pub struct Named;
/// Whether a follower becomes slow or stops being slow.
#[derive(Clone, Copy, Debug)]
pub struct Slow;
/// Whether unsynced data are lost.
#[derive(Clone, Copy, Debug)]
pub struct Lossy;

/// One type of field per row: its default if it is optional, its text, and its value from JSON or an error.
/// Every field of every operation calls these functions, so they are not inlined. The orphan rule forbids generic
/// impls here.
macro_rules! spelled {
    ($($type:ty as $domain:ident $(, else $default:expr)?;
        $it:ident, $names:ident => $words:expr; $json:ident, $new_names:ident => $read:expr;)*) => {$(
        impl<N: Borrow<ScenarioNames>> Visits<$type, $domain> for ToJson<N> {
            #[inline(never)]
            fn visit(&mut self, field: &'static str, it: &$type) {
                let names: &ScenarioNames = self.names.borrow();
                let json = Detail::to_json(it, names);
                // A read without a node omits the field.
                if !json.is_null() {
                    self.put(field, json);
                }
            }
        }

        impl<N: Borrow<ScenarioNames>> Visits<$type, $domain> for ToWords<N> {
            #[inline(never)]
            fn visit(&mut self, field: &'static str, &$it: &$type) {
                let names: &ScenarioNames = self.names.borrow();
                let $names: &dyn Names = names;
                let words = $words;
                self.put(field, words);
            }
        }

        impl<N: BorrowMut<ScenarioNames>> Supplies<$type, $domain> for FromJson<N> {
            #[inline(never)]
            fn supply(&mut self, field: &'static str) -> Result<$type, BadOperation> {
                let $json = &spelled!(@take self, field $(, $default)?);
                let $new_names: &mut ScenarioNames = self.names.borrow_mut();
                let read: Result<_, String> = $read;
                read.map_err(|reason| BadOperation::new(field, reason))
            }
        }
    )*};
    (@take $fields:ident, $field:ident) => { $fields.require($field)? };
    (@take $fields:ident, $field:ident, $default:expr) => {
        match $fields.take($field) {
            Some(json) => json,
            None => return Ok($default),
        }
    };
}

spelled! {
    NodeId as Named; node, names => names.node(node); json, names => named(json, names);
    Option<NodeId> as Named, else None;
        node, names => node.map_or(String::new(), |node| format!(" at {}", names.node(node)));
        json, names => if json.is_null() { Ok(None) } else { named(json, names).map(Some) };
    KeyId as Named; key, names => names.key(key);
        json, names => read(json).and_then(|Bytes(key)| names.key_of(&key));
    ValueId as Named; value, names => names.value(value);
        json, names => read(json).and_then(|Bytes(value)| names.value_of(&value));
    AckLevel as Named; level, _names => ack_level(level);
        json, _names => level(json, ack_level_named, "NONE, LEADER, QUORUM, ALL_ISR");
    ReadLevel as Named; level, _names => read_level(level);
        json, _names => level(json, read_level_named, "LOCAL, LEADER, LINEARIZABLE");
    bool as Slow; slow, _names => if slow { "slow" } else { "no longer slow" }; json, _names => read(json);
    bool as Lossy, else false; loses, _names => if loses { ", losing what is not synced" } else { "" };
        json, _names => read(json);
    usize as Named; message, _names => message;
        json, _names => number(json, u32::MAX.into()).map(|message| message as usize);
    u64 as Named; ticks, _names => ticks; json, _names => number(json, NUMBER_MAX);
}

fn named(json: &Value, names: &ScenarioNames) -> Result<NodeId, String> {
    names.node_named(json.as_str().ok_or("expected a node name as a string")?)
}

fn read<T: for<'j> Deserialize<'j>>(json: &Value) -> Result<T, String> {
    T::deserialize(json).map_err(|error| error.to_string())
}

fn level<T>(json: &Value, named: fn(&str) -> Option<T>, known: &str) -> Result<T, String> {
    let level = json.as_str().and_then(named);
    level.ok_or_else(|| format!("unknown level {json}; known are {known}"))
}

/// Parses a whole number up to `max`.
fn number(json: &Value, max: u64) -> Result<u64, String> {
    let number = json.as_u64().filter(|&number| number <= max);
    number.ok_or_else(|| format!("{json} is not a whole number from 0 to {max}"))
}

/// Replaces the ids in one operation.
#[derive(Debug)]
pub struct Renamer<N, K, V> {
    /// Returns the new id of a node, or `None` if the node is gone.
    pub node: N,
    /// Returns the new id of the key.
    pub key: Option<K>,
    /// Returns the new id of the value.
    pub value: Option<V>,
    /// Becomes false if a node is gone.
    pub has_all: bool,
}

impl<N: FnMut(NodeId) -> Option<NodeId>, K, V> Renamer<N, K, V> {
    fn rename(&mut self, node: NodeId) -> NodeId {
        let new = (self.node)(node);
        self.has_all &= new.is_some();
        new.unwrap_or(node)
    }
}

impl<N: FnMut(NodeId) -> Option<NodeId>, K, V> Changes<NodeId, Named> for Renamer<N, K, V> {
    fn change(&mut self, _name: &'static str, node: &mut NodeId) {
        *node = self.rename(*node);
    }
}

impl<N: FnMut(NodeId) -> Option<NodeId>, K, V> Changes<Option<NodeId>, Named> for Renamer<N, K, V> {
    fn change(&mut self, _name: &'static str, node: &mut Option<NodeId>) {
        *node = node.map(|node| self.rename(node));
    }
}

impl<N, K: FnOnce(KeyId) -> KeyId, V> Changes<KeyId, Named> for Renamer<N, K, V> {
    fn change(&mut self, _name: &'static str, key: &mut KeyId) {
        *key = self.key.take().map_or(*key, |rename| rename(*key));
    }
}

impl<N, K, V: FnOnce(ValueId) -> ValueId> Changes<ValueId, Named> for Renamer<N, K, V> {
    fn change(&mut self, _name: &'static str, value: &mut ValueId) {
        *value = self.value.take().map_or(*value, |rename| rename(*value));
    }
}

/// A field that has no id to rename.
trait WithoutId {}

impl WithoutId for (AckLevel, Named) {}
impl WithoutId for (ReadLevel, Named) {}
impl WithoutId for (usize, Named) {}
impl WithoutId for (u64, Named) {}
impl WithoutId for (bool, Slow) {}
impl WithoutId for (bool, Lossy) {}

impl<T, Domain, N, K, V> Changes<T, Domain> for Renamer<N, K, V>
where
    (T, Domain): WithoutId,
{
    fn change(&mut self, _name: &'static str, _field: &mut T) {}
}

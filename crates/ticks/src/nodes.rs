//! Fields of operations: the spelling of nodes and keys, and the renumbering of nodes.

use highwater_engine::model::BadOperation;
use highwater_engine::model::rows::{Changes, FromJson, Supplies, ToJson, ToWords, Visits};
use highwater_invariants::{KeyId, MAX_NODE_IDS, MAX_NODES, NodeId};
use serde_json::Value;
use std::ops::RangeInclusive;

/// The most keys that operations can name.
pub const KEYS_MAX: u16 = 16;

/// Spells a node by its number in configuration order, from 1.
#[derive(Clone, Copy, Debug)]
pub struct ByNumber;

/// Spells a node as `node-1`, and a key as `k0`.
#[derive(Clone, Copy, Debug)]
pub struct ByName;

/// A field of an operation.
pub trait Field {
    /// The index of the node in this field, from 0; `None` for other fields.
    fn node(&self) -> Option<usize> {
        None
    }

    /// Replaces the node.
    fn set_node(&mut self, place: usize) {
        let _ = place;
    }

    /// The field as a number. Smaller numbers make simpler operations.
    fn number(&self) -> u64;
}

impl Field for NodeId {
    #[inline]
    fn node(&self) -> Option<usize> {
        Some(self.index())
    }

    #[inline]
    fn set_node(&mut self, place: usize) {
        *self = Self::new(place);
    }

    fn number(&self) -> u64 {
        self.index() as u64
    }
}

impl Field for bool {
    #[inline]
    fn number(&self) -> u64 {
        (*self).into()
    }
}

impl Field for u8 {
    #[inline]
    fn number(&self) -> u64 {
        (*self).into()
    }
}

impl Field for u16 {
    #[inline]
    fn number(&self) -> u64 {
        (*self).into()
    }
}

impl Field for KeyId {
    #[inline]
    fn number(&self) -> u64 {
        self.0.into()
    }
}

/// Calls a function with the name and value of each field of an operation.
pub struct FieldVisitor<'a>(&'a mut dyn FnMut(&'static str, &mut dyn Field));

impl<T: Field> Changes<T> for FieldVisitor<'_> {
    #[inline]
    fn change(&mut self, name: &'static str, field: &mut T) {
        (self.0)(name, field);
    }
}

/// Defines how fields are written to JSON and text, and read from JSON. The orphan rule forbids generic impls here.
macro_rules! spelled {
    ($($type:ty as $domain:ty: $it:ident => $json:expr, $words:literal, $read:expr;)*) => {
        $(
            impl<N> Visits<$type, $domain> for ToJson<N> {
                fn visit(&mut self, field: &'static str, $it: &$type) {
                    self.put(field, $json);
                }
            }

            impl<N> Visits<$type, $domain> for ToWords<N> {
                fn visit(&mut self, field: &'static str, $it: &$type) {
                    self.put(field, format_args!($words, $json));
                }
            }

            impl<N> Supplies<$type, $domain> for FromJson<N> {
                fn supply(&mut self, field: &'static str) -> Result<$type, BadOperation> {
                    let json = self.require(field)?;
                    let read: fn(&Value) -> Result<$type, String> = $read;
                    read(&json).map_err(|reason| BadOperation::new(field, reason))
                }
            }

            impl Changes<$type, $domain> for FieldVisitor<'_> {
                #[inline]
                fn change(&mut self, name: &'static str, field: &mut $type) {
                    (self.0)(name, field);
                }
            }
        )*
    };
}

spelled! {
    NodeId as ByNumber: it => it.index() + 1, "node {}", |json| {
        let known = (1..=MAX_NODE_IDS).find(|number| json == number);
        let unknown = || format!("there is no node {json}: nodes are numbered from 1");
        known.map(|number| NodeId::new(number - 1)).ok_or_else(unknown)
    };
    NodeId as ByName: it => format!("node-{}", it.index() + 1), "{}", |json| {
        named(json, "node-", 1..=MAX_NODES).map(|number| NodeId::new(number - 1))
    };
    KeyId as ByName: it => format!("k{}", it.0), "{}", |json| {
        named(json, "k", 0..=usize::from(KEYS_MAX) - 1).map(|number| KeyId(number as u16))
    };
}

/// The number in a name. Each number has one spelling, without leading zeros or a sign.
fn named(json: &Value, word: &str, mut numbers: RangeInclusive<usize>) -> Result<usize, String> {
    let (first, last) = (*numbers.start(), *numbers.end());
    let known = numbers.find(|number| *json == format!("{word}{number}"));
    known.ok_or_else(|| format!("{json} is not one of {word}{first} to {word}{last}"))
}

/// Operations whose fields all implement [`Field`].
pub trait HasFields: Copy {
    /// Visits every field: `self.change(visitor)`.
    fn show(&mut self, visitor: &mut FieldVisitor<'_>);

    /// The operation with its nodes replaced by `place`; `None` if `place` returns `None` for one of them.
    fn placed(
        mut self,
        mut place: impl FnMut(&'static str, usize) -> Option<usize>,
    ) -> Option<Self> {
        let mut has_all = true;
        self.show(&mut FieldVisitor(&mut |name, field| match field
            .node()
            .map(|node| place(name, node))
        {
            Some(Some(place)) => field.set_node(place),
            Some(None) => has_all = false,
            None => {}
        }));
        has_all.then_some(self)
    }

    /// The sum of the fields whose names `counts` accepts.
    fn sum(mut self, counts: impl Fn(&str) -> bool) -> u64 {
        let mut sum = 0;
        self.show(&mut FieldVisitor(&mut |name, field| {
            sum += if counts(name) { field.number() } else { 0 };
        }));
        sum
    }
}

/// Implements [`HasFields`] for a type of operations.
#[doc(hidden)]
#[macro_export]
macro_rules! has_fields {
    ($type:ty) => {
        impl HasFields for $type {
            fn show(&mut self, visitor: &mut FieldVisitor<'_>) {
                self.change(visitor);
            }
        }
    };
}

/// Removes a node and the operations that name it. Later nodes move up by one.
pub fn without_node<O: HasFields>(operations: &[O], gone: usize) -> Vec<O> {
    let moved_up = |_, node: usize| (node != gone).then(|| node - usize::from(node > gone));
    operations.iter().filter_map(|operation| operation.placed(moved_up)).collect()
}

/// Renumbers nodes in the order of their first use. The `first` nodes keep their numbers.
pub fn renamed<O: HasFields>(operations: &[O], first: usize) -> Vec<O> {
    let mut seen: Vec<_> = (0..first).collect();
    let mut number = |_, node| Some(number_of(node, &mut seen));
    operations.iter().filter_map(|operation| operation.placed(&mut number)).collect()
}

/// Accepts an operation of a file if its nodes exist.
pub fn only_known<O: HasFields>(operation: O, nodes: usize) -> Result<O, BadOperation> {
    let mut unknown = None;
    operation.placed(|name, node| {
        if node >= nodes {
            let number = node + 1;
            let reason = format!("there is no node {number}: nodes are numbered 1 to {nodes}");
            unknown.get_or_insert(BadOperation::new(name, reason));
        }
        Some(node)
    });
    unknown.map_or(Ok(operation), Err)
}

/// Accepts an operation of a file if its link connects two different nodes.
pub fn only_links<O: HasFields>(operation: O) -> Result<O, BadOperation> {
    let (mut end, mut is_loop) = (None, false);
    operation.placed(|_, node| {
        is_loop |= end.replace(node) == Some(node);
        Some(node)
    });
    let reason = "a node has no link to itself: name two nodes";
    if is_loop { Err(BadOperation::new("peer", reason)) } else { Ok(operation) }
}

/// The number of `thing` in the order of first use.
pub fn number_of<T: PartialEq>(thing: T, seen: &mut Vec<T>) -> usize {
    seen.iter().position(|other| *other == thing).unwrap_or_else(|| {
        seen.push(thing);
        seen.len() - 1
    })
}

//! Names of nodes and of values.

use crate::collections::Small;
use crate::model::rows::Numbered;
use crate::symmetry::new_number;
use highwater_types::{MAX_NODES, NodeId};
use serde::{Deserialize, Deserializer, Serialize, Serializer, de};
use std::fmt;
use std::hash::{Hash, Hasher};

/// The name of a node: `node-1` to `node-8`, or `controller`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Id(u8);

/// The name of a value: `v1`, `v2`, and so on.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Value(u16);

impl Id {
    /// The controller. It is never renamed; its index is 8.
    pub const CONTROLLER: Self = Self(MAX_NODES as u8);

    /// The node with this index, from 0.
    ///
    /// # Panics
    /// If `index` is above 8.
    #[inline]
    pub const fn new(index: usize) -> Self {
        assert!(index <= MAX_NODES, "there are at most 8 nodes and a controller");
        Self(index as u8)
    }

    fn parse(text: &str) -> Result<Self, String> {
        let known = Self::all(MAX_NODES + 1).find(|id| id.to_string() == text);
        known.ok_or_else(|| {
            format!("{text:?} is not one of node-1 to node-{MAX_NODES}, or controller")
        })
    }
}

impl Value {
    /// Number of values.
    pub const COUNT: usize = 60_000;

    /// The value with this index, from 0.
    ///
    /// # Panics
    /// If `index` is not below [`Value::COUNT`].
    #[inline]
    pub const fn new(index: usize) -> Self {
        assert!(index < Self::COUNT, "there are at most 60,000 values");
        Self(index as u16)
    }

    fn parse(text: &str) -> Result<Self, String> {
        let number = text.strip_prefix('v').and_then(|number| number.parse().ok());
        let known = number.filter(|number| (1..=Self::COUNT).contains(number));
        let unknown = || format!("{text:?} is not one of v1 to v{}", Self::COUNT);
        known.map(|number| Self::new(number - 1)).ok_or_else(unknown)
    }
}

impl fmt::Display for Id {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if *self == Self::CONTROLLER {
            f.write_str("controller")
        } else {
            write!(f, "node-{}", self.0 + 1)
        }
    }
}

impl fmt::Display for Value {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "v{}", self.0 + 1)
    }
}

impl From<Id> for NodeId {
    #[inline]
    fn from(id: Id) -> Self {
        Self::new(id.index())
    }
}

macro_rules! names {
    ($($name:ident: $write:ident;)*) => {$(
        impl $name {
            /// The first `count` names.
            #[inline]
            pub fn all(count: usize) -> impl DoubleEndedIterator<Item = Self> + Clone {
                (0..count).map(Self::new)
            }

            /// Its index, from 0. A model that uses it is not symmetric.
            #[inline]
            pub const fn index(self) -> usize {
                self.0 as usize
            }

            /// The name under which it is hashed at present.
            #[doc(hidden)]
            #[inline]
            #[must_use]
            pub fn renamed(self) -> Self {
                Self(new_number::<Self>(self.index()) as _)
            }
        }

        impl Hash for $name {
            #[inline]
            fn hash<H: Hasher>(&self, hasher: &mut H) {
                hasher.$write(self.renamed().0);
            }
        }

        impl Small for $name {
            #[inline]
            fn number(self) -> usize {
                self.index()
            }

            #[inline]
            fn numbered(number: usize) -> Self {
                Self::new(number)
            }
        }

        impl fmt::Debug for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                fmt::Display::fmt(self, f)
            }
        }

        impl Serialize for $name {
            fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                serializer.collect_str(self)
            }
        }

        impl<'de> Deserialize<'de> for $name {
            fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                Self::parse(&String::deserialize(deserializer)?).map_err(de::Error::custom)
            }
        }
    )*};
}

impl Numbered for Id {
    fn numbered(number: usize) -> Option<Self> {
        (number < MAX_NODES).then(|| Self::new(number))
    }
}

impl Numbered for Value {
    fn numbered(number: usize) -> Option<Self> {
        (number < Self::COUNT).then(|| Self::new(number))
    }
}

names! {
    Id: write_u8;
    Value: write_u16;
}

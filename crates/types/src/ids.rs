//! Distinct small types: node, node set, offset, epoch, key, value, write.

use std::fmt;
use std::num::NonZeroU16;

/// Maximum number of nodes in a model's partition.
pub const MAX_NODES: usize = 8;

/// Maximum number of different node ids, for example in a trace of a real cluster.
pub const MAX_NODE_IDS: usize = NodeSet::BITS;

/// A replica, identified by its index in the configuration, from 0.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct NodeId(u8);

impl NodeId {
    /// The node at `index` in configuration order.
    ///
    /// # Panics
    /// If `index` is not below [`MAX_NODE_IDS`]. Configurations are checked before ids are created.
    #[inline]
    pub const fn new(index: usize) -> Self {
        assert!(index < MAX_NODE_IDS);
        Self(index as u8)
    }

    /// The index in the configuration, from 0.
    #[inline]
    pub const fn index(self) -> usize {
        self.0 as usize
    }
}

/// A set of nodes, as a bit set.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Default)]
pub struct NodeSet(u16);

impl NodeSet {
    const BITS: usize = u16::BITS as usize;

    /// The empty set.
    pub const EMPTY: Self = Self(0);

    /// The first `count` nodes of the configuration.
    ///
    /// # Panics
    /// If `count` is above [`MAX_NODE_IDS`]. Configurations are checked before sets are created.
    #[inline]
    pub const fn first(count: usize) -> Self {
        assert!(count <= MAX_NODE_IDS);
        Self(((1_u32 << count) - 1) as u16)
    }

    /// Whether `node` is a member.
    #[inline]
    pub const fn contains(self, node: NodeId) -> bool {
        self.0 & (1 << node.0) != 0
    }

    /// Adds `node`; true if it was not a member.
    #[inline]
    pub fn insert(&mut self, node: NodeId) -> bool {
        let was_out = !self.contains(node);
        self.0 |= 1 << node.0;
        was_out
    }

    /// Removes `node`; true if it was a member.
    #[inline]
    pub fn remove(&mut self, node: NodeId) -> bool {
        let was_in = self.contains(node);
        self.0 &= !(1 << node.0);
        was_in
    }

    /// Number of members.
    #[inline]
    pub const fn len(self) -> usize {
        // The baseline of x86-64 has no instruction that counts bits. This constant is a lookup table for all sets of
        // the first four nodes.
        if self.0 < 16 {
            (0x4332_3221_3221_2110_u64 >> (4 * self.0) & 7) as usize
        } else {
            self.0.count_ones() as usize
        }
    }

    /// Whether the set has no member.
    #[inline]
    pub const fn is_empty(self) -> bool {
        self.0 == 0
    }

    /// The members of both sets.
    #[must_use]
    #[inline]
    pub const fn and(self, other: Self) -> Self {
        Self(self.0 & other.0)
    }

    /// The members of this set that are not in `other`.
    #[must_use]
    #[inline]
    pub const fn without(self, other: Self) -> Self {
        Self(self.0 & !other.0)
    }

    /// All members but `node`.
    #[must_use]
    #[inline]
    pub const fn except(self, node: NodeId) -> Self {
        Self(self.0 & !(1 << node.0))
    }

    /// The nodes of a bit mask, node 0 in the lowest bit.
    #[inline]
    pub const fn from_bits(bits: u16) -> Self {
        Self(bits)
    }

    /// The members as a bit mask, node 0 in the lowest bit.
    #[inline]
    pub const fn bits(self) -> u16 {
        self.0
    }

    /// Members in configuration order.
    #[inline]
    pub fn iter(self) -> impl Iterator<Item = NodeId> + Clone {
        let mut rest = u32::from(self.0);
        std::iter::from_fn(move || {
            if rest == 0 {
                return None;
            }
            let index = rest.trailing_zeros() as u8;
            rest &= rest - 1;
            Some(NodeId(index))
        })
    }
}

impl FromIterator<NodeId> for NodeSet {
    #[inline]
    fn from_iter<I: IntoIterator<Item = NodeId>>(nodes: I) -> Self {
        let mut set = Self::EMPTY;
        for node in nodes {
            set.insert(node);
        }
        set
    }
}

impl fmt::Debug for NodeSet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_set().entries(self.iter().map(NodeId::index)).finish()
    }
}

/// A position in a log, counted from 1; 0 is the position before the first entry. So an offset is also a number of
/// entries: with the high watermark 3, three entries are committed.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Debug)]
pub struct Offset(pub u32);

impl Offset {
    /// The position before the first entry.
    pub const ZERO: Self = Self(0);

    /// The offset as a number of entries.
    #[inline]
    pub const fn entries(self) -> usize {
        self.0 as usize
    }

    /// The next offset.
    #[must_use]
    #[inline]
    pub const fn next(self) -> Self {
        Self(self.0 + 1)
    }
}

impl fmt::Display for Offset {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

/// The epoch of a leader, in which it writes entries and sends packets. It grows with every election.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Debug)]
pub struct LeaderEpoch(pub u32);

impl fmt::Display for LeaderEpoch {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

/// An interned key.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct KeyId(pub u16);

/// An interned value. It is never zero, so that `Option<ValueId>` has the same size.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct ValueId(pub NonZeroU16);

impl ValueId {
    /// The value with number `index`, from 0. `None` if there are no more ids (after 65,535 values).
    #[inline]
    pub const fn from_index(index: usize) -> Option<Self> {
        if index >= u16::MAX as usize {
            return None;
        }
        match NonZeroU16::new(index as u16 + 1) {
            Some(id) => Some(Self(id)),
            None => None,
        }
    }

    /// The number given to [`ValueId::from_index`].
    #[inline]
    pub const fn index(self) -> usize {
        self.0.get() as usize - 1
    }
}

/// A client's write, numbered in the order of submission. It identifies a write in events, and is not part of a state's
/// identity.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct WriteId(pub u32);

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn first_contains_exactly_the_first_nodes() {
        for count in 0..=MAX_NODE_IDS {
            let set = NodeSet::first(count);
            assert_eq!(set.len(), count);
            assert!(set.iter().map(NodeId::index).eq(0..count));
        }
    }

    #[test]
    fn inserting_and_removing_say_what_changed() {
        let mut set = NodeSet::first(2);
        assert!(!set.insert(NodeId::new(1)) && set.insert(NodeId::new(7)));
        assert!(set.remove(NodeId::new(0)) && !set.remove(NodeId::new(0)));
        assert_eq!(set, NodeSet::from_iter([NodeId::new(7), NodeId::new(1)]));
        assert_eq!(set.without(NodeSet::first(2)).and(NodeSet::first(8)).len(), 1);
    }
}

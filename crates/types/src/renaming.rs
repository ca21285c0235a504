//! Permutations of the names of nodes, and of values.

use crate::{MAX_NODES, NodeId, NodeSet};

/// A permutation of the nodes of a configuration, and of its first values.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Renaming {
    /// The new name for each old one.
    to: [u8; MAX_NODES],
    /// The old name for each new one.
    from: [u8; MAX_NODES],
    nodes: u8,
    /// The new number for each of the first values.
    values: [u8; MAX_NODES],
}

const UNCHANGED: [u8; MAX_NODES] = [0, 1, 2, 3, 4, 5, 6, 7];

impl Renaming {
    /// The permutation that changes no name.
    ///
    /// # Panics
    /// If there are more than [`MAX_NODES`].
    pub fn identity(nodes: usize) -> Self {
        assert!(nodes <= MAX_NODES, "at most {MAX_NODES} nodes can be renamed");
        Self { to: UNCHANGED, from: UNCHANGED, nodes: nodes as u8, values: UNCHANGED }
    }

    /// All permutations of `nodes` nodes, the identity first.
    ///
    /// # Panics
    /// If there are more than [`MAX_NODES`].
    pub fn all(nodes: usize) -> Vec<Self> {
        let mut all = vec![Self::identity(nodes)];
        // Insert node number `last` at each position of the permutations of the nodes before it.
        for last in 1..nodes {
            for index in 0..all.len() {
                for place in 0..last {
                    let mut renaming = all[index];
                    renaming.from[..nodes].swap(place, last);
                    renaming.invert();
                    all.push(renaming);
                }
            }
        }
        all
    }

    /// This renaming of nodes, which also renames values as `other` renames nodes.
    #[doc(hidden)]
    #[must_use]
    pub const fn and_values(self, other: &Self) -> Self {
        Self { values: other.to, ..self }
    }

    /// The new numbers of the first nodes, and those of the first values.
    #[doc(hidden)]
    #[inline]
    pub const fn numbers(&self) -> [[u8; MAX_NODES]; 2] {
        [self.to, self.values]
    }

    fn invert(&mut self) {
        for (name, &node) in self.from[..usize::from(self.nodes)].iter().enumerate() {
            self.to[usize::from(node)] = name as u8;
        }
    }

    /// The new name of a node.
    #[inline]
    pub fn node(&self, node: NodeId) -> NodeId {
        NodeId::new(usize::from(self.to[node.index()]))
    }

    /// The old name of a node.
    #[inline]
    pub fn old(&self, node: NodeId) -> NodeId {
        NodeId::new(usize::from(self.from[node.index()]))
    }

    /// The new names of nodes.
    #[inline]
    #[must_use]
    pub fn set(&self, nodes: NodeSet) -> NodeSet {
        nodes.iter().map(|node| self.node(node)).collect()
    }

    /// The old names of all nodes, in the order of their new names.
    #[inline]
    pub fn in_new_order(&self) -> impl Iterator<Item = NodeId> {
        let old = self.from;
        old.into_iter().take(usize::from(self.nodes)).map(|node| NodeId::new(usize::from(node)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    #[test]
    fn all_permutations_have_inverses() {
        for (nodes, number) in [(1, 1), (2, 2), (3, 6), (4, 24), (5, 120)] {
            let all = Renaming::all(nodes);
            assert_eq!(all.iter().collect::<BTreeSet<_>>().len(), number);
            assert_eq!(all[0], Renaming::identity(nodes));
            for renaming in all {
                let order: Vec<_> = renaming.in_new_order().collect();
                for (new, &old) in order.iter().enumerate() {
                    assert_eq!(renaming.node(old), NodeId::new(new));
                    assert_eq!(renaming.old(NodeId::new(new)), old);
                }
                let all_nodes = NodeSet::first(nodes);
                assert_eq!(renaming.set(all_nodes), all_nodes);
            }
        }
    }
}

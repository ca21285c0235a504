//! The edges of the tree of shortest paths, in blocks of consecutive parents.
//!
//! States are numbered within their level in the order in which they were found: by parent, then by the index of the
//! operation. So the tree needs only the operation that led to each state, and the number of children of each. That is
//! two bytes a state, or four where states have hundreds of operations.

use crate::explore::numbers::Numbers;
use crate::explore::paths::Choice;
use crate::explore::wire::{read_bytes, read_number, write_bytes, write_number};
use std::ops::Range;

/// An operation in one of some consecutive states.
#[derive(Clone, Copy, Debug)]
pub(super) struct Step {
    /// The index of the state among them.
    pub(super) parent: u16,
    pub(super) choice: Choice,
}

/// The edge that first reached a state. States are numbered within their levels; initial states have the parent 0.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) struct TreeEdge {
    pub(super) state: usize,
    pub(super) parent: usize,
    pub(super) choice: Choice,
}

/// The edges from consecutive states to their children.
#[derive(Debug)]
pub(super) struct EdgeBlock {
    /// The number of the first parent.
    parent: usize,
    /// The number of the first child, once the blocks before this one are counted.
    pub(super) first: usize,
    /// Number of children of each parent.
    pub(super) children: Numbers,
    /// The operation that leads to each child.
    pub(super) choices: Numbers,
}

impl EdgeBlock {
    /// The children that `steps` lead to, which are in the order of parents and operations.
    pub(super) fn of(parents: Range<usize>, steps: &[Step]) -> Self {
        let mut children = vec![0; parents.len()];
        for step in steps {
            children[usize::from(step.parent)] += 1;
        }
        let choices: Vec<_> = steps.iter().map(|step| step.choice).collect();
        let children = Numbers::of(&children);
        let choices = Numbers::of(&choices);
        Self { parent: parents.start, first: 0, children, choices }
    }

    /// The number after the last child.
    pub(super) const fn end(&self) -> usize {
        self.first + self.choices.len()
    }

    /// The edges to those of `states` that are among the children. The states are in ascending order.
    pub(super) fn edges_to(&self, states: &[usize]) -> impl Iterator<Item = TreeEdge> {
        let states = &states[states.partition_point(|&state| state < self.first)..];
        self.children.parents_of(states, self.first).zip(states).map(|(parent, &state)| TreeEdge {
            state,
            parent: self.parent + parent,
            choice: self.choices.get(state - self.first),
        })
    }

    /// Size in bytes.
    pub(super) fn bytes(&self) -> usize {
        size_of::<Self>() + self.children.bytes().len() + self.choices.bytes().len()
    }

    pub(super) fn write(&self, parcel: &mut Vec<u8>) {
        write_number(parcel, self.parent);
        for numbers in [&self.children, &self.choices] {
            write_number(parcel, numbers.len());
            write_bytes(parcel, numbers.bytes());
        }
    }

    pub(super) fn read(parcel: &mut &[u8]) -> Self {
        let parent = read_number(parcel);
        let [children, choices] = [(); 2].map(|()| {
            let len = read_number(parcel);
            Numbers::from_bytes(read_bytes(parcel), len)
        });
        Self { parent, first: 0, children, choices }
    }
}

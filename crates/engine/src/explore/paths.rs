//! Paths to states. A state is any Rust value, so it is stored and sent as its path, and rebuilt from that.
//!
//! The states of a level are in the order of their paths. So a path shares all but its last few steps with the one
//! before it, and only these are stored: about four bytes a state.

use crate::explore::edges::EdgeBlock;
use crate::explore::wire::{read_bytes, read_number, write_bytes, write_number};
use serde::{Deserialize, Serialize};
use std::ops::Range;

/// The index of an operation among those offered in a state.
pub(super) type Choice = u16;

/// No operation has this index.
pub(super) const NO_CHOICE: Choice = Choice::MAX;

/// The position of a violation.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(super) struct Position {
    pub(super) level: usize,
    pub(super) state: usize,
    pub(super) choice: Option<Choice>,
}

/// The paths to consecutive states of a level, as a block that stands alone. The first step of a path selects an
/// initial state or a state of the anchor; the others are operations.
#[derive(Clone, Default, Debug)]
pub(crate) struct Paths {
    /// The numbers of the states in their level.
    pub(super) states: Range<usize>,
    /// Steps of each path.
    pub(super) depth: usize,
    /// For each path: the number of its last steps that may differ from the path before, and these steps.
    bytes: Vec<u8>,
}

impl Paths {
    /// An empty block that begins at state number `first`.
    pub(super) const fn new(first: usize, depth: usize) -> Self {
        Self { states: first..first, depth, bytes: Vec::new() }
    }

    /// The path without a step, whose children are the initial states.
    pub(super) fn root() -> Self {
        Self { states: 0..1, depth: 0, bytes: vec![0] }
    }

    /// Adds a path that has the same steps before number `changed` as the last one.
    #[inline]
    pub(super) fn push(&mut self, path: &[Choice], changed: usize) {
        let steps = if self.bytes.is_empty() { path } else { &path[changed..] };
        write_number(&mut self.bytes, steps.len());
        for &step in steps {
            write_number(&mut self.bytes, step.into());
        }
        self.states.end += 1;
    }

    /// Adds the block that follows this one.
    pub(super) fn append(&mut self, next: &Self) {
        assert_eq!(self.states.end, next.states.start, "every state of a level has a path");
        self.bytes.extend_from_slice(&next.bytes);
        self.states.end = next.states.end;
    }

    /// The numbers of the states only.
    pub(super) fn without_steps(self) -> Self {
        Self { bytes: Vec::new(), ..self }
    }

    pub(super) fn cursor(&self) -> Cursor<'_> {
        Cursor { rest: &self.bytes, path: vec![NO_CHOICE; self.depth] }
    }

    /// The paths to those of `states` that are in this block.
    pub(super) fn cut(&self, states: &Range<usize>) -> Self {
        let mut cursor = self.cursor();
        let mut part = Self::new(states.start.max(self.states.start), self.depth);
        for state in self.states.start..states.end.min(self.states.end) {
            let changed = cursor.advance();
            if state >= states.start {
                part.push(&cursor.path, changed);
            }
        }
        part
    }

    /// The paths to the children of these states.
    pub(super) fn extended(&self, edges: &EdgeBlock) -> Self {
        let mut cursor = self.cursor();
        let mut next = Self::new(edges.first, self.depth + 1);
        let (mut path, mut changed) = (vec![NO_CHOICE; next.depth], 0);
        for parent in 0..self.states.len() {
            changed = changed.min(cursor.advance());
            for _ in 0..edges.children.get(parent) {
                path[changed..self.depth].copy_from_slice(&cursor.path[changed..]);
                path[self.depth] = edges.choices.get(next.states.len());
                next.push(&path, changed);
                changed = self.depth;
            }
        }
        next.bytes.shrink_to_fit();
        next
    }

    /// Size in bytes.
    pub(super) const fn bytes(&self) -> usize {
        size_of::<Self>() + self.bytes.len()
    }

    pub(super) fn write(&self, parcel: &mut Vec<u8>) {
        for number in [self.states.start, self.states.end, self.depth] {
            write_number(parcel, number);
        }
        write_bytes(parcel, &self.bytes);
    }

    pub(super) fn read(parcel: &mut &[u8]) -> Self {
        let [start, end, depth] = [(); 3].map(|()| read_number(parcel));
        Self { states: start..end, depth, bytes: read_bytes(parcel) }
    }
}

/// Reads the paths of a block in order.
pub(super) struct Cursor<'p> {
    rest: &'p [u8],
    /// The path that was read last.
    pub(super) path: Vec<Choice>,
}

impl Cursor<'_> {
    /// Moves to the next path, which must exist. Returns the first step that has changed.
    #[inline]
    pub(super) fn advance(&mut self) -> usize {
        let depth = self.path.len();
        let mut changed = depth;
        for step in depth - read_number(&mut self.rest)..depth {
            let choice = read_number(&mut self.rest) as Choice;
            // Where two blocks were joined, the whole path is stored.
            if self.path[step] != choice {
                changed = changed.min(step);
            }
            self.path[step] = choice;
        }
        changed
    }
}

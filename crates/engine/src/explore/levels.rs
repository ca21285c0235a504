//! The tree of shortest paths, which records how each visited state was first reached.
//!
//! States are numbered within their level in the order in which they were found: by parent, then by the index of the
//! operation. So a level needs only the operations that led to its states, in that order, and the number of children of
//! each state. Parents need not be stored, and the tree takes two bytes a state, or four where states have hundreds of
//! operations.

use crate::explore::numbers::Numbers;
use serde::{Deserialize, Serialize};

/// Number of states between two marks. A mark counts the children of all earlier states, to find a parent quickly.
const MARK_EVERY: usize = 1024;

/// Number of states whose children are added up at once in the search for a parent, which starts at a mark.
const SUMMED: usize = 64;

/// The index of an operation among those offered in a state.
pub type Choice = u16;

/// The position of a violation.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(super) struct Place {
    pub(super) level: usize,
    pub(super) state: usize,
    pub(super) choice: Option<Choice>,
}

/// A level of the tree.
#[derive(Clone, Debug, Default)]
pub struct Level {
    /// The operation that led to each state from its parent.
    choices: Numbers,
    /// Number of children of each state, as far as it is known.
    children: Numbers,
    /// Total children of the states before number `MARK_EVERY * i`.
    marks: Vec<u64>,
    all_children: u64,
}

impl Level {
    /// Number of states.
    pub fn len(&self) -> usize {
        self.choices.len()
    }

    /// The operation that led to state number `index` from its parent.
    #[inline]
    pub fn choice(&self, index: usize) -> Choice {
        self.choices.get(index)
    }

    /// Number of states whose children have been counted so far, from the first state on.
    pub(super) fn parents(&self) -> usize {
        self.children.len()
    }

    /// Number of children of state number `index`.
    pub(super) fn children(&self, index: usize) -> u16 {
        self.children.get(index)
    }

    /// Adds a state.
    pub fn push(&mut self, choice: Choice) {
        self.choices.push(choice);
    }

    /// Records the number of children of the next state.
    pub fn note_children(&mut self, number: u16) {
        if self.children.len().is_multiple_of(MARK_EVERY) {
            self.marks.push(self.all_children);
        }
        self.children.push(number);
        self.all_children += u64::from(number);
    }

    /// Frees unused memory. No states or children may be added afterwards.
    pub fn finish(&mut self) {
        self.choices.shrink();
        self.children.shrink();
    }

    /// The parent of state number `child` of the next level, and the index in that level after the parent's last child.
    pub(super) fn parent_of(&self, child: u64) -> (usize, u64) {
        let mark = self.marks.partition_point(|&before| before <= child) - 1;
        let (mut parent, mut end) = (mark * MARK_EVERY, self.marks[mark]);
        // Skip whole groups of parents first.
        while let Some(children) = self.children.sum(parent..parent + SUMMED)
            && end + children <= child
        {
            (parent, end) = (parent + SUMMED, end + children);
        }
        loop {
            end += u64::from(self.children.get(parent));
            if child < end {
                return (parent, end);
            }
            parent += 1;
        }
    }

    /// Size in bytes.
    pub fn bytes(&self) -> usize {
        self.choices.bytes() + self.children.bytes() + self.marks.capacity() * 8
    }
}

/// Iterates over the states of one level in order, each with its path.
#[derive(Clone, Debug)]
pub struct PathCursor<'l> {
    levels: &'l [Level],
    /// The number of the state on each level.
    path: Vec<usize>,
    /// For each state of `path` but the last: the index in the next level after its last child.
    ends: Vec<u64>,
}

impl<'l> PathCursor<'l> {
    /// A cursor over the last of `levels` that begins at state number `index`.
    pub fn from(levels: &'l [Level], index: usize) -> Self {
        let mut path = vec![index];
        let mut ends = Vec::with_capacity(levels.len());
        for level in levels[..levels.len() - 1].iter().rev() {
            let (parent, end) = level.parent_of(path[path.len() - 1] as u64);
            path.push(parent);
            ends.push(end);
        }
        path.reverse();
        ends.reverse();
        Self { levels, path, ends }
    }

    /// The operations that lead to the state, from `level` on.
    pub fn choices_from(&self, level: usize) -> impl Iterator<Item = Choice> {
        let levels = self.levels[level..].iter().zip(&self.path[level..]);
        levels.map(|(level, &index)| level.choice(index))
    }

    /// The operation that leads to the path's state at `level`.
    #[inline]
    pub fn choice(&self, level: usize) -> Choice {
        self.levels[level].choice(self.path[level])
    }

    /// The number of the path's state in the first level.
    pub(super) fn first(&self) -> usize {
        self.path[0]
    }

    /// Moves to the next state, which must exist. Returns the first level at which the path has changed.
    #[inline]
    pub fn advance(&mut self) -> usize {
        let mut level = self.path.len() - 1;
        self.path[level] += 1;
        while level > 0 {
            let child = self.path[level] as u64;
            if child < self.ends[level - 1] {
                break;
            }
            level -= 1;
            let (mut parent, mut end) = (self.path[level], self.ends[level]);
            let children = &self.levels[level].children;
            while end <= child {
                parent += 1;
                end += u64::from(children.get(parent));
            }
            (self.path[level], self.ends[level]) = (parent, end);
        }
        level
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use highwater_base::dice::Dice;

    /// A tree with random numbers of children, and the path to each state of its last level.
    fn tree(seed: u64) -> (Vec<Level>, Vec<Vec<Choice>>) {
        let mut dice = Dice::new(seed, 0);
        let mut levels = vec![Level::default()];
        levels[0].push(0);
        let mut disk_tree = vec![vec![0]];
        for _ in 0..12 {
            let (mut next, mut next_ways) = (Level::default(), Vec::new());
            let last = levels.last_mut().unwrap();
            for path in &disk_tree {
                let children = dice.pick(&[0, 0, 1, 2, 6]);
                last.note_children(children);
                for choice in 0..children {
                    next.push(choice * 3);
                    next_ways.push([path.clone(), vec![choice * 3]].concat());
                }
            }
            if next.len() == 0 {
                break;
            }
            levels.push(next);
            disk_tree = next_ways;
        }
        (levels, disk_tree)
    }

    #[test]
    fn a_cursor_yields_the_path_to_each_state() {
        let mut longest = 0;
        for seed in 0..200 {
            let (levels, disk_tree) = tree(seed);
            longest = longest.max(disk_tree.len());
            for start in (0..disk_tree.len()).step_by(97) {
                let mut cursor = PathCursor::from(&levels, start);
                let mut path: Vec<_> = cursor.choices_from(0).collect();
                assert_eq!(path, disk_tree[start]);
                for expected in &disk_tree[start + 1..] {
                    let changed = cursor.advance();
                    assert_eq!(path[..changed], expected[..changed], "the rest is the same");
                    path.truncate(changed);
                    path.extend(cursor.choices_from(changed));
                    assert_eq!(&path, expected);
                }
            }
        }
        assert!(longest > 2 * MARK_EVERY, "{longest}");
    }

    /// Two bytes for the path to a state: its operation, and its number of children.
    #[test]
    fn a_state_takes_two_bytes() {
        let mut level = Level::default();
        assert_eq!(level.bytes(), 0);
        (0..1_000).for_each(|choice| level.push(choice % 256));
        level.finish();
        let of_choices = level.bytes();
        assert_eq!(of_choices, 1_000);
        (0..1_000).for_each(|_| level.note_children(3));
        let of_children = level.bytes() - of_choices;
        assert_eq!(level.marks.len(), 1_000_usize.div_ceil(MARK_EVERY));
        assert!((1_000..=2_304).contains(&of_children), "{of_children}");
        level.push(256);
        assert_eq!([255, 999, 1_000].map(|index| level.choice(index)), [255, 231, 256]);
    }
}

//! The tree of shortest paths: entirely in memory, or on disk, where one part is read at a time.

use crate::explore::checkpoint::Result;
use crate::explore::disk::DiskTree;
use crate::explore::levels::{Choice, Level};
use std::borrow::Cow;
use std::ops::{Range, RangeInclusive};

/// The tree. Its last level grows.
#[derive(Debug)]
pub(super) enum Tree {
    /// The levels, and the bytes of all but the last two, which no longer change.
    Memory(Vec<Level>, usize),
    Disk(DiskTree),
}

/// The part of the tree that leads to some states of a level.
#[derive(Debug)]
pub(super) struct Part<'t> {
    pub(super) levels: Cow<'t, [Level]>,
    /// Number of states missing at the start of the last level in `levels`.
    pub(super) before: usize,
}

impl Tree {
    pub(super) fn levels(&self) -> usize {
        match self {
            Self::Memory(levels, _) => levels.len(),
            Self::Disk(disk_tree) => disk_tree.levels(),
        }
    }

    /// Number of states of a level; 0 if there is no such level.
    pub(super) fn len_of(&self, level: usize) -> usize {
        match self {
            Self::Memory(levels, _) => levels.get(level).map_or(0, Level::len),
            Self::Disk(disk_tree) => disk_tree.len_of(level),
        }
    }

    /// Begins the next level.
    pub(super) fn begin(&mut self) {
        match self {
            Self::Memory(levels, bytes) => {
                *bytes += levels.iter().nth_back(1).map_or(0, Level::bytes);
                levels.push(Level::default());
            }
            Self::Disk(disk_tree) => disk_tree.begin(),
        }
    }

    /// Adds states to the last level. `children` has the number of children of each of the next parents, and `choices`
    /// has the operation that leads to each child.
    pub(super) fn grow(
        &mut self,
        children: &[u16],
        choices: impl Iterator<Item = Choice>,
    ) -> Result<()> {
        match self {
            Self::Memory(levels, _) => {
                if let [.., level, _] = levels.as_mut_slice() {
                    for &number in children {
                        level.note_children(number);
                    }
                }
                if let Some(next) = levels.last_mut() {
                    choices.for_each(|choice| next.push(choice));
                }
                Ok(())
            }
            Self::Disk(disk_tree) => disk_tree.grow(children, choices),
        }
    }

    /// Completes the last level, and the numbers of children in the level before it.
    pub(super) fn finish(&mut self) -> Result<()> {
        match self {
            Self::Memory(levels, _) => {
                levels.iter_mut().rev().take(2).for_each(Level::finish);
                Ok(())
            }
            Self::Disk(disk_tree) => disk_tree.finish(),
        }
    }

    /// Returns a part with these levels that contains the paths to the states of `range` in the last of them. Unless
    /// it begins with the initial states, its first level is complete.
    pub(super) fn part(
        &self,
        depths: RangeInclusive<usize>,
        range: Range<usize>,
    ) -> Result<Part<'_>> {
        Ok(match self {
            Self::Memory(levels, _) => Part { levels: Cow::Borrowed(&levels[depths]), before: 0 },
            Self::Disk(disk_tree) => {
                let before = range.start;
                Part { levels: Cow::Owned(disk_tree.part(depths, range)?), before }
            }
        })
    }

    /// The parent of each of these states of a level, and the operation that leads from there. The states are in
    /// ascending order. Initial states have the parent 0.
    pub(super) fn origins(&self, level: usize, states: &[usize]) -> Result<Vec<(usize, u32)>> {
        match self {
            Self::Memory(levels, _) => {
                let above = level.checked_sub(1).map(|above| &levels[above]);
                let origin = |&state: &usize| {
                    let parent = above.map_or(0, |above| above.parent_of(state as u64).0);
                    (parent, levels[level].choice(state).into())
                };
                Ok(states.iter().map(origin).collect())
            }
            Self::Disk(disk_tree) => disk_tree.origins(level, states),
        }
    }

    /// Bytes in memory.
    pub(super) fn bytes(&self) -> usize {
        match self {
            Self::Memory(levels, bytes) => {
                bytes + levels.iter().rev().take(2).map(Level::bytes).sum::<usize>()
            }
            Self::Disk(disk_tree) => disk_tree.bytes().0,
        }
    }
}

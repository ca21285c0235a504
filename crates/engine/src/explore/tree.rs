//! The tree of shortest paths: entirely in memory, or on disk, where one part is read at a time.

use crate::explore::checkpoint::Result;
use crate::explore::disk::Ways;
use crate::explore::levels::{Choice, Level};
use std::borrow::Cow;
use std::ops::Range;

/// The tree. Its last level grows.
#[derive(Debug)]
pub(super) enum Tree {
    Memory(Vec<Level>),
    Disk(Ways),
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
            Self::Memory(levels) => levels.len(),
            Self::Disk(ways) => ways.levels(),
        }
    }

    /// Number of states of a level; 0 if there is no such level.
    pub(super) fn len_of(&self, level: usize) -> usize {
        match self {
            Self::Memory(levels) => levels.get(level).map_or(0, Level::len),
            Self::Disk(ways) => ways.len_of(level),
        }
    }

    /// Begins the next level.
    pub(super) fn begin(&mut self) {
        match self {
            Self::Memory(levels) => levels.push(Level::default()),
            Self::Disk(ways) => ways.begin(),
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
            Self::Memory(levels) => {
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
            Self::Disk(ways) => ways.grow(children, choices),
        }
    }

    /// Completes the last level, and the numbers of children in the level before it.
    pub(super) fn finish(&mut self) -> Result<()> {
        match self {
            Self::Memory(levels) => {
                levels.iter_mut().rev().take(2).for_each(Level::finish);
                Ok(())
            }
            Self::Disk(ways) => ways.finish(),
        }
    }

    /// Returns a part that contains the paths to the states of `range` in `level`.
    pub(super) fn part(&self, level: usize, range: Range<usize>) -> Result<Part<'_>> {
        Ok(match self {
            Self::Memory(levels) => Part { levels: Cow::Borrowed(&levels[..=level]), before: 0 },
            Self::Disk(ways) => {
                let before = range.start;
                Part { levels: Cow::Owned(ways.part(level, range)?), before }
            }
        })
    }

    /// Bytes in memory.
    pub(super) fn bytes(&self) -> usize {
        match self {
            Self::Memory(levels) => levels.iter().map(Level::bytes).sum(),
            Self::Disk(ways) => ways.bytes().0,
        }
    }
}

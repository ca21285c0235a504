//! The tree of shortest paths, which records how each visited state was first reached.

use crate::explore::checkpoint::Result;
use crate::explore::disk::DiskTree;
use crate::explore::edges::{EdgeBlock, TreeEdge};
use crate::explore::paths::{Choice, NO_CHOICE, Paths};
use std::ops::{Range, RangeInclusive};

/// The tree. Its last level grows.
#[derive(Debug)]
pub(super) enum Tree {
    /// The levels, and their size in bytes. Each worker has the children of the states that it has expanded.
    Memory(Vec<Level>, usize),
    /// Each worker has the whole tree, so that any one folder is enough to resume.
    Disk(DiskTree),
}

/// A level in memory.
#[derive(Default, Debug)]
pub(super) struct Level {
    /// Number of states, of all workers.
    len: usize,
    blocks: Vec<EdgeBlock>,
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
            Self::Memory(levels, _) => levels.get(level).map_or(0, |level| level.len),
            Self::Disk(disk_tree) => disk_tree.len_of(level),
        }
    }

    /// Begins the next level.
    pub(super) fn begin(&mut self) {
        match self {
            Self::Memory(levels, _) => levels.push(Level::default()),
            Self::Disk(disk_tree) => disk_tree.begin(),
        }
    }

    /// Adds this number of `states` to the last level. `blocks` are those of them that this worker stores.
    pub(super) fn grow(&mut self, states: usize, mut blocks: Vec<EdgeBlock>) -> Result<()> {
        match self {
            Self::Memory(levels, bytes) => {
                let level = levels.last_mut().expect("a level was begun");
                blocks.retain(|block| block.choices.len() > 0);
                *bytes += blocks.iter().map(EdgeBlock::bytes).sum::<usize>();
                level.len += states;
                level.blocks.append(&mut blocks);
                Ok(())
            }
            Self::Disk(disk_tree) => blocks.iter().try_for_each(|block| disk_tree.grow(block)),
        }
    }

    /// Completes the last level.
    pub(super) fn finish(&mut self) -> Result<()> {
        match self {
            Self::Memory(levels, _) => {
                levels.last_mut().expect("a level was begun").blocks.shrink_to_fit();
                Ok(())
            }
            Self::Disk(disk_tree) => disk_tree.finish(),
        }
    }

    /// The edges to those of these states of a level that this worker stores. The states are in ascending order.
    pub(super) fn edges_to(&self, level: usize, mut states: &[usize]) -> Result<Vec<TreeEdge>> {
        let mut blocks = match self {
            Self::Memory(levels, _) => levels[level].blocks.as_slice(),
            Self::Disk(disk_tree) => return disk_tree.edges_to(level, states),
        };
        let mut edges = Vec::with_capacity(states.len());
        while let Some(&state) = states.first() {
            blocks = &blocks[blocks.partition_point(|block| block.end() <= state)..];
            let Some(block) = blocks.first() else { break };
            edges.extend(block.edges_to(states));
            states = &states[states.partition_point(|&state| state < block.end())..];
        }
        Ok(edges)
    }

    /// The paths through `levels` to some `states` of the last of them, in blocks of `piece` states. Unless the first
    /// level is the initial one, a path begins with the number of a state there. This worker must store the paths.
    pub(super) fn paths(
        &self,
        levels: RangeInclusive<usize>,
        states: Range<usize>,
        piece: usize,
    ) -> Result<Vec<Paths>> {
        // For each level, from the last: the step to each state on the paths, and whether it is the first of siblings.
        let mut rows: Vec<std::vec::IntoIter<(Choice, bool)>> = Vec::new();
        let mut members: Vec<_> = states.clone().collect();
        for level in levels.clone().rev() {
            let row: Vec<_> = if level == *levels.start() && level > 0 {
                members.iter().map(|&state| (state as Choice, false)).collect()
            } else {
                let edges = self.edges_to(level, &members)?;
                members.clear();
                let step = |edge: &TreeEdge| {
                    let is_first = members.last() != Some(&edge.parent);
                    if is_first {
                        members.push(edge.parent);
                    }
                    (edge.choice, is_first)
                };
                edges.iter().map(step).collect()
            };
            rows.push(row.into_iter());
        }
        let mut path = vec![NO_CHOICE; rows.len()];
        let block = |first: usize| {
            let mut paths = Paths::new(first, path.len());
            for _ in first..states.end.min(first + piece) {
                let mut changed = path.len();
                for row in &mut rows {
                    let (choice, is_first) = row.next().expect("each state has a parent");
                    changed -= 1;
                    path[changed] = choice;
                    if !is_first {
                        break;
                    }
                }
                paths.push(&path, changed);
            }
            paths
        };
        Ok(states.clone().step_by(piece).map(block).collect())
    }

    /// Bytes in memory.
    pub(super) fn bytes(&self) -> usize {
        match self {
            Self::Memory(_, bytes) => *bytes,
            Self::Disk(disk_tree) => disk_tree.bytes().0,
        }
    }
}

#[cfg(test)]
mod tests;

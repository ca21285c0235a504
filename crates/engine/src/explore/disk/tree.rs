//! The tree of shortest paths on disk, with two bytes per state: its operation, and its number of children.
//!
//! To expand some states of a level, only the paths to them are read. So the memory needed depends on the number of
//! these states, not on the size of the tree.

use crate::explore::checkpoint::Result;
use crate::explore::disk::blocks::{Block, BlockFile};
use crate::explore::edges::{EdgeBlock, TreeEdge};
use crate::explore::numbers::Numbers;
use serde::{Deserialize, Serialize};
use std::path::PathBuf;

/// Number of values in a block.
const BLOCK: usize = 4096;

/// A block with the numbers of children of consecutive states.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
struct ChildCounts {
    /// Total children of all earlier states of the level.
    before: u64,
    block: Block,
}

#[derive(Debug, Default)]
struct Stored {
    states: usize,
    choices: Vec<Block>,
    children: Vec<ChildCounts>,
}

impl Stored {
    fn bytes(&self) -> usize {
        self.choices.capacity() * size_of::<Block>()
            + self.children.capacity() * size_of::<ChildCounts>()
            + size_of::<Self>()
    }
}

/// The index at the end of each level.
#[derive(Serialize, Deserialize)]
struct Index {
    /// The index of the previous level.
    before: Option<Block>,
    states: usize,
    choices: Vec<Block>,
    /// Numbers of children in the previous level.
    children: Vec<ChildCounts>,
}

/// The tree. Its last level grows.
#[derive(Debug)]
pub(in crate::explore) struct DiskTree {
    file: BlockFile,
    levels: Vec<Stored>,
    /// Bytes of all levels but the last two, which no longer change.
    bytes: usize,
    /// The index of the last level that was saved.
    saved: Option<Block>,
    /// Operations and numbers of children that are in no block yet.
    choices: Vec<u16>,
    children: Vec<u16>,
    all_children: u64,
}

impl DiskTree {
    pub(in crate::explore) fn create(path: PathBuf, digest: u64) -> Result<Self> {
        Ok(Self::of(BlockFile::create(path, digest)?, Vec::new(), None))
    }

    /// Opens the tree up to the level whose index is in the block `last`.
    pub(in crate::explore) fn open(path: PathBuf, digest: u64, last: Block) -> Result<Self> {
        let file = BlockFile::open(path, digest, last)?;
        let mut levels = Vec::new();
        let mut after = Vec::new();
        let mut content = Vec::new();
        let mut next = Some(last);
        while let Some(block) = next {
            file.read(block, &mut content)?;
            let Index { before, states, choices, children } =
                serde_json::from_slice(&content).map_err(|_| file.damaged())?;
            levels.push(Stored { states, choices, children: after });
            after = children;
            next = before;
        }
        levels.reverse();
        Ok(Self::of(file, levels, Some(last)))
    }

    fn of(file: BlockFile, levels: Vec<Stored>, saved: Option<Block>) -> Self {
        let choices = Vec::new();
        let children = Vec::new();
        let bytes = levels.iter().rev().skip(2).map(Stored::bytes).sum();
        Self { file, levels, bytes, saved, choices, children, all_children: 0 }
    }

    pub(in crate::explore) const fn levels(&self) -> usize {
        self.levels.len()
    }

    pub(in crate::explore) fn len_of(&self, level: usize) -> usize {
        self.levels.get(level).map_or(0, |level| level.states)
    }

    /// Bytes in memory, and on disk.
    pub(in crate::explore) fn bytes(&self) -> (usize, u64) {
        let growing: usize = self.levels.iter().rev().take(2).map(Stored::bytes).sum();
        (self.bytes + growing, self.file.bytes())
    }

    /// Begins the next level.
    pub(in crate::explore) fn begin(&mut self) {
        self.bytes += self.levels.iter().nth_back(1).map_or(0, Stored::bytes);
        self.levels.push(Stored::default());
        self.all_children = 0;
    }

    /// Adds the children of the next parents to the last level.
    pub(in crate::explore) fn grow(&mut self, edges: &EdgeBlock) -> Result<()> {
        if self.levels.len() > 1 {
            edges.children.append_to(&mut self.children);
        }
        edges.choices.append_to(&mut self.choices);
        self.write(BLOCK)
    }

    /// Completes the last level, and the numbers of children in the level before it.
    pub(in crate::explore) fn finish(&mut self) -> Result<()> {
        self.write(1)?;
        // Parents are found by these sums.
        if let [_, .., last] = self.levels.as_slice() {
            assert_eq!(self.all_children, last.states as u64, "each state has one parent");
        }
        Ok(())
    }

    /// Writes blocks until fewer than `least` numbers of each kind are left.
    fn write(&mut self, least: usize) -> Result<()> {
        let last = self.levels.len() - 1;
        let next_block = |numbers: &mut Vec<u16>| {
            let length = numbers.len().min(BLOCK);
            (length >= least).then(|| Numbers::of(numbers.drain(..length).as_slice()))
        };
        while let Some(numbers) = next_block(&mut self.children) {
            let block = self.file.append(numbers.bytes())?;
            self.levels[last - 1].children.push(ChildCounts { before: self.all_children, block });
            self.all_children += numbers.sum(0..numbers.len()) as u64;
        }
        while let Some(numbers) = next_block(&mut self.choices) {
            self.levels[last].choices.push(self.file.append(numbers.bytes())?);
            self.levels[last].states += numbers.len();
        }
        Ok(())
    }

    /// Saves the last level, which must be complete, so that [`DiskTree::open`] finds it.
    pub(super) fn save(&mut self) -> Result<Block> {
        let mut levels = self.levels.iter().rev();
        let last = levels.next();
        let index = Index {
            before: self.saved,
            states: last.map_or(0, |last| last.states),
            choices: last.map_or_else(Vec::new, |last| last.choices.clone()),
            children: levels.next().map_or_else(Vec::new, |before| before.children.clone()),
        };
        let content = serde_json::to_vec(&index).expect("an index serializes to JSON");
        let block = self.file.append(&content)?;
        self.file.sync()?;
        self.saved = Some(block);
        Ok(block)
    }

    /// The edges to some states of a level, which are in ascending order.
    pub(in crate::explore) fn edges_to(
        &self,
        level: usize,
        states: &[usize],
    ) -> Result<Vec<TreeEdge>> {
        let mut edges = Vec::with_capacity(states.len());
        for together in states.chunk_by(|one, other| one / BLOCK == other / BLOCK) {
            let number = together[0] / BLOCK;
            let choices = self.read(level, number, self.levels[level].choices[number])?;
            let edge = |&state| TreeEdge { state, parent: 0, choice: choices.get(state % BLOCK) };
            edges.extend(together.iter().map(edge));
        }
        let Some(above) = level.checked_sub(1) else { return Ok(edges) };
        let blocks = &self.levels[above].children;
        let mut done = 0;
        while let Some(&first) = states.get(done) {
            let number = blocks.partition_point(|one| one.before <= first as u64) - 1;
            let children = self.read(above, number, blocks[number].block)?;
            for parent in children.parents_of(&states[done..], blocks[number].before as usize) {
                edges[done].parent = number * BLOCK + parent;
                done += 1;
            }
        }
        Ok(edges)
    }

    /// Reads the block of a level that has this number.
    fn read(&self, level: usize, number: usize, block: Block) -> Result<Numbers> {
        let mut content = Vec::new();
        self.file.read(block, &mut content)?;
        Ok(Numbers::from_bytes(content, BLOCK.min(self.levels[level].states - number * BLOCK)))
    }
}

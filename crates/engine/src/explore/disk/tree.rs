//! The tree of shortest paths on disk, with two bytes per state: its operation, and its number of children.
//!
//! To expand some states of a level, only the paths to them are read. So the memory needed depends on the number of
//! these states, not on the size of the tree.

use crate::explore::checkpoint::Result;
use crate::explore::disk::blocks::{Block, BlockFile};
use crate::explore::levels::{Choice, Level};
use serde::{Deserialize, Serialize};
use std::iter::repeat_n;
use std::ops::{Range, RangeInclusive};
use std::path::PathBuf;

/// Number of values in a block.
const BLOCK: usize = 4096;

/// A block with the numbers of children of consecutive states.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
struct Children {
    /// Total children of all earlier states of the level.
    before: u64,
    block: Block,
}

#[derive(Debug, Default)]
struct Stored {
    states: usize,
    choices: Vec<Block>,
    children: Vec<Children>,
}

impl Stored {
    fn bytes(&self) -> usize {
        self.choices.capacity() * size_of::<Block>()
            + self.children.capacity() * size_of::<Children>()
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
    children: Vec<Children>,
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
    pub(super) fn create(path: PathBuf, digest: u64) -> Result<Self> {
        Ok(Self::of(BlockFile::create(path, digest)?, Vec::new(), None))
    }

    /// Opens the tree up to the level whose index is in the block `last`.
    pub(in crate::explore) fn open(path: PathBuf, digest: u64, last: Block) -> Result<Self> {
        let file = BlockFile::open(path, digest, last)?;
        let (mut levels, mut after) = (Vec::new(), Vec::new());
        let (mut content, mut next) = (Vec::new(), Some(last));
        while let Some(block) = next {
            file.read(block, &mut content)?;
            let Index { before, states, choices, children } =
                serde_json::from_slice(&content).map_err(|_| file.damaged())?;
            levels.push(Stored { states, choices, children: after });
            (after, next) = (children, before);
        }
        levels.reverse();
        Ok(Self::of(file, levels, Some(last)))
    }

    fn of(file: BlockFile, levels: Vec<Stored>, saved: Option<Block>) -> Self {
        let (choices, children) = (Vec::new(), Vec::new());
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

    /// Adds states to the last level. `children` has the number of children of each of the next parents, and `choices`
    /// the operation that leads to each child.
    pub(in crate::explore) fn grow(
        &mut self,
        children: &[u16],
        choices: impl Iterator<Item = Choice>,
    ) -> Result<()> {
        for &number in children {
            self.children.push(number);
            if self.children.len() == BLOCK {
                self.write_children()?;
            }
        }
        for choice in choices {
            self.choices.push(choice);
            if self.choices.len() == BLOCK {
                self.write_choices()?;
            }
        }
        Ok(())
    }

    /// Completes the last level, and the numbers of children in the level before it.
    pub(in crate::explore) fn finish(&mut self) -> Result<()> {
        self.write_children()?;
        self.write_choices()
    }

    fn write_children(&mut self) -> Result<()> {
        if let [.., level, _] = self.levels.as_mut_slice()
            && !self.children.is_empty()
        {
            let block = self.file.append(&packed(&self.children))?;
            level.children.push(Children { before: self.all_children, block });
            self.all_children += self.children.iter().map(|&one| u64::from(one)).sum::<u64>();
            self.children.clear();
        }
        Ok(())
    }

    fn write_choices(&mut self) -> Result<()> {
        if let Some(level) = self.levels.last_mut()
            && !self.choices.is_empty()
        {
            level.choices.push(self.file.append(&packed(&self.choices))?);
            level.states += self.choices.len();
            self.choices.clear();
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

    /// Returns the part with these levels that leads to the states of `range`. Its last level has exactly these states.
    /// Unless it begins with the initial states, its first level is complete.
    pub(in crate::explore) fn part(
        &self,
        depths: RangeInclusive<usize>,
        range: Range<usize>,
    ) -> Result<Vec<Level>> {
        let first = *depths.start();
        let mut states: Vec<_> = range.collect();
        let mut children = Vec::new();
        let mut parts = Vec::new();
        for level in depths.rev() {
            if level == first && level > 0 {
                let mut all_children = vec![0; self.len_of(level)];
                states
                    .iter()
                    .zip(&children)
                    .for_each(|(&state, &number)| all_children[state] = number);
                (states, children) = ((0..all_children.len()).collect(), all_children);
            }
            let mut part = Level::default();
            self.read_choices(level, &states, |choice| part.push(choice))?;
            for &number in &children {
                part.note_children(number);
            }
            parts.push(part);
            if level > first {
                (states, children) = self.parents_of(&states, level - 1)?;
            }
        }
        parts.reverse();
        Ok(parts)
    }

    /// See [`Tree::origins`](crate::explore::tree::Tree::origins).
    pub(in crate::explore) fn origins(
        &self,
        level: usize,
        states: &[usize],
    ) -> Result<Vec<(usize, u32)>> {
        let above = level.checked_sub(1).map(|above| self.parents_of(states, above));
        let (parents, numbers) = above.transpose()?.unwrap_or_default();
        let families = parents.into_iter().zip(numbers);
        let mut parents = families.flat_map(|(parent, number)| repeat_n(parent, number.into()));
        let mut origins = Vec::with_capacity(states.len());
        let add = |choice: Choice| origins.push((parents.next().unwrap_or(0), choice.into()));
        self.read_choices(level, states, add)?;
        Ok(origins)
    }

    /// The operation that led to each state of a level.
    pub(in crate::explore) fn choices_of(&self, level: usize) -> Result<Vec<Choice>> {
        let states: Vec<_> = (0..self.len_of(level)).collect();
        let mut choices = Vec::with_capacity(states.len());
        self.read_choices(level, &states, |choice| choices.push(choice))?;
        Ok(choices)
    }

    /// For each of the first states of a level: the operations to its children in the next one.
    pub(in crate::explore) fn families(
        &self,
        level: usize,
        states: usize,
    ) -> Result<Vec<Vec<Choice>>> {
        let stored = &self.levels[level];
        let (mut numbers, mut content) = (Vec::new(), Vec::new());
        for (block, children) in stored.children.iter().enumerate().take(states.div_ceil(BLOCK)) {
            self.file.read(children.block, &mut content)?;
            let number = stored.states.min((block + 1) * BLOCK) - block * BLOCK;
            let unpacked = Unpacked::of(&content, number);
            numbers.extend((0..number).map(|index| usize::from(unpacked.get(index))));
        }
        numbers.truncate(states);
        let children: Vec<_> = (0..numbers.iter().sum()).collect();
        let mut choices = Vec::with_capacity(children.len());
        self.read_choices(level + 1, &children, |choice| choices.push(choice))?;
        let mut rest = choices.into_iter();
        Ok(numbers.into_iter().map(|number| rest.by_ref().take(number).collect()).collect())
    }

    /// Passes the operations that led to these states to `visit`. The states are in ascending order.
    fn read_choices(
        &self,
        level: usize,
        states: &[usize],
        mut visit: impl FnMut(Choice),
    ) -> Result<()> {
        let level = &self.levels[level];
        let mut content = Vec::new();
        for together in states.chunk_by(|one, other| one / BLOCK == other / BLOCK) {
            let number = together[0] / BLOCK;
            self.file.read(level.choices[number], &mut content)?;
            let numbers = Unpacked::of(&content, (level.states - number * BLOCK).min(BLOCK));
            for state in together {
                visit(numbers.get(state % BLOCK));
            }
        }
        Ok(())
    }

    /// Finds the parents in `level` of `children`, which are states of the next level. Returns the parents, and how
    /// many of `children` belong to each.
    fn parents_of(&self, children: &[usize], level: usize) -> Result<(Vec<usize>, Vec<u16>)> {
        let level = &self.levels[level];
        let (mut parents, mut numbers) = (Vec::new(), Vec::new());
        let (mut content, mut rest) = (Vec::new(), children);
        while let Some(&first) = rest.first() {
            let block = level.children.partition_point(|one| one.before <= first as u64) - 1;
            let Children { before, block: stored } = level.children[block];
            self.file.read(stored, &mut content)?;
            let states = block * BLOCK..level.states.min((block + 1) * BLOCK);
            let unpacked = Unpacked::of(&content, states.len());
            let mut end = before as usize;
            for (index, state) in states.enumerate() {
                end += usize::from(unpacked.get(index));
                let mine = rest.iter().take_while(|&&child| child < end).count();
                if mine > 0 {
                    parents.push(state);
                    numbers.push(mine as u16);
                    rest = &rest[mine..];
                    if rest.is_empty() {
                        break;
                    }
                }
            }
        }
        Ok((parents, numbers))
    }
}

/// A byte for each number, or two if one of them does not fit into a byte.
fn packed(numbers: &[u16]) -> Vec<u8> {
    let bytes: Option<Vec<_>> = numbers.iter().map(|&one| u8::try_from(one).ok()).collect();
    bytes.unwrap_or_else(|| numbers.iter().flat_map(|one| one.to_le_bytes()).collect())
}

enum Unpacked<'c> {
    Bytes(&'c [u8]),
    Words(&'c [[u8; 2]]),
}

impl<'c> Unpacked<'c> {
    fn of(content: &'c [u8], numbers: usize) -> Self {
        if content.len() == numbers {
            Self::Bytes(content)
        } else {
            Self::Words(content.as_chunks().0)
        }
    }

    #[inline]
    fn get(&self, index: usize) -> u16 {
        match self {
            Self::Bytes(bytes) => bytes[index].into(),
            Self::Words(words) => u16::from_le_bytes(words[index]),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::explore::levels::PathCursor;
    use highwater_base::dice::Dice;

    /// A tree with random numbers of children, reopened after some level, and the path to each state of its last level.
    fn tree(seed: u64, folder: &std::path::Path) -> (DiskTree, Vec<Vec<Choice>>) {
        let mut dice = Dice::new(seed, 0);
        let path = folder.join(format!("ways-{seed}"));
        let mut tree = DiskTree::create(path.clone(), 1).unwrap();
        tree.begin();
        tree.grow(&[], std::iter::once(0)).unwrap();
        tree.finish().unwrap();
        let mut disk_tree = vec![vec![0]];
        // Some operations, and numbers of children, do not fit into a byte.
        let factor = if seed.is_multiple_of(2) { 1 } else { 100 };
        for level in 0..16 {
            let saved = tree.save().unwrap();
            if level == 7 {
                // States that were not saved are dropped.
                tree.begin();
                tree.grow(&[1, 2, 3], [1; 6].into_iter()).unwrap();
                tree.finish().unwrap();
                drop(tree);
                tree = DiskTree::open(path.clone(), 1, saved).unwrap();
                assert_eq!(tree.levels(), level + 1);
            }
            let numbers: &[u16] = if level == 0 { &[500] } else { &[0, 0, 1, 2, 3] };
            let children: Vec<_> = disk_tree.iter().map(|_| dice.pick(numbers)).collect();
            let next = disk_tree.iter().zip(&children).flat_map(|(path, &number)| {
                (0..number).map(move |choice| [path.clone(), vec![choice * factor]].concat())
            });
            let next: Vec<_> = next.collect();
            tree.begin();
            // In parts, as an exploration adds them.
            let mut choices = next.iter().map(|path| path[path.len() - 1]);
            for some in children.chunks(1_000) {
                let number = some.iter().map(|&one| usize::from(one)).sum();
                tree.grow(some, choices.by_ref().take(number)).unwrap();
            }
            tree.finish().unwrap();
            disk_tree = next;
        }
        (tree, disk_tree)
    }

    #[test]
    fn a_part_of_the_tree_has_the_paths_to_its_states() {
        let folder = tempfile::tempdir().unwrap();
        let mut longest = 0;
        for seed in 0..6 {
            let (tree, disk_tree) = tree(seed, folder.path());
            longest = longest.max(disk_tree.len());
            let level = tree.levels() - 1;
            assert_eq!(tree.len_of(level), disk_tree.len());
            // Each state of the level before, with the operations that lead to its children.
            let mut children = tree.families(level - 1, tree.len_of(level - 1)).unwrap();
            assert_eq!(children.concat(), tree.choices_of(level).unwrap());
            children.truncate(500);
            assert_eq!(tree.families(level - 1, 500).unwrap(), children);
            for start in (0..disk_tree.len()).step_by(611) {
                let range = start..disk_tree.len().min(start + 700);
                let part = tree.part(0..=level, range.clone()).unwrap();
                assert_eq!(part[level].len(), range.len());
                assert!(part.iter().all(|level| level.len() <= range.len()), "no childless states");
                let mut cursor = PathCursor::from(&part, 0);
                for state in range.clone() {
                    if state > start {
                        cursor.advance();
                    }
                    assert!(
                        cursor.choices_from(0).eq(disk_tree[state].iter().copied()),
                        "{seed} {state}"
                    );
                }
            }
        }
        assert!(longest > 2 * BLOCK, "{longest}");
    }
}

//! Adds the successors that are new to the next level, within the limit on memory.

use crate::audit::NOT_REPEATABLE;
use crate::explore::edges::{EdgeBlock, Step};
use crate::explore::error::Result;
use crate::explore::expand::Expanded;
use crate::explore::frontier::Frontier;
use crate::explore::paths::{NO_CHOICE, Paths};
use crate::explore::tree::Tree;
use crate::explore::wire::read_all;
use highwater_base::parallel;
use std::mem::take;

/// The successors of a piece that are not known to be visited.
pub(super) struct Successors {
    /// The parents. Their paths are dropped unless the paths to the children are made from them.
    pub(super) parents: Paths,
    pub(super) steps: Vec<Step>,
}

impl Successors {
    /// Keeps the steps whose answer is that they lead to a new state.
    fn keep(&mut self, answers: &[bool]) {
        assert_eq!(answers.len(), self.steps.len(), "each successor is looked up");
        // Unlike `retain`, this loop has no branch that depends on an answer.
        let mut kept = 0;
        for (place, &is_new) in answers.iter().enumerate() {
            self.steps[kept] = self.steps[place];
            kept += usize::from(is_new);
        }
        self.steps.truncate(kept);
        self.steps.shrink_to_fit();
    }
}

impl Frontier<'_> {
    /// Inserts the successors of a round. Adds the new ones to the tree, or lets them wait if they may be on disk.
    pub(super) fn take(&mut self, pieces: Vec<Expanded>) -> Result<()> {
        assert!(
            pieces.iter().all(|piece| piece.is_complete),
            "an interrupted round adds no states"
        );
        let is_divided = self.is_divided();
        let split = |Expanded { paths, steps, reached, .. }| {
            let parents = if is_divided { paths } else { paths.without_steps() };
            (Successors { parents, steps }, reached)
        };
        let (mut found, reached): (Vec<_>, Vec<_>) = pieces.into_iter().map(split).unzip();
        let answers = self.visited.insert(&self.workers, &reached)?;
        parallel::map_mut(&mut found, |piece, found| found.keep(&answers[piece]));
        if self.visited.is_spilled() {
            self.waiting_here += found.iter().map(|found| found.steps.len()).sum::<usize>();
            self.waiting.push(found);
            return Ok(());
        }
        self.grow(found)
    }

    /// Adds the new states of a round to the tree.
    pub(super) fn grow(&mut self, mut found: Vec<Successors>) -> Result<()> {
        let (mut blocks, are_missing): (Vec<_>, Vec<_>) =
            parallel::map_mut(&mut found, |_, Successors { parents, steps }| {
                // A state that was rebuilt from its path must have been visited.
                let missing = steps.extract_if(.., |step| step.choice == NO_CHOICE).count();
                (EdgeBlock::of(parents.states.clone(), steps), missing > 0)
            })
            .into_iter()
            .unzip();
        let own: usize = blocks.iter().map(|block| block.choices.len()).sum();
        let all = self.workers.all_gather((own, are_missing.contains(&true)))?;
        if all.iter().any(|&(_, is_missing)| is_missing) {
            self.unsound.get_or_insert_with(|| NOT_REPEATABLE.into());
        }
        let states_of = |workers: &[(usize, bool)]| workers.iter().map(|one| one.0).sum::<usize>();
        if let Tree::Disk(_) = self.tree {
            blocks = read_all(&self.workers.broadcast(&blocks, EdgeBlock::write)?, EdgeBlock::read);
        } else {
            let mut first =
                self.tree.len_of(self.tree.levels() - 1) + states_of(&all[..self.workers.index]);
            for block in &mut blocks {
                block.first = first;
                first = block.end();
            }
        }
        if self.is_divided() {
            let children = |piece: usize| found[piece].parents.extended(&blocks[piece]);
            self.local_paths.add(parallel::map(found.len(), children));
        }
        self.distinct += states_of(&all) as u64;
        Ok(self.tree.grow(states_of(&all), blocks)?)
    }

    /// Looks up all waiting states on disk, and adds the new ones to the tree.
    pub(super) fn settle(&mut self) -> Result<()> {
        if self.waiting.is_empty() {
            return Ok(());
        }
        let answers = self.visited.settle(&self.workers)?;
        self.settle_by(&answers)
    }

    /// Like `settle`, with an answer for each waiting state.
    fn settle_by(&mut self, mut answers: &[bool]) -> Result<()> {
        self.waiting_here = 0;
        for mut round in take(&mut self.waiting) {
            let own = |found: &Successors| answers.split_off(..found.steps.len());
            let own: Vec<_> =
                round.iter().map(own).collect::<Option<_>>().expect("all have answers");
            parallel::map_mut(&mut round, |piece, found| found.keep(own[piece]));
            self.grow(round)?;
        }
        assert!(answers.is_empty(), "each answer belongs to a waiting state");
        Ok(())
    }

    /// Whether more than this number of states were visited.
    pub(super) fn has_more_than(&mut self, states: u64) -> Result<bool> {
        if states < u64::MAX && !self.waiting.is_empty() {
            let waiting: usize = self.workers.all_gather(self.waiting_here)?.into_iter().sum();
            if self.distinct + waiting as u64 > states {
                self.settle()?;
            }
        }
        Ok(self.distinct > states)
    }

    /// Whether this many more states fit into the memory of this worker.
    pub(super) fn has_room(&self, more: usize) -> bool {
        self.bytes_with(Some(more)) <= self.plan.limits.memory_max
    }

    /// Makes room for `more` states: if there is a disk, writes the table to it. Returns whether there is room.
    pub(super) fn reserve(&mut self, more: usize) -> Result<bool> {
        // All workers write at the same time, so they agree on what is on disk.
        let has_room = self.workers.agree(self.has_room(more))?;
        if has_room || self.visited.disk.is_none() {
            return Ok(has_room);
        }
        let answers = self.visited.spill(&self.workers)?;
        self.settle_by(&answers)?;
        if let Some(disk) = &mut self.visited.disk {
            disk.spilled = self.distinct;
        }
        // Memory for one round is always allowed, even if it exceeds the limit.
        Ok(true)
    }

    /// Bytes in memory: now, or at most while `more` states are added.
    pub(super) fn bytes_with(&self, more: Option<usize>) -> usize {
        let waiting = self.waiting_here + more.filter(|_| self.visited.is_spilled()).unwrap_or(0);
        let paths = self.tree.bytes() + self.local_paths.bytes() + waiting * size_of::<Step>();
        self.visited.bytes_with(more) + paths
    }

    pub(super) fn bytes_on_disk(&self) -> u64 {
        match (&self.visited.disk, &self.tree) {
            (Some(disk), Tree::Disk(disk_tree)) => disk.runs.bytes().1 + disk_tree.bytes().1,
            _ => 0,
        }
    }
}

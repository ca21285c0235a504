//! Visited states that do not fit into memory.
//!
//! While all of them fit, each state is looked up immediately. Once some are on disk, states not found in memory
//! wait until the level is complete or memory is full, and are then looked up together.

use crate::audit::NOT_REPEATABLE;
use crate::explore::checkpoint;
use crate::explore::collisions::{Collisions, Nearest};
use crate::explore::disk::merge;
use crate::explore::error::Result;
use crate::explore::fingerprint::Fingerprint;
use crate::explore::frontier::Frontier;
use crate::explore::frontier::insert::Inserted;
use crate::explore::levels::Choice;
use crate::explore::table::{Marks, SEGMENTS, Table};
use crate::explore::tree::Tree;
use highwater_base::parallel;

impl Frontier<'_> {
    /// Whether this many more states fit into memory.
    pub(in crate::explore) fn fits_in_memory(&self, more: usize) -> bool {
        let bits = self.table.bits();
        let of_disk = self.disk.as_ref().map_or(0, |disk| disk.bytes_with(more, bits));
        let bytes = self.table.bytes_with(more) + self.tree.bytes() + of_disk;
        bytes <= self.plan.limits.memory_max
    }

    /// Makes room for `more` states: if there is a disk, writes the table to it. Returns whether there is room.
    pub(in crate::explore) fn reserve(&mut self, more: usize) -> Result<bool> {
        let has_room = self.fits_in_memory(more);
        // All workers write at the same time, so they agree on what is on disk.
        let has_room = self.agree(has_room)?;
        if has_room || self.disk.is_none() {
            return Ok(has_room);
        }
        self.spill()?;
        // Memory for a few thousand states is always allowed, even if it exceeds the limit.
        Ok(true)
    }

    /// Adds new states to the tree, or lets them wait if they may be on disk.
    pub(super) fn take(&mut self, new: Inserted) -> Result<()> {
        let Inserted { children, states, missed } = new;
        if let Some(disk) = &mut self.disk
            && !disk.runs.is_empty()
        {
            disk.waiting.expect(missed);
            let states = states.iter().map(|one| (one.choice, one.fingerprint));
            disk.waiting.add(children, states, self.table.bits());
            return Ok(());
        }
        if !missed.is_empty() {
            self.report_nondeterminism();
        }
        if self.workers.is_some() {
            return self.grow(children, states.iter().map(|one| one.choice).collect());
        }
        self.distinct += states.len() as u64;
        Ok(self.tree.grow(&children, states.iter().map(|one| one.choice))?)
    }

    /// Adds the new states of all workers to the tree.
    fn grow(&mut self, children: Vec<u16>, choices: Vec<Choice>) -> Result<()> {
        let (children, choices) = self.gather(children, choices)?;
        self.distinct += choices.len() as u64;
        Ok(self.tree.grow(&children, choices.into_iter())?)
    }

    fn report_nondeterminism(&mut self) {
        self.unsound.get_or_insert_with(|| NOT_REPEATABLE.into());
    }

    /// Whether more than this number of states were visited.
    pub(super) fn has_more_than(&mut self, states: u64) -> Result<bool> {
        if states == u64::MAX {
            return Ok(false);
        }
        let waiting = self.disk.as_ref().map_or(0, |disk| disk.waiting.len());
        if self.distinct + self.sum(waiting as u64)? > states {
            self.settle()?;
        }
        Ok(self.distinct > states)
    }

    /// Looks up all waiting states on disk, and adds the new ones to the tree.
    pub(super) fn settle(&mut self) -> Result<()> {
        let is_idle = self.disk.as_ref().is_none_or(|disk| disk.waiting.is_empty());
        if !self.agree(is_idle)?
            && let Some(disk) = &self.disk
        {
            let marks = disk.runs.mark(&self.table, Some(&disk.waiting.wanted()))?;
            self.settle_by(&marks)?;
        }
        Ok(())
    }

    /// Like `settle`; `marks` tells which table entries are on disk.
    fn settle_by(&mut self, marks: &[Marks]) -> Result<()> {
        let Some(disk) = &mut self.disk else { return Ok(()) };
        let (settled, is_all_known) = disk.waiting.settle(&self.table, marks);
        for new in settled {
            self.grow(new.children, new.choices)?;
        }
        if !is_all_known {
            self.report_nondeterminism();
        }
        Ok(())
    }

    /// Writes the table to disk, and begins with an empty one.
    fn spill(&mut self) -> Result<()> {
        let Some(disk) = &self.disk else { return Ok(()) };
        let marks = disk.runs.mark(&self.table, None)?;
        self.settle_by(&marks)?;
        if let Some(disk) = &mut self.disk {
            disk.add(&self.table, &marks, self.distinct)?;
            self.table = Table::new(self.table.bits());
        }
        Ok(())
    }

    /// Saves the last level as complete.
    pub(in crate::explore) fn save(&mut self) -> Result<()> {
        if self.disk.is_none() {
            return Ok(());
        }
        let notes = self.notes();
        match (&mut self.disk, &mut self.tree) {
            (Some(disk), Tree::Disk(disk_tree)) => Ok(disk.save(disk_tree, notes)?),
            _ => Ok(()),
        }
    }

    pub(super) fn bytes(&self) -> usize {
        let of_disk = self.disk.as_ref().map_or(0, |disk| disk.bytes_with(0, self.table.bits()));
        self.table.bytes() + self.tree.bytes() + of_disk
    }

    pub(super) fn bytes_on_disk(&self) -> u64 {
        match (&self.disk, &self.tree) {
            (Some(disk), Tree::Disk(disk_tree)) => disk.runs.bytes().1 + disk_tree.bytes().1,
            _ => 0,
        }
    }

    /// The probability that a worker missed a state by collision.
    pub(super) fn collisions(&mut self) -> Result<Collisions> {
        let table = &self.table;
        let runs = self.disk.as_ref().map(|disk| &disk.runs).filter(|runs| !runs.is_empty());
        let of_segment = |segment| {
            let mut nearest = Nearest::default();
            let Some(runs) = runs else {
                table.sorted_of(segment).for_each(|one| nearest.add(one));
                return Ok(nearest);
            };
            let of_runs = runs.sorted(segment).map(|list| Box::new(list) as List<'_>);
            let of_table = Box::new(table.sorted_of(segment).map(Ok)) as List<'_>;
            merge(of_runs.chain([of_table]).collect(), |one| {
                nearest.add(one);
                Ok(())
            })?;
            Ok(nearest)
        };
        let nearest: Vec<_> =
            parallel::map(SEGMENTS, of_segment).into_iter().collect::<checkpoint::Result<_>>()?;
        let nearest = self.gather_nearest(nearest)?;
        let (distinct, generated) = (self.distinct, self.counts.generated);
        Ok(Collisions::of(&nearest, self.table.bits(), distinct, generated))
    }
}

/// Fingerprints in ascending order, from memory or from disk.
type List<'l> = Box<dyn Iterator<Item = checkpoint::Result<Fingerprint>> + 'l>;

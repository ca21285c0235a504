//! Saves an exploration, and resumes it.

use crate::explore::checkpoint::{self, CheckpointError};
use crate::explore::counts::Counts;
use crate::explore::error::Result;
use crate::explore::expander::Task;
use crate::explore::frontier::Frontier;
use crate::explore::paths::Position;
use crate::explore::tree::Tree;
use highwater_base::stop;
use serde::{Deserialize, Serialize};
use std::ops::Range;
use std::path::Path;

/// Number of states that a thread rebuilds at a time.
const PIECE: usize = 1024;

/// Data of an exploration that is saved beside its states.
#[derive(Serialize, Deserialize)]
pub(super) struct Notes {
    counts: Counts,
    violations: Vec<Position>,
}

impl Notes {
    /// Reads the notes of a folder.
    pub(super) fn read(folder: &Path, notes: &str) -> checkpoint::Result<Self> {
        serde_json::from_str(notes).map_err(|error| {
            CheckpointError::new(folder, format!("its notes cannot be read: {error}"))
        })
    }

    /// Whether a violation was found at this place.
    pub(super) fn has(&self, place: &Position) -> bool {
        self.violations.contains(place)
    }
}

impl Frontier<'_> {
    /// Loads the content of a folder, which this or another build has written.
    pub(super) fn restore(
        &mut self,
        folder: &Path,
        notes: &str,
        is_of_this_program: bool,
    ) -> Result<()> {
        let notes = Notes::read(folder, notes)?;
        let unsound = |reason: &str| {
            if is_of_this_program {
                CheckpointError::new(folder, format!("{reason}; start again in another folder"))
            } else {
                CheckpointError::changed(folder, reason)
            }
        };
        self.counts = notes.counts;
        self.places = notes.violations;
        // The fingerprints of the first states are on disk; only later states are rebuilt.
        let on_disk = self.visited.disk.as_ref().map_or(0, |disk| disk.spilled);
        for level in 0..self.tree.levels() {
            self.move_anchor(level)?;
            let states = self.tree.len_of(level);
            let length = self.pieces * PIECE;
            let first = on_disk.saturating_sub(self.distinct).min(states as u64) as usize;
            self.distinct += first as u64;
            for start in (first..states).step_by(length) {
                if !self.workers.agree(!stop::is_requested())? {
                    let why = "interrupted while reading the checkpoint; nothing is lost";
                    return Err(CheckpointError::new(folder, why).into());
                }
                let range = start..states.min(start + length);
                self.reserve(range.len().div_ceil(self.workers.size))?;
                self.distinct += range.len() as u64;
                if !self.visit_again(level, range)? {
                    return Err(
                        unsound("paths that led to different states lead to the same one").into()
                    );
                }
            }
        }
        for place in self.places.clone() {
            let known: Vec<_> = self.counterexamples.iter().map(|one| one.property).collect();
            let counterexample = self.plan.erased.reproduce(&self.path_to(place)?, &known);
            self.counterexamples.push(
                counterexample.ok_or_else(|| unsound("a saved violation does not reproduce"))?,
            );
        }
        Ok(())
    }

    /// Rebuilds states and inserts them into the table. Returns whether all of them were new.
    fn visit_again(&mut self, level: usize, range: Range<usize>) -> Result<bool> {
        let made = self.job(level, range, PIECE, Task::LookUp)?.run(false);
        // If the model has changed, it may no longer offer these operations.
        let is_made = made.iter().all(|piece| piece.unsound.is_none());
        let states: Vec<_> = made.into_iter().map(|piece| piece.reached).collect();
        let answers = self.visited.insert(&self.workers, &states)?;
        self.visited.forget_waiting();
        self.workers.agree(is_made && answers.iter().all(|answers| !answers.contains(&false)))
    }

    /// Saves the last level as complete, if there is a folder.
    pub(super) fn save(&mut self) -> Result<()> {
        let (Some(disk), Tree::Disk(disk_tree)) = (&mut self.visited.disk, &mut self.tree) else {
            return Ok(());
        };
        assert_eq!(self.places.len(), self.counterexamples.len(), "each violation is saved");
        let notes = Notes { counts: self.counts.clone(), violations: self.places.clone() };
        let notes = serde_json::to_string(&notes).expect("notes serialize to JSON");
        Ok(disk.save(disk_tree, notes)?)
    }
}

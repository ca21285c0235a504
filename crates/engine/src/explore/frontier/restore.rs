//! Resumes an exploration.

use crate::explore::checkpoint::{self, CheckpointError};
use crate::explore::counts::Counts;
use crate::explore::error::Result;
use crate::explore::expander::Task;
use crate::explore::fingerprint::Fingerprint;
use crate::explore::frontier::rebuild::Job;
use crate::explore::frontier::{Frontier, share_of};
use crate::explore::levels::Place;
use crate::explore::table::{SEGMENT_BITS, SEGMENTS};
use highwater_base::stop;
use serde::{Deserialize, Serialize};
use std::ops::Range;
use std::path::Path;

/// Number of states rebuilt together; each thread takes a piece.
const CHUNK: usize = 16 * PIECE;
const PIECE: usize = 1024;

/// Data of an exploration that is saved beside its states.
#[derive(Serialize, Deserialize)]
pub(super) struct Notes {
    counts: Counts,
    violations: Vec<Place>,
}

impl Notes {
    /// Reads the notes of a folder.
    pub(super) fn read(folder: &Path, notes: &str) -> checkpoint::Result<Self> {
        serde_json::from_str(notes).map_err(|error| {
            CheckpointError::new(folder, format!("its notes cannot be read: {error}"))
        })
    }

    /// Whether a violation was found at this place.
    pub(super) fn has(&self, place: &Place) -> bool {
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
        (self.counts, self.places) = (notes.counts, notes.violations);
        // The fingerprints of the first states are on disk; only later states are rebuilt.
        let on_disk = self.disk.as_ref().map_or(0, |disk| disk.spilled);
        for level in 0..self.tree.levels() {
            let states = self.tree.len_of(level);
            let first = on_disk.saturating_sub(self.distinct).min(states as u64) as usize;
            for start in (first..states).step_by(CHUNK) {
                if !self.agree(!stop::is_requested())? {
                    let why = "interrupted while reading the checkpoint; nothing is lost";
                    return Err(CheckpointError::new(folder, why).into());
                }
                let range = start..states.min(start + CHUNK);
                self.reserve(range.len())?;
                if !self.visit_again(level, range)? {
                    return Err(
                        unsound("paths that led to different states lead to the same one").into()
                    );
                }
            }
            self.distinct += states as u64;
            self.move_anchor(level)?;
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
        let pieces = share_of(&self.workers, range.len().div_ceil(PIECE));
        let (piece, task, may_stop) = (PIECE, Task::LookUp, false);
        let job = Job { level, states: range, piece, pieces, task, may_stop };
        let made = job.run(self.plan.expander, &self.tree, &self.anchor)?;
        // If the model has changed, it may no longer offer these operations.
        let is_made = made.iter().all(|piece| piece.unsound.is_none());
        let states = made.into_iter().flat_map(|piece| piece.again).collect();
        let states = self.deliver_fingerprints(states)?;
        let number = states.len();
        let mut by_segment = vec![Vec::new(); SEGMENTS];
        for state in states {
            by_segment[state.part(SEGMENT_BITS)].push(state);
        }
        let of_segment = |segment: usize| std::iter::once(by_segment[segment].as_slice());
        let new = self.table.insert_all(of_segment, |&state: &Fingerprint| state);
        self.agree(is_made && new.iter().map(Vec::len).sum::<usize>() == number)
    }

    pub(super) fn notes(&self) -> String {
        let notes = Notes { counts: self.counts.clone(), violations: self.places.clone() };
        serde_json::to_string(&notes).expect("notes serialize to JSON")
    }
}

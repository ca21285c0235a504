//! Expands states of all levels again, to detect changes of the model.

use crate::explore::error::Result;
use crate::explore::expander::Task;
use crate::explore::fingerprint::Fingerprint;
use crate::explore::frontier::rebuild::Job;
use crate::explore::frontier::{Frontier, share_of};
use std::ops::Range;

/// Maximum number of samples, spread evenly over all states.
const SAMPLES: usize = 64;
/// Number of consecutive states in a sample.
const SAMPLE: usize = 256;
/// States that a thread expands at a time.
const PIECE: usize = 16;

impl Frontier<'_> {
    /// Expands some states again. Returns a description of the first difference, such as a successor that was not
    /// visited.
    pub(in crate::explore) fn sample(&mut self) -> Result<Option<String>> {
        let expanded = self.tree.levels() - 1;
        let states = (0..expanded).map(|level| self.tree.len_of(level)).sum::<usize>();
        let (mut reached, mut difference) = (Vec::new(), None);
        for start in (0..states).step_by(states.div_ceil(SAMPLES).max(SAMPLE)) {
            let (level, states) = self.range_from(start);
            let pieces = share_of(&self.workers, states.len().div_ceil(PIECE));
            let (piece, task, may_stop) = (PIECE, Task::Expand, false);
            let job = Job { level, states, piece, pieces, task, may_stop };
            for piece in job.run(self.plan.expander, &self.tree, &self.anchor)? {
                let known: Vec<_> = self.counterexamples.iter().map(|one| one.property).collect();
                let mut hits = piece.of_states.iter().chain(&piece.of_operations);
                let new = hits.find(|hit| !known.contains(&hit.property)).map(|hit| {
                    let property = hit.property.name();
                    format!("{property} is violated after {level} operations, but was not before")
                });
                difference = difference.or(piece.unsound).or(new);
                reached.extend(piece.again);
                reached.extend(piece.successors.iter().flatten().map(|one| one.fingerprint));
            }
        }
        let reached = self.deliver_fingerprints(reached)?;
        if !self.have_been_visited(&reached)? {
            let why = "some states of its later levels have new successors";
            difference.get_or_insert(why.into());
        }
        Ok(difference)
    }

    /// The level of state number `start` in the whole tree, and the sample that begins there.
    fn range_from(&self, mut start: usize) -> (usize, Range<usize>) {
        let mut level = 0;
        while start >= self.tree.len_of(level) {
            start -= self.tree.len_of(level);
            level += 1;
        }
        (level, start..self.tree.len_of(level).min(start + SAMPLE))
    }

    /// Whether all these states are known, in memory or on disk.
    fn have_been_visited(&mut self, states: &[Fingerprint]) -> Result<bool> {
        let missing = self.table.lacking(states);
        let Some(disk) = self.disk.as_mut().filter(|disk| !disk.runs.is_empty()) else {
            return Ok(missing.is_empty());
        };
        // A lookup on disk marks entries of the table, so the table must contain these fingerprints.
        for &one in &missing {
            self.table.insert(one);
        }
        disk.waiting.expect(missing);
        let marks = disk.runs.mark(&self.table, Some(&disk.waiting.wanted()))?;
        Ok(disk.waiting.settle(&self.table, &marks).1)
    }
}

//! Expands states of all levels again, to detect changes of the model.

use crate::explore::error::Result;
use crate::explore::expander::Task;
use crate::explore::frontier::Frontier;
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
    pub(super) fn sample(&mut self) -> Result<Option<String>> {
        let expanded = self.tree.levels() - 1;
        let states = (0..expanded).map(|level| self.tree.len_of(level)).sum::<usize>();
        let mut reached = Vec::new();
        let mut difference = None;
        for start in (0..states).step_by(states.div_ceil(SAMPLES).max(SAMPLE)) {
            let (level, states) = self.range_from(start);
            for piece in self.job(level, states, PIECE, Task::Expand)?.run(false) {
                let known: Vec<_> = self.counterexamples.iter().map(|one| one.property).collect();
                let mut hits = piece.of_states.iter().chain(&piece.of_operations);
                let new = hits.find(|hit| !known.contains(&hit.property)).map(|hit| {
                    let property = hit.property.name();
                    format!("{property} is violated after {level} operations, but was not before")
                });
                difference = difference.or(piece.unsound).or(new);
                reached.push(piece.reached);
            }
        }
        let mut are_new = self.visited.insert(&self.workers, &reached)?.concat();
        if self.visited.is_spilled() {
            are_new = self.visited.settle(&self.workers)?;
        }
        if are_new.contains(&true) {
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
}

//! Level-synchronous breadth-first search.
//!
//! A level is expanded in chunks. The successors of one chunk are inserted into the table, each segment by one thread,
//! in the order of parents and operations, while other threads expand the next chunk. So the same path to each state is
//! kept on any number of threads, and the counterexample is always the same shortest one.

mod audit;
mod changed;
mod distributed;
mod initial;
mod insert;
mod parcels;
mod rebuild;
mod restore;
mod sample;
mod spill;

use crate::explore::collisions::Collisions;
use crate::explore::counts::Counts;
use crate::explore::disk::Disk;
use crate::explore::erased::{CounterexampleId, Plan};
use crate::explore::error::Result;
use crate::explore::expand::{Expanded, Hit, first, note};
use crate::explore::expander::Task;
use crate::explore::explored::{Extent, Progress};
use crate::explore::levels::{Choice, PathCursor, Place};
use crate::explore::table::Table;
use crate::explore::tree::Tree;
use crate::run::NO_PANIC;
use crate::workers::Team;
pub(super) use distributed::share_of;
use insert::{Inserted, insert};
use rebuild::{Anchor, Job};
use std::ops::Range;

/// Number of pieces in the smallest chunk.
const PIECES: usize = 16;

/// Approximate number of pieces for each thread in a chunk.
const PIECES_OF_THREAD: usize = 2;

/// Number of states that a thread expands at a time: more in a large level, because neighbours share successors; fewer
/// in a small one, to keep all threads busy.
fn piece_of(level: usize) -> usize {
    (level / 512).clamp(128, 1024)
}

/// An exploration in progress: the tree so far, and how far it was expanded.
pub(super) struct Frontier<'e> {
    pub(super) plan: Plan<'e>,
    /// Violations in the initial states.
    of_roots: Vec<Hit>,
    pub(super) tree: Tree,
    anchor: Anchor,
    /// The level that is expanded.
    pub(super) level: usize,
    /// Visited states: all of them, or those since the last write to `disk`.
    pub(super) table: Table,
    /// The part of the visited states that does not fit into the table.
    pub(super) disk: Option<Disk>,
    /// States in the tree.
    pub(super) distinct: u64,
    pub(super) counts: Counts,
    pub(super) counterexamples: Vec<CounterexampleId>,
    /// The positions of the counterexamples.
    pub(super) places: Vec<Place>,
    pub(super) expanded: usize,
    /// The connection to the other workers, if there are any.
    pub(super) workers: Option<&'e mut dyn Team>,
    /// Threads of all workers.
    pub(super) threads: usize,
    /// The reason why no result can be trusted, if there is one.
    unsound: Option<String>,
}

impl Frontier<'_> {
    /// Expands the last level. Returns the extent of the exploration if it ends with this level.
    pub(super) fn expand_level(
        &mut self,
        proceed: &dyn Fn() -> bool,
        on_progress: &mut dyn FnMut(Progress),
    ) -> Result<Option<Extent>> {
        self.level = self.tree.levels() - 1;
        let limits = self.plan.limits;
        let number = self.tree.len_of(self.level);
        let expands = self.level < limits.depth_max;
        let are_checked = !self.plan.second_phase && !self.looks_for_panics();
        if !expands && are_checked && self.of_roots.is_empty() {
            // States were checked when they were reached.
            return Ok(Some(Extent::Depth));
        }
        let (mut of_states, mut of_operations) = (Vec::new(), Vec::new());
        if self.level == 0 {
            of_states.append(&mut self.of_roots);
        }
        self.tree.begin();
        self.expanded = 0;
        // The index of a state within its level must fit into 32 bits.
        if u32::try_from(number).is_err() {
            return self.stop(Extent::Memory, &of_states, &of_operations);
        }
        let least = piece_of(number) * PIECES;
        let chunk = least * self.chunks_at_once();
        let mut ahead = self.insert_and_expand(&[], &(0..0), 0..number.min(chunk), expands)?.1;
        for start in (0..number).step_by(chunk) {
            // If a piece was ended early, successors are missing.
            let is_complete = ahead.iter().all(|piece| piece.is_complete);
            if !self.agree(is_complete && proceed())? {
                return self.stop(Extent::Interrupted, &of_states, &of_operations);
            }
            let range = start..number.min(start + chunk);
            let mut pieces = ahead;
            for summary in self.summaries(&mut pieces)? {
                note(&mut of_states, summary.of_states);
                note(&mut of_operations, summary.of_operations);
                self.counts.add(&summary.counts);
                self.unsound = self.unsound.take().or(summary.unsound);
            }
            if self.unsound.is_some() {
                return self.stop(Extent::AtViolation, &of_states, &of_operations);
            }
            // A violation ends the exploration after this level, so successors of later states are dropped.
            if !self.plan.keep_going
                && let Some(hit) = first(&of_operations)
            {
                // A multiple of the smallest chunk, so that the result does not depend on the number of threads.
                let from = hit.state / least * least;
                let reached = pieces.iter_mut().flat_map(|piece| &mut piece.successors);
                reached.for_each(|list| list.retain(|one| (one.parent as usize) < from));
            }
            let successors = pieces.iter().flat_map(|piece| &piece.successors).map(Vec::len).sum();
            if !self.reserve(successors)? {
                return self.stop(Extent::Memory, &of_states, &of_operations);
            }
            let after = range.end..number.min(range.end + chunk);
            let new;
            let pieces = self.deliver(pieces)?;
            (new, ahead) = self.insert_and_expand(&pieces, &range, after, expands)?;
            self.take(new)?;
            self.expanded = range.end;
            on_progress(self.progress());
            if range.end < number && self.has_more_than(limits.states_max)? {
                return self.stop(Extent::States, &of_states, &of_operations);
            }
        }
        self.finish_level(&of_states, &of_operations)?;
        let is_over = !self.counterexamples.is_empty() && !self.plan.keep_going;
        if !is_over && self.unsound.is_none() {
            self.audit_early()?;
        }
        if is_over || self.unsound.is_some() {
            return Ok(Some(Extent::AtViolation));
        }
        if !expands {
            return Ok(Some(Extent::Depth));
        }
        if self.tree.len_of(self.level + 1) == 0 {
            return Ok(Some(Extent::Exhausted));
        }
        if self.distinct > limits.states_max {
            return Ok(Some(Extent::States));
        }
        self.save()?;
        self.move_anchor(self.level)?;
        Ok(None)
    }

    /// Ends in the middle of a level. Findings are kept, but a shorter counterexample may exist.
    fn stop(
        &mut self,
        extent: Extent,
        of_states: &[Hit],
        of_operations: &[Hit],
    ) -> Result<Option<Extent>> {
        self.finish_level(of_states, of_operations)?;
        Ok(Some(extent))
    }

    /// Ends a level, complete or not: adds the waiting states to the tree, and records the violations.
    fn finish_level(&mut self, of_states: &[Hit], of_operations: &[Hit]) -> Result<()> {
        self.settle()?;
        self.tree.finish()?;
        self.note_violations(of_states, of_operations)?;
        self.agree_on_soundness()
    }

    /// The chunk size, as a multiple of the smallest chunk. It is large enough to keep all threads busy, or 1 if the
    /// limit on states must be checked after every smallest chunk.
    const fn chunks_at_once(&self) -> usize {
        if self.plan.limits.states_max == u64::MAX {
            (self.threads * PIECES_OF_THREAD).div_ceil(PIECES)
        } else {
            1
        }
    }

    /// Inserts the successors of the states in `range`, and meanwhile expands the states `after` them.
    fn insert_and_expand(
        &mut self,
        pieces: &[Expanded],
        range: &Range<usize>,
        after: Range<usize>,
        expands: bool,
    ) -> Result<(Inserted, Vec<Expanded>)> {
        let Self { plan: Plan { expander, .. }, tree, anchor, level, table, workers, .. } = self;
        let piece = piece_of(tree.len_of(*level));
        let share = share_of(workers, after.len().div_ceil(piece));
        let task = if expands { Task::Expand } else { Task::Check };
        let job = Job { level: *level, states: after, piece, pieces: share, task, may_stop: true };
        let expand = || job.run(*expander, tree, anchor);
        let (new, expanded) = rayon::join(|| insert(table, pieces, range), expand);
        Ok((new, expanded?))
    }

    /// Whether to look for panics. Then even states that are not expanded are checked, because listing their operations
    /// may panic.
    fn looks_for_panics(&self) -> bool {
        self.plan.selection.contains(NO_PANIC)
    }

    /// Keeps the first violation of each property. A violation by a state of this level takes precedence over a
    /// violation by an operation, because the operation leads to the next level.
    fn note_violations(&mut self, of_states: &[Hit], of_operations: &[Hit]) -> Result<()> {
        for hits in [of_states, of_operations] {
            let only_one = [first(hits).cloned()];
            let hits: Vec<_> = if self.plan.keep_going {
                hits.to_vec()
            } else {
                only_one.into_iter().flatten().collect()
            };
            for hit in hits {
                let property = hit.property;
                let is_known = |one: &CounterexampleId| one.property == property;
                let is_enough = !self.plan.keep_going && !self.counterexamples.is_empty();
                if !is_enough && !self.counterexamples.iter().any(is_known) {
                    let Hit { state, choice, .. } = hit;
                    let place = Place { level: self.level, state, choice };
                    match self.plan.erased.confirm(&self.path_to(place)?, &hit) {
                        Ok(counterexample) => {
                            self.counterexamples.push(counterexample);
                            self.places.push(place);
                        }
                        Err(why) => {
                            self.unsound.get_or_insert(why);
                        }
                    }
                }
            }
        }
        Ok(())
    }

    /// The path to a violation.
    pub(super) fn path_to(&self, place: Place) -> Result<Vec<Choice>> {
        let part = self.tree.part(0..=place.level, place.state..place.state + 1)?;
        let cursor = PathCursor::from(&part.levels, place.state - part.before);
        Ok(cursor.choices_from(0).chain(place.choice).collect())
    }

    fn progress(&self) -> Progress {
        Progress {
            level: self.level,
            frontier: self.tree.len_of(self.level),
            expanded: self.expanded,
            distinct: self.distinct,
            generated: self.counts.generated,
            load: self.table.load(),
            bytes: self.bytes(),
            bytes_on_disk: self.bytes_on_disk(),
        }
    }

    /// Ends before anything is visited.
    pub(super) fn give_up(mut self, why: String) -> Result<Conclusion> {
        self.unsound = Some(why);
        self.conclude(Extent::Interrupted)
    }

    /// The result.
    pub(super) fn conclude(mut self, extent: Extent) -> Result<Conclusion> {
        let levels = (0..self.tree.levels()).map(|level| self.tree.len_of(level) as u64);
        let mut levels: Vec<_> = levels.collect();
        while levels.last() == Some(&0) {
            levels.pop();
        }
        self.counterexamples.sort_by_key(CounterexampleId::rank);
        self.agree_on_soundness()?;
        Ok(Conclusion {
            extent,
            collisions: self.collisions()?,
            bytes: self.bytes(),
            bytes_on_disk: self.bytes_on_disk(),
            load: self.table.load(),
            unexpanded: self.unexpanded(extent),
            counterexamples: self.counterexamples,
            levels,
            counts: self.counts,
            unsound: self.unsound,
        })
    }

    /// States that were visited and not expanded.
    fn unexpanded(&self, extent: Extent) -> u64 {
        let states = self.tree.len_of(self.level);
        let left = match extent {
            Extent::Exhausted => 0,
            Extent::Depth => states,
            Extent::AtViolation | Extent::States | Extent::Memory | Extent::Interrupted => {
                states - self.expanded + self.tree.len_of(self.level + 1)
            }
        };
        left as u64
    }
}

/// The result of an exploration without its model; see [`Explored`](crate::explore::Explored).
pub(super) struct Conclusion {
    pub(super) extent: Extent,
    pub(super) counterexamples: Vec<CounterexampleId>,
    pub(super) levels: Vec<u64>,
    pub(super) unexpanded: u64,
    pub(super) counts: Counts,
    pub(super) unsound: Option<String>,
    pub(super) collisions: Collisions,
    pub(super) bytes: usize,
    pub(super) bytes_on_disk: u64,
    pub(super) load: f64,
}

#[cfg(test)]
mod tests;

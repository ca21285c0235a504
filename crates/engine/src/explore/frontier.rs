//! Level-synchronous breadth-first search.
//!
//! A level is the list of the paths to its states. It is expanded in rounds, and a round in pieces that workers and
//! their threads share:
//!
//! 1. A thread rebuilds the states of a piece from their paths, and computes the fingerprints of their successors.
//! 2. The owners of these fingerprints insert them in the order of parents and operations, and answer which are new.
//! 3. The thread adds the new states to the next level.
//!
//! The next round is expanded during the last two steps. The same path to each state is kept on any number of workers
//! and threads, so the counterexample is always the same shortest one.

mod audit;
mod changed;
mod conclusion;
mod grow;
mod initial;
mod local_paths;
mod rebuild;
mod restore;
mod round;
mod sample;

use crate::explore::counts::Counts;
use crate::explore::erased::{CounterexampleId, Plan};
use crate::explore::error::Result;
use crate::explore::expand::{Expanded, Hit, first};
use crate::explore::expander::Task;
use crate::explore::explored::{Extent, Progress};
use crate::explore::paths::Position;
use crate::explore::tree::Tree;
use crate::explore::visited::Visited;
use crate::explore::worker_group::WorkerGroup;
use crate::run::NO_PANIC;
use grow::Successors;
use highwater_base::stop;
use local_paths::LocalPaths;
use rebuild::Anchor;
use round::Outcome;
use std::sync::Arc;

/// Number of pieces in the smallest round. Every round is a multiple of it, and an exploration stops only at such
/// multiples, so that its result does not depend on the number of threads.
const PIECES: usize = 16;

/// Number of pieces in a round that keeps this number of threads busy. Several workers have longer rounds, because
/// each round costs messages between all of them.
const fn pieces_for(threads: usize, workers: usize) -> usize {
    (threads * if workers > 1 { 16 } else { 8 }).next_multiple_of(PIECES)
}

/// Number of states that a thread expands at a time: more in a large level, because neighbours share successors; fewer
/// in a small one, to keep all threads busy.
fn piece_of(level: usize) -> usize {
    (level / 512).clamp(128, 1024)
}

/// An exploration in progress: the tree so far, and how far it was expanded.
pub(super) struct Frontier<'e> {
    plan: Plan<'e>,
    workers: WorkerGroup<'e>,
    /// Number of pieces in a round.
    pieces: usize,
    tree: Tree,
    local_paths: LocalPaths,
    anchor: Arc<Anchor>,
    visited: Visited,
    /// Round by round, the successors that this worker has found and that may be on disk.
    waiting: Vec<Vec<Successors>>,
    /// Number of these successors.
    waiting_here: usize,
    /// The level that is expanded, and the number of its states that are done.
    level: usize,
    expanded: usize,
    /// The first violation of each property in this level: by a state, and by an operation.
    of_states: Vec<Hit>,
    of_operations: Vec<Hit>,
    /// States in the tree.
    distinct: u64,
    counts: Counts,
    counterexamples: Vec<CounterexampleId>,
    /// The positions of the counterexamples.
    places: Vec<Position>,
    /// The reason why no result can be trusted, if there is one. It is the same for all workers.
    unsound: Option<String>,
}

impl Frontier<'_> {
    /// Expands the last level. Returns the extent of the exploration if it ends with this level.
    fn expand_level(
        &mut self,
        proceed: &dyn Fn() -> bool,
        on_progress: &mut dyn FnMut(Progress),
    ) -> Result<Option<Extent>> {
        self.level = self.tree.levels() - 1;
        let limits = self.plan.limits;
        let expands = self.level < limits.depth_max;
        // Listing the operations of a state may panic, even if it is not expanded.
        let are_checked = !self.plan.second_phase && !self.plan.selection.contains(NO_PANIC);
        if !expands && are_checked && self.of_states.is_empty() {
            // States were checked when they were reached.
            return Ok(Some(Extent::Depth));
        }
        self.tree.begin();
        self.expanded = 0;
        let task = if expands { Task::Expand } else { Task::Check };
        let distinct_before = self.distinct;
        let stopped = self.expand_rounds(task, proceed, on_progress)?;
        // After a stop, findings are kept, but a shorter counterexample may exist.
        self.finish_level()?;
        self.assert_none_is_lost(self.distinct - distinct_before);
        if stopped.is_some() {
            return Ok(stopped);
        }
        assert_eq!(self.expanded, self.tree.len_of(self.level), "the whole level is expanded");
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
        self.move_anchor(self.level + 1)?;
        Ok(None)
    }

    /// Does `task` for all states of the level. Returns the extent of the exploration if it stops on the way.
    fn expand_rounds(
        &mut self,
        task: Task,
        proceed: &dyn Fn() -> bool,
        on_progress: &mut dyn FnMut(Progress),
    ) -> Result<Option<Extent>> {
        let level = self.level;
        let number = self.tree.len_of(self.level);
        let piece = piece_of(number);
        let least = piece * PIECES;
        let mut length = piece * self.pieces;
        let mut ahead: Option<Vec<Expanded>> = None;
        let is_shared = self.workers.size > 1;
        while self.expanded < number {
            // A short rest of a level is not worth the messages of another round.
            let longest = if is_shared && length > least { length + length / 4 } else { length };
            let from = |start: usize| {
                start..if number - start <= longest { number } else { start + length }
            };
            let round = from(self.expanded);
            let pieces = match ahead.take() {
                Some(pieces) => pieces,
                None => self.job(level, round.clone(), piece, task)?.run(true),
            };
            let next = self.job(level, from(round.end), piece, task)?;
            let pieces_ahead = ahead.insert(Vec::new());
            let outcome = rayon::in_place_scope(|scope| {
                if !next.is_empty() {
                    let expand = stop::for_another_thread(move || next.run(true));
                    scope.spawn(move |_| *pieces_ahead = expand());
                }
                self.finish_round(pieces, round.len(), least, proceed)
            });
            match outcome? {
                Outcome::Done => {}
                Outcome::Stopped(extent) => return Ok(Some(extent)),
                Outcome::TooLong => {
                    length = least;
                    ahead = None;
                    continue;
                }
            }
            self.expanded = round.end;
            self.local_paths.forget(round.end);
            on_progress(self.progress());
            if round.end < number && self.has_more_than(self.plan.limits.states_max)? {
                return Ok(Some(Extent::States));
            }
        }
        Ok(None)
    }

    /// Ends a level, complete or not: adds the waiting states to the tree, and records the violations.
    fn finish_level(&mut self) -> Result<()> {
        self.settle()?;
        self.tree.finish()?;
        self.local_paths.advance();
        self.note_violations()
    }

    /// Asserts that the `new` states of a finished level are in the tree. A state that is only in the table would count
    /// as visited, and never be expanded.
    fn assert_none_is_lost(&self, new: u64) {
        assert!(self.visited.is_settled(), "no state waits for the disk after its level");
        assert_eq!(self.tree.len_of(self.level + 1) as u64, new, "each new state is in the tree");
        // A nondeterministic model rebuilds states that were never reached. After a spill, the table is only a part.
        if self.unsound.is_none() && !self.visited.is_spilled() {
            let stored = self.visited.table.len() as u64;
            assert!(stored <= self.distinct, "each fingerprint belongs to a state in the tree");
        }
    }

    /// Keeps the first violation of each property. A violation by a state of this level takes precedence over a
    /// violation by an operation, because the operation leads to the next level.
    fn note_violations(&mut self) -> Result<()> {
        let [of_states, of_operations] =
            [&mut self.of_states, &mut self.of_operations].map(std::mem::take);
        let mut known: Vec<_> = self.counterexamples.iter().map(|one| one.property).collect();
        let hits: Vec<_> = if self.plan.keep_going {
            of_states.iter().chain(&of_operations).collect()
        } else {
            first(&of_states).or_else(|| first(&of_operations)).into_iter().collect()
        };
        for hit in hits {
            if known.contains(&hit.property) {
                continue;
            }
            known.push(hit.property);
            let place = Position { level: self.level, state: hit.state, choice: hit.choice };
            let confirmed = self.plan.erased.confirm(&self.path_to(place)?, hit);
            match (self.workers.first_of_all(confirmed.as_ref().err().cloned())?, confirmed) {
                (None, Ok(counterexample)) => {
                    self.counterexamples.push(counterexample);
                    self.places.push(place);
                }
                (why, _) => self.unsound = self.unsound.take().or(why),
            }
        }
        let is_violated = !of_states.is_empty() || !of_operations.is_empty();
        let is_reported = !self.counterexamples.is_empty() || self.unsound.is_some();
        assert!(is_reported || !is_violated, "a violation rules out a clean verdict");
        Ok(())
    }

    fn progress(&self) -> Progress {
        Progress {
            level: self.level,
            frontier: self.tree.len_of(self.level),
            expanded: self.expanded,
            distinct: self.distinct,
            generated: self.counts.generated,
            load: self.visited.table.load(),
            bytes: self.bytes_with(None),
            bytes_on_disk: self.bytes_on_disk(),
        }
    }
}

#[cfg(test)]
mod tests;

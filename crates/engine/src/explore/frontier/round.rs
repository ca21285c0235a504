//! The end of a round: all workers learn what the others have found, and make the same decisions.

use crate::explore::counts::Counts;
use crate::explore::error::Result;
use crate::explore::expand::{Expanded, Hit, first, note};
use crate::explore::explored::Extent;
use crate::explore::frontier::Frontier;
use crate::explore::paths::Choice;
use crate::run::{NO_PANIC, Phase};
use serde::{Deserialize, Serialize};

/// What became of a round.
pub(super) enum Outcome {
    Done,
    Stopped(Extent),
    /// It was dropped, because the limit on states might be reached within it.
    TooLong,
}

/// A violation: its state, operation and phase, and the number of its property.
type WireHit = (usize, Option<Choice>, String, usize);

/// The result of a worker's share of a round, without the successors.
#[derive(Serialize, Deserialize)]
struct Summary {
    proceeds: bool,
    /// Number of successors.
    reached: u64,
    /// Whether the worker could store as many successors as it has reached.
    has_room: bool,
    /// Number of earlier successors that may be on disk.
    waiting: u64,
    /// Violations by states, and by operations.
    hits: [Vec<WireHit>; 2],
    counts: Counts,
    unsound: Option<String>,
}

impl Frontier<'_> {
    /// Takes in this worker's `pieces` of a round with this number of `states`. The smallest round has `least` states.
    pub(super) fn finish_round(
        &mut self,
        mut pieces: Vec<Expanded>,
        states: usize,
        least: usize,
        proceed: &dyn Fn() -> bool,
    ) -> Result<Outcome> {
        let (own, own_hits) = self.summary(&mut pieces, proceed);
        let all = self.workers.all_gather(own)?;
        let sum = |of: fn(&Summary) -> u64| all.iter().map(of).sum::<u64>();
        let mut reached = sum(|one| one.reached);
        if all.iter().any(|one| !one.proceeds) {
            return Ok(Outcome::Stopped(Extent::Interrupted));
        }
        let most = self.distinct + sum(|one| one.waiting) + reached;
        if states > least && most > self.plan.limits.states_max {
            return Ok(Outcome::TooLong);
        }
        // Workers store equal parts, and the busiest has reached at least its part. That nearly always saves a vote.
        let has_room = all.iter().all(|one| one.has_room);
        self.add_up(all, &own_hits);
        if self.unsound.is_some() {
            return Ok(Outcome::Stopped(Extent::AtViolation));
        }
        // A violation ends the exploration after this level, so successors of later states are dropped.
        if !self.plan.keep_going
            && let Some(hit) = first(&self.of_operations)
        {
            let from = hit.state / least * least;
            for piece in pieces.iter_mut().filter(|piece| piece.paths.states.start >= from) {
                piece.drop_successors();
            }
            let own: u64 = pieces.iter().map(|piece| piece.steps.len() as u64).sum();
            reached = self.workers.all_gather(own)?.into_iter().sum();
        }
        if !has_room && !self.reserve((reached as usize).div_ceil(self.workers.size))? {
            return Ok(Outcome::Stopped(Extent::Memory));
        }
        self.take(pieces)?;
        Ok(Outcome::Done)
    }

    /// The summary of this worker's pieces, and their violations in full.
    fn summary(
        &self,
        pieces: &mut [Expanded],
        proceed: &dyn Fn() -> bool,
    ) -> (Summary, [Vec<Hit>; 2]) {
        let mut hits = [Vec::new(), Vec::new()];
        let mut counts = self.plan.erased.no_counts();
        let mut unsound = None;
        for piece in &mut *pieces {
            note(&mut hits[0], piece.of_states.drain(..));
            note(&mut hits[1], piece.of_operations.drain(..));
            counts.add(&piece.counts);
            unsound = unsound.or(piece.unsound.take());
        }
        let in_short =
            |hit: &Hit| (hit.state, hit.choice, hit.phase.name().to_owned(), hit.property.index());
        let reached: usize = pieces.iter().map(|piece| piece.steps.len()).sum();
        let summary = Summary {
            // If a piece was ended early, successors are missing.
            proceeds: pieces.iter().all(|piece| piece.is_complete) && proceed(),
            reached: reached as u64,
            has_room: self.has_room(reached),
            waiting: self.waiting_here as u64,
            hits: hits.each_ref().map(|hits| hits.iter().map(in_short).collect()),
            counts,
            unsound,
        };
        (summary, hits)
    }

    /// Adds the summaries of all workers. `own` are the violations that this one has found.
    fn add_up(&mut self, all: Vec<Summary>, own: &[Vec<Hit>; 2]) {
        let erased = self.plan.erased;
        let hit = |(state, choice, phase, number): WireHit| {
            let phase = Phase::from_name(&phase).unwrap_or(Phase::Operations);
            let property = erased.properties().into_iter().find(|one| one.index() == number);
            Hit { state, choice, phase, property: property.unwrap_or(NO_PANIC), violation: None }
        };
        self.unsound =
            self.unsound.take().or_else(|| all.iter().find_map(|one| one.unsound.clone()));
        for (worker, summary) in all.into_iter().enumerate() {
            let [of_states, of_operations] = if worker == self.workers.index {
                own.clone()
            } else {
                summary.hits.map(|hits| hits.into_iter().map(hit).collect())
            };
            note(&mut self.of_states, of_states);
            note(&mut self.of_operations, of_operations);
            self.counts.add(&summary.counts);
        }
    }
}

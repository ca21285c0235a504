//! Reports the violations of a search that a step has ended, because that step does not end.

use super::findings::Findings;
use super::run::SearchRun;
use crate::lab::output::error;
use crate::lab::{Exit, Failed};
use highwater_base::parallel::lock;
use highwater_engine::model::Checked;
use highwater_engine::search::shrink::{Shrinker, Target};
use highwater_engine::search::{Candidate, Ended, Groups, Results, Shrunk, Tally};
use highwater_engine::watch::Unfinished;
use std::sync::Mutex;
use std::time::{Duration, Instant};

/// What a search shows to other threads.
pub(super) struct PartialResults {
    pub(super) started: Instant,
    /// The results of its complete rounds.
    results: Mutex<Results>,
}

impl PartialResults {
    pub(super) fn new<M: Checked>(started: Instant, first: u64) -> Self {
        let (tally, groups) = (Tally::new::<M>(), Groups::default());
        let results = Results { range: first..first, tally, groups, ended: Ended::Complete };
        Self { started, results: Mutex::new(results) }
    }

    pub(super) fn set(&self, results: &Results) {
        lock(&self.results).clone_from(results);
    }
}

impl<M: Checked> SearchRun<'_, M> {
    /// Concludes with the violations that were seen, also in the run that leads to `step`.
    pub(super) fn rescue(
        &self,
        partial: &PartialResults,
        step: &Unfinished,
        may_run: bool,
    ) -> Result<Exit, Failed> {
        let mut results = lock(&partial.results).clone();
        let is_new =
            |groups: &Groups, failure| groups.iter().all(|(it, _)| it != Target::of(failure));
        self.sighted.add_to(&mut results.groups);
        if !may_run {
            for (target, group) in results.groups.iter() {
                let (name, sequence) = (target.property.name(), group.first_sequence);
                error(&format!(
                    "{name} is violated in sequence {sequence} of seed {}",
                    self.search.seed
                ));
            }
            return Ok(if results.groups.is_empty() { Exit::Undecided } else { Exit::Violated });
        }
        let mut found = Findings::new(self);
        if step.sequence.is_none() {
            // Shrinking has led to the step, and would do so again.
            found.limit = Some(Duration::ZERO);
        }
        // The sequence of the step cannot be drawn again, so its violations are shrunk here.
        let before = step.sequence.zip(step.violations(&self.model, self.selection));
        if let Some((sequence, (scenario, failures))) = &before {
            for failure in failures {
                let (target, operation) = (Target::of(failure), failure.operation);
                let mut shrinker = Shrinker::new(target, found.is_in_time());
                if is_new(&results.groups, failure)
                    && let Some(case) = shrinker.shrink(scenario)
                {
                    let candidate = Candidate { operation, sequence: *sequence };
                    results.groups.count(*sequence, std::slice::from_ref(failure));
                    found.shrunk.push(Shrunk { target, candidate, case, runs: shrinker.runs() });
                }
            }
        }
        if results.groups.is_empty() {
            return Ok(Exit::Undecided);
        }
        error("the search ends here; its counts leave out the round of that step");
        results.ended = Ended::Stopped;
        self.conclude(&results, partial.started.elapsed(), found)
    }
}

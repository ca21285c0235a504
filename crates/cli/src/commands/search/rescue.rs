//! Reports the violations of a search that a step has ended, because it does not end or its program fails.

use super::findings::Findings;
use super::run::SearchRun;
use crate::lab::output::error;
use crate::lab::{Exit, Failed};
use highwater_base::parallel::lock;
use highwater_base::stop;
use highwater_engine::model::Checked;
use highwater_engine::search::shrink::{Shrinker, Target};
use highwater_engine::search::{Candidate, Ended, Groups, Results, Shrunk, Tally};
use highwater_engine::watch::Unfinished;
use indicatif::ProgressBar;
use std::sync::Mutex;
use std::time::{Duration, Instant};

/// What a search shows to other threads.
pub(super) struct PartialResults {
    pub(super) started: Instant,
    /// The results of its complete rounds.
    results: Mutex<Results>,
}

impl PartialResults {
    pub(super) fn new(started: Instant, first: u64) -> Self {
        let (tally, groups) = (Tally::default(), Groups::default());
        let results = Results { range: first..first, tally, groups, ended: Ended::Complete };
        Self { started, results: Mutex::new(results) }
    }

    pub(super) fn set(&self, results: &Results) {
        lock(&self.results).clone_from(results);
    }
}

impl<M: Checked> SearchRun<'_, M> {
    /// The results of the complete rounds, with all violations that were seen.
    pub(super) fn results_so_far(&self, partial: &PartialResults) -> Results {
        let mut results = lock(&partial.results).clone();
        self.sighted.add_to(&mut results.groups);
        results
    }

    /// Concludes with the violations that were seen, also in the run that leads to `step`.
    pub(super) fn rescue(
        &self,
        partial: &PartialResults,
        step: Option<&Unfinished>,
        may_run: bool,
    ) -> Result<Exit, Failed> {
        let results = self.results_so_far(partial);
        if may_run
            && let Some(ended) =
                stop::fallible(|| self.conclude_early(results.clone(), partial, step))
        {
            return ended;
        }
        let seed = self.search.seed;
        for (target, group) in results.groups.iter() {
            let name = target.property.name();
            error(&format!(
                "{name} is violated in sequence {} of seed {seed}",
                group.first_sequence
            ));
        }
        Ok(if results.groups.is_empty() { without_violation(step) } else { Exit::Violated })
    }

    fn conclude_early(
        &self,
        mut results: Results,
        partial: &PartialResults,
        step: Option<&Unfinished>,
    ) -> Result<Exit, Failed> {
        self.sighted.save(&**self.source, &ProgressBar::hidden());
        let is_new =
            |groups: &Groups, failure| groups.iter().all(|(it, _)| it != Target::of(failure));
        let mut found = Findings::new(self);
        if step.is_none_or(|it| it.sequence.is_none()) {
            // Shrinking has led to the step, and would do so again.
            found.limit = Some(Duration::ZERO);
        }
        // A sequence that has blocked while it was drawn was never checked, and cannot be drawn again.
        let before =
            step.and_then(|it| it.sequence.zip(it.violations(&self.model, self.selection)));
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
            return Ok(without_violation(step));
        }
        error("the search ends here; its counts leave out the round of that step");
        results.ended = Ended::Stopped;
        self.conclude(&results, partial.started.elapsed(), found)
    }
}

/// A step that has not ended may only be slow, but a failure is the fault of the program.
fn without_violation(step: Option<&Unfinished>) -> Exit {
    match step {
        Some(_) if stop::is_requested() => Exit::Interrupted,
        Some(_) => Exit::Undecided,
        None => Exit::BadInput,
    }
}

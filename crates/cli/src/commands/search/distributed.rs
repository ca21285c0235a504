//! Searches as one of several workers.

use super::findings::Findings;
use super::progress;
use super::rescue::PartialResults;
use super::run::SearchRun;
use crate::lab::output::error;
use crate::lab::workers::connect::share_threads;
use crate::lab::{Exit, Failed, interrupt};
use highwater_base::stop;
use highwater_engine::model::Checked;
use highwater_engine::result::CheckResult;
use highwater_engine::search::{Campaign, Ended, Results, Source, Stop};
use highwater_engine::team::{
    Different, Lost, Workers, hear_all, run_on, who_differs, who_has_changed,
};
use highwater_types::Selection;
use serde_json::json;
use std::collections::BTreeSet;
use std::ops::Range;
use std::sync::Arc;
use xxhash_rust::xxh3::xxh3_64;

/// Number of sequences that workers of different builds compare, to detect different models.
const SEQUENCES_COMPARED: u64 = 256;

/// Why there are no results.
enum WorkerError {
    Different(Different),
    Lost(Lost),
}

impl From<Lost> for WorkerError {
    fn from(lost: Lost) -> Self {
        Self::Lost(lost)
    }
}

/// A digest of the first results. Another build may have a different model under the same name.
fn first_results<M: Checked, S: Source<M>>(
    source: &S,
    seed: u64,
    range: &Range<u64>,
    selection: Selection,
) -> String {
    let range = range.start..range.end.min(range.start + SEQUENCES_COMPARED);
    let stop = Stop::AtEnd;
    let campaign = Campaign { source, seed, range, selection, stop, check_determinism: false };
    let Results { tally, groups, .. } = campaign.run::<M>(|| true, |_| ());
    let found = groups.iter().map(|(target, group)| {
        (target.property.name(), target.kind, group.count, group.first_sequence)
    });
    let summary = json!([
        [tally.operations, tally.halted],
        tally.tested.as_slice(),
        tally.branches.as_slice(),
        tally.counted,
        found.collect::<Vec<_>>(),
    ]);
    format!("{:016x}", xxh3_64(summary.to_string().as_bytes()))
}

impl<M: Checked> SearchRun<'_, M> {
    /// Searches as one of several workers. Process 0 concludes, or, if a process is lost, every other one.
    pub(super) fn run_distributed<S: Source<M>>(
        &self,
        campaign: &Campaign<'_, S>,
        workers: Workers,
        partial: &Arc<PartialResults>,
        pool: &rayon::ThreadPool,
    ) -> Result<Exit, Failed> {
        share_threads(self.search.threads)?;
        let results = match self.search_together(campaign, workers, Arc::clone(partial)) {
            Ok(results) if self.search.team.is_first() => results,
            Ok(results) => {
                // Process 0 has saved a run of each violation.
                self.sighted.remove();
                eprintln!("done: process 0 prints the result");
                let result = self.result(&results, Vec::new(), partial.started.elapsed());
                let result =
                    CheckResult { findings: results.groups.len(), ..result.check_result() };
                return Ok(result.verdict().into());
            }
            Err(WorkerError::Different(different)) => return Err(different.into()),
            Err(WorkerError::Lost(lost)) => {
                let results = self.results_so_far(partial);
                if results.groups.is_empty() {
                    let why = format!("{lost}. There is no verdict; start again");
                    return Err(Failed(why, Exit::Undecided));
                }
                error(&format!("{lost}. The search ends here, with the violations so far"));
                Results { ended: Ended::Stopped, ..results }
            }
        };
        pool.install(|| self.conclude(&results, partial.started.elapsed(), Findings::new(self)))
    }

    /// All workers get the same results. Each saves the violations that it sees, and process 0 those of the others too.
    fn search_together<S: Source<M>>(
        &self,
        campaign: &Campaign<'_, S>,
        workers: Workers,
        partial: Arc<PartialResults>,
    ) -> Result<Results, WorkerError> {
        let (source, sighted) = (Arc::clone(&self.source), Arc::clone(&self.sighted));
        let (started, duration) = (partial.started, self.search.duration);
        let is_first = self.search.team.is_first();
        let Campaign { seed, ref range, selection, stop, check_determinism, .. } = *campaign;
        let range = range.clone();
        let properties = self.model.properties();
        let work = json!({
            "model": self.model.name(),
            "rules": self.model.title(),
            "seed": seed,
            "options": self.options(),
            "checks_determinism": check_determinism,
        });
        let results = run_on(workers, move |team| {
            if let Some(different) = who_differs(team, &work)? {
                return Err(WorkerError::Different(different));
            }
            let (source, range) = (&*source, range.clone());
            let results = || first_results::<M, _>(source, seed, &range, selection);
            if let Some(different) = who_has_changed(team, results)? {
                return Err(WorkerError::Different(different));
            }
            let campaign = Campaign { source, seed, range, selection, stop, check_determinism };
            let bar = progress::of_search(campaign.range.end - campaign.range.start, duration);
            let is_in_time = || duration.is_none_or(|limit| started.elapsed() < limit);
            let save = || sighted.save(&**source, &bar);
            let proceed = || {
                save();
                !interrupt::is_requested() && is_in_time()
            };
            let mut repeated = BTreeSet::new();
            let on_round = |results: &Results| {
                // Other workers send only the numbers of their violating sequences.
                for (_, group) in results.groups.iter().filter(|_| is_first) {
                    if repeated.insert(group.candidates[0].sequence) {
                        sighted.sightings.repeat::<M, _>(&campaign, group.candidates[0].sequence);
                    }
                }
                save();
                partial.set(results);
                progress::show(&bar, results, started);
            };
            let results = stop::within(duration, || {
                sighted.sightings.run_together::<M, _>(
                    &campaign,
                    team,
                    &properties,
                    proceed,
                    on_round,
                )
            });
            save();
            bar.finish_and_clear();
            let mut results = results?;
            if results.ended == Ended::Interrupted || results.groups.is_empty() {
                sighted.add_to(&mut results.groups);
            }
            // No process removes its files before process 0 has its own.
            hear_all(team, &())?;
            Ok(results)
        })?;
        let first = results.into_iter().next();
        Ok(first.unwrap_or_else(|| unreachable!("at least one worker returned a result")))
    }
}

//! Searches as one of several workers.

use super::progress;
use super::run::SearchRun;
use crate::lab::workers::connect::share_threads;
use crate::lab::{Exit, Failed, interrupt};
use highwater_base::stop;
use highwater_engine::model::Checked;
use highwater_engine::search::{Campaign, Results, Source, Stop};
use highwater_engine::team::{Different, Lost, Workers, run_on, who_differs, who_has_changed};
use highwater_types::Selection;
use serde_json::json;
use std::ops::Range;
use std::sync::Arc;
use std::time::Instant;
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

impl From<WorkerError> for Failed {
    fn from(trouble: WorkerError) -> Self {
        match trouble {
            WorkerError::Different(different) => Self::from(different.to_string()),
            WorkerError::Lost(lost) => {
                Self(format!("{lost}. There is no verdict; start again"), Exit::Undecided)
            }
        }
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
    /// Searches as one of several workers. All workers get the same results.
    pub(super) fn search_distributed<S: Source<M>>(
        &self,
        campaign: &Campaign<'_, S>,
        workers: Workers,
        started: Instant,
    ) -> Result<Results, Failed> {
        share_threads(self.search.threads)?;
        let (source, duration) = (Arc::clone(&self.source), self.search.duration);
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
        let sightings = self.sighted.sightings.clone();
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
            let results = stop::within(duration, || {
                sightings.run_together::<M, _>(
                    &campaign,
                    team,
                    &properties,
                    || !interrupt::is_requested() && is_in_time(),
                    |results| progress::show(&bar, results, started),
                )
            });
            bar.finish_and_clear();
            Ok(results?)
        })?;
        let first = results.into_iter().next();
        let results =
            first.unwrap_or_else(|| unreachable!("at least one worker returned a result"));
        // Other workers send only the numbers of their violating sequences.
        for (_, group) in results.groups.iter().filter(|_| self.search.team.is_first()) {
            let sequence = group.candidates[0].sequence;
            let again = Campaign { range: sequence..sequence + 1, ..*campaign };
            self.sighted.sightings.run::<M, _>(&again, || true, |_| ());
            self.sighted.save(self.search, campaign.source, &indicatif::ProgressBar::hidden());
        }
        Ok(results)
    }
}

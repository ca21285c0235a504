//! Runs the sequences of a search, here or on several workers, and then concludes.

use super::findings::Findings;
use super::progress;
use super::rescue::PartialResults;
use super::run::SearchRun;
use crate::lab::deadline::print_deadline;
use crate::lab::options::{require_writable, thread_pool};
use crate::lab::{Exit, Failed, Pages, interrupt};
use highwater_base::stop;
use highwater_engine::model::Checked;
use highwater_engine::search::{Campaign, Ended, Results, Source};
use highwater_engine::watch;
use std::sync::{Arc, OnceLock};
use std::time::Instant;

impl<M: Checked> SearchRun<'_, M> {
    pub(super) fn run(&self) -> Result<Exit, Failed> {
        let Self { search, source, selection, .. } = self;
        let range = search.range(&self.model)?;
        require_writable(&search.out)?;
        Pages::require_folder(search.html.as_deref(), "search.html")?;
        interrupt::listen()?;
        let pool = thread_pool(search.threads)?;
        let workers = search.team.workers(None)?;
        let campaign = Campaign {
            source: &**source,
            seed: search.seed,
            range,
            selection: *selection,
            stop: search.stop(),
            check_determinism: search.check_determinism,
        };
        let started = Instant::now();
        print_deadline(search.duration);
        watch::trail_all_runs(true);
        let partial = Arc::new(PartialResults::new(started, campaign.range.start));
        let whole = || match workers {
            None => pool.install(|| {
                let mut found = Findings::new(self);
                let ended = stop::fallible(|| {
                    let results = self.search(&campaign, &partial, &mut found)?;
                    self.conclude(&results, started.elapsed(), found)
                });
                ended.unwrap_or_else(|| self.rescue(&partial, None, true))
            }),
            #[cfg(feature = "cluster")]
            Some(workers) => self.run_distributed(&campaign, workers, &partial, &pool),
        };
        let ended = watch::rescuing(whole, &|step, may_run| {
            Exit::code_of(self.rescue(&partial, Some(step), may_run))
        });
        if let Err(Failed(_, Exit::Nondeterministic)) = ended {
            // They would not replay.
            self.sighted.remove();
        }
        ended
    }

    fn search<S: Source<M>>(
        &self,
        campaign: &Campaign<'_, S>,
        partial: &PartialResults,
        found: &mut Findings<'_, M>,
    ) -> Result<Results, Failed> {
        let (number, started) = (campaign.range.end - campaign.range.start, partial.started);
        let progress = progress::of_search(number, self.search.duration);
        let failed = OnceLock::new();
        let save = || self.sighted.save(campaign.source, &progress);
        let proceed = || {
            save();
            let has_failed = failed.get().is_some() || stop::failure().is_some();
            !interrupt::is_requested() && !stop::is_over() && !has_failed
        };
        let on_round = |results: &Results| {
            save();
            partial.set(results);
            progress::show(&progress, results, started);
            if let Err(why) = stop::exempt(|| found.print_new(results, &progress)) {
                let _ = failed.set(why);
            }
        };
        let search = || self.sighted.sightings.run::<M, _>(campaign, proceed, on_round);
        let mut results = stop::within(self.search.duration, search);
        if results.ended == Ended::Interrupted {
            self.sighted.add_to(&mut results.groups);
        }
        progress.finish_and_clear();
        failed.into_inner().map_or(Ok(results), Err)
    }
}

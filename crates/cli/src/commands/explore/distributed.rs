//! Explores with several workers.

use super::Explore;
use super::progress::Bar;
use crate::lab::workers::connect::share_threads;
use crate::lab::{Failed, interrupt};
use highwater_engine::explore::{Exploration, Explored};
use highwater_engine::model::Checked;
use highwater_engine::team::{Workers, run_on};
use std::time::Instant;

impl Explore {
    /// Runs the workers of this process. All workers of the team get the same result.
    pub(super) fn explore_distributed<M: Checked>(
        &self,
        exploration: &Exploration<'_, M>,
        workers: Workers,
        started: Instant,
    ) -> Result<Explored<M>, Failed> {
        share_threads(self.threads)?;
        // The model must outlive this call: if one worker is lost, the threads of the others run until the program
        // ends.
        let model = Box::leak(Box::new(exploration.model.clone()));
        let mut exploration = exploration.clone().of_model(model);
        let here = workers.here();
        exploration.limits.memory_max /= here;
        let duration = self.duration;
        let folders: Vec<_> = (0..here).map(|number| self.checkpoint_of(number)).collect();
        let explored = run_on(workers, move |team| {
            let number = team.index() % here;
            let mut progress =
                (number == 0).then(|| Bar::new(started, exploration.fingerprint_bits));
            let is_in_time = || duration.is_none_or(|limit| started.elapsed() < limit);
            let go_on = || !interrupt::is_requested() && is_in_time();
            let explored =
                exploration.run_together(team, folders[number].as_ref(), go_on, |done| {
                    if let Some(bar) = &mut progress {
                        bar.show(done);
                    }
                });
            if let Some(bar) = progress {
                bar.finish();
            }
            explored
        });
        let first = explored.map_err(|trouble| self.failed(&trouble))?.into_iter().next();
        Ok(first.unwrap_or_else(|| unreachable!("at least one worker returned a result")))
    }
}

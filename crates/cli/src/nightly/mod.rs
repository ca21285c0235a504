//! The nightly run: all checks within a time budget.
//!
//! The CI workflow only checks out, caches and calls `nightly`. Everything else is here, to run and test it on any
//! machine.
//!
//! Each stage has a file, and writes to the `journal`, through `shrinking` and `saving`. The journal holds the data of
//! `plan`, `saved`, `backlog` and `sighted`, which know nothing of it.

mod ablation;
mod backlog;
mod budget;
mod cargo_fuzz;
mod corpora;
mod github;
mod issues;
mod journal;
mod plan;
mod proof;
mod regression_tests;
mod saved;
mod saving;
mod searches;
mod shrinking;
mod sighted;
mod targets;

pub(crate) use budget::quarter_of;
pub(crate) use issues::update_issues;
pub(crate) use journal::Journal;
pub(crate) use plan::{FuzzPlan, NightlyError, Plan, Replayed};

use crate::report::{Ending, NightlyFinding, Stage};
use highwater_base::stop;
use highwater_engine::model::Checked;
use highwater_engine::run::Scenario;
use highwater_engine::test_scope::Method;
use highwater_engine::watch::Unfinished;
use saved::FailingRun;
use std::time::{Duration, Instant};

impl<M: Checked> Journal<'_, M> {
    /// Runs all stages on the current rayon pool. A file that cannot be read or written makes the result incomplete.
    ///
    /// # Errors
    /// If a folder of the corpus cannot be read.
    pub(crate) fn run(&self, on_stage: &mut dyn FnMut(&str)) -> Result<(), NightlyError> {
        on_stage("corpus");
        corpora::run(self)?;
        let mut reserved = Duration::ZERO;
        if let Some(suite) = &self.plan.regression_tests {
            let (time, started) = (searches::time_of(self.plan) / 4, Instant::now());
            on_stage(Stage::REGRESSION_TESTS);
            self.stage(Stage::REGRESSION_TESTS, || regression_tests::run(self, suite, time));
            reserved = started.elapsed().min(time);
        }
        let for_proof = proof::share(self);
        searches::run(self, reserved + for_proof.unwrap_or_default(), on_stage);
        // A search that was cut off has not saved its last violations.
        let cut_off = self.state().search.clone();
        if let Some(search) = cut_off {
            self.save_sighted(&search);
        }
        if let Some(time) = for_proof {
            on_stage(proof::STAGE);
            self.stage(proof::STAGE, || proof::run(self, time));
        }
        on_stage("ablation");
        self.stage("ablation", || ablation::run(self));
        targets::run(self, on_stage);
        if !self.state().saved.is_empty() {
            on_stage("causes");
            self.stage("causes", || searches::hidden(self, "causes"));
            on_stage("shrinking");
            self.stage("shrinking", || self.finish_shrinking());
        } else if stop::failure().is_none() && !stop::is_requested() {
            // A program may have exceeded a limit in a step of no counted run.
            let scope = self.widest().test_scope(Method::Search);
            self.state().scope = scope;
        }
        Ok(())
    }

    /// Notes a step that has not ended, and so ends the nightly run.
    pub(crate) fn abandon(&self, step: &Unfinished, run: Option<&Scenario<M>>) {
        let (name, started) = self.state().running.clone();
        let (did, seconds) = (
            "a step has not ended, so the nightly run ends here, without the counts of this stage"
                .into(),
            started.elapsed().as_secs_f64(),
        );
        let ending = if stop::is_requested() { Ending::Interrupted } else { Ending::NotRun };
        self.state().stages.push(Stage { seconds, ..Stage::new(&name, ending, did) });
        self.note(NightlyFinding::unfinished(step, run, &name));
    }

    /// After such a step: saves and shrinks what its search has seen, also in the run that leads there.
    pub(crate) fn rescue(&self, step: &Unfinished) {
        let Some(search) = self.state().search.clone() else { return };
        self.save_sighted(&search);
        if let Some((scenario, failures)) = step.violations(&search.model, search.model.usual()) {
            let found = step.sequence.map(|sequence| search.found(sequence));
            self.save_new(FailingRun::all((&scenario, &failures), found, &search.stage));
        }
        self.state().backlog.budget.share = budget::Share::All;
        self.shrink_saved(&|it| search.soonest(it));
    }
}

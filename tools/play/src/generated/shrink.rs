//! Finds the shortest scenario in which a real system fails.
//!
//! A run takes seconds, and can differ each time. So only few candidates are tried, the largest removals first. If the
//! first scenario does not always fail, each candidate is played more than once.

use super::fitted::simpler_operations;
use crate::driver::DriverError;
use crate::generated::fitted::{Fitted, Fitter};
use crate::generated::player::Player;
use crate::generated::{Campaign, Found};
use crate::report::{Played, Verdict};
use highwater_engine::model::Checked;
use highwater_engine::run::{Scenario, run};
use highwater_engine::search::shrink::{Shrinker, Target};
use highwater_registry::any::AnyModel;
use std::collections::BTreeSet;
use std::time::Instant;

/// Number of repetitions that measure how often a scenario fails.
const REPEATS: u32 = 3;

/// The search for a shorter scenario.
struct Shrinking<'h, 'p> {
    player: &'h mut Player<'p>,
    fitter: &'h Fitter<'h>,
    best: Fitted,
    played: Played,
    /// Number of runs after which a scenario without a failure counts as harmless.
    attempts: u32,
    /// Whether there is time left.
    may_shrink: &'h dyn Fn() -> bool,
    /// Scenarios without a failure.
    harmless: BTreeSet<String>,
}

impl Campaign<'_> {
    /// Repeats a failing run, and shrinks it within the time limit.
    pub(super) fn shrink(
        &self,
        player: &mut Player<'_>,
        fitter: &Fitter<'_>,
        run: u64,
        first: Fitted,
        played: Played,
    ) -> Found {
        let steps_before = first.steps();
        let fitter = &Fitter { downtime: first.downtime.clone(), ..fitter.clone() };
        let started = Instant::now();
        let may_shrink = || started.elapsed() < self.shrink_for && (self.go_on)();
        let mut repeated = (0, 0);
        while repeated.1 < REPEATS && may_shrink() {
            let what = format!("again, {} of {REPEATS}: ", repeated.1 + 1);
            let Ok(fails) = player.fails_again(&first, &what) else { break };
            repeated.0 += u32::from(fails);
            repeated.1 += 1;
        }
        let attempts = if repeated.0 == repeated.1 { 1 } else { REPEATS };
        let harmless = BTreeSet::new();
        let mut shrinking = Shrinking {
            player,
            fitter,
            best: first,
            played,
            attempts,
            may_shrink: &may_shrink,
            harmless,
        };
        // If the driver fails, the result is the best scenario so far.
        let _: Result<(), DriverError> = shrinking.go();
        let Shrinking { best, played, .. } = shrinking;
        let may_get_shorter = !may_shrink();
        Found { run, scenario: best.scenario, played, may_get_shorter, steps_before, repeated }
    }
}

impl Shrinking<'_, '_> {
    fn go(&mut self) -> Result<(), DriverError> {
        self.by_model()?;
        if self.attempts > 1 {
            // Simpler operations wait for their result, so failures depend less on timing.
            self.simplify()?;
        }
        let mut length = self.best.steps() / 2;
        while length > 0 && (self.may_shrink)() {
            let before = self.best.steps();
            self.leave_out(length)?;
            if length > 1 || self.best.steps() == before {
                length /= 2;
            }
        }
        self.simplify()
    }

    /// If the model fails too, shrinks the scenario with the model alone, which is fast. The result counts only if the
    /// system fails in it.
    fn by_model(&mut self) -> Result<(), DriverError> {
        let scenario = self.best.scenario.clone();
        let verdict = run(&scenario, scenario.model.usual());
        for failure in &verdict.failures {
            let mut shrinker = Shrinker::new(Target::of(failure), self.may_shrink).keep_names();
            if let Some(case) = shrinker.shrink(&scenario)
                && self.fails(&case.scenario)?
            {
                break;
            }
        }
        Ok(())
    }

    /// Removes groups of `length` consecutive steps without which the scenario still fails, starting at the end.
    fn leave_out(&mut self, length: usize) -> Result<(), DriverError> {
        let mut end = self.best.steps();
        while end > 0 && (self.may_shrink)() {
            let start = end.saturating_sub(length);
            let stages = self.best.plan.stages.iter().filter(|stage| !stage.actions.is_empty());
            let out: BTreeSet<_> =
                stages.skip(start).take(end - start).flat_map(|it| &it.operations).collect();
            let operations = self.best.scenario.operations.iter().zip(1..);
            let kept = operations.filter(|(_, number)| !out.contains(number));
            let kept = kept.map(|(operation, _)| operation.clone()).collect();
            self.fails(&self.best.scenario.with(kept))?;
            end = start.min(self.best.steps());
        }
        Ok(())
    }

    /// Replaces operations by simpler ones.
    fn simplify(&mut self) -> Result<(), DriverError> {
        for place in 0..self.best.scenario.operations.len() {
            // A simpler scenario may be shorter.
            let Some(operation) = self.best.scenario.operations.get(place) else { break };
            for operation in simpler_operations(&self.best.scenario.model, operation) {
                if !(self.may_shrink)() {
                    return Ok(());
                }
                let mut operations = self.best.scenario.operations.clone();
                operations[place] = operation;
                if self.fails(&self.best.scenario.with(operations))? {
                    break;
                }
            }
        }
        Ok(())
    }

    /// Whether the system fails in this shorter or simpler scenario, which then becomes the best one.
    fn fails(&mut self, scenario: &Scenario<AnyModel>) -> Result<bool, DriverError> {
        let Some(fitted) = self.fitter.fit(scenario) else { return Ok(false) };
        let digest = fitted.digest();
        if digest == self.best.digest() {
            let is_shorter = fitted.scenario.operations.len() < self.best.scenario.operations.len();
            if is_shorter {
                self.best = fitted;
            }
            return Ok(is_shorter);
        }
        if fitted.steps() > self.best.steps() || self.harmless.contains(&digest) {
            return Ok(false);
        }
        for _ in 0..self.attempts {
            if !(self.may_shrink)() {
                return Ok(false);
            }
            let steps = self.best.steps();
            let what = format!("shrinking, {steps} steps so far: ");
            let played = self.player.play(&fitted, &what)?.played;
            if played.verdict == Verdict::Violated {
                (self.best, self.played) = (fitted, played);
                return Ok(true);
            }
        }
        self.harmless.insert(digest);
        Ok(false)
    }
}

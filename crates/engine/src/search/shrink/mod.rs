//! Shrinks a failing scenario. Each pass has a file; the passes are repeated until none changes anything.
//!
//! The violation must stay the same: the same property, kind and phase. Each step makes the scenario shorter, or
//! simpler at the same length, so shrinking ends.

mod capability;
mod configuration;
mod delete;
mod merge;
mod parts;
mod rename;
mod replace;
mod reschedule;

pub use capability::Shrinking;

use crate::model::{Aftermath, Checked};
use crate::run::{Failure, Phase, Run, Scenario, careful_if_it_panics, needed_for};
use highwater_base::stop;
use highwater_types::PropertyId;
use std::fmt;

/// The violation that must remain.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Target {
    /// The property.
    pub property: PropertyId,
    /// The kind of the violation, if a property can be violated in several ways.
    pub kind: &'static str,
    /// The phase in which it occurs.
    pub phase: Phase,
}

impl Target {
    /// The violation in `failure`.
    pub fn of(failure: &Failure) -> Self {
        Self {
            property: failure.property(),
            kind: failure.violation.evidence.kind(),
            phase: failure.phase,
        }
    }
}

/// A scenario that fails.
#[derive(Clone, Debug)]
pub struct Case<M: Checked> {
    /// The scenario up to the violating operation, or all of it if the violation occurs in a later phase.
    pub scenario: Scenario<M>,
    /// Its failure.
    pub failure: Failure,
}

impl<M: Checked> Case<M> {
    fn size(&self) -> (usize, u64) {
        let Scenario { model, operations, .. } = &self.scenario;
        (operations.len(), (Shrinking::usual(model).complexity)(model, operations))
    }
}

/// Decides whether and how scenarios fail.
pub trait Judge<M: Checked> {
    /// The failure of the scenario, if it violates the property of `target`.
    fn failure(&self, scenario: &Scenario<M>, target: &Target) -> Option<Failure>;
}

/// Runs scenarios to see whether they violate a property.
#[derive(Clone, Copy, Debug)]
pub struct ByRunning;

/// Shrinks scenarios, and keeps their violation.
pub struct Shrinker<'g, J = ByRunning> {
    judge: J,
    target: Target,
    proceed: Box<dyn FnMut() -> bool + 'g>,
    keep_names: bool,
    keep_schedule: bool,
    runs: u64,
}

impl<J> fmt::Debug for Shrinker<'_, J> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Shrinker").field("target", &self.target).finish_non_exhaustive()
    }
}

impl<'g> Shrinker<'g> {
    /// A shrinker that keeps `target` violated, and continues while `proceed` returns true.
    pub fn new(target: Target, proceed: impl FnMut() -> bool + 'g) -> Self {
        Self::judged_by(ByRunning, target, proceed)
    }
}

impl<'g, J> Shrinker<'g, J> {
    /// A shrinker for anything that fails according to `judge`.
    pub fn judged_by(judge: J, target: Target, proceed: impl FnMut() -> bool + 'g) -> Self {
        Self {
            judge,
            target,
            proceed: Box::new(proceed),
            keep_names: false,
            keep_schedule: false,
            runs: 0,
        }
    }

    /// Skips the final renaming.
    #[must_use]
    pub fn keep_names(self) -> Self {
        Self { keep_names: true, ..self }
    }

    /// Skips the search for other schedules, which takes most of the time.
    #[must_use]
    pub fn keep_schedule(self, keep_schedule: bool) -> Self {
        Self { keep_schedule, ..self }
    }

    /// Number of scenarios tried so far.
    pub fn runs(&self) -> u64 {
        self.runs
    }

    /// Returns the shortest and simplest scenario that the passes find, or the best so far if `proceed` returns false.
    /// `None` if this scenario does not violate the target.
    pub fn shrink<M: Checked>(&mut self, scenario: &Scenario<M>) -> Option<Case<M>>
    where
        J: Judge<M>,
    {
        let mut case = self.try_case(scenario)?;
        if let Some(written_out) = stop::attempt(|| self.write_out(&case)).flatten() {
            self.target = Target::of(&written_out.failure);
            case = written_out;
        }
        Some(self.reduce_quickly(&case).unwrap_or_else(|| self.reduce(case)))
    }

    /// The result of all passes on [quick trials](Shrinking::has_quick_trials), if a real run confirms it.
    fn reduce_quickly<M: Checked>(&mut self, case: &Case<M>) -> Option<Case<M>>
    where
        J: Judge<M>,
    {
        let model = &case.scenario.model;
        if self.target.phase == Phase::Operations
            || !(Shrinking::usual(model).has_quick_trials)(model)
        {
            return None;
        }
        let trials = || {
            let tried = stop::attempt(|| self.try_case(&case.scenario))??;
            Some(self.reduce(tried))
        };
        let reduced = stop::tentatively(trials)??;
        stop::attempt_with_overtime(|| self.try_case(&reduced.scenario))?
    }

    /// Applies all passes.
    fn reduce<M: Checked>(&mut self, mut case: Case<M>) -> Case<M>
    where
        J: Judge<M>,
    {
        self.simplify(&mut case);
        if let Some(unfolded) = stop::attempt_with_overtime(|| self.unfold(&case)).flatten() {
            case = unfolded;
            self.simplify(&mut case);
        }
        if !self.keep_schedule && stop::attempt(|| reschedule::run(self, &mut case)) == Some(true) {
            self.simplify(&mut case);
        }
        // An operation may be needed only because another one has an inexact name.
        while !self.keep_names
            && stop::attempt_with_overtime(|| rename::run(self, &mut case)) == Some(true)
            && self.simplify(&mut case)
        {}
        let exact =
            stop::attempt_with_overtime(|| self.try_case(&case.scenario.resolved()?)).flatten();
        exact.unwrap_or(case)
    }

    fn may_proceed(&mut self) -> bool {
        (self.proceed)() && !stop::is_over()
    }

    /// Repeats the passes until none changes anything. True if one did.
    fn simplify<M: Checked>(&mut self, case: &mut Case<M>) -> bool
    where
        J: Judge<M>,
    {
        let (before, mut has_changed) = (case.size(), true);
        while has_changed && self.may_proceed() {
            has_changed = delete::run(self, case);
            has_changed |= merge::run(self, case);
            has_changed |= parts::run(self, case);
            has_changed |= replace::run(self, case);
            has_changed |= configuration::run(self, case);
        }
        case.size() < before
    }

    /// Replaces the recovery phase by explicit operations. The scenario gets longer, but shows what happens. `None` if
    /// the violation needs the recovery phase.
    fn write_out<M: Checked>(&mut self, case: &Case<M>) -> Option<Case<M>>
    where
        J: Judge<M>,
    {
        if self.target.phase == Phase::Operations
            || self.target.property.name() == PropertyId::Recovery.name()
        {
            return None;
        }
        let Scenario { model, operations, .. } = &case.scenario;
        let recovery = (Shrinking::usual(model).written_out_recovery)(
            &case.scenario,
            Some(self.target.property),
        );
        let longer = [operations.clone(), recovery].concat();
        let target = Target { phase: Phase::Operations, ..self.target };
        self.try_target(&case.scenario.with(longer), &target)
    }

    /// Shows the steps before a violation that happens inside of an operation.
    fn unfold<M: Checked>(&mut self, case: &Case<M>) -> Option<Case<M>>
    where
        J: Judge<M>,
    {
        if self.target.phase != Phase::Operations {
            return None;
        }
        let unfolded = Shrinking::usual(&case.scenario.model).unfolded;
        self.try_case(&case.scenario.with(unfolded(&case.scenario, self.target.property)?))
    }

    /// Runs a scenario. If it violates the target, returns it up to the violation.
    pub fn try_case<M: Checked>(&mut self, scenario: &Scenario<M>) -> Option<Case<M>>
    where
        J: Judge<M>,
    {
        let target = self.target;
        self.try_target(scenario, &target)
    }

    fn try_target<M: Checked>(&mut self, scenario: &Scenario<M>, target: &Target) -> Option<Case<M>>
    where
        J: Judge<M>,
    {
        self.runs += 1;
        // A simpler configuration may have fewer initial states.
        scenario.model.start(scenario.start)?;
        let failure = self.judge.failure(scenario, target)?;
        if Target::of(&failure) != *target {
            return None;
        }
        let operations = scenario.operations[..failure.operation].to_vec();
        Some(Case { scenario: scenario.with(operations), failure })
    }

    /// Replaces `case` by `scenario` if `scenario` still fails and is shorter or simpler. Returns whether `case` was
    /// replaced.
    fn improve<M: Checked>(&mut self, case: &mut Case<M>, scenario: &Scenario<M>) -> bool
    where
        J: Judge<M>,
    {
        if !self.may_proceed() {
            return false;
        }
        match stop::attempt(|| self.try_case(scenario)).flatten() {
            Some(better) if better.size() < case.size() => {
                *case = better;
                true
            }
            Some(_) | None => false,
        }
    }
}

impl<M: Checked> Judge<M> for ByRunning {
    fn failure(&self, scenario: &Scenario<M>, target: &Target) -> Option<Failure> {
        careful_if_it_panics(|is_careful| first_failure(scenario, target, is_careful))
    }
}

fn first_failure<M: Checked>(
    scenario: &Scenario<M>,
    target: &Target,
    is_careful: bool,
) -> Option<Failure> {
    let property = target.property;
    let mut run = Run::of(scenario, needed_for(property, &scenario.model));
    run.watch_for_panics(is_careful);
    let found = |run: &Run<'_, M>| {
        run.failures().iter().find(|failure| failure.property() == property).cloned()
    };
    for operation in &scenario.operations {
        if run.is_halted() || found(&run).is_some() {
            break;
        }
        run.apply(operation);
    }
    if target.phase != Phase::Operations && found(&run).is_none() {
        run.set_aftermath(Aftermath::Until(property));
        run.finish();
    }
    found(&run)
}

//! Plays generated scenarios on a real system until clients lose something, then finds the shortest such scenario.
//!
//! The model's own generator draws the scenarios, and `fitted` removes steps that the driver lacks. Each scenario is
//! played to its last step. `shrink` repeats a failing one; `tally` counts events, and lists situations that never
//! occurred.

mod choice;
mod fitted;
mod player;
mod shrink;
mod tally;

pub use tally::{Difference, Tally};

use crate::downtime::Downtime;
use crate::driver::DriverError;
use crate::report::{Played, Verdict};
use choice::Choice;
use fitted::{Fitted, Fitter};
use highwater_base::account::Account;
use highwater_engine::model::Model;
use highwater_engine::run::Scenario;
use highwater_engine::scenario::ScenarioFile;
use highwater_engine::search::Source;
use highwater_registry::Registration;
use highwater_registry::any::AnyModel;
use highwater_registry::plan::Action;
use player::{Player, Stage};
use std::collections::BTreeSet;
use std::fs;
use std::path::Path;
use std::process::Command;
use std::time::Duration;

/// Number of consecutive failures of the driver that end the runs.
const FAILURES_MAX: u64 = 3;

/// The configuration of generated runs.
pub struct Campaign<'r> {
    /// The model with its mapping to real systems.
    pub registration: &'r Registration<AnyModel>,
    /// The configured model.
    pub model: AnyModel,
    /// The source of scenarios; `None` to play one scenario [again](Self::again).
    pub source: Option<Box<dyn Source<AnyModel> + Send>>,
    /// The seed of all sequences.
    pub seed: u64,
    /// Names of excluded steps.
    pub left_out: &'r [String],
    /// Creates the command that starts a driver with this folder for its files.
    pub driver: &'r dyn Fn(&Path) -> Result<Command, String>,
    /// An empty folder for the files of all runs.
    pub folder: &'r Path,
    /// Time limit for each answer.
    pub limit: Duration,
    /// Time limit for reaching the model's state.
    pub patience: Duration,
    /// Whether to start another run after this number of runs.
    pub may_begin: &'r dyn Fn(u64) -> bool,
    /// Time limit for shrinking.
    pub shrink_for: Duration,
    /// Whether to continue at all.
    pub go_on: &'r dyn Fn() -> bool,
    /// Receives progress messages.
    pub tell: &'r dyn Fn(&str),
}

/// A scenario in which clients lose something.
pub struct Found {
    /// The number of the run, from 1.
    pub run: u64,
    /// The shortest scenario.
    pub scenario: Scenario<AnyModel>,
    /// Its run.
    pub played: Played,
    /// Whether shrinking ran out of time.
    pub may_get_shorter: bool,
    /// Number of steps before shrinking.
    pub steps_before: usize,
    /// How many repetitions of the unshrunk scenario failed, and how many were run.
    pub repeated: (u32, u32),
}

/// The result of generated runs.
pub struct CampaignResult {
    /// The driver's name for the system.
    pub system: String,
    /// The statistics.
    pub tally: Tally,
    /// The first violation.
    pub found: Option<Found>,
    /// The error that ended the runs early, if there was one.
    pub ended: Option<DriverError>,
}

impl Campaign<'_> {
    /// Plays generated scenarios until clients lose something, or until the time is over.
    ///
    /// # Errors
    /// If the driver cannot be started, or supports no step of the model.
    pub fn run(&self) -> Result<CampaignResult, DriverError> {
        self.run_with_down(None)
    }

    /// As [`run`](Self::run), with at most this number of nodes down at the same time.
    ///
    /// # Errors
    /// As [`run`](Self::run).
    pub fn run_with_down(&self, down_max: Option<usize>) -> Result<CampaignResult, DriverError> {
        let result = Stage::new(self).with(self, |player| self.run_with(player, down_max))?;
        // After a failure of the driver, its log is kept.
        if !matches!(result.ended, Some(DriverError::Failed(_))) {
            player::clean(self.folder);
        }
        Ok(result)
    }

    fn run_with(
        &self,
        player: &mut Player<'_>,
        down_max: Option<usize>,
    ) -> Result<CampaignResult, DriverError> {
        let (system, steps) = player.greet()?;
        self.check_steps(steps.as_ref())?;
        let (registration, left_out, downtime) =
            (self.registration, self.left_out, Downtime::default());
        let fitter = Fitter { registration, steps, left_out, down_max, downtime };
        let mut result =
            CampaignResult { system, tally: Tally::default(), found: None, ended: None };
        let mut choice = Choice::new(self, &fitter);
        let mut failures = 0;
        while (self.may_begin)(result.tally.runs) && (self.go_on)() {
            let Some(fitted) = choice.next() else {
                if result.tally.runs == 0 && (self.go_on)() {
                    return Err(self.nothing_to_play());
                }
                break;
            };
            let number = result.tally.runs + 1;
            let so_far = result.tally.in_short();
            let done = match player.play(&fitted, &format!("{so_far}; run {number}: ")) {
                Ok(done) => done,
                Err(DriverError::Failed(why)) if failures + 1 < FAILURES_MAX => {
                    failures += 1;
                    result.tally.count_failure(player::keep_failure(self.folder, number, &why));
                    continue;
                }
                Err(error) => {
                    result.ended = Some(error);
                    break;
                }
            };
            failures = 0;
            if let Some(difference) = result.tally.count(&done) {
                self.save(&format!("differs-{difference}.json"), &fitted)?;
            }
            if done.played.verdict == Verdict::Violated {
                result.found = Some(self.shrink(player, &fitter, number, fitted, done.played));
                break;
            }
        }
        if result.found.is_none() && !(self.go_on)() {
            result.ended.get_or_insert(DriverError::Interrupted);
        }
        Ok(result)
    }

    /// Refuses a driver without the steps that every run needs, and excluded steps that do not exist.
    fn check_steps(&self, steps: Option<&BTreeSet<String>>) -> Result<(), DriverError> {
        let lacks = |step: &&str| steps.is_some_and(|steps| !steps.contains(*step));
        if !self.nodes().is_empty()
            && let Some(step) = ["write", "read"].iter().find(|step| lacks(step))
        {
            return Err(DriverError::NotStarted(format!(
                "the driver has no step `{step}`: its answer to `hello` must name `write`, `read` and a fault, such as \
                 `kill` with `start`"
            )));
        }
        let kinds = self.model.facts().kinds;
        let is_known = |name: &String| {
            kinds.contains(&name.as_str())
                || steps.is_none_or(|steps| steps.contains(name))
                || Action::NAMES.contains(&name.as_str())
        };
        match self.left_out.iter().find(|name| !is_known(name)) {
            None => Ok(()),
            Some(name) => Err(DriverError::NotStarted(format!(
                "--leave-out: unknown step {name}; known are {}, and the operations of the model: {}",
                Action::NAMES.join(", "),
                kinds.join(", ")
            ))),
        }
    }

    /// The nodes in the model's plans. With nodes, plans can be played on any replicated system.
    fn nodes(&self) -> Vec<String> {
        let nothing = Scenario::new(self.model.clone(), Vec::new());
        self.registration.plan(&nothing).map_or_default(|plan| plan.nodes)
    }

    fn nothing_to_play(&self) -> DriverError {
        let model = self.model.name();
        let steps = if self.nodes().is_empty() {
            format!("operations of the model; see highwater list operations --model {model}")
        } else {
            "a fault, such as `kill` with `start`".to_owned()
        };
        DriverError::NotStarted(format!(
            "no sequence of the model {model} can be played: the driver's answer to `hello` must name {steps}"
        ))
    }

    /// Plays all steps of a scenario. With steps that are left out, it is adapted like a generated one.
    ///
    /// # Errors
    /// If the driver fails or cannot be started, or lacks a step.
    pub fn again(&self, scenario: &Scenario<AnyModel>) -> Result<Played, DriverError> {
        self.again_with(scenario, Downtime::default()).map(|(played, _)| played)
    }

    /// As [`again`](Self::again), with other steps in place of kills, and with the numbers that the report has in words.
    #[doc(hidden)]
    pub fn again_with(
        &self,
        scenario: &Scenario<AnyModel>,
        downtime: Downtime,
    ) -> Result<(Played, Account), DriverError> {
        Stage::new(self).with(self, |player| {
            let (_, steps) = player.greet()?;
            let (registration, left_out) = (self.registration, self.left_out);
            let fitter = Fitter { registration, steps, left_out, down_max: None, downtime };
            let fitted = if left_out.is_empty() {
                fitter.whole(scenario).map_err(DriverError::Failed)?
            } else {
                let nothing = "the driver supports no step of this scenario";
                fitter.fit(scenario).ok_or_else(|| DriverError::NotStarted(nothing.into()))?
            };
            player.play(&fitted, "").map(|done| (done.played, done.account))
        })
    }

    fn save(&self, name: &str, fitted: &Fitted) -> Result<(), DriverError> {
        let file = self.folder.join(name);
        let json = ScenarioFile::new(fitted.scenario.clone()).to_json();
        fs::write(&file, json)
            .map_err(|error| DriverError::NotStarted(format!("{}: {error}", file.display())))
    }
}

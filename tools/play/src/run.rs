//! Plays the stages of a plan, as long as the system follows the model. Then it ends all faults, and makes a last write
//! and a last read, which show the remaining data.

use crate::driver::{Driver, DriverError, unwritable};
use crate::judge::{judge, limit_to_played};
use crate::logs::Logs;
use crate::options::{PlayOptions, StepAnswers, is_answer};
use crate::report::{Course, Played, Stage, Verdict};
use crate::roles::Roles;
use crate::system::{StepResult, System, lacked_step};
use highwater_base::account::Account;
use highwater_registry::plan::{Action, ClusterView, Plan};
use std::collections::BTreeSet;
use std::path::Path;
use std::process::Command;
use std::time::{Duration, Instant};

/// The scenario to play, and its options.
pub struct Request<'r> {
    /// The actions and expected states.
    pub plan: &'r Plan,
    /// The property that the model violates; `None` if there is none.
    pub violated: Option<&'r str>,
    /// The driver, ready to be started.
    pub driver: Command,
    /// An empty folder for the history, the driver's log and the files of the system.
    pub folder: &'r Path,
    /// The time limit for each step.
    pub limit: Duration,
    /// Whether to continue.
    pub go_on: &'r dyn Fn() -> bool,
    /// Receives progress messages.
    pub tell: &'r dyn Fn(&str),
}

/// Plays a scenario on a system.
///
/// # Errors
/// If the driver cannot be started, or the user stops the run. A driver that fails later makes the verdict
/// undecided.
pub fn play(request: Request<'_>) -> Result<Played, DriverError> {
    play_in(&PlayOptions::default(), request)
}

/// Plays a scenario with further options.
///
/// # Errors
/// As [`play`].
pub(crate) fn play_in(options: &PlayOptions, request: Request<'_>) -> Result<Played, DriverError> {
    play_with_account(options, request).map(|(played, _)| played)
}

/// As `play_in`, with the numbers that the report has in words.
pub fn play_with_account(
    options: &PlayOptions,
    request: Request<'_>,
) -> Result<(Played, Account), DriverError> {
    let mut played = Played::default();
    match play_to_end(options, request, &mut played) {
        Ok(account) => Ok((played, account)),
        Err(DriverError::Failed(reason)) => {
            Ok((Played { verdict: Verdict::Undecided, reason, ..played }, Account::default()))
        }
        Err(error) => Err(error),
    }
}

/// Plays a scenario until its end, or until the driver fails.
pub(super) fn play_to_end(
    options: &PlayOptions,
    request: Request<'_>,
    played: &mut Played,
) -> Result<Account, DriverError> {
    let Request { plan, violated, driver, folder, limit, go_on, tell } = request;
    let history = folder.join("history.jsonl");
    let driver = Driver::start(driver, folder.join("driver.log"), go_on)?;
    let mut run = Run::new(options, driver, folder, limit, tell)?;
    run.go(plan, folder, played)?;
    (run.tell)("stopping the system");
    let (folders, logs) = run.system.end()?;
    (run.tell)("checking the client history and the disks");
    played.folders = folders;
    options.judge(played, run.told, |played| judge(played, &logs, &history, violated));
    limit_to_played(played, plan);
    Ok(logs.account())
}

/// A system with the history of a run.
pub(super) struct Run<'r> {
    pub(super) system: System<'r>,
    limit: Duration,
    pub(super) options: &'r PlayOptions,
    pub(super) told: StepAnswers,
    pub(super) tell: &'r dyn Fn(&str),
}

impl<'r> Run<'r> {
    /// A run that has not started; its history goes to `folder`.
    pub(super) fn new(
        options: &'r PlayOptions,
        driver: Driver<'r>,
        folder: &Path,
        limit: Duration,
        tell: &'r dyn Fn(&str),
    ) -> Result<Self, DriverError> {
        let logs = Logs::new(&folder.join("history.jsonl"), 1);
        let logs = logs.map_err(|error| unwritable(folder, &error))?;
        let mut system = System::new(driver, logs, limit);
        system.patience = options.patience.unwrap_or(limit);
        Ok(Self { system, limit, options, told: StepAnswers::default(), tell })
    }

    /// Starts the system, and executes the plan.
    fn go(&mut self, plan: &Plan, folder: &Path, played: &mut Played) -> Result<(), DriverError> {
        (self.tell)("starting the system");
        played.system = self.system.greet(plan, folder)?;
        if let Some(why) = lacked_step(self.system.steps(), plan) {
            played.way = Course::NotForced(why);
            return Ok(());
        }
        self.system.start(plan, None)?;
        self.follow(plan, played)
    }

    /// Executes a plan on a running system.
    pub(super) fn follow(&mut self, plan: &Plan, played: &mut Played) -> Result<(), DriverError> {
        played.notes.extend(self.system.roles.as_ref().map(Roles::in_words));
        self.system.down_max = self.options.all_steps.then(|| most_down(plan));
        for (number, stage) in plan.stages.iter().enumerate() {
            let (number_of, words) = (plan.stages.len() - 1, &stage.words);
            (self.tell)(&if number == 0 {
                "waiting for the model's initial state".into()
            } else {
                format!("step {number} of {number_of}: {words}")
            });
            if played.way != Course::AsModel {
                played.stages.push(self.stage_without_model(stage, number)?);
                continue;
            }
            let way = self.stage(stage, number)?;
            let (way, answers) = self.with_answer(stage, way);
            let compared = stage.expected.compare(&self.system.seen).compared + answers;
            // With `all_steps`, a step that could not be forced does not count as a difference.
            let is_left = self.options.all_steps && matches!(way, Course::NotForced(_));
            played.stages.push(Stage {
                operations: stage.operations.clone(),
                words: words.clone(),
                actions: stage.actions.clone(),
                expected: stage.expected.clone(),
                seen: self.system.seen.clone(),
                compared: if is_left { 0 } else { compared },
                differs: way.why().filter(|_| !is_left).map(str::to_owned),
            });
            if way != Course::AsModel {
                played.way = way;
                if !self.options.all_steps {
                    break;
                }
            }
        }
        let is_sure = self.system.is_at_rest || has_elected_another(&played.stages);
        let since = Instant::now();
        played.remedies = self.system.remedies();
        played.is_served = self.end_faults_and_read()?;
        // If recovery is slow too, the system may differ from the model only because it is slow.
        if let Course::Differs(why) = &played.way
            && !is_sure
            && since.elapsed() > self.limit / 2
        {
            let why = format!("{why}; but the system is slow, so give more time with --limit");
            played.way = Course::NotForced(why);
        }
        Ok(())
    }

    /// Compares the system's answer to a step with the model's. Returns the number of compared answers too.
    fn with_answer(
        &mut self,
        stage: &highwater_registry::plan::Stage,
        way: Course,
    ) -> (Course, usize) {
        let answer = self.system.answer.take().filter(|_| way == Course::AsModel);
        let Some((answer, expected)) = answer.zip(self.options.answer_to(stage)) else {
            return (way, 0);
        };
        self.told.compared += 1;
        if is_answer(&answer, expected) {
            return (way, 1);
        }
        let why = format!("the answer is {answer}, not {expected}");
        self.told.wrong = Some(format!("{}: {why}", stage.words));
        (Course::Differs(why), 1)
    }

    /// Performs the external actions without comparing states, and waits until nothing changes.
    fn stage_without_model(
        &mut self,
        stage: &highwater_registry::plan::Stage,
        number: usize,
    ) -> Result<Stage, DriverError> {
        let mut differs = None;
        for action in &stage.actions {
            if let StepResult::Refused(why) | StepResult::Cannot(why) = self.act(action, number)? {
                differs = Some(format!("not done: {why}"));
            }
        }
        self.system.settle()?;
        Ok(Stage {
            operations: stage.operations.clone(),
            words: stage.words.clone(),
            actions: stage.actions.clone(),
            expected: ClusterView::default(),
            seen: self.system.seen.clone(),
            compared: 0,
            differs,
        })
    }

    /// Performs an action of the stage with this number, and remembers the first one that the driver cannot do.
    fn act(&mut self, action: &Action, number: usize) -> Result<StepResult, DriverError> {
        let done = self.system.act(action)?;
        if let StepResult::Cannot(why) = &done {
            self.told
                .not_done
                .get_or_insert_with(|| format!("step {number} could not be done: {why}"));
        }
        Ok(done)
    }

    /// Performs the external actions, and waits until the system has reached the model's state.
    fn stage(
        &mut self,
        stage: &highwater_registry::plan::Stage,
        number: usize,
    ) -> Result<Course, DriverError> {
        for action in &stage.actions {
            let is_auxiliary = stage.actions.len() > 1
                && matches!(action, Action::Hold { .. } | Action::Release { .. });
            match self.act(action, number)? {
                StepResult::Yes => {}
                StepResult::Refused(why) if !is_auxiliary => return Ok(Course::Refused(why)),
                StepResult::Refused(why) | StepResult::Cannot(why) => {
                    return Ok(Course::NotForced(why));
                }
            }
        }
        let expected = &stage.expected;
        let has_read = |system: &System<'_>, action: &Action| match action {
            Action::Read { read, .. } => system.logs.first().is_answered(*read),
            _ => true,
        };
        let is_reached = |system: &System<'_>| {
            expected.compare(&system.seen).differences.is_empty()
                && stage.actions.iter().all(|action| has_read(system, action))
        };
        self.system.until(is_reached)?;
        // A driver cannot read everything at once, so its state may be from just before the rest.
        if self.system.is_at_rest && !is_reached(&self.system) {
            self.system.until(is_reached)?;
        }
        let differences = expected.compare(&self.system.seen).differences;
        if differences.is_empty() {
            // An election is a separate step in the model, so a system that elects by itself needs time for it.
            let is_out =
                |action: &Action| action.stops_a_node() || matches!(action, Action::Pause { .. });
            if self.options.all_steps && stage.actions.iter().any(is_out) {
                self.system.settle_if_known()?;
            }
            let wrong = stage.wrong.clone().filter(|_| expected.is_known(&self.system.seen));
            return Ok(wrong.map_or(Course::AsModel, Course::Wrong));
        }
        let differences = differences.join("; ");
        if number == 0 {
            return Ok(Course::NotForced(format!(
                "the system does not begin in the model's initial state: {differences}"
            )));
        }
        if expected.is_only_behind(&self.system.seen) && self.system.holds_messages() {
            return Ok(Course::NotForced(format!(
                "a message that the scenario holds back was delivered: {differences}"
            )));
        }
        // The system may have elected a valid candidate other than the model's leader.
        let other = self.system.seen.leader.iter().flatten().find(|&leader| {
            expected.leader.as_ref().is_some_and(|expected| expected.as_ref() != Some(leader))
                && stage.candidates.contains(leader)
        });
        Ok(match other {
            Some(other) => Course::NotForced(format!(
                "{other} was elected, which is correct too: {differences}"
            )),
            None => Course::Differs(differences),
        })
    }

    /// Ends all faults: releases messages and starts all nodes. Returns whether a write is then acknowledged, and can
    /// be read together with all earlier ones.
    fn end_faults_and_read(&mut self) -> Result<bool, DriverError> {
        if !self.system.can("write") || !self.system.can("read") {
            return Ok(false);
        }
        (self.tell)("waiting until the system accepts writes again, then reading all records");
        for action in self.system.remedies() {
            self.system.act(&action)?;
        }
        self.system.close()
    }
}

/// The maximum number of nodes that are down at the same time.
fn most_down(plan: &Plan) -> usize {
    let mut down = BTreeSet::new();
    let actions = plan.stages.iter().flat_map(|stage| &stage.actions);
    let numbers = actions.map(|action| {
        action.change_down(&mut down);
        down.len()
    });
    numbers.max().unwrap_or_default()
}

/// Whether the system has elected a node that does not lead in the model.
fn has_elected_another(stages: &[Stage]) -> bool {
    let [.., before, last] = stages else { return false };
    let leader = |view: &ClusterView| view.leader.clone().flatten();
    let elected = leader(&last.seen);
    elected.is_some() && elected != leader(&before.seen) && elected != leader(&last.expected)
}

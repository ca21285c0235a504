//! A system controlled by its driver: actions and observations.

use crate::clients::{Answer, Clients};
use crate::driver::{Driver, DriverError};
use crate::idle::IdleDetector;
use crate::logs::Logs;
use crate::roles::Roles;
use highwater_base::text::printable;
use highwater_registry::plan::{Action, ClusterView, Plan};
use serde::Deserialize;
use serde_json::{Map, Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

/// The protocol between drivers and this program.
const FORMAT: &str = "highwater-driver/1";
/// Fields of an answer to `observe`. The first one is obsolete and ignored.
const OBSERVED: [&str; 9] =
    ["accepted", "leader", "epoch", "isr", "eligible", "nodes", "held", "answers", "at_rest"];
/// Interval between observations: the first and the longest.
const LOOK: [Duration; 2] = [Duration::from_millis(10), Duration::from_millis(250)];
/// The start may take this many times as long as another action.
const START: u32 = 5;
/// Delay before an unsuccessful write is repeated.
const RETRY: Duration = Duration::from_millis(250);

/// The result of an action.
pub(super) enum StepResult {
    Yes,
    /// The system refused the action.
    Refused(String),
    /// The driver cannot perform the action.
    Cannot(String),
}

pub(super) struct System<'r> {
    driver: Driver<'r>,
    pub(super) logs: Logs,
    /// The nodes that play each other's part, if the system began with another leader than the plan.
    pub(super) roles: Option<Roles>,
    limit: Duration,
    /// The supported actions; `None` if the driver does not list them.
    steps: Option<BTreeSet<String>>,
    /// How many logs the driver can have at once; 0 if it cannot start again with empty ones.
    pub(super) logs_max: u64,
    /// The end of each node's log at the start.
    base: BTreeMap<String, i64>,
    /// The last observed state.
    pub(super) seen: ClusterView,
    /// Whether the driver reports that the system is idle.
    pub(super) is_at_rest: bool,
    try_skip_rest: bool,
    /// The answer to the last step, if there is one.
    pub(super) answer: Option<Value>,
    /// Time limit for reaching a state.
    pub(super) patience: Duration,
    /// Nodes that were stopped and not started again.
    down: BTreeSet<String>,
    /// Maximum number of nodes that are down at the same time, including those that are starting; `None` for no limit.
    pub(super) down_max: Option<usize>,
    /// Actions that release held messages, heal links and resume nodes.
    held: Vec<Action>,
}

impl<'r> System<'r> {
    pub(super) fn new(driver: Driver<'r>, logs: Logs, limit: Duration) -> Self {
        Self {
            driver,
            logs,
            roles: None,
            limit,
            steps: None,
            logs_max: 0,
            base: BTreeMap::new(),
            seen: ClusterView::default(),
            is_at_rest: false,
            try_skip_rest: false,
            answer: None,
            patience: limit,
            down: BTreeSet::new(),
            down_max: None,
            held: Vec::new(),
        }
    }

    /// Sends the configuration to the driver, and receives the system's name.
    pub(super) fn greet(&mut self, plan: &Plan, folder: &Path) -> Result<String, DriverError> {
        let files = folder.join("system");
        let made = std::fs::create_dir_all(&files).and_then(|()| files.canonicalize());
        let files =
            made.map_err(|error| DriverError::NotStarted(format!("{}: {error}", files.display())))?;
        let hello = json!({
            "do": "hello",
            "format": FORMAT,
            "folder": files,
            "nodes": plan.nodes,
            "settings": plan.settings,
        });
        let mut hello = self.driver.ask(&hello, self.limit)?;
        if let Some(why) = self.take::<String>(&mut hello, "hello", "refused")? {
            return Err(DriverError::NotStarted(format!(
                "the driver refuses to run: {}",
                printable(&why)
            )));
        }
        self.steps = self.take(&mut hello, "hello", "steps")?;
        self.logs_max = self.take(&mut hello, "hello", "logs")?.unwrap_or_default();
        Ok(self.take(&mut hello, "hello", "system")?.unwrap_or_default())
    }

    /// Starts the system; with `logs`, it starts again with these, which are empty.
    pub(super) fn start(&mut self, plan: &Plan, logs: Option<Logs>) -> Result<(), DriverError> {
        let mut start = json!({"do": "start"});
        if let Some(logs) = logs {
            start["logs"] = logs.iter().len().into();
            self.logs = logs;
        }
        (self.base, self.roles) = Default::default();
        self.driver.ask(&start, START * self.limit)?;
        self.seen = self.observe()?;
        self.give_roles(plan)?;
        self.base = ends(&self.seen);
        Ok(())
    }

    /// Lets the system's leader play the plan's.
    fn give_roles(&mut self, plan: &Plan) -> Result<(), DriverError> {
        let planned = plan.stages.first().and_then(|stage| stage.expected.leader.clone().flatten());
        let (Some(planned), Some(seen)) = (planned, &self.seen.leader) else { return Ok(()) };
        if seen.as_ref() == Some(&planned) {
            return Ok(());
        }
        self.until(|system| system.seen.leader != Some(None))?;
        self.settle()?;
        let real = self.seen.leader.clone().flatten();
        if let Some(real) = real.filter(|real| *real != planned && plan.nodes.contains(real)) {
            self.roles = Some(Roles { planned, real });
            self.seen = self.observe()?;
        }
        Ok(())
    }

    pub(super) fn act(&mut self, action: &Action) -> Result<StepResult, DriverError> {
        if let Action::Kill { node } | Action::Stop { node } | Action::LosePower { node } = action {
            self.wait_for_others(node)?;
        }
        self.logs.call(action).map_err(|error| unwritable(&error))?;
        let is_fault = !matches!(action, Action::Write { .. } | Action::Read { .. });
        self.take_steps(|logs| logs.background(action))?;
        let mut answer = self.take_step(action.to_json())?;
        if is_fault {
            self.take_steps(|logs| logs.background(action))?;
        }
        if let Some(why) = self.take(&mut answer, "step", "refused")? {
            return Ok(StepResult::Refused(why));
        }
        if let Some(why) = self.take(&mut answer, "step", "cannot")? {
            return Ok(StepResult::Cannot(why));
        }
        self.answer = answer.remove("answer");
        action.change_down(&mut self.down);
        match action {
            Action::Hold { kind, from, to } => {
                let (kind, from, to) = (kind.clone(), from.clone(), to.clone());
                self.held.push(Action::Release { kind, from, to });
            }
            Action::Cut { from, to } => {
                self.held.push(Action::Heal { from: from.clone(), to: to.clone() });
            }
            Action::Pause { node }
                if self.steps.as_ref().is_some_and(|it| it.contains("resume")) =>
            {
                self.held.push(Action::Resume { node: node.clone() });
            }
            _ => self.held.retain(|held| held != action),
        }
        Ok(StepResult::Yes)
    }

    fn take_step(&mut self, mut step: Value) -> Result<Map<String, Value>, DriverError> {
        if let Some(roles) = &self.roles {
            roles.translate(&mut step);
        }
        self.driver.ask(&json!({"do": "step", "step": step}), self.limit)
    }

    /// Sends steps of clients that are not part of the scenario.
    fn take_steps(
        &mut self,
        steps: impl FnOnce(&mut Logs) -> io::Result<Vec<Value>>,
    ) -> Result<(), DriverError> {
        let steps = steps(&mut self.logs).map_err(|error| unwritable(&error))?;
        steps.into_iter().try_for_each(|step| self.take_step(step).map(drop))
    }

    /// Writes to each log until it accepts a write and returns it to a reader. Returns whether all logs did so in
    /// time. The others are read all the same, because they may show a loss.
    pub(super) fn close(&mut self) -> Result<bool, DriverError> {
        let end = Instant::now() + self.limit;
        loop {
            // A write that is refused on the way to rest may succeed the next time.
            let was_at_rest = self.is_at_rest;
            self.take_steps(Logs::closing_writes)?;
            self.until(|system| system.logs.iter().all(|log| log.last_write().is_some()))?;
            let is_late = Instant::now() >= end;
            let is_stuck = was_at_rest
                && self.is_at_rest
                && self.logs.iter().any(|log| log.last_write() == Some(false));
            self.take_steps(|logs| logs.closing_reads(is_late || is_stuck))?;
            self.until_within(self.limit, |system| !system.logs.iter().any(Clients::is_reading))?;
            let is_served = self.logs.iter().all(Clients::is_served);
            if is_served || is_late || is_stuck && self.logs.lost().is_some() {
                return Ok(is_served);
            }
            std::thread::sleep(RETRY);
        }
    }

    /// Polls until `condition` holds, the system is idle, or `patience` has elapsed.
    pub(super) fn until(&mut self, condition: impl Fn(&Self) -> bool) -> Result<(), DriverError> {
        self.until_within(self.patience, condition)
    }

    fn until_within(
        &mut self,
        limit: Duration,
        condition: impl Fn(&Self) -> bool,
    ) -> Result<(), DriverError> {
        let end = Instant::now() + limit;
        let [mut pause, longest] = LOOK;
        loop {
            self.seen = self.observe()?;
            if condition(self) || self.is_at_rest || Instant::now() + pause > end {
                return Ok(());
            }
            std::thread::sleep(pause);
            pause = (pause * 2).min(longest);
        }
    }

    /// Waits until the system is idle, or until all started nodes are up and the observed state has stopped changing.
    pub(super) fn settle(&mut self) -> Result<(), DriverError> {
        let idle = IdleDetector::default();
        self.until(|system| {
            idle.is_idle(&system.seen, system.try_skip_rest) && system.not_up() <= system.down.len()
        })
    }

    /// Waits until another node may be stopped: real nodes take longer to start than the model's.
    fn wait_for_others(&mut self, node: &str) -> Result<(), DriverError> {
        let Some(most) = self.down_max.filter(|_| !self.down.contains(node)) else { return Ok(()) };
        let idle = IdleDetector::default();
        self.until_within(self.limit, |system| {
            idle.is_idle(&system.seen, system.try_skip_rest) && system.not_up() < most
        })
    }

    /// Number of nodes that are down or starting.
    fn not_up(&self) -> usize {
        self.seen.nodes.values().filter(|node| node.up == Some(false)).count()
    }

    /// Waits until the system is idle, if its driver can tell.
    pub(super) fn settle_if_known(&mut self) -> Result<(), DriverError> {
        if self.try_skip_rest { self.settle() } else { Ok(()) }
    }

    /// Observes the cluster. Log ends are relative to the start.
    fn observe(&mut self) -> Result<ClusterView, DriverError> {
        let mut answer = self.driver.ask(&json!({"do": "observe"}), self.limit)?;
        let answers: Option<Vec<Answer>> = self.take(&mut answer, "observe", "answers")?;
        answer.remove("note");
        let is_at_rest: Option<bool> = self.take(&mut answer, "observe", "at_rest")?;
        self.try_skip_rest |= is_at_rest.is_some();
        self.is_at_rest = is_at_rest.unwrap_or_default();
        if let Some(unknown) = answer.keys().find(|field| !OBSERVED.contains(&field.as_str())) {
            let known = OBSERVED[1..].join("`, `");
            let why = format!("unknown field `{unknown}`, expected one of `{known}`");
            return Err(self.not_as_expected("observe", &why));
        }
        let mut answer = Value::Object(answer);
        if let Some(roles) = &self.roles {
            roles.translate(&mut answer);
        }
        let view = ClusterView::deserialize(answer);
        let mut view = view.map_err(|why| self.not_as_expected("observe", &why.to_string()))?;
        let isr = view.isr.clone().unwrap_or_default();
        for mut answer in answers.into_iter().flatten() {
            // Some drivers answer a failed read with no records. Without a leader, that is no evidence of a loss.
            if let Answer::Read { records, .. } = &mut answer {
                records.take_if(|records| records.is_empty() && view.leader == Some(None));
            }
            let heard = self.logs.hear(answer, &isr);
            heard.map_err(|why| self.not_as_expected("observe", &why))?;
        }
        view.accepted = self.logs.first().accepted();
        for (name, node) in &mut view.nodes {
            let base = self.base.get(name).copied().unwrap_or_default();
            node.end = node.end.map(|end| end - base);
            node.hw = node.hw.map(|hw| hw - base);
        }
        Ok(view)
    }

    /// Removes a field from an answer, and returns its value; `None` if it is missing.
    fn take<T: for<'de> Deserialize<'de>>(
        &self,
        answer: &mut Map<String, Value>,
        what: &str,
        field: &str,
    ) -> Result<Option<T>, DriverError> {
        let Some(value) = answer.remove(field) else { return Ok(None) };
        let shown = value.to_string();
        T::deserialize(value).map(Some).map_err(|why| {
            let shown: String = shown.chars().take(200).collect();
            self.not_as_expected(what, &format!("`{field}` is {shown}: {why}"))
        })
    }

    fn not_as_expected(&self, what: &str, why: &str) -> DriverError {
        self.driver.failed(&format!("its answer to `{what}` is not as expected: {why}"))
    }

    /// The supported actions; `None` if the driver does not list them.
    pub(super) const fn steps(&self) -> Option<&BTreeSet<String>> {
        self.steps.as_ref()
    }

    /// Whether the driver can do this.
    pub(super) fn can(&self, step: &str) -> bool {
        self.steps.as_ref().is_none_or(|steps| steps.contains(step))
    }

    /// The actions that end all faults: release all messages, and start all nodes.
    pub(super) fn remedies(&self) -> Vec<Action> {
        let down = self.down.iter().map(|node| Action::Start { node: node.clone() });
        self.held.iter().cloned().chain(down).collect()
    }

    /// Whether messages are held back, or links are cut.
    pub(super) const fn holds_messages(&self) -> bool {
        !self.held.is_empty()
    }

    /// Stops the system and the driver. Returns copies of the nodes' folders, in the order of copying, and the clients.
    pub(super) fn end(self) -> Result<(Vec<PathBuf>, Logs), DriverError> {
        let answer = self.driver.stop(self.limit)?;
        let folders = answer.get("folders").and_then(Value::as_array).into_iter().flatten();
        let folders = folders.filter_map(Value::as_str).map(PathBuf::from);
        Ok((folders.collect(), self.logs))
    }
}

/// Says which step of a plan is not among a driver's `steps`.
pub(super) fn lacked_step(steps: Option<&BTreeSet<String>>, plan: &Plan) -> Option<String> {
    let steps = steps?;
    plan.stages.iter().find_map(|stage| {
        let step = stage.actions.iter().map(Action::name).find(|name| !steps.contains(name))?;
        Some(format!("the driver has no step `{step}`, which is needed for: {}", stage.words))
    })
}

fn unwritable(error: &io::Error) -> DriverError {
    DriverError::Failed(format!("the history cannot be written: {error}"))
}

fn ends(view: &ClusterView) -> BTreeMap<String, i64> {
    let ends = view.nodes.iter().filter_map(|(name, node)| Some((name.clone(), node.end?)));
    ends.collect()
}

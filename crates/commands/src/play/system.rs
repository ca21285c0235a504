//! A system controlled by its driver: actions and observations.

use crate::plan::{Ack, Action, ClusterView, Plan};
use crate::play::calm::Calm;
use crate::play::clients::{Answer, Clients};
use crate::play::driver::{Driver, Trouble};
use crate::play::logs::Logs;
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

/// The result of an action.
pub(super) enum Done {
    Yes,
    /// The system refused the action.
    Refused(String),
    /// The driver cannot perform the action.
    Cannot(String),
}

pub(super) struct System<'r> {
    driver: Driver<'r>,
    pub(super) clients: Clients,
    /// Logs that are not compared with the model.
    pub(super) others: Logs,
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
    knows_rest: bool,
    /// The answer to the last step, if there is one.
    pub(super) answer: Option<Value>,
    /// Time limit for reaching a state.
    pub(super) patience: Duration,
    /// Nodes that were stopped and not started again.
    down: BTreeSet<String>,
    /// Maximum number of nodes that are down at the same time, including those that are starting; `None` for no limit.
    pub(super) down_max: Option<usize>,
    /// Actions that release held messages and heal links.
    held: Vec<Action>,
}

impl<'r> System<'r> {
    pub(super) fn new(driver: Driver<'r>, clients: Clients, limit: Duration) -> Self {
        Self {
            driver,
            clients,
            others: Logs::default(),
            limit,
            steps: None,
            logs_max: 0,
            base: BTreeMap::new(),
            seen: ClusterView::default(),
            is_at_rest: false,
            knows_rest: false,
            answer: None,
            patience: limit,
            down: BTreeSet::new(),
            down_max: None,
            held: Vec::new(),
        }
    }

    /// Sends the configuration to the driver, and receives the system's name.
    pub(super) fn greet(&mut self, plan: &Plan, folder: &Path) -> Result<String, Trouble> {
        let files = folder.join("system");
        let made = std::fs::create_dir_all(&files).and_then(|()| files.canonicalize());
        let files =
            made.map_err(|error| Trouble::NotStarted(format!("{}: {error}", files.display())))?;
        let hello = json!({
            "do": "hello",
            "format": FORMAT,
            "folder": files,
            "nodes": plan.nodes,
            "settings": plan.settings,
        });
        let mut hello = self.driver.ask(&hello, self.limit)?;
        self.steps = self.take(&mut hello, "hello", "steps")?;
        self.logs_max = self.take(&mut hello, "hello", "logs")?.unwrap_or_default();
        Ok(self.take(&mut hello, "hello", "system")?.unwrap_or_default())
    }

    pub(super) fn start(&mut self) -> Result<(), Trouble> {
        self.driver.ask(&json!({"do": "start"}), START * self.limit)?;
        self.seen = self.observe()?;
        self.base = ends(&self.seen);
        Ok(())
    }

    /// The first step of a plan that the driver does not know, and its stage.
    pub(super) fn unknown(&self, plan: &Plan) -> Option<(usize, String)> {
        let steps = self.steps.as_ref()?;
        let stages = plan.stages.iter().enumerate();
        let mut names = stages.flat_map(|(number, stage)| {
            stage.actions.iter().map(move |action| (number, action.name()))
        });
        names.find(|(_, name)| !steps.contains(name))
    }

    pub(super) fn act(&mut self, action: &Action) -> Result<Done, Trouble> {
        if let Action::Kill { node } | Action::Stop { node } | Action::LosePower { node } = action {
            self.wait_for_others(node)?;
        }
        let called = self.clients.call(action);
        called
            .map_err(|error| Trouble::Failed(format!("the history cannot be written: {error}")))?;
        let is_fault = !matches!(action, Action::Write { .. } | Action::Read { .. });
        let beside = self.others.steps(action);
        self.take_steps(beside)?;
        let request = json!({"do": "step", "step": action.to_json()});
        let mut answer = self.driver.ask(&request, self.limit)?;
        if is_fault {
            let beside = self.others.steps(action);
            self.take_steps(beside)?;
        }
        if let Some(why) = self.take(&mut answer, "step", "refused")? {
            return Ok(Done::Refused(why));
        }
        if let Some(why) = self.take(&mut answer, "step", "cannot")? {
            return Ok(Done::Cannot(why));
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
            Action::Release { .. } | Action::Heal { .. } => self.held.retain(|held| held != action),
            _ => {}
        }
        Ok(Done::Yes)
    }

    /// Sends steps of the clients of other logs.
    fn take_steps(&mut self, steps: io::Result<Vec<Value>>) -> Result<(), Trouble> {
        let steps = steps
            .map_err(|error| Trouble::Failed(format!("the history cannot be written: {error}")))?;
        steps.iter().try_for_each(|step| self.driver.ask(step, self.limit).map(drop))
    }

    /// Starts again with empty logs.
    pub(super) fn begin(&mut self, clients: Clients, others: Logs) -> Result<(), Trouble> {
        (self.clients, self.others) = (clients, others);
        self.base.clear();
        let start = json!({"do": "start", "logs": self.others.len() + 1});
        self.driver.ask(&start, START * self.limit)?;
        self.seen = self.observe()?;
        self.base = ends(&self.seen);
        Ok(())
    }

    /// Writes to every other log until it accepts a write, and reads all of them. Returns whether that succeeded.
    pub(super) fn close_others(&mut self) -> Result<bool, Trouble> {
        let end = Instant::now() + self.limit;
        let mut writes = self.others.writes(Ack::All, |_| true);
        while !self.others.have_accepted() || writes.as_ref().is_ok_and(|it| !it.is_empty()) {
            self.take_steps(writes)?;
            self.until(|system| system.others.have_answered())?;
            if Instant::now() > end {
                return Ok(false);
            }
            writes = self.others.writes_again();
        }
        let reads = self.others.reads();
        self.take_steps(reads)?;
        while !self.others.are_read() && Instant::now() < end {
            self.until(|system| system.others.are_read())?;
        }
        Ok(self.others.are_read())
    }

    /// Polls until `is_so` holds, the system is idle, or `patience` has elapsed.
    pub(super) fn until(&mut self, is_so: impl Fn(&Self) -> bool) -> Result<(), Trouble> {
        self.until_within(self.patience, is_so)
    }

    fn until_within(
        &mut self,
        limit: Duration,
        is_so: impl Fn(&Self) -> bool,
    ) -> Result<(), Trouble> {
        let end = Instant::now() + limit;
        let [mut pause, longest] = LOOK;
        loop {
            self.seen = self.observe()?;
            if is_so(self) || self.is_at_rest || Instant::now() + pause > end {
                return Ok(());
            }
            std::thread::sleep(pause);
            pause = (pause * 2).min(longest);
        }
    }

    /// Waits until the system is idle, or until all started nodes are up and the observed state has stopped changing.
    pub(super) fn settle(&mut self) -> Result<(), Trouble> {
        let calm = Calm::default();
        self.until(|system| {
            calm.is_so(&system.seen, system.knows_rest) && system.not_up() <= system.down.len()
        })
    }

    /// Waits until another node may be stopped: real nodes take longer to start than the model's.
    fn wait_for_others(&mut self, node: &str) -> Result<(), Trouble> {
        let Some(most) = self.down_max.filter(|_| !self.down.contains(node)) else { return Ok(()) };
        let calm = Calm::default();
        self.until_within(self.limit, |system| {
            calm.is_so(&system.seen, system.knows_rest) && system.not_up() < most
        })
    }

    /// Number of nodes that are down or starting.
    fn not_up(&self) -> usize {
        self.seen.nodes.values().filter(|node| node.up == Some(false)).count()
    }

    /// Waits until the system is idle, if its driver can tell.
    pub(super) fn settle_if_known(&mut self) -> Result<(), Trouble> {
        if self.knows_rest { self.settle() } else { Ok(()) }
    }

    /// Observes the cluster. Log ends are relative to the start.
    fn observe(&mut self) -> Result<ClusterView, Trouble> {
        let mut answer = self.driver.ask(&json!({"do": "observe"}), self.limit)?;
        let answers: Option<Vec<Answer>> = self.take(&mut answer, "observe", "answers")?;
        answer.remove("note");
        let is_at_rest: Option<bool> = self.take(&mut answer, "observe", "at_rest")?;
        self.knows_rest |= is_at_rest.is_some();
        self.is_at_rest = is_at_rest.unwrap_or_default();
        if let Some(unknown) = answer.keys().find(|field| !OBSERVED.contains(&field.as_str())) {
            let known = OBSERVED[1..].join("`, `");
            let why = format!("unknown field `{unknown}`, expected one of `{known}`");
            return Err(self.not_as_expected("observe", &why));
        }
        let view = ClusterView::deserialize(Value::Object(answer));
        let mut view = view.map_err(|why| self.not_as_expected("observe", &why.to_string()))?;
        let isr = view.isr.clone().unwrap_or_default();
        for answer in answers.into_iter().flatten() {
            let answer = self.others.hear(answer);
            let heard = answer.and_then(|answer| match answer {
                Some(answer) => self.clients.hear(answer, &isr),
                None => Ok(()),
            });
            heard.map_err(|why| self.not_as_expected("observe", &why))?;
        }
        view.accepted = self.clients.accepted();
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
    ) -> Result<Option<T>, Trouble> {
        let Some(value) = answer.remove(field) else { return Ok(None) };
        let shown = value.to_string();
        T::deserialize(value).map(Some).map_err(|why| {
            let shown: String = shown.chars().take(200).collect();
            self.not_as_expected(what, &format!("`{field}` is {shown}: {why}"))
        })
    }

    fn not_as_expected(&self, what: &str, why: &str) -> Trouble {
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
    pub(super) fn end(self) -> Result<(Vec<PathBuf>, Clients), Trouble> {
        let answer = self.driver.stop(self.limit)?;
        let folders = answer.get("folders").and_then(Value::as_array).into_iter().flatten();
        let folders = folders.filter_map(Value::as_str).map(PathBuf::from);
        Ok((folders.collect(), self.clients))
    }
}

fn ends(view: &ClusterView) -> BTreeMap<String, i64> {
    let ends = view.nodes.iter().filter_map(|(name, node)| Some((name.clone(), node.end?)));
    ends.collect()
}

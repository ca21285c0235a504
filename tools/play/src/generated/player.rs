//! Provides a system for each run: a new one, or the same one if its driver can start again with empty logs.

use crate::driver::{Driver, DriverError, unwritable};
use crate::generated::Campaign;
use crate::generated::fitted::Fitted;
use crate::judge::judge;
use crate::logs::Logs;
use crate::options::PlayOptions;
use crate::report::{Played, Verdict};
use crate::run::{Request, Run, play_to_end};
use highwater_base::account::Account;
use highwater_base::sort;
use highwater_engine::run::Scenario;
use highwater_registry::plan::{Plan, answers};
use serde_json::Value;
use std::cell::RefCell;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::{fs, io};

/// Maximum number of logs that are written at once.
const LOGS_MAX: u64 = 50;
/// The folder of the current run.
const RUN: &str = "run";
/// The folder of the reported run, in which clients lost something.
const EVIDENCE: &str = "violated";

/// The result of a run.
pub(super) struct RunResult {
    pub(super) played: Played,
    /// Number of written logs.
    pub(super) logs: usize,
    /// Number of acknowledged writes.
    pub(super) acknowledged: usize,
    pub(super) account: Account,
}

/// The data that a player borrows: its settings, and the prefix of its progress messages.
pub(super) struct Stage {
    what: RefCell<String>,
    options: PlayOptions,
}

/// Plays scenarios, one after the other.
pub(super) struct Player<'p> {
    campaign: &'p Campaign<'p>,
    options: &'p PlayOptions,
    what: &'p RefCell<String>,
    tell: &'p dyn Fn(&str),
    /// Whether the driver can start again with empty logs.
    can_keep: bool,
    /// A system that is reused.
    kept: Option<Reused<'p>>,
    runs: u64,
    /// The driver's name for the system.
    system: String,
}

struct Reused<'p> {
    run: Run<'p>,
    nodes: Vec<String>,
    settings: Value,
    /// Whether it accepted writes after its last run. If not, the next run needs a new system.
    is_served: bool,
}

impl Stage {
    pub(super) fn new(campaign: &Campaign<'_>) -> Self {
        let options =
            PlayOptions { all_steps: true, patience: Some(campaign.patience), answers: Vec::new() };
        Self { what: RefCell::default(), options }
    }

    /// Creates a player, and passes it to `work`.
    pub(super) fn with<T>(
        &self,
        campaign: &Campaign<'_>,
        work: impl FnOnce(&mut Player<'_>) -> T,
    ) -> T {
        let tell = |words: &str| (campaign.tell)(&format!("{}{words}", self.what.borrow()));
        let (options, what) = (&self.options, &self.what);
        work(&mut Player {
            campaign,
            options,
            what,
            tell: &tell,
            can_keep: false,
            kept: None,
            runs: 0,
            system: String::new(),
        })
    }
}

impl<'p> Player<'p> {
    /// The system's name, and the supported steps.
    pub(super) fn greet(&mut self) -> Result<(String, Option<BTreeSet<String>>), DriverError> {
        let nothing = Scenario::new(self.campaign.model.clone(), Vec::new());
        let plan = self.campaign.registration.plan(&nothing).map_err(|unplayable| {
            DriverError::NotStarted(format!("the model cannot be played: {}", unplayable.why))
        })?;
        let (name, run) = self.start(&plan)?;
        let steps = run.system.steps().cloned();
        self.system.clone_from(&name);
        self.can_keep = run.system.logs_max > 0;
        if self.can_keep {
            let Plan { nodes, settings, .. } = plan;
            self.kept = Some(Reused { run, nodes, settings, is_served: true });
        }
        Ok((name, steps))
    }

    fn start(&self, plan: &Plan) -> Result<(String, Run<'p>), DriverError> {
        let folder = self.empty_folder()?;
        let Campaign { driver, limit, go_on, .. } = self.campaign;
        let driver = driver(&folder).map_err(DriverError::NotStarted)?;
        let driver = Driver::start(driver, folder.join("driver.log"), *go_on)?;
        let mut run = Run::new(self.options, driver, &folder, *limit, self.tell)?;
        let name = run.system.greet(plan, &folder)?;
        Ok((name, run))
    }

    /// Plays a scenario to its last step, and keeps the files of a violation.
    pub(super) fn play(&mut self, fitted: &Fitted, what: &str) -> Result<RunResult, DriverError> {
        self.play_keeping(fitted, what, Some(&self.campaign.folder.join(EVIDENCE)))
    }

    /// Whether a scenario fails again. The files of the run that is reported stay.
    pub(super) fn fails_again(&mut self, fitted: &Fitted, what: &str) -> Result<bool, DriverError> {
        Ok(self.play_keeping(fitted, what, None)?.played.verdict == Verdict::Violated)
    }

    fn play_keeping(
        &mut self,
        fitted: &Fitted,
        what: &str,
        evidence: Option<&Path>,
    ) -> Result<RunResult, DriverError> {
        what.clone_into(&mut self.what.borrow_mut());
        self.runs += 1;
        if self.can_keep {
            self.play_on(&fitted.plan, evidence)
        } else {
            self.play_alone(fitted, evidence)
        }
    }

    /// Plays with a new system.
    fn play_alone(
        &self,
        fitted: &Fitted,
        evidence: Option<&Path>,
    ) -> Result<RunResult, DriverError> {
        let folder = self.empty_folder()?;
        let options = PlayOptions { answers: answers(&fitted.scenario), ..self.options.clone() };
        let mut played = Played::default();
        let Campaign { limit, go_on, driver, .. } = *self.campaign;
        let driver = driver(&folder).map_err(DriverError::NotStarted)?;
        let (plan, folder, tell) = (&fitted.plan, &*folder, self.tell);
        let request = Request { plan, violated: None, driver, folder, limit, go_on, tell };
        let account = play_to_end(&options, request, &mut played)?;
        if let Some(evidence) = evidence.filter(|_| played.verdict == Verdict::Violated) {
            remove(evidence)
                .and_then(|()| fs::rename(folder, evidence))
                .map_err(|error| unwritable(evidence, &error))?;
            let moved = |file: &PathBuf| Some(evidence.join(file.strip_prefix(folder).ok()?));
            for file in &mut played.folders {
                *file = moved(file).unwrap_or_else(|| file.clone());
            }
        }
        let acknowledged = played.stages.last().map_or(0, |stage| stage.seen.accepted.len());
        Ok(RunResult { played, logs: 1, acknowledged, account })
    }

    /// Plays with the existing system if it is still usable, on as many logs as it supports.
    fn play_on(&mut self, plan: &Plan, evidence: Option<&Path>) -> Result<RunResult, DriverError> {
        let is_usable = |kept: &Reused<'_>| {
            kept.is_served
                && kept.nodes == plan.nodes
                && is_same_setup(&kept.settings, &plan.settings)
        };
        let mut kept = if let Some(kept) = self.kept.take().filter(is_usable) {
            kept
        } else {
            let Plan { nodes, settings, .. } = plan.clone();
            Reused { run: self.start(plan)?.1, nodes, settings, is_served: true }
        };
        let run = &mut kept.run;
        let history = self.campaign.folder.join(RUN).join(format!("history-{}.jsonl", self.runs));
        let logs = Logs::new(&history, run.system.logs_max.min(LOGS_MAX));
        let logs = logs.map_err(|error| unwritable(&history, &error))?;
        (self.tell)("waiting for the system, with empty logs");
        run.system.start(plan, Some(logs))?;
        let mut played = Played { system: self.system.clone(), ..Played::default() };
        run.follow(plan, &mut played)?;
        (self.tell)("judging what clients were told");
        let (logs, told) = (&run.system.logs, std::mem::take(&mut run.told));
        self.options.judge(&mut played, told, |played| judge(played, logs, &history, None));
        if let Some(evidence) = evidence.filter(|_| played.verdict == Verdict::Violated) {
            copy_evidence(&history, &self.campaign.folder.join(RUN), evidence)
                .map_err(|error| unwritable(evidence, &error))?;
        }
        fs::remove_file(&history).map_err(|error| unwritable(&history, &error))?;
        let acknowledged = logs.iter().map(|clients| clients.accepted().len()).sum();
        let done =
            RunResult { logs: logs.iter().len(), acknowledged, account: logs.account(), played };
        kept.is_served = done.played.is_served;
        self.kept = Some(kept);
        Ok(done)
    }

    /// Deletes the files of the last run, and creates an empty folder for the next one.
    fn empty_folder(&self) -> Result<PathBuf, DriverError> {
        let folder = self.campaign.folder.join(RUN);
        let made = remove(&folder).and_then(|()| fs::create_dir(&folder));
        made.map_err(|error| unwritable(&folder, &error))?;
        Ok(folder)
    }
}

/// Copies a history, and the logs of a driver and its nodes, which go on running.
fn copy_evidence(history: &Path, run: &Path, evidence: &Path) -> io::Result<()> {
    remove(evidence)?;
    fs::create_dir_all(evidence.join("system"))?;
    fs::copy(history, evidence.join("history.jsonl"))?;
    fs::copy(run.join("driver.log"), evidence.join("driver.log"))?;
    for entry in fs::read_dir(run.join("system"))? {
        let file = Path::new("system").join(entry?.file_name());
        if file.extension().is_some_and(|it| it == "log") && run.join(&file).is_file() {
            fs::copy(run.join(&file), evidence.join(&file))?;
        }
    }
    Ok(())
}

/// Keeps the files of a run in which the driver failed. Returns the reason in one line.
pub(super) fn keep_failure(folder: &Path, run: u64, why: &str) -> String {
    let kept = format!("failed-{run}");
    let why = why.lines().next().unwrap_or_default();
    match fs::rename(folder.join(RUN), folder.join(&kept)) {
        Ok(()) => format!("{why} ({kept}/driver.log)"),
        Err(_) => why.to_owned(),
    }
}

/// Deletes the files of the last run; failures are ignored.
pub(super) fn clean(folder: &Path) {
    let _ = remove(&folder.join(RUN));
}

/// Whether two plans have the same settings. The order of replicas, which determines the first leader, may differ,
/// because a run can start with any leader.
fn is_same_setup(one: &Value, other: &Value) -> bool {
    let without_order = |settings: &Value| {
        let mut settings = settings.clone();
        if let Some(replicas) = settings.get_mut("replicas").and_then(Value::as_array_mut) {
            sort::by_key(replicas, ToString::to_string);
        }
        settings
    };
    without_order(one) == without_order(other)
}

/// Deletes a folder if it exists.
fn remove(folder: &Path) -> io::Result<()> {
    match fs::remove_dir_all(folder) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => Err(error),
        _ => Ok(()),
    }
}

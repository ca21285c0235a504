//! The results of a nightly run so far. Any thread may add to them, and each change is published at once.

use super::backlog::Backlog;
use super::plan::Plan;
use super::saved::SavedRuns;
use super::sighted::Search;
use crate::report::{
    Coverage, Ending, Example, NIGHTLY_FORMAT, NightlyFinding, NightlyResult, NightlyVerdict,
    Searched, Stage, Symptoms,
};
use highwater_base::own_files::cannot_write;
use highwater_base::parallel::lock;
use highwater_base::stop;
use highwater_engine::model::Checked;
use highwater_engine::search::Tally;
use highwater_engine::test_scope::{Method, TestScope};
use highwater_engine::watch::Sightings;
use std::collections::BTreeSet;
use std::fmt::Display;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Instant;

/// A nightly run in progress.
pub(crate) struct Journal<'p, M: Checked> {
    pub(super) plan: &'p Plan<'p, M>,
    pub(super) proceed: &'p (dyn Fn() -> bool + Sync),
    /// No step of the model runs under this lock, because a step may never end.
    state: Mutex<State<M>>,
}

pub(super) struct State<M: Checked> {
    pub(super) stages: Vec<Stage>,
    pub(super) scope: TestScope,
    /// The last stage that has begun, and when.
    pub(super) running: (String, Instant),
    /// The findings that are not violations in saved scenarios.
    pub(super) others: Vec<(NightlyFinding, Symptoms)>,
    pub(super) saved: SavedRuns<M>,
    pub(super) backlog: Backlog<M>,
    /// The search in progress.
    pub(super) search: Option<Arc<Search<M>>>,
    pub(super) tally: Tally,
    /// What the searches that have ended have seen.
    pub(super) sightings: Vec<Sightings>,
    /// The first run that has reached a limit, in words.
    pub(super) undecided: Option<String>,
    /// The errors of files that could not be written.
    unwritten: BTreeSet<String>,
    has_ended: bool,
}

impl<'p, M: Checked> Journal<'p, M> {
    /// Begins a nightly run, and publishes that it is incomplete.
    pub(crate) fn new(plan: &'p Plan<'p, M>, proceed: &'p (dyn Fn() -> bool + Sync)) -> Self {
        let state = State {
            stages: plan.configuration.iter().cloned().collect(),
            scope: plan.widest().test_scope(Method::Search),
            running: ("start".into(), Instant::now()),
            others: Vec::new(),
            saved: SavedRuns::default(),
            backlog: Backlog::new(plan.shrink_for),
            search: None,
            tally: Tally::default(),
            sightings: Vec::new(),
            undecided: None,
            unwritten: BTreeSet::new(),
            has_ended: false,
        };
        let journal = Self { plan, proceed, state: Mutex::new(state) };
        journal.change(|_| ());
        journal
    }

    pub(super) fn state(&self) -> MutexGuard<'_, State<M>> {
        lock(&self.state)
    }

    /// Changes the results, and publishes them.
    pub(super) fn change(&self, change: impl FnOnce(&mut State<M>)) {
        let mut state = self.state();
        change(&mut state);
        if !state.has_ended {
            (self.plan.publish)(&self.result(&state));
        }
    }

    /// Adds a finding that is known only by its signature.
    pub(super) fn note(&self, finding: NightlyFinding) {
        let symptoms = Symptoms::named(&finding.signature);
        self.note_with(finding, symptoms);
    }

    pub(super) fn note_with(&self, finding: NightlyFinding, symptoms: Symptoms) {
        self.change(|state| state.others.push((finding, symptoms)));
    }

    /// Notes a file that cannot be written. The nightly run goes on, but cannot be clean.
    pub(crate) fn cannot_write(&self, file: &Path, error: &dyn Display) {
        self.state().unwritten.insert(cannot_write(file, error));
    }

    pub(super) fn begin(&self, name: &str) {
        self.change(|state| state.running = (name.into(), Instant::now()));
    }

    /// Runs a stage, and notes how it ended and how long it took.
    pub(super) fn stage<S: Into<Stage>>(&self, name: &str, run: impl FnOnce() -> S) {
        if stop::failure().is_some() {
            return;
        }
        self.begin(name);
        let started = Instant::now();
        let interrupted = |when: &str| Stage::from((Ending::Interrupted, when.to_owned()));
        let stage = if (self.proceed)() {
            stop::attempt_with_overtime(run)
                .map_or_else(|| interrupted("stopped in the middle of a run"), S::into)
        } else {
            interrupted("stopped before it began")
        };
        let seconds = started.elapsed().as_secs_f64();
        self.state().stages.push(Stage { name: name.into(), seconds, ..stage });
    }

    /// The ending of a stage that runs until it is stopped: by its time limit (`Ran`) or by the user (`Interrupted`).
    pub(super) fn ending(&self) -> Ending {
        if (self.proceed)() { Ending::Ran } else { Ending::Interrupted }
    }

    /// Whether anything was found that makes the verdict `violated`.
    pub(crate) fn has_finding(&self) -> bool {
        let state = self.state();
        !state.saved.is_empty() || state.others.iter().any(|(it, _)| it.is_certain())
    }

    /// The model with the widest bounds.
    pub(crate) fn widest(&self) -> &'p M {
        self.plan.widest()
    }

    /// The shrunk run in a file.
    pub(crate) fn example_in(&self, file: &str) -> Option<Arc<Example<M>>> {
        let (file, state) = (Some(PathBuf::from(file)), self.state());
        state.saved.examples().find(|(it, _)| **it == file).map(|(_, it)| Arc::clone(it))
    }

    /// Ends the nightly run. Nothing is published after this.
    pub(crate) fn end(&self) -> NightlyResult {
        let mut state = self.state();
        state.has_ended = true;
        self.result(&state)
    }

    fn result(&self, state: &State<M>) -> NightlyResult {
        let (plan, model, mut stages) = (self.plan, self.widest(), state.stages.clone());
        stages.extend(state.unwritten.iter().map(|why| Stage::not_run("files", why)));
        stages.extend(state.undecided.iter().map(|why| Stage::not_run("rest of a run", why)));
        if let Some(why) = stop::failure() {
            let why = why.lines().next().unwrap_or_default();
            stages
                .push(Stage::not_run("further stages", &format!("the program has failed: {why}")));
        }
        if !state.has_ended {
            let why =
                "this stage has not ended: the nightly run is running, was killed, or has failed";
            stages.push(Stage::not_run(&state.running.0, why));
        }
        let coverage = Coverage::within(model, &state.tally, model.usual(), state.scope.clone())
            .with_remedies(|counter| state.sightings.iter().find_map(|it| it.remedy(counter)));
        let mut result = NightlyResult {
            format: NIGHTLY_FORMAT.into(),
            verdict: NightlyVerdict::Incomplete,
            why_undecided: Vec::new(),
            variant: plan.model.title(),
            seed: plan.seed,
            shards: vec![[plan.shard.0, plan.shard.1]],
            stages,
            findings: Vec::new(),
            coverage: vec![coverage.to_json()],
            confidence: None,
            searched: state.has_ended.then(|| Searched::in_a_night(&state.tally)),
        };
        for (finding, symptoms) in state.saved.listed().into_iter().chain(state.others.clone()) {
            result.add(finding, symptoms);
        }
        result.conclude();
        if !state.has_ended {
            result.verdict = NightlyVerdict::Incomplete;
        }
        result
    }
}

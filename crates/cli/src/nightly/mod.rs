//! The nightly run: all checks within a time budget.
//!
//! The CI workflow only checks out, caches and calls `nightly`. Everything else is here, to run and test it on any
//! machine.

mod ablation;
mod corpora;
mod issues;
mod regression_tests;
mod searches;
mod targets;
mod violations;

pub use highwater_fuzzing::FuzzTarget;
pub use issues::open_issues;

use crate::regression::Regression;
use crate::report::{
    Ending, NIGHTLY_FORMAT, NightlyFinding, NightlyResult, NightlyVerdict, Searched, Stage,
};
use highwater_engine::model::Checked;
use highwater_engine::scenario::ScenarioError;
use highwater_engine::search::Sequences;
use highwater_fuzzing::Codec;
use serde_json::Value;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};
use violations::Violations;

/// The configuration of a nightly run.
pub struct Plan<'p, M: Checked> {
    /// The model, with the rules to check.
    pub model: M,
    /// Whether all its rules are enabled, so that it must be clean. Ablation requires this.
    pub must_be_clean: bool,
    /// Draws the sequences of the model.
    pub sequences: &'p Sequences<M>,
    /// Converts sequences to fuzz inputs and back.
    pub codec: &'p dyn Codec<M>,
    /// The targets of the fuzz crate.
    pub targets: &'p [FuzzTarget],
    /// Replays a scenario file of any model.
    pub replay: &'p (dyn Fn(&Path) -> Result<Replayed, ScenarioError> + Sync),
    /// The seed of all sequences.
    pub seed: u64,
    /// Time budget: half of it for searches and half for fuzz targets, or all for searches if nothing is fuzzed.
    pub duration: Duration,
    /// Number of the shard, from 1, and number of shards.
    pub shard: (u64, u64),
    /// The folder for findings, logs and artifacts.
    pub out: PathBuf,
    /// The folder with `regressions/` and the seeds of fuzz targets.
    pub corpus: PathBuf,
    /// The fuzz crate and its corpora; `None` leaves out fuzzing.
    pub fuzz: Option<FuzzPlan>,
}

/// The parts of a run that only the command has. They are not in [`Plan`], because programs build that by a literal.
pub(crate) struct Project<M: Checked> {
    /// Whether a folder of the corpus may be missing or empty.
    pub(crate) is_corpus_optional: bool,
    /// The reason why [`Plan::fuzz`] is `None`.
    pub(crate) no_fuzz_reason: String,
    /// The model with the larger bounds of `search`, if it has any, and the options that give the smaller ones.
    pub(crate) wider: Option<(M, String)>,
    /// The results of the regression tests, if a folder of them is named.
    pub(crate) regression_tests: Option<Vec<Regression>>,
}

/// The result of replaying a scenario file.
#[derive(Clone, Debug)]
pub struct Replayed {
    /// Whether the run ended as the file expects (by default, clean); `None` if it is undecided.
    pub is_as_expected: Option<bool>,
    /// The run as readable text.
    pub text: String,
}

/// The configuration of fuzzing.
#[derive(Clone, Debug)]
pub struct FuzzPlan {
    /// The folder of the fuzz crate.
    pub project: PathBuf,
    /// The folder of the corpora, one for each target.
    pub corpora: PathBuf,
}

/// A fatal error of a nightly run: the file and the reason.
#[derive(Debug, thiserror::Error)]
#[error("{}: {error}", .file.display())]
pub struct NightlyError {
    /// The file or folder.
    pub file: PathBuf,
    /// The error.
    pub error: String,
}

impl NightlyError {
    fn new(file: impl Into<PathBuf>, error: impl std::fmt::Display) -> Self {
        Self { file: file.into(), error: format!("{error}") }
    }
}

/// The results of the stages so far.
struct Journal<'p, M: Checked> {
    plan: &'p Plan<'p, M>,
    project: &'p Project<M>,
    go_on: &'p (dyn Fn() -> bool + Sync),
    stages: Vec<Stage>,
    /// Findings that have no scenario.
    findings: Vec<NightlyFinding>,
    violations: Violations<M>,
    coverage: Vec<Value>,
    searched: Option<Searched>,
}

impl<M: Checked> Journal<'_, M> {
    /// Runs a stage, and notes how it ended and how long it took.
    fn stage(
        &mut self,
        name: &str,
        run: impl FnOnce(&mut Self) -> Result<(Ending, String), NightlyError>,
    ) -> Result<(), NightlyError> {
        let started = Instant::now();
        let (ending, did) = if (self.go_on)() {
            run(self)?
        } else {
            (Ending::Interrupted, "stopped before it began".into())
        };
        let seconds = started.elapsed().as_secs_f64();
        self.stages.push(Stage { name: name.into(), ending, did, seconds });
        Ok(())
    }

    /// The ending of a stage that runs until it is stopped: by its time limit (`Ran`) or by the user (`Interrupted`).
    fn ending(&self) -> Ending {
        if (self.go_on)() { Ending::Ran } else { Ending::Interrupted }
    }
}

/// Runs all planned stages on the current rayon pool. `go_on` can end it early; `on_stage` is called at the start of
/// each stage.
///
/// # Errors
/// If a corpus cannot be read, or a finding cannot be written.
pub fn run<M: Checked>(
    plan: &Plan<'_, M>,
    go_on: impl Fn() -> bool + Sync,
    on_stage: impl FnMut(&str),
) -> Result<NightlyResult, NightlyError> {
    let project = Project {
        is_corpus_optional: false,
        no_fuzz_reason: "as requested".into(),
        wider: None,
        regression_tests: None,
    };
    run_in(&project, plan, go_on, on_stage)
}

/// As [`run`], in a project.
pub(crate) fn run_in<M: Checked>(
    project: &Project<M>,
    plan: &Plan<'_, M>,
    go_on: impl Fn() -> bool + Sync,
    mut on_stage: impl FnMut(&str),
) -> Result<NightlyResult, NightlyError> {
    let mut journal = Journal {
        plan,
        project,
        go_on: &go_on,
        stages: Vec::new(),
        findings: Vec::new(),
        violations: Violations::default(),
        coverage: Vec::new(),
        searched: None,
    };
    on_stage("corpus");
    journal.stage("corpus regressions", corpora::regressions)?;
    for target in plan.targets.iter().filter(|target| target.takes_operations) {
        let name = format!("corpus {}", target.seeds);
        journal.stage(&name, |journal| corpora::inputs(journal, target.seeds, &name))?;
    }
    if let Some(tests) = &project.regression_tests {
        journal.stage(regression_tests::STAGE, |it| Ok(regression_tests::report(it, tests)))?;
    }
    searches::run(&mut journal, &mut on_stage)?;
    on_stage("ablation");
    journal.stage("ablation", |journal| Ok(ablation::run(journal)))?;
    targets::run(&mut journal, &mut on_stage)?;
    if !journal.violations.is_empty() {
        on_stage("causes");
        violations::report(&mut journal)?;
    }
    let Journal { stages, findings, coverage, searched, .. } = journal;
    let mut result = NightlyResult {
        format: NIGHTLY_FORMAT.into(),
        // Provisional: `conclude` sets it.
        verdict: NightlyVerdict::Incomplete,
        variant: plan.model.title(),
        seed: plan.seed,
        shards: vec![[plan.shard.0, plan.shard.1]],
        stages,
        findings,
        coverage,
        confidence: None,
        searched,
    };
    result.conclude();
    Ok(result)
}

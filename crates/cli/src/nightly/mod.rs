//! The nightly run: all checks within a time budget.
//!
//! The CI workflow only checks out, caches and calls `nightly`. Everything else is here, to run and test it on any
//! machine.

mod ablation;
mod budget;
mod cargo_fuzz;
mod corpora;
mod github;
mod issues;
mod journal;
mod proof;
mod regression_tests;
mod saved;
mod searches;
mod shrinking;
mod targets;

pub(crate) use budget::quarter_of;
pub use highwater_fuzzing::FuzzTarget;
pub use issues::open_issues;
pub(crate) use issues::tell;
pub(crate) use journal::Journal;

use crate::lab::Failed;
use crate::regression::Regression;
use crate::report::{Ending, NightlyFinding, NightlyResult, Stage};
use highwater_engine::model::Checked;
use highwater_engine::run::Scenario;
use highwater_engine::scenario::ScenarioError;
use highwater_engine::search::Sequences;
use highwater_engine::watch::Unfinished;
use highwater_fuzzing::Codec;
use highwater_render::Picture;
use saved::Violating;
use std::path::{Path, PathBuf};
use std::time::Duration;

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
pub(crate) struct Project<'p, M: Checked> {
    /// Whether a folder of the corpus may be missing or empty.
    pub(crate) is_corpus_optional: bool,
    /// The reason why [`Plan::fuzz`] is `None`.
    pub(crate) no_fuzz_reason: String,
    /// The model with the larger bounds of `search`, if it has any, and the options that give the smaller ones.
    pub(crate) wider: Option<(M, String)>,
    /// The stage that names the configuration.
    pub(crate) configuration: Option<Stage>,
    /// The files of the regression tests, if a folder of them is named, and the function that runs one.
    pub(crate) regression_tests: Option<(Vec<PathBuf>, &'p Test<'p>)>,
    /// The time for shrinking, in all stages together.
    pub(crate) shrink_for: Duration,
    /// Reads the stored scenarios of the model, which may show that a rule is needed.
    pub(crate) stored: &'p (dyn Fn() -> Vec<Scenario<M>> + Sync),
    /// Draws a scenario file of any model.
    pub(crate) picture: &'p (dyn Fn(&Path) -> Option<Picture> + Sync),
    /// Receives the result so far, after each change.
    pub(crate) publish: Option<&'p (dyn Fn(&NightlyResult) + Sync)>,
    /// Receives each violated invariant, once its first scenario is saved and published.
    pub(crate) on_saved: &'p (dyn Fn(&str, &Path) + Sync),
}

type Test<'p> = dyn Fn(&Path) -> Result<Regression, Failed> + Sync + 'p;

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

/// Runs all planned stages on the current rayon pool. `go_on` can end it early; `on_stage` is called at the start of
/// each stage. A file that cannot be read or written makes the result incomplete.
///
/// # Errors
/// If a folder of the corpus cannot be read.
pub fn run<M: Checked>(
    plan: &Plan<'_, M>,
    go_on: impl Fn() -> bool + Sync,
    mut on_stage: impl FnMut(&str),
) -> Result<NightlyResult, NightlyError> {
    let project = Project {
        is_corpus_optional: false,
        no_fuzz_reason: "as requested".into(),
        wider: None,
        configuration: None,
        regression_tests: None,
        shrink_for: quarter_of(plan.duration),
        stored: &Vec::new,
        picture: &|_| None,
        publish: None,
        on_saved: &|_, _| (),
    };
    let journal = Journal::new(plan, &project, &go_on);
    journal.run(&mut on_stage)?;
    Ok(journal.end())
}

impl<M: Checked> Journal<'_, M> {
    /// Runs all stages, as [`run`] does.
    pub(crate) fn run(&self, on_stage: &mut dyn FnMut(&str)) -> Result<(), NightlyError> {
        on_stage("corpus");
        corpora::run(self)?;
        if let Some((files, test)) = &self.project.regression_tests {
            on_stage(regression_tests::STAGE);
            self.stage(regression_tests::STAGE, || regression_tests::run(self, files, test));
        }
        let for_proof = proof::share(self);
        searches::run(self, for_proof.unwrap_or_default(), on_stage);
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
        }
        Ok(())
    }

    /// Notes a step that has not ended, and so ends the night.
    pub(crate) fn abandon(&self, step: &Unfinished) {
        let (name, started) = self.state().running.clone();
        let (did, seconds) = (
            "a step has not ended, so the night ends here, without the counts of this stage".into(),
            started.elapsed().as_secs_f64(),
        );
        self.state().stages.push(Stage {
            name: name.clone(),
            ending: Ending::NotRun,
            did,
            seconds,
        });
        self.note(NightlyFinding::unfinished(step, &self.plan.model, &name));
    }

    /// After such a step: saves and shrinks what its search has seen, also in the run that leads there.
    pub(crate) fn rescue(&self, step: &Unfinished) {
        let Some(search) = self.state().search.clone() else { return };
        search.save_sighted(self);
        if let Some((scenario, failures)) = step.violations(&search.model, search.model.usual()) {
            let found = step.sequence.map(|sequence| search.found(sequence));
            self.save_new(Violating::all((&scenario, &failures), found, &search.stage));
        }
        self.state().backlog.budget.share = budget::Share::All;
        search.shrink_saved(self);
    }
}

//! What a nightly run is given, and its fatal error.

use crate::regression::Suite;
use crate::report::{NightlyResult, Stage};
use highwater_engine::model::Checked;
use highwater_engine::run::Scenario;
use highwater_engine::scenario::ScenarioError;
use highwater_engine::search::Sequences;
use highwater_fuzzing::{Codec, FuzzTarget};
use highwater_render::Picture;
use std::path::{Path, PathBuf};
use std::time::Duration;

/// The configuration of a nightly run.
pub(crate) struct Plan<'p, M: Checked> {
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
    /// Whether a folder of the corpus may be missing or empty.
    pub is_corpus_optional: bool,
    /// The reason why [`Plan::fuzz`] is `None`.
    pub no_fuzz_reason: String,
    /// The model with the larger bounds of `search`, if it has any, and the options that give the smaller ones.
    pub wider: Option<(M, String)>,
    /// The stage that names the configuration.
    pub configuration: Option<Stage>,
    /// The regression tests, if a folder of them is named. The nightly run sets their time.
    pub regression_tests: Option<Suite<'p>>,
    /// The most sequences of a search, and the most states of a proof.
    pub sequences_max: u64,
    /// The time for shrinking, in all stages together.
    pub shrink_for: Duration,
    /// Reads the stored scenarios of the model, which may show that a rule is needed.
    pub stored: &'p (dyn Fn() -> Vec<Scenario<M>> + Sync),
    /// Draws a scenario file of any model.
    pub picture: &'p (dyn Fn(&Path) -> Option<Picture> + Sync),
    /// Receives the result so far, after each change.
    pub publish: &'p (dyn Fn(&NightlyResult) + Sync),
    /// Receives each violated invariant, once its first scenario is saved and published.
    pub on_saved: &'p (dyn Fn(&str, &Path) + Sync),
}

impl<M: Checked> Plan<'_, M> {
    /// The model with the widest bounds.
    pub(crate) fn widest(&self) -> &M {
        self.wider.as_ref().map_or(&self.model, |(wider, _)| wider)
    }
}

/// The result of replaying a scenario file.
#[derive(Clone, Debug)]
pub(crate) struct Replayed {
    /// Whether the run ended as the file expects (by default, clean); `None` if it is undecided.
    pub is_as_expected: Option<bool>,
    /// The run as readable text.
    pub text: String,
}

/// The configuration of fuzzing.
#[derive(Clone, Debug)]
pub(crate) struct FuzzPlan {
    /// The folder of the fuzz crate.
    pub project: PathBuf,
    /// The folder of the corpora, one for each target.
    pub corpora: PathBuf,
}

/// A fatal error of a nightly run: the file and the reason.
#[derive(Debug, thiserror::Error)]
#[error("{}: {error}", .file.display())]
pub(crate) struct NightlyError {
    /// The file or folder.
    pub file: PathBuf,
    /// The error.
    pub error: String,
}

impl NightlyError {
    pub(super) fn new(file: impl Into<PathBuf>, error: impl std::fmt::Display) -> Self {
        Self { file: file.into(), error: format!("{error}") }
    }
}

//! Compares a model with golden runs of a reference simulator: every outcome, every state, every trace event.
//!
//! The files are JSON lines, plain or gzip; `corpus/reference/README.md` describes a line.

mod compare;
mod fields;
mod file;
mod replay;

pub use compare::Difference;
pub use fields::Fields;
pub use file::{Golden, GoldenFile, Step};
#[doc(hidden)]
pub use replay::Running;
pub use replay::{NotStarted, Reference, number};

use crate::golden::replay::replay;
use highwater_base::parallel;
use highwater_engine::scenario::ScenarioError;
use std::path::{Path, PathBuf};

/// The result of comparing a model with golden runs.
#[derive(Debug, Default)]
pub struct Conformance {
    /// Number of runs without a difference.
    pub passed: u64,
    /// Number of runs with a difference.
    pub failed: u64,
    /// The first run with a difference, in the order of files and lines.
    pub first_difference: Option<FailedRun>,
}

/// A golden run that differs from the model.
#[derive(Clone, Debug)]
pub struct FailedRun {
    /// The file with the golden run.
    pub file: PathBuf,
    /// The line of the golden run in the file, from 1.
    pub line: usize,
    /// The name of the golden run.
    pub name: String,
    /// The first difference from the model.
    pub difference: Difference,
}

impl Conformance {
    /// Adds the results for a later file.
    pub fn add(&mut self, other: Self) {
        self.passed += other.passed;
        self.failed += other.failed;
        self.first_difference = self.first_difference.take().or(other.first_difference);
    }
}

/// Replays every line of a file with `R`.
///
/// # Errors
/// If the file has lines that are not golden runs of this reference.
pub fn conform<R: Reference>(
    file: &Path,
    lines: &GoldenFile,
    on_run: &(dyn Fn() + Sync),
) -> Result<Conformance, ScenarioError> {
    let mut conformance = Conformance::default();
    let lines: Vec<_> = lines.lines().collect();
    let runs = parallel::map(lines.len(), |place| {
        let (number, line) = lines[place];
        let golden = Golden::parse(file, number, line, R::FORMAT)?;
        let difference = replay::<R>(&golden)
            .map_err(|(place, reason)| golden.error(file, number, &place, &reason))?;
        on_run();
        Ok((number, golden.name, difference))
    });
    for (line, name, difference) in runs.into_iter().collect::<Result<Vec<_>, ScenarioError>>()? {
        match difference {
            None => conformance.passed += 1,
            Some(difference) => {
                conformance.failed += 1;
                let file = file.to_owned();
                let failed = FailedRun { file, line, name, difference };
                conformance.first_difference.get_or_insert(failed);
            }
        }
    }
    Ok(conformance)
}

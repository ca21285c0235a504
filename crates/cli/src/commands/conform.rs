//! `conform`: compares models with golden runs of reference simulators.

use crate::lab::output::{print, print_json};
use crate::lab::{Exit, Failed, Lab};
use clap::Args;
use highwater_base::text::expected;
use highwater_engine::scenario::{Location, ScenarioError};
use highwater_ticks::golden::{Conformance, FailedRun, GoldenFile};
use indicatif::ProgressBar;
use serde_json::{Value, json};
use std::path::{Path, PathBuf};

/// Compare models with golden runs of a reference simulator
#[derive(Args, Debug)]
#[command(after_help = "\
Compares every outcome, state and trace event.

Exit code 0 if all runs pass, 1 if one fails, 2 for bad input.

Examples:
  highwater conform runs/*.jsonl --json")]
pub(crate) struct Conform {
    /// Golden runs, one JSON object a line, plain or gzip
    #[arg(required = true, value_name = "FILE")]
    files: Vec<PathBuf>,

    /// Print JSON: `{passed, failed, first_difference}`
    #[arg(long)]
    json: bool,
}

impl Conform {
    pub(crate) fn run(&self, lab: &Lab) -> Result<Exit, Failed> {
        let progress = ProgressBar::new_spinner();
        progress.set_message("golden runs compared");
        let mut conformance = Conformance::default();
        for file in &self.files {
            conformance.add(compare(lab, file, &|| progress.inc(1))?);
        }
        progress.finish_and_clear();
        if self.json {
            print_json(&to_json(&conformance))?;
        } else {
            print(&to_text(&conformance))?;
        }
        Ok(if conformance.failed == 0 { Exit::Clean } else { Exit::Violated })
    }
}

/// Compares a file with the model of its format.
fn compare(
    lab: &Lab,
    file: &Path,
    on_run: &(dyn Fn() + Sync),
) -> Result<Conformance, ScenarioError> {
    let lines = GoldenFile::read(file)?;
    let known: Vec<_> = lab.models.iter().filter_map(|registered| registered.golden).collect();
    let format = lines.format();
    let meant = known.iter().find(|(known, _)| format.as_deref() == Some(known));
    if let Some(format) = format.as_ref().filter(|_| meant.is_none()) {
        let expected = expected(format, known.iter().map(|(known, _)| *known));
        let reason = format!("unknown format {format:?}; {expected}");
        return Err(ScenarioError::new(file, Location::default(), reason));
    }
    // If the file names no format, the first model's reader reports the exact error.
    let Some((_, conform)) = meant.or(known.first()) else {
        return Err(ScenarioError::new(
            file,
            Location::default(),
            "there is no model to compare with",
        ));
    };
    conform(file, &lines, on_run)
}

fn to_text(conformance: &Conformance) -> String {
    let Conformance { passed, failed, first_difference } = conformance;
    let mut text = String::new();
    if let Some(FailedRun { file, line, name, difference }) = first_difference {
        let file = file.display();
        text.push_str(&format!(
            "first difference: {file}, line {line}, run {name}: {difference}\n"
        ));
    }
    text + &format!("{passed} passed, {failed} failed\n")
}

fn to_json(conformance: &Conformance) -> Value {
    json!({
        "passed": conformance.passed,
        "failed": conformance.failed,
        "first_difference": conformance.first_difference.as_ref().map(|run| json!({
            "file": run.file.display().to_string(),
            "line": run.line,
            "name": run.name,
            "operation": run.difference.operation,
            "field": run.difference.field,
            "expected": run.difference.expected,
            "got": run.difference.got,
        })),
    })
}

//! `report nightly`: merges the shards of one nightly run.

use crate::lab::output::{error, print, print_json};
use crate::lab::{Exit, Failed};
use crate::nightly::update_issues;
use crate::report::{NIGHTLY_FORMAT, NightlyResult};
use clap::Args;
use highwater_engine::result::Verdict;
use highwater_engine::scenario::ScenarioError;
use serde_json::json;
use std::path::{Path, PathBuf};

/// Merge the shards of one nightly run, and open issues for new findings
#[derive(Args, Debug)]
#[command(after_help = "\
Prints the summary of all shards. --open-issues runs `gh`, which must be logged in. It opens an issue with the label
highwater-nightly for each cause. If a cause has one that is open, or was closed without a fix, its new findings become a
comment there.

Exit code 0 if all checks are clean, 1 if there are findings, with or without issues, 2 for bad input or if `gh` fails, 3 if a
check could not run, 130 if a shard was interrupted and there are no findings.

Examples:
  highwater report nightly out-*/summary.json --open-issues")]
pub(super) struct Nightly {
    /// summary.json of each `highwater nightly`
    #[arg(required = true, value_name = "FILE")]
    files: Vec<PathBuf>,

    /// Open a GitHub issue for each cause that has none
    #[arg(long)]
    open_issues: bool,

    /// Print JSON
    #[arg(long)]
    json: bool,
}

impl Nightly {
    pub(super) fn run(&self) -> Result<Exit, Failed> {
        let read = |file: &PathBuf| read(file).map(|result| (file.display().to_string(), result));
        let results = self.files.iter().map(read).collect::<Result<Vec<_>, _>>()?;
        let whole = NightlyResult::merge(results).map_err(Failed::from)?;
        if self.json {
            print_json(&json!(whole))?;
        } else {
            print(&whole.markdown())?;
        }
        if self.open_issues {
            let updates = update_issues(&whole);
            updates.opened.iter().for_each(|it| error(&format!("opened an issue: {it}")));
            updates
                .commented
                .iter()
                .for_each(|it| error(&format!("added new findings to issue {it}")));
            if !updates.errors.is_empty() {
                return Err(Failed::from(updates.errors.join("\n")));
            }
        }
        Ok(Verdict::from(whole.verdict).into())
    }
}

fn read(file: &Path) -> Result<NightlyResult, ScenarioError> {
    let result: NightlyResult = super::read(file)?;
    let refused = |json_path: &str, reason: String| {
        Err(ScenarioError::new(
            file,
            highwater_engine::scenario::Location { path: json_path.into(), ..Default::default() },
            reason,
        ))
    };
    if result.format != NIGHTLY_FORMAT {
        let format = &result.format;
        return refused("format", format!("unknown format {format:?}; expected {NIGHTLY_FORMAT}"));
    }
    if let Some((json_path, reason)) = result.nonsense() {
        return refused(&json_path, reason);
    }
    Ok(result)
}

//! `report merge`: merges the shards of one search.

use crate::lab::output::{error, print, print_json};
use crate::lab::{Exit, Failed, Lab};
use crate::report::{SearchResult, merge};
use clap::Args;
use serde_json::{Value, json};
use std::path::{Path, PathBuf};

/// Merge the shards of one search into one result
#[derive(Args, Debug)]
#[command(after_help = "\
The shards need the same seed and options, and must cover all sequences once. Files of findings stay where the shard
ran, but their scenarios are also in the JSON.

Exit code 0 if nothing was found, 1 if an invariant is violated, 2 if the shards do not fit together, 3 if
a shard is missing or undecided, 4 if the model is not deterministic, 130 if a shard was interrupted.

Examples:
  highwater search --keep-going --sequences 1000000 --shard 1/2 --json > a.json
  highwater search --keep-going --sequences 1000000 --shard 2/2 --json > b.json
  highwater report merge a.json b.json")]
pub(super) struct Merge {
    /// Output of `search --json`, one file for each shard
    #[arg(required = true, value_name = "FILE")]
    files: Vec<PathBuf>,

    /// Print how often each operation was applied, and each invariant tested
    #[arg(long, conflicts_with = "json")]
    show_coverage: bool,

    /// Print JSON
    #[arg(long)]
    json: bool,
}

impl Merge {
    pub(super) fn run(&self, lab: &Lab) -> Result<Exit, Failed> {
        let read = |file: &PathBuf| {
            super::read::<SearchResult>(file).map(|shard| (file.display().to_string(), shard))
        };
        let shards = self.files.iter().map(read).collect::<Result<Vec<_>, _>>()?;
        let is_scenario = |file: &Path, scenario: &Value| {
            lab.parse(file, scenario.to_string().as_bytes()).map(drop)
        };
        let whole = merge(shards, is_scenario).map_err(Failed::from)?;
        if self.json {
            print_json(&json!(whole))?;
        } else {
            print(&whole.text_showing(self.show_coverage))?;
        }
        whole.missing().inspect(|missing| error(&format!("incomplete: {missing}")));
        Ok(whole.verdict.into())
    }
}

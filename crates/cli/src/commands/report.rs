//! The command `report`: pages of scenarios, and merged results of earlier runs.

mod index;
mod merge;
mod nightly;

use crate::lab::{Exit, Failed, Lab};
use clap::{Args, Subcommand};
use highwater_engine::scenario::{ScenarioError, parse_json, text_in, text_of};
use serde::de::DeserializeOwned;
use std::path::Path;

/// Write pages for scenarios, or merge results of earlier runs
#[derive(Args, Debug)]
#[command(args_conflicts_with_subcommands = true)]
#[command(after_help = "\
With FILEs it writes a page for each scenario, and index.html, which groups them by invariant and kind of failure. The
pages need no network.

Exit code 0 if all pages were written, even if they show violations, 2 for bad input. For merge and nightly, see their
--help.

Examples:
  highwater report findings/*.json --out pages
  highwater report merge shard-1.json shard-2.json")]
pub(crate) struct Report {
    #[command(subcommand)]
    command: Option<Command>,

    #[command(flatten)]
    index: index::IndexOptions,
}

#[derive(Subcommand, Debug)]
enum Command {
    Merge(merge::Merge),
    Nightly(nightly::Nightly),
}

impl Report {
    pub(crate) fn run(&self, lab: &Lab) -> Result<Exit, Failed> {
        match &self.command {
            None => self.index.run(lab),
            Some(Command::Merge(command)) => command.run(lab),
            Some(Command::Nightly(command)) => command.run(),
        }
    }
}

/// Reads the JSON result of an earlier run.
fn read<T: DeserializeOwned>(file: &Path) -> Result<T, ScenarioError> {
    parse_json(file, &text_of(file, text_in(file)?.as_bytes())?)
}

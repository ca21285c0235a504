//! `corpus from-scenario`: converts scenarios to fuzz inputs.

use super::inputs;
use crate::lab::options::require_writable;
use crate::lab::output::print;
use crate::lab::{Exit, Failed};
use clap::Args;
use highwater_base::input;
use highwater_engine::model::Checked;
use highwater_engine::scenario::ScenarioFile;
use highwater_registry::Registration;
use std::path::{Path, PathBuf};

/// Write scenario files as inputs of a fuzz target
#[derive(Args, Debug)]
#[command(after_help = "\
An input has the operations of a scenario, but not its names, expected result or origin. If the numbers or operations
of a scenario do not fit into an input, nothing is written.

Exit code 0 if all were written, 2 for bad input.

Examples:
  highwater corpus from-scenario findings/*.json")]
pub(super) struct FromScenario {
    /// Scenario files, plain or gzip; `-` is standard input
    #[arg(required = true, value_name = "FILE")]
    files: Vec<PathBuf>,

    /// Write inputs into this folder, each named by its digest [default: the seeds of the target in corpus/]
    #[arg(long, value_name = "DIR")]
    out: Option<PathBuf>,
}

impl FromScenario {
    pub(super) fn run<M: Checked>(&self, registered: &Registration<M>) -> Result<Exit, Failed> {
        let read = |file: &PathBuf| {
            let scenario = ScenarioFile::read(&registered.model, file)?.scenario;
            let encoded = registered.codec.encode(&scenario);
            encoded
                .map_err(|error| Failed::from(format!("{}: {error}", input::name(file).display())))
        };
        let converted = self.files.iter().map(read).collect::<Result<Vec<_>, Failed>>()?;
        let out = self.out.clone().unwrap_or_else(|| Path::new("corpus").join(registered.inputs()));
        require_writable(&out)?;
        for (file, input) in self.files.iter().zip(&converted) {
            let written = inputs::save(input, &out)?;
            print(&format!("{} -> {}\n", input::name(file).display(), written.display()))?;
        }
        Ok(Exit::Clean)
    }
}

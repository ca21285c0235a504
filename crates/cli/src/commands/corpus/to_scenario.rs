//! `corpus to-scenario`: converts fuzz inputs to readable scenarios.

use super::inputs;
use crate::lab::options::{ModelArguments, require_writable};
use crate::lab::output::{print, width};
use crate::lab::{Exit, Failed};
use crate::report::Finding;
use clap::Args;
use highwater_base::files::save_beside;
use highwater_base::text::{counted, typed};
use highwater_engine::model::Checked;
use highwater_engine::run::{Scenario, run};
use highwater_engine::scenario::{Expectation, ScenarioFile};
use highwater_engine::search::shrink::{Shrinker, Target};
use highwater_engine::watch;
use highwater_registry::Registration;
use highwater_render::Picture;
use std::path::{Path, PathBuf};

/// Write inputs of a fuzz target as scenario files
#[derive(Args, Debug)]
#[command(after_help = "\
Each file expects the result that its input had: clean, or the first violation. If the run was undecided, it expects
nothing. The rules are those that the input names, unless options change them. Most models store no configuration in an
input: give the options with which it was written.

Exit code 0 if all were written, 2 for bad input, 3 if a step does not end; the run up to that step is then saved.

Examples:
  highwater corpus to-scenario fuzz/artifacts/TARGET/crash-* --shrink
  highwater corpus to-scenario corpus/TARGET/* --out scenarios")]
pub(super) struct ToScenario {
    /// Inputs, such as the artifacts of libFuzzer
    #[arg(required = true, value_name = "FILE")]
    files: Vec<PathBuf>,

    /// Shrink inputs that violate an invariant, and show them
    #[arg(long)]
    shrink: bool,

    /// Write scenarios into this folder
    #[arg(long, default_value = "findings", value_name = "DIR")]
    out: PathBuf,
}

impl ToScenario {
    pub(super) fn run<M: Checked>(
        &self,
        registered: &Registration<M>,
        given: &ModelArguments,
    ) -> Result<Exit, Failed> {
        // An input may be one on which the fuzzer has timed out.
        watch::trail_all_runs(true);
        watch::save_unfinished_in(&self.out);
        let asked_for = given.asked_for(&registered.strict)?;
        let read = |file: &PathBuf| inputs::read(registered, asked_for.as_ref(), file);
        let inputs = self.files.iter().map(read).collect::<Result<Vec<_>, Failed>>()?;
        require_writable(&self.out)?;
        for (file, input) in self.files.iter().zip(&inputs) {
            print(&self.convert(file, input)?)?;
        }
        Ok(Exit::Clean)
    }

    /// Writes a scenario, and reports the result.
    fn convert<M: Checked>(&self, file: &Path, input: &Scenario<M>) -> Result<String, Failed> {
        let cannot_write =
            |error| Failed::from(format!("{}: cannot be written: {error}", self.out.display()));
        let verdict = run(input, input.model.usual());
        let first = verdict.failures.first();
        if let Some(failure) = first.filter(|_| self.shrink)
            && let Some(case) = Shrinker::new(Target::of(failure), || true).shrink(input)
        {
            let finding = Finding::new(&case, None);
            let written = finding.save(&self.out).map_err(cannot_write)?;
            let replay = Picture::of(&finding.file).coloured_text_of_a_finding(width());
            let (before, after) = (input.operations.len(), case.scenario.operations.len());
            return Ok(format!(
                "{}\n{replay}\n{} shrunk to {after}\n  {} replay {}\n",
                file.display(),
                counted(before as u64, "operation"),
                typed(),
                written.display()
            ));
        }
        let expectation = match first {
            Some(failure) => Some(Expectation::of(failure)),
            None => verdict.is_clean().then_some(Expectation::Clean),
        };
        let scenario = ScenarioFile { expectation, ..ScenarioFile::new(input.clone()) };
        let stem = file.file_stem().map_or_default(|stem| stem.to_string_lossy());
        let written = save_beside(&self.out, &stem, ".json", scenario.to_json().as_bytes());
        let written = written.map_err(cannot_write)?;
        let clean = if self.shrink { " (violates nothing, so nothing to shrink)" } else { "" };
        Ok(format!("{} -> {}{clean}\n", file.display(), written.display()))
    }
}

//! `corpus from-scenario`: converts scenarios to fuzz inputs.

use super::inputs;
use crate::lab::options::{ModelArguments, require_writable};
use crate::lab::output::print;
use crate::lab::{Exit, Failed};
use clap::Args;
use highwater_base::input;
use highwater_base::text::{printable, shell_quoted};
use highwater_engine::model::{Checked, Scope, rules_off};
use highwater_engine::run::Scenario;
use highwater_engine::scenario::ScenarioFile;
use highwater_fuzzing::as_input;
use highwater_registry::Registration;
use std::path::{Path, PathBuf};

/// Write scenario files as inputs of a fuzz target
#[derive(Args, Debug)]
#[command(after_help = "\
An input has the operations of a scenario, but not its names, expected result or origin. If the numbers or operations
of a scenario do not fit into an input, nothing is written. Options replace the rules of a scenario. Most models store
no configuration in an input; if a scenario has its own, the output names it.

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
    pub(super) fn run<M: Checked>(
        &self,
        registered: &Registration<M>,
        given: &ModelArguments,
    ) -> Result<Exit, Failed> {
        let asked_for = given.asked_for(&registered.strict)?;
        let reader = asked_for.as_ref().unwrap_or(&registered.strict);
        let read = |file: &PathBuf| {
            let mut scenario = ScenarioFile::read(&registered.model, file)?.scenario;
            if let Some(asked_for) = &asked_for {
                scenario.model = scenario.model.under_rules_of(asked_for);
            }
            let (bytes, decoded) =
                as_input(&scenario, reader, &*registered.codec).map_err(|reason| {
                    Failed::from(format!("{}: {}", input::name(file).display(), printable(&reason)))
                })?;
            Ok((bytes, lost_configuration(&scenario, &decoded.model)))
        };
        let converted = self.files.iter().map(read).collect::<Result<Vec<_>, Failed>>()?;
        let out = self.out.clone().unwrap_or_else(|| Path::new("corpus").join(registered.inputs()));
        require_writable(&out)?;
        for (file, (input, note)) in self.files.iter().zip(&converted) {
            let written = inputs::save(input, &out)?;
            print(&format!("{} -> {}\n{note}", input::name(file).display(), written.display()))?;
        }
        Ok(Exit::Clean)
    }
}

/// A line with the configuration of `scenario` that its input lacks when it is read as `decoded`; may be empty.
fn lost_configuration<M: Checked>(scenario: &Scenario<M>, decoded: &M) -> String {
    let model = &scenario.model;
    let mut parameters = model.parameters();
    parameters.retain(|one| {
        matches!(one.scope(), Scope::Model | Scope::Drawn) && one.get(model) != one.get(decoded)
    });
    let typed = parameters.iter().map(|one| (one.option(), one.as_typed(model)));
    let mut options: Vec<_> =
        typed.map(|(option, value)| format!("--{option} {}", shell_quoted(&value))).collect();
    let off = rules_off(model);
    if !off.is_empty() && off != rules_off(decoded) {
        options.push(format!("--without {}", off.join(",")));
    }
    if options.is_empty() {
        return String::new();
    }
    format!(
        "  the input does not store {}; without that, it is another run\n",
        printable(&options.join(" "))
    )
}

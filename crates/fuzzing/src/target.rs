//! The fuzz target of a model.

use crate::{Bug, Fuzzed};
use highwater_base::text::{call_program, typed};
use highwater_engine::model::{Checked, Scope, rules_off};
use highwater_engine::run::{RunBuffers, Scenario, run_within};
use highwater_engine::scenario::ScenarioFile;
use highwater_render::{Picture, TEXT_WIDTH};

/// The environment variable that tells fuzz targets which variant of the model to use, by its title. `nightly` sets it.
pub const MODEL_VARIABLE: &str = "HIGHWATER_FUZZ_VARIANT";

/// Runs bytes as a scenario. By default, each byte selects one of the operations that the model offers next.
///
/// # Panics
/// On a violation, as libFuzzer expects. The message has the run, and the scenario to replay.
pub fn check<M: Checked>(model: &M, bytes: &[u8]) {
    // The fuzz target is a separate program. Suggested commands must name the model's program.
    call_program(model.name(), "cargo run --release --");
    if let Ok(scenario) = M::usual_codec().decode(model, bytes)
        && let Err(bug) = fuzz(scenario)
    {
        panic!("{bug}");
    }
}

/// Runs a scenario from a fuzzer, and checks the default properties.
///
/// # Errors
/// A violation, or a limit of the model.
pub fn fuzz<M: Checked>(scenario: Scenario<M>) -> Result<Fuzzed, Bug> {
    fuzz_within(scenario, &mut RunBuffers::default())
}

/// Like [`fuzz`], but reuses the memory of the previous run.
///
/// # Errors
/// A violation, or a limit of the model.
pub fn fuzz_within<M: Checked>(
    scenario: Scenario<M>,
    buffers: &mut RunBuffers<M>,
) -> Result<Fuzzed, Bug> {
    let verdict = run_within(&scenario, scenario.model.usual(), buffers);
    if verdict.failures.is_empty() && verdict.halted.is_none() {
        return Ok(Fuzzed::Ran);
    }
    let (name, title) = (scenario.model.name(), scenario.model.title());
    let without = rules_off(&scenario.model);
    let without = match without.as_slice() {
        [] => String::new(),
        rules => format!(" --without {}", rules.join(",")),
    };
    let options = M::parameters().into_iter().filter(|one| one.scope() == Scope::Model);
    let options = options.filter(|one| !one.is_usual(&scenario.model));
    let options =
        options.map(|one| format!(" --{} {}", one.option(), one.as_typed(&scenario.model)));
    let (options, program) = (options.collect::<String>(), typed());
    let file = ScenarioFile::new(scenario);
    let file = verdict.failures.first().map_or(file.clone(), |failure| file.expecting(failure));
    let replay = Picture::of(&file).text(TEXT_WIDTH);
    // libFuzzer prints the artifact's path only after this message.
    Err(format!(
        "a violation of {title}\n\n{replay}\nAs a scenario, to be saved as FILE and replayed with \
         `{program} replay FILE`:\n{}\nTo shrink it and see what is left (ARTIFACT stands for the file \
         that libFuzzer says below that it wrote, or that it is running):\n  \
         {program} corpus to-scenario ARTIFACT --model {name}{options}{without} --shrink --out findings\n",
        file.to_json()
    ))
}

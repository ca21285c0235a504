//! The fuzz target of a model.

use crate::report::report;
use crate::{Bug, Fuzzed, variant};
use highwater_base::text::call_program;
use highwater_engine::bytes::usual_codec;
use highwater_engine::model::{Aftermath, Checked};
use highwater_engine::run::{RunBuffers, Scenario, run_within};

/// Runs bytes as a scenario. By default, each byte selects one of the operations that the model offers next.
/// `HIGHWATER_FUZZ_VARIANT='without RULE'` disables a rule.
///
/// # Panics
/// On a violation, as libFuzzer expects. The message has the shrunk run. Under `cargo fuzz`, its scenario is saved
/// in `findings/`; elsewhere, it is in the message.
pub fn check<M: Checked>(model: &M, bytes: &[u8]) {
    // The fuzz target is a separate program. Suggested commands must name the model's program.
    call_program(model.name(), "cargo run --release --");
    if let Ok(scenario) = usual_codec(model).decode(&variant(model), bytes)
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
    let verdict = run_within(&scenario, scenario.model.usual(), Aftermath::Whole, buffers);
    if verdict.failures.is_empty() && verdict.halted.is_none() {
        return Ok(Fuzzed::Ran);
    }
    Err(report(scenario, &verdict))
}

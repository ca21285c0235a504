//! The fuzz targets of the partition. They are inline, so that only programs which call them compile them.

use crate::fuzz_input::{decode, encode};
use crate::{IsrModel, Rules};
use highwater_engine::run::{RunBuffers, Scenario};
use highwater_fuzzing::{self as fuzz, Bug, Codec, Fuzzed, MODEL_VARIABLE};
use highwater_ticks::Variant;
use std::cell::RefCell;

/// The format of [`crate::fuzz_input`], which includes configuration and rules.
#[derive(Clone, Copy, Debug)]
pub struct IsrBytes;

impl Codec<IsrModel> for IsrBytes {
    fn decode(&self, _model: &IsrModel, bytes: &[u8]) -> Result<Scenario<IsrModel>, String> {
        decode(bytes)
    }

    fn encode(&self, scenario: &Scenario<IsrModel>) -> Result<Vec<u8>, String> {
        encode(scenario)
    }
}

/// The rules to fuzz: those that [`MODEL_VARIABLE`] names, such as `published` or `without RULE`; by default
/// `hardened`.
///
/// # Errors
/// If the variable names unknown rules.
pub fn rules_from_environment() -> Result<Rules, String> {
    let rules = match std::env::var(MODEL_VARIABLE) {
        Ok(text) if text.starts_with("without ") => {
            let rules = text.split([' ', ',']).filter(|it| !["", "without"].contains(it));
            Rules::from_name(
                &rules.fold("hardened".into(), |all: String, it| all + "-without-" + it),
            )
        }
        Ok(name) => Rules::from_name(&name),
        Err(std::env::VarError::NotPresent) => Ok(Rules::of(Variant::Hardened)),
        Err(error) => Err(error.to_string()),
    };
    rules.map_err(|error| format!("{MODEL_VARIABLE}: {error}"))
}

/// Target `isr_ops`: checks the usual invariants under operations and faults. Replaces the input's rules by `rules`.
///
/// # Errors
/// A violation.
#[inline]
pub fn fuzz(bytes: &[u8], rules: Rules) -> Result<Fuzzed, Bug> {
    thread_local! {
        static BUFFERS: RefCell<RunBuffers<IsrModel>> = RefCell::default();
    }
    let Ok(mut scenario) = decode(bytes) else { return Ok(Fuzzed::NotAnInput) };
    scenario.model.settings.rules = rules;
    BUFFERS.with_borrow_mut(|room| fuzz::fuzz_within(scenario, room))
}

/// Target `differential`: runs an input with a checker, and again with a trace. Both runs must reach the same states.
///
/// # Errors
/// If two states differ.
#[inline]
pub fn differential(bytes: &[u8]) -> Result<Fuzzed, Bug> {
    decode(bytes).map_or(Ok(Fuzzed::NotAnInput), |input| fuzz::differential(&input))
}

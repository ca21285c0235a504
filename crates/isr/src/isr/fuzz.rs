//! The fuzz targets of the partition. They are inline, so that only programs which call them compile them.

use crate::fuzz::{self, Bug, Codec, Fuzzed, MODEL_VARIABLE};
use crate::isr::fuzz_input::{decode, encode};
use crate::isr::prelude::*;
use crate::run::{Room, Run};
use highwater_invariants::GENERAL;
use std::cell::RefCell;

/// The format of [`crate::isr::fuzz_input`], which includes configuration and rules.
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

/// The rules to fuzz: those that [`MODEL_VARIABLE`] names, such as `published` or `hardened-without-GUARD`; by default
/// `hardened`.
///
/// # Errors
/// If the variable names unknown rules.
pub fn rules_from_environment() -> Result<Rules, String> {
    let rules = match std::env::var(MODEL_VARIABLE) {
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
        static ROOM: RefCell<Room<IsrModel>> = RefCell::default();
    }
    let Ok(mut scenario) = decode(bytes) else { return Ok(Fuzzed::NotAnInput) };
    scenario.model.settings.rules = rules;
    ROOM.with_borrow_mut(|room| fuzz::fuzz_within(scenario, room))
}

/// Target `differential`: runs an input with a checker, and again with a trace. Both runs must reach the same states.
///
/// # Errors
/// If two states differ.
#[inline]
pub fn differential(bytes: &[u8]) -> Result<Fuzzed, Bug> {
    let Ok(input) = decode(bytes) else { return Ok(Fuzzed::NotAnInput) };
    let Scenario { model, operations, start } = &input;
    let (mut run, mut story) = (Run::of(&input, GENERAL), Story::default());
    let mut told = model.tell_start(*start, &mut story).ok_or("there is no such beginning")?;
    let identity = |state: &Partition| {
        let mut words = Words::default();
        model.identify(state, &mut words);
        words.hash()
    };
    for place in 0_usize.. {
        if identity(run.state()) != identity(&told) {
            let settings = model.settings;
            return Err(format!(
                "tracing changes operation {place} (0: the start) of\n{settings:?}\n{operations:#?}"
            ));
        }
        if run.is_halted() {
            break;
        }
        // Quiescence and recovery follow the last operation.
        match place.checked_sub(operations.len()) {
            None => {
                run.apply(&operations[place]);
                model.tell(&mut told, &operations[place], &mut story);
            }
            Some(0) => {
                run.settle();
                model.tell_settling(&mut told, &mut story);
            }
            Some(1) => {
                run.recover();
                model.tell_recovery(&mut told, &mut story);
            }
            Some(_) => break,
        }
    }
    Ok(Fuzzed::Ran)
}

//! Tests that recording a story does not change a run.

use crate::{Bug, Fuzzed};
use highwater_engine::model::{Checked, Words};
use highwater_engine::panel::Story;
use highwater_engine::run::{Run, Scenario};

/// Runs a scenario with checkers, and again with a story. Both runs must reach the same states.
///
/// # Errors
/// If two states differ.
pub fn differential<M: Checked>(input: &Scenario<M>) -> Result<Fuzzed, Bug> {
    let Scenario { model, operations, start } = input;
    let (mut run, mut story) = (Run::of(input, model.usual()), Story::default());
    let mut traced = model.tell_start(*start, &mut story).ok_or("there is no such beginning")?;
    let identity = |state: &M::State| {
        let mut words = Words::default();
        model.identify(state, &mut words);
        words.hash()
    };
    for place in 0_usize.. {
        if identity(run.state()) != identity(&traced) {
            return Err(format!("tracing changes operation {place} (0: the start) of\n{input:#?}"));
        }
        if run.is_halted() {
            break;
        }
        // Quiescence and recovery follow the last operation.
        match place.checked_sub(operations.len()) {
            None => {
                run.apply(&operations[place]);
                model.tell(&mut traced, &operations[place], &mut story);
            }
            Some(0) => {
                run.settle();
                model.tell_settling(&mut traced, &mut story);
            }
            Some(1) => {
                run.recover();
                model.tell_recovery(&mut traced, &mut story);
            }
            Some(_) => break,
        }
    }
    Ok(Fuzzed::Ran)
}

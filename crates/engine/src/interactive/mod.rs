//! Manual steps through a model: enabled operations, the status of properties, and a look ahead.
//!
//! Each query takes a [`Scenario`] with all steps so far, so no state is kept between queries.

mod check;
mod fields;
mod goal;
mod look_ahead;
mod offer;

pub use check::{Check, checks};
pub use fields::Field;
pub use goal::{Goal, conditions};
pub use look_ahead::{Ahead, look_ahead};
pub use offer::offers;

use crate::model::Checked;
use crate::panel::Panel;
use crate::run::{Run, Scenario, caught, run};
use crate::scenario::ScenarioFile;
use highwater_types::Selection;

/// Keeps the first `keep` operations of a scenario, and appends one offered operation for each index in `take`. The
/// expected result is kept only if nothing changes.
///
/// # Errors
/// If there is no such operation.
pub fn going_on<M: Checked>(
    file: &ScenarioFile<M>,
    keep: Option<usize>,
    take: &[usize],
) -> Result<ScenarioFile<M>, String> {
    let all = file.scenario.operations.len();
    let keep = keep.unwrap_or(all);
    if keep == all && take.is_empty() {
        return Ok(file.clone());
    }
    let first = file.scenario.operations.get(..keep);
    let first = first.ok_or_else(|| format!("there is no operation {keep} among {all}"))?;
    let mut scenario = file.scenario.with(first.to_vec());
    let model = offering_all(&scenario.model);
    let mut state = after(&scenario)?;
    for &place in take {
        let offered = caught(|| model.operations(&state).into_iter().nth(place))?;
        let operation =
            offered.ok_or_else(|| format!("no operation is offered at index {place}"))?;
        caught(|| model.apply(&mut state, &operation)).ok();
        scenario.operations.push(operation);
    }
    Ok(ScenarioFile::new(scenario))
}

/// The fields of the state after a scenario.
pub fn fields_after<M: Checked>(scenario: &Scenario<M>) -> Vec<Field> {
    let of = |state| caught(|| fields::fields(&scenario.model, &state, &mut Panel::default()));
    after(scenario).and_then(of).unwrap_or_default()
}

/// The model with all of its operations, including those that engines leave out by default.
fn offering_all<M: Checked>(model: &M) -> M {
    model.offering_classes(&|_| true)
}

/// The file as it is saved. Unless it has an expectation, it expects the first violation that `replay` would show,
/// which may come after its operations.
pub fn as_saved<M: Checked>(file: ScenarioFile<M>, selection: Selection) -> ScenarioFile<M> {
    if file.expectation.is_some() {
        return file;
    }
    match run(&file.scenario, selection).failures.first() {
        Some(failure) => file.expecting(failure),
        None => file,
    }
}

/// The state after a scenario.
fn after<M: Checked>(scenario: &Scenario<M>) -> Result<M::State, String> {
    caught(|| run_operations(scenario, Selection::NONE).state().clone())
}

/// Runs the operations of a scenario, and stops early if a limit ends the run.
fn run_operations<M: Checked>(scenario: &Scenario<M>, selection: Selection) -> Run<'_, M> {
    let mut run = Run::of(scenario, selection);
    run.watch_for_panics(true);
    for operation in &scenario.operations {
        if run.is_halted() {
            break;
        }
        run.apply(operation);
    }
    run
}

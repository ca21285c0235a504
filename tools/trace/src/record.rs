//! Records runs as traces.

use crate::line::{Header, Line};
use crate::traced::Tracer;
use highwater_base::own_files::FileKind;
use highwater_engine::model::{Checked, rules_off};
use highwater_engine::run::Scenario;
use highwater_engine::scenario::parameters_json;
use highwater_invariants::Selection;

/// A file with such a trace. The header of a real system's trace names no model.
pub const RECORDED_TRACE: FileKind = FileKind {
    name: "a trace",
    is_own: |beginning| {
        let first_line = beginning.lines().next().unwrap_or_default();
        serde_json::from_str::<Header>(first_line).is_ok_and(|header| header.is_simulated())
    },
};

/// The trace of a run. Its header names the properties in `selection`.
///
/// # Panics
/// If the model lacks the scenario's initial state.
pub fn record<M: Checked, S: Tracer<M>>(
    _: S,
    scenario: &Scenario<M>,
    selection: Selection,
) -> (Header, Vec<Line>) {
    let model = &scenario.model;
    let mut state = model.start(scenario.start).expect("the scenario has an initial state");
    let (header, mut lines) = S::begin(model, &state, &[]);
    let mut write = |operation: &M::Operation, mut told: Vec<Line>| {
        if let Some(Line::Step { operation: named }) = told.last_mut() {
            *named = Some(model.write_operation(operation));
        }
        lines.append(&mut told);
    };
    let is_halted =
        S::follow_all(model, &mut state, &scenario.operations, &header.nodes, &mut write);
    if !is_halted {
        lines.extend(S::follow_to_the_end(model, &mut state, &header.nodes));
    }
    let checked = model.properties().into_iter().filter(|&one| selection.contains(one));
    let header = Header {
        invariants: checked.map(|one| one.name().to_owned()).collect(),
        model: Some(model.name().into()),
        without: rules_off(model).into_iter().map(Into::into).collect(),
        parameters: parameters_json(model).into(),
        ..header
    };
    (header, lines)
}

//! The states that a trial run reaches.

use crate::model::Checked;
use crate::run::{Run, Scenario, caught};

/// The fingerprints of a run's states, while they are within the model's bounds. A violation or a panic makes a state
/// a new one.
pub(super) fn states_of<M: Checked>(scenario: &Scenario<M>) -> Vec<u64> {
    let mut states = Vec::new();
    let ran = caught(|| {
        let mut run = Run::of(scenario, scenario.model.usual());
        let mut operations = scenario.operations.iter();
        while scenario.model.is_within_bounds(run.state()) && !run.is_halted() {
            states.push(run.fingerprint() ^ run.failures().len() as u64);
            let Some(operation) = operations.next() else { break };
            run.apply(operation);
        }
    });
    states.extend(ran.is_err().then_some(0));
    states
}

//! Decides whether a scenario is as short as possible, by exploring all shorter ones.

use crate::explore::bounds::Bounds;
use crate::explore::counterexample::Counterexample;
use crate::explore::exploration::{Exploration, Limits};
use crate::explore::explored::{Explored, Extent, Progress};
use crate::model::Checked;
use crate::run::{Failure, NO_PANIC, Phase, Scenario, needed_for};

/// Whether a scenario is as short as possible.
#[derive(Clone, Debug)]
pub enum Certificate<M: Checked> {
    /// No shorter sequence violates the same property in the same phase. Sequences that use a class of operations more
    /// often than the scenario are not considered.
    Shortest(Explored<M>),
    /// A shortest sequence, which is shorter than the scenario.
    Shorter(Box<Counterexample<M>>, Explored<M>),
    /// The exploration ended before it had tried all shorter sequences.
    Unknown(Explored<M>),
}

/// Explores all sequences of operations that are shorter than `scenario`, which fails with `failure`. Its model must
/// offer the operations of the scenario.
///
/// `limits` and `proceed` can end it early.
pub fn certify<M: Checked>(
    scenario: &Scenario<M>,
    failure: &Failure,
    limits: Limits,
    proceed: impl Fn() -> bool,
    on_progress: impl FnMut(Progress),
) -> Certificate<M> {
    let operations = &scenario.operations;
    let property = failure.property();
    let depth_max = operations.len().saturating_sub(1).min(limits.depth_max);
    let exploration = Exploration {
        model: &scenario.model,
        bounds: Bounds::of(&scenario.model, operations),
        selection: needed_for(property, &scenario.model),
        second_phase: failure.phase != Phase::Operations,
        // To find panics, all properties are checked. Their violations must not end the exploration.
        keep_going: property == NO_PANIC,
        fingerprint_bits: 64,
        symmetries: Vec::new(),
        reduction: None,
        limits: Limits { depth_max, ..limits },
    };
    if operations.is_empty() {
        let explored = Exploration {
            limits: Limits { depth_max: 0, ..limits },
            second_phase: false,
            ..exploration
        }
        .run(proceed, on_progress);
        return Certificate::Shortest(explored);
    }
    let mut explored = exploration.run(proceed, on_progress);
    let counts = &explored.counts;
    let all_was_decided = counts.undecided.is_empty()
        && counts.halted == 0
        && counts.beyond == 0
        && explored.unsound.is_none()
        && explored.collisions.are_improbable();
    let found = explored.counterexamples.iter().position(|one| one.failure.property() == property);
    if let Some(shorter) = found.filter(|_| explored.is_shortest()) {
        let shorter = explored.counterexamples.swap_remove(shorter);
        return Certificate::Shorter(Box::new(shorter), explored);
    }
    match explored.extent {
        Extent::Exhausted if all_was_decided => Certificate::Shortest(explored),
        Extent::Depth if all_was_decided && depth_max + 1 == operations.len() => {
            Certificate::Shortest(explored)
        }
        Extent::AtViolation
        | Extent::Exhausted
        | Extent::States
        | Extent::Depth
        | Extent::Memory
        | Extent::Interrupted => Certificate::Unknown(explored),
    }
}

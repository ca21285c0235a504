//! Invariant checks that all `kip` models share.

use highwater_engine::model::Outcome;
use highwater_invariants::{Checker, Event, Findings, View};

/// Checks the state after a step, unless the step was refused. Steps are atomic, so there are no events within them.
#[inline]
pub(super) fn check(
    outcome: Outcome,
    state: &impl View,
    checker: &mut Checker,
    findings: &mut Findings,
) -> Outcome {
    if !outcome.is_refused() {
        checker.observe(Event::OperationEnded, state, findings);
    }
    outcome
}

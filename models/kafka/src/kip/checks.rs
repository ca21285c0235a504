//! Invariant checks that all `kip` models share.

use highwater_engine::model::{Outcome, Words};
use highwater_invariants::{
    Canonical, Checker, Event, Findings, INVARIANTS, PropertyId, Renaming, Selection, View,
};

/// The invariants of a selection.
pub(super) fn properties(applicable: Selection) -> Vec<PropertyId> {
    applicable.among(&INVARIANTS).collect()
}

/// Starts the checker for a run.
pub(super) fn watch(state: &impl View, selection: Selection) -> Checker {
    Checker::new(selection, state)
}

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

#[inline]
pub(super) fn identify(checker: &Checker, words: &mut Words) {
    checker.encode(words);
}

pub(super) fn identify_renamed(checker: &Checker, renaming: &Renaming, words: &mut Words) {
    checker.encode_renamed(renaming, words);
}

//! Removes operations: first groups of consecutive ones (delta debugging, Zeller and Hildebrandt 2002), then single
//! ones from the end, until all are needed.

use super::{Case, Judge, Shrinker};
use crate::model::Checked;
use highwater_base::stop;

/// True if anything was removed.
pub(super) fn run<M: Checked, J: Judge<M>>(
    shrinker: &mut Shrinker<'_, J>,
    case: &mut Case<M>,
) -> bool {
    let before = case.scenario.operations.len();
    let mut length = (before / 2).max(1);
    while length > 1 {
        delete_runs(shrinker, case, length);
        length /= 2;
    }
    while delete_runs(shrinker, case, 1) {}
    case.scenario.operations.len() < before
}

/// Removes `length` consecutive operations wherever the violation remains. True if any were removed.
fn delete_runs<M: Checked, J: Judge<M>>(
    shrinker: &mut Shrinker<'_, J>,
    case: &mut Case<M>,
    length: usize,
) -> bool {
    let before = case.scenario.operations.len();
    let mut end = before;
    while end > 0 && !stop::is_over() {
        let start = end.saturating_sub(length);
        let operations = &case.scenario.operations;
        let shorter = [&operations[..start], &operations[end..]].concat();
        shrinker.improve(case, &case.scenario.with(shorter));
        // The violation may now occur earlier, which ends the sequence earlier too.
        end = start.min(case.scenario.operations.len());
    }
    case.scenario.operations.len() < before
}

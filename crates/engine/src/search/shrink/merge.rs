//! Replaces two consecutive operations by an equivalent one: several ticks become one `run_until_idle`.

use super::{Case, Judge, Shrinker, Shrinking};
use crate::model::Checked;

/// True if anything was merged.
pub(super) fn run<M: Checked, J: Judge<M>>(
    shrinker: &mut Shrinker<'_, J>,
    case: &mut Case<M>,
) -> bool {
    let Shrinking { merged, .. } = Shrinking::usual(&case.scenario.model);
    let mut has_changed = false;
    let mut index = 0;
    while index + 1 < case.scenario.operations.len() {
        let operations = &case.scenario.operations;
        let merged = merged(&case.scenario.model, &operations[index], &operations[index + 1]).map(
            |merged| {
                let (before, after) = (&operations[..index], &operations[index + 2..]);
                case.scenario.with([before, &[merged], after].concat())
            },
        );
        let improved = merged.is_some_and(|shorter| shrinker.improve(case, &shorter));
        has_changed |= improved;
        index += usize::from(!improved);
    }
    has_changed
}

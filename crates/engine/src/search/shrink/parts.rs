//! Removes parts of the model, such as nodes.

use super::{Case, Judge, Shrinker, Shrinking};
use crate::model::Checked;
use crate::run::Scenario;

/// True if a part was removed.
pub(super) fn run<M: Checked, J: Judge<M>>(
    shrinker: &mut Shrinker<'_, J>,
    case: &mut Case<M>,
) -> bool {
    let Shrinking { parts, without_part, .. } = Shrinking::usual(&case.scenario.model);
    let mut has_changed = false;
    for part in (0..parts(&case.scenario.model)).rev() {
        let Scenario { model, start, operations } = &case.scenario;
        let start = *start;
        let fewer = without_part(model, operations, part);
        has_changed |= fewer.is_some_and(|(model, operations)| {
            shrinker.improve(case, &Scenario { model, start, operations })
        });
    }
    has_changed
}

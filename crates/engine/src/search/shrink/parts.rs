//! Removes parts of the model, such as nodes.

use super::{Case, Judge, Shrinker};
use crate::model::Checked;
use crate::run::Scenario;

/// True if a part was removed.
pub(super) fn run<M: Checked, J: Judge<M>>(
    shrinker: &mut Shrinker<'_, J>,
    case: &mut Case<M>,
) -> bool {
    let mut has_changed = false;
    for part in (0..case.scenario.model.parts()).rev() {
        let Scenario { model, start, operations } = &case.scenario;
        let start = *start;
        let fewer = model.without_part(operations, part);
        has_changed |= fewer.is_some_and(|(model, operations)| {
            shrinker.improve(case, &Scenario { model, start, operations })
        });
    }
    has_changed
}

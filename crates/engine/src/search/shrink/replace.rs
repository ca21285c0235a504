//! Replaces operations by simpler ones from the model, such as a crash by an isolation, or a waiting write by one that
//! does not wait.

use super::{Case, Judge, Shrinker, Shrinking};
use crate::model::Checked;

/// True if anything was replaced.
pub(super) fn run<M: Checked, J: Judge<M>>(
    shrinker: &mut Shrinker<'_, J>,
    case: &mut Case<M>,
) -> bool {
    let Shrinking { simpler_operations, .. } = Shrinking::usual(&case.scenario.model);
    let mut has_changed = false;
    let mut index = 0;
    let mut simpler = Vec::new();
    while index < case.scenario.operations.len() {
        simpler.clear();
        simpler_operations(&case.scenario.model, &case.scenario.operations[index], &mut simpler);
        for other in simpler.drain(..) {
            let mut operations = case.scenario.operations.clone();
            operations[index] = other;
            if shrinker.improve(case, &case.scenario.with(operations)) {
                has_changed = true;
                break;
            }
        }
        index += 1;
    }
    has_changed
}

//! Numbers nodes, keys and values in the order of their first use. This makes similar scenarios equal, so it is done at the
//! end.

use super::{Case, Judge, Shrinker, Shrinking};
use crate::model::Checked;
use crate::run::Scenario;

/// True if anything was renamed.
pub(super) fn run<M: Checked, J: Judge<M>>(
    shrinker: &mut Shrinker<'_, J>,
    case: &mut Case<M>,
) -> bool {
    let Scenario { model, start, operations } = &case.scenario;
    let (model, renamed) = (Shrinking::usual(model).renamed)(model, operations);
    if renamed != *operations
        && let Some(renamed) =
            shrinker.try_case(&Scenario { model, start: *start, operations: renamed })
        && renamed.size() <= case.size()
    {
        *case = renamed;
        return true;
    }
    false
}

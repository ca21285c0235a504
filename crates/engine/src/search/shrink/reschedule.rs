//! Lets the model look for a shorter run with another schedule.

use super::{Case, Judge, Shrinker, Shrinking};
use crate::model::Checked;
use highwater_base::stop;

/// True if it has found one.
pub(super) fn run<M: Checked, J: Judge<M>>(
    shrinker: &mut Shrinker<'_, J>,
    case: &mut Case<M>,
) -> bool {
    let Shrinking { rescheduled, .. } = Shrinking::usual(&case.scenario.model);
    let proceed = &mut || (shrinker.proceed)() && !stop::is_over();
    let shorter = rescheduled(&case.scenario, &shrinker.target, proceed);
    // Not `improve`: the result is kept even if the time is up.
    let shorter = shorter.and_then(|shorter| shrinker.try_case(&case.scenario.with(shorter)));
    shorter.filter(|shorter| shorter.size() < case.size()).map(|shorter| *case = shorter).is_some()
}

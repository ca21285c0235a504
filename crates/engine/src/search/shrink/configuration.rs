//! Replaces the configuration by simpler ones from the model, such as smaller numbers or defaults.

use super::{Case, Judge, Shrinker, Shrinking};
use crate::model::Checked;
use crate::run::Scenario;

/// True if the configuration could be made simpler.
pub(super) fn run<M: Checked, J: Judge<M>>(
    shrinker: &mut Shrinker<'_, J>,
    case: &mut Case<M>,
) -> bool {
    let Shrinking { simpler_models, .. } = Shrinking::usual(&case.scenario.model);
    let mut has_changed = false;
    loop {
        let with = |model: M| Scenario { model, ..case.scenario.clone() };
        let simpler: Vec<_> = simpler_models(&case.scenario.model).into_iter().map(with).collect();
        if !simpler.into_iter().any(|scenario| shrinker.improve(case, &scenario)) {
            return has_changed;
        }
        has_changed = true;
    }
}

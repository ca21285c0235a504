//! What a model contributes to the passes of shrinking.

use super::Target;
use crate::model::{Capability, Model};
use crate::run::Scenario;
use highwater_types::PropertyId;

type Operations<M> = Vec<<M as Model>::Operation>;

/// The ways in which a model can simplify its runs. Without any, shrinking removes operations and lowers numbers.
///
/// Each result is only a proposal: shrinking executes it to see whether it still fails.
#[derive(Debug)]
#[expect(clippy::type_complexity, reason = "names would hide the signatures")]
pub struct Shrinking<M: Model> {
    /// The complexity of a run, besides its length. Shrinking accepts a proposal only if the run becomes shorter, or
    /// less complex at the same length. So shrinking always ends, with any measure.
    pub complexity: fn(&M, &[M::Operation]) -> u64,
    /// Adds simpler operations that may replace this one, the simplest first.
    pub simpler_operations: fn(&M, &M::Operation, &mut Operations<M>),
    /// A single operation that may replace two successive ones.
    pub merged: fn(&M, &M::Operation, &M::Operation) -> Option<M::Operation>,
    /// Simpler configurations for the same operations. By default these have smaller numbers.
    pub simpler_models: fn(&M) -> Vec<M>,
    /// The number of parts, such as nodes, that can be removed from a run.
    pub parts: fn(&M) -> usize,
    /// The smaller model and the remaining operations without the part of this number; `None` if the part is needed.
    pub without_part: fn(&M, &[M::Operation], usize) -> Option<(M, Operations<M>)>,
    /// The same run, with nodes, keys and similar ids renumbered in the order of their first use.
    pub renamed: fn(&M, &[M::Operation]) -> (M, Operations<M>),
    /// The recovery phase of a run as ordinary operations, so that a scenario can show a violation of that phase. They
    /// may end once this property is violated.
    pub written_out_recovery: fn(&Scenario<M>, Option<PropertyId>) -> Operations<M>,
    /// If the last operation stands for many, and violates this property: the run with the last ones written out.
    pub unfolded: fn(&Scenario<M>, PropertyId) -> Option<Operations<M>>,
    /// A shorter run with the same violation, and another order of operations. Asked when no operation can be removed
    /// any more. Gives up once the closure returns false.
    pub rescheduled: fn(&Scenario<M>, &Target, &mut dyn FnMut() -> bool) -> Option<Operations<M>>,
    /// Whether the later phases of [tentative](highwater_base::stop::tentatively) runs are much faster, though they may
    /// be wrong. Shrinking then uses such runs, and confirms only its result.
    #[doc(hidden)]
    pub has_quick_trials: fn(&M) -> bool,
}

impl<M: Model> Capability<M> for Shrinking<M> {}

impl<M: Model> Shrinking<M> {
    /// That of `model`, or else the default.
    pub fn usual(model: &M) -> Self {
        Self::of(model).unwrap_or_default()
    }
}

impl<M: Model> Default for Shrinking<M> {
    fn default() -> Self {
        Self {
            complexity: |model, _| {
                model.parameters().iter().fold(0, |all, one| all.saturating_add(one.excess(model)))
            },
            simpler_operations: |_, _, _| {},
            merged: |_, _, _| None,
            simpler_models: |model| {
                let mut simpler = Vec::new();
                for parameter in model.parameters() {
                    parameter.with_less(model, &mut simpler);
                }
                simpler.retain_mut(|model| model.complete().is_ok());
                simpler
            },
            parts: |_| 0,
            without_part: |_, _, _| None,
            renamed: |model, operations| (model.clone(), operations.to_vec()),
            written_out_recovery: |_, _| Vec::new(),
            unfolded: |_, _| None,
            rescheduled: |_, _, _| None,
            has_quick_trials: |_| false,
        }
    }
}

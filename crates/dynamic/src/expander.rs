//! Expands states of `AnyModel` with the expander of the concrete type.

use crate::AnyModel;
use crate::values::typed;
use highwater_engine::explore::{Expand, Expander, Exploration};
use highwater_engine::model::Checked;

/// Creates the expander of the concrete `model` that `exploration` wraps.
pub(super) fn expander<'e, M: Checked>(
    model: &'e M,
    exploration: &'e Exploration<'e, AnyModel>,
) -> Box<dyn Expand + 'e> {
    let reduction = exploration.reduction.as_ref();
    let reduction = reduction.map(|one| one.with_operations(|all| typed::<M>(all)));
    Box::new(Expander::new(model, exploration, reduction))
}

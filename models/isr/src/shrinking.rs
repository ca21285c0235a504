//! Connects the simplifications of [`simplify`] to the shrinker.

use crate::{IsrModel, Operation, simplify};
use highwater_engine::model::Model;
use highwater_engine::search::shrink::Shrinking;
use std::borrow::Borrow;
use std::sync::Arc;

/// For [`IsrModel`], or a model that wraps it.
pub(crate) fn shrinking<M>() -> Shrinking<M>
where
    M: Model<Operation = Operation> + Borrow<IsrModel> + From<IsrModel>,
{
    Shrinking::<M> {
        complexity: |model, operations| simplify::complexity(model.borrow(), operations),
        simpler_operations: |_, operation, simpler| simplify::simplify(*operation, simpler),
        merged: |_, first, second| simplify::merged(*first, *second),
        simpler_models: |model| {
            let isr = model.borrow();
            simplify::settings(&isr.settings).map(|settings| isr.with(settings).into()).collect()
        },
        parts: |model| model.borrow().settings.nodes,
        without_part: |model, operations, node| {
            let isr = model.borrow();
            let (settings, operations) = simplify::without_node(&isr.settings, operations, node)?;
            let mut smaller = isr.with(settings);
            if let Some(names) = &mut smaller.names {
                Arc::make_mut(names).remove_node(node);
            }
            Some((smaller.into(), operations))
        },
        renamed: |model, operations| {
            let isr = model.borrow();
            let (settings, operations) = simplify::renamed(&isr.settings, operations);
            (IsrModel { names: None, ..isr.with(settings) }.into(), operations)
        },
        written_out_recovery: |scenario, _| {
            simplify::written_out_recovery(&scenario.model.borrow().settings)
        },
        ..Shrinking::default()
    }
}

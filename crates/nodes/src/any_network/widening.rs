//! The change that [`Node::for_proofs`] makes to a model.
//!
//! It keeps every run of the model, so a clean verdict need not name it. But it may add runs, so a violation is
//! replayed without it.

use crate::{Node, Nodes};
use highwater_engine::model::{Fixed, Model, Parameter};
use serde_json::Value;
use std::sync::Arc;

/// The parameters that the change sets, each with its value in the given model.
pub(super) struct Widening<N: Node> {
    changed: Vec<(Parameter<Nodes<N>>, Value)>,
    /// Those that the user has given, which keep that value.
    fixed: Vec<(Parameter<Nodes<N>>, Value)>,
}

pub(super) fn widened<N: Node>(mut model: Nodes<N>) -> Nodes<N> {
    N::for_proofs(Arc::make_mut(&mut model.config));
    model
}

impl<N: Node> Widening<N> {
    pub fn of(model: &Nodes<N>, fixed: &Fixed) -> Self {
        let wide = widened(model.clone());
        let all = Nodes::parameters().into_iter().filter_map(|parameter| {
            let value = parameter.get(model);
            (value != parameter.get(&wide)).then_some((parameter, value))
        });
        let (fixed, changed) = all.partition(|(parameter, _)| fixed.contains(parameter.name()));
        Self { changed, fixed }
    }

    pub fn applied(&self, model: &Nodes<N>) -> Nodes<N> {
        with_values(widened(model.clone()), &self.fixed)
    }

    pub fn undone(&self, model: &Nodes<N>) -> Nodes<N> {
        with_values(model.clone(), &self.changed)
    }

    /// The changed parameters, each after a comma.
    pub fn in_words(&self, model: &Nodes<N>) -> String {
        let changed = self.changed.iter();
        changed.map(|(it, _)| format!(", {} {}", it.option(), it.as_typed(model))).collect()
    }
}

fn with_values<N: Node>(mut model: Nodes<N>, values: &[(Parameter<Nodes<N>>, Value)]) -> Nodes<N> {
    for (parameter, value) in values {
        parameter.set(&mut model, value).expect("the given model has this value");
    }
    model
}

//! The change that [`Node::for_proofs`] makes to a model.
//!
//! It keeps every run of the model, so a clean verdict need not name it. But it may add runs, so a violation is
//! replayed without it.

use crate::{Node, Nodes};
use highwater_engine::model::{Fixed, Model, Parameter};
use serde_json::Value;
use std::sync::Arc;

pub(super) struct Widening<N: Node> {
    /// The parameters that it changes, each with its value before and after.
    changes: Vec<(Parameter<Nodes<N>>, Value, Value)>,
    /// Whether the user has given one of them. A part of the change could lose runs, so none of it is made then.
    is_overruled: bool,
}

pub(super) fn widened<N: Node>(mut model: Nodes<N>) -> Nodes<N> {
    N::for_proofs(Arc::make_mut(&mut model.config));
    model
}

impl<N: Node> Widening<N> {
    pub(super) fn of(model: &Nodes<N>, fixed: &Fixed) -> Self {
        let wide = widened(model.clone());
        let changes = Nodes::common_parameters().into_iter().filter_map(|parameter| {
            let [before, after] = [model, &wide].map(|it| parameter.get(it));
            (before != after).then_some((parameter, before, after))
        });
        let changes: Vec<_> = changes.collect();
        let is_overruled = changes.iter().any(|(it, ..)| fixed.contains(it.name()));
        Self { changes, is_overruled }
    }

    pub(super) fn applied(&self, model: &Nodes<N>) -> Nodes<N> {
        if self.is_overruled { model.clone() } else { widened(model.clone()) }
    }

    /// The changed parameters of a model, with their former values. Another configuration may have values of its own.
    fn in_force(&self, model: &Nodes<N>) -> impl Iterator<Item = (&Parameter<Nodes<N>>, &Value)> {
        let changes = self.changes.iter().filter(|(it, _, after)| it.get(model) == *after);
        changes.map(|(parameter, before, _)| (parameter, before))
    }

    /// The model without the change, if that is valid.
    pub(super) fn undone(&self, model: &Nodes<N>) -> Option<Nodes<N>> {
        let mut own = model.clone();
        for (parameter, before) in self.in_force(model) {
            parameter.set(&mut own, before).ok()?;
        }
        own.complete().is_ok().then_some(own)
    }

    /// The changed parameters, each after a comma.
    pub(super) fn in_words(&self, model: &Nodes<N>) -> String {
        let words = |it: &Parameter<_>| format!(", {} {}", it.option(), it.as_typed(model));
        self.in_force(model).map(|(parameter, _)| words(parameter)).collect()
    }
}

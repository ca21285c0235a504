//! One type for all models, so that code for it is compiled once instead of once per model.
//!
//! The hot loops keep the concrete type: an expander explores some hundred states in one call, and a source runs a
//! batch of sequences. All other calls are dispatched at run time.

mod capabilities;
mod checked;
mod codec;
mod forward;
mod model;
mod object;
mod source;
mod values;

pub(crate) use codec::AnyCodec;
#[doc(hidden)]
pub use source::sequences;
pub(crate) use source::typed_sequences;
pub use values::AnyOperation;
pub(crate) use values::is_unit;

use crate::any::object::ModelObject;
use crate::any::values::{downcast, typed, untyped};
use highwater_engine::explore::{Exploration, Explored};
use highwater_engine::model::{Checked, Fixed};
use highwater_engine::run::Scenario;
use highwater_types::Selection;
use std::any::Any;
use std::fmt;
use std::sync::Arc;

/// A model of any type, and the parameters that the user has fixed.
#[derive(Clone)]
pub struct AnyModel(Arc<dyn ModelObject>, Fixed);

impl AnyModel {
    /// Wraps a model.
    pub fn new<M: Checked>(model: M) -> Self {
        // An `AnyModel` is not wrapped again.
        match (&model as &dyn Any).downcast_ref::<Self>() {
            Some(any) => any.clone(),
            None => Self(Arc::new(model), Fixed::NONE),
        }
    }

    /// The model with its concrete type.
    ///
    /// # Panics
    /// If it has another type.
    pub fn of<M: Checked>(&self) -> &M {
        downcast(&*self.0)
    }

    pub(super) fn of_mut<M: Checked>(&mut self) -> &mut M {
        let model: &mut dyn Any = self.object();
        model.downcast_mut().expect("the parameter or rule belongs to this model")
    }

    /// A simpler configuration with the same fixed parameters; `None` if it has changed one.
    fn keeping_fixed(&self, simpler: Self) -> Option<Self> {
        self.1.are_equal_in(self, &simpler).then(|| Self(simpler.0, self.1.clone()))
    }

    /// Mutable access to the model. Clones that share it keep the old value.
    fn object(&mut self) -> &mut dyn ModelObject {
        if Arc::get_mut(&mut self.0).is_none() {
            self.0 = Arc::from(self.0.copied());
        }
        Arc::get_mut(&mut self.0).expect("a fresh copy is not shared")
    }

    /// Explores all states within the default bounds, on the current rayon pool, as long as `proceed` returns true.
    pub fn explore(&self, selection: Selection, proceed: &dyn Fn() -> bool) -> Explored<Self> {
        Exploration { selection, ..Exploration::of(self) }.run(proceed, |_| ())
    }

    /// Wraps a scenario.
    pub fn scenario<M: Checked>(scenario: Scenario<M>) -> Scenario<Self> {
        // As in `new`: the operations must not be wrapped again either.
        if let Some(any) = (&scenario as &dyn Any).downcast_ref::<Scenario<Self>>() {
            return any.clone();
        }
        let Scenario { model, start, operations } = scenario;
        Scenario { model: Self::new(model), start, operations: untyped::<M>(operations) }
    }

    /// A scenario with its concrete type.
    ///
    /// # Panics
    /// If it has another type.
    pub(crate) fn scenario_of<M: Checked>(scenario: &Scenario<Self>) -> Scenario<M> {
        let Scenario { model, start, operations } = scenario;
        Scenario {
            model: model.of::<M>().clone(),
            start: *start,
            operations: typed::<M>(operations),
        }
    }
}

impl fmt::Debug for AnyModel {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(&*self.0, f)
    }
}

//! Optional abilities of a model, each declared by the code that uses it.

use crate::model::Model;
use std::any::Any;
use std::fmt;
use std::marker::PhantomData;

/// An optional ability of the model `M`: a struct of functions, which [`Model::capabilities`] registers.
///
/// Looking one up allocates, so a hot loop calls a method of the model instead.
pub trait Capability<M: Model>: Any + Sized {
    /// The capability, if `model` has registered it.
    fn of(model: &M) -> Option<Self> {
        model.capabilities().take()
    }
}

/// The capabilities of a model, at most one of each type.
pub struct Capabilities<M>(Vec<Box<dyn Any>>, PhantomData<fn(M)>);

impl<M: Model> Capabilities<M> {
    /// No capabilities.
    pub const fn new() -> Self {
        Self(Vec::new(), PhantomData)
    }

    /// Adds a capability, in place of an earlier one of its type.
    #[must_use]
    pub fn with<C: Capability<M>>(mut self, capability: C) -> Self {
        self.take::<C>();
        self.0.push(Box::new(capability));
        self
    }

    /// Removes the capability of this type, and returns it.
    pub fn take<C: Capability<M>>(&mut self) -> Option<C> {
        let place = self.0.iter().position(|it| it.is::<C>())?;
        self.0.swap_remove(place).downcast().ok().map(|it| *it)
    }

    /// Whether there are none.
    pub const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

impl<M: Model> Default for Capabilities<M> {
    fn default() -> Self {
        Self::new()
    }
}

impl<M> fmt::Debug for Capabilities<M> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Capabilities").field(&self.0.len()).finish()
    }
}

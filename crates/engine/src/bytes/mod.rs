//! Scenarios as bytes, for fuzzers.

mod choices;
mod codec;

pub use choices::Choices;
pub use codec::Codec;

use crate::model::{Capability, Model};

impl<M: Model> Capability<M> for Box<dyn Codec<M>> {}

/// The encoding that `model` has registered, or else [`Choices`].
pub fn usual_codec<M: Model>(model: &M) -> Box<dyn Codec<M>> {
    Capability::of(model).unwrap_or_else(|| Box::new(Choices) as _)
}

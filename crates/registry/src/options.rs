//! What a model's options rule out, so that commands can refuse a request that would have no effect.

use highwater_engine::model::{Capability, Class, Fixed, Model};

/// How the options of a model depend on each other. By default they are independent.
#[derive(Debug)]
pub struct OptionEffects<M: Model> {
    /// The reason why a part of this parameter's value has no effect, if so. Commands refuse it; stored files keep it.
    pub ignores: fn(&M, &str) -> Option<&'static str>,
    /// Why this configuration never offers operations of a class, if so. A bound that names the class is then an error.
    pub excludes: fn(&M, Class) -> Option<String>,
    /// The kinds of operations that this configuration never offers.
    pub absent_kinds: fn(&M) -> Vec<&'static str>,
    /// The parameters that some sequences change, although they are not [drawn](highwater_engine::model::Scope::Drawn)
    /// in all.
    pub varied: fn(&M, &Fixed) -> Vec<&'static str>,
}

impl<M: Model> Capability<M> for OptionEffects<M> {}

impl<M: Model> OptionEffects<M> {
    /// Those of `model`, or else the default.
    pub fn usual(model: &M) -> Self {
        Self::of(model).unwrap_or(Self {
            ignores: |_, _| None,
            excludes: |_, _| None,
            absent_kinds: |_| Vec::new(),
            varied: |_, _| Vec::new(),
        })
    }
}

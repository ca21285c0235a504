//! The replicated partition, with its fuzz input and generators.

pub mod isr;

pub(crate) use highwater_adapters::{cluster, conform, fuzz, guest, plan, trace};
pub(crate) use highwater_base::dice;
pub(crate) use highwater_engine::{live, model, panel, run, search, sim};

/// The model of this crate for a lab. Inline, so that only programs which call it compile its engines.
#[inline]
pub fn guests() -> Vec<guest::Guest<highwater_adapters::any::AnyModel>> {
    vec![isr::guest().into_any()]
}

//! The `kip` models with their metadata for commands.

use crate::kip::{AsyncIsrModel, KipModel, Preset};
use highwater_registry::Registration;

/// The model of a specification.
#[inline]
pub fn registration(preset: Preset) -> Registration<KipModel> {
    let statement = format!("{} ({})", preset.statement(), preset.module());
    Registration::new(KipModel::of(preset))
        .with_description(statement)
        .with_family("the models kip:...")
        .traced()
}

/// The model `kip:async-isr`.
#[inline]
pub fn async_isr() -> Registration<AsyncIsrModel> {
    Registration::new(AsyncIsrModel::default())
        .with_description("the leader proposes ISR changes and does not wait (AsyncIsr)")
        .traced()
}

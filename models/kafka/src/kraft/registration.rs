//! The published models with their metadata for commands.

use crate::kraft::{KraftModel, KraftSettings, Preset};
use highwater_registry::Registration;

/// A published model.
#[inline]
pub fn registration(preset: Preset) -> Registration<KraftModel> {
    let model = KraftModel::of(preset);
    // With fewer kinds of faults, random runs reach the situations that some rules protect from.
    let settings = KraftSettings { no_data_loss_shutdowns: 0, leader_shrinks: 0, ..model.settings };
    Registration::new(model)
        .with_strict_variant(KraftModel { settings })
        .with_description(preset.statement())
        .with_family("the models kraft:...")
        .with_liveness()
        .playable()
}

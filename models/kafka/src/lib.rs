//! Kafka's replication as models: its published specifications, and Kafka as released.

pub mod apache;
pub mod kip;
pub mod kraft;

use highwater_registry::Registration;
use highwater_registry::any::AnyModel;

/// The models of this crate, with their metadata for commands. Inline, so that only programs that call it compile the
/// engines for these models.
#[inline]
pub fn registrations() -> Vec<Registration<AnyModel>> {
    let kip = kip::Preset::ALL.into_iter().map(|preset| kip::registration(preset).into_any());
    let kraft = kraft::Preset::ALL.into_iter().map(|preset| kraft::registration(preset).into_any());
    kip.chain(kraft)
        .chain([kip::async_isr().into_any(), apache::registration().into_any()])
        .collect()
}

//! Keeps manifests working that name this package. Depend on the checker that you need instead.

pub use highwater_trace as trace;
#[cfg(feature = "clusters")]
pub use {highwater_brokers as kafka, highwater_history as history};

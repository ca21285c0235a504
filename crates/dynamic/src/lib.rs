//! Keeps manifests working that name this package. Depend on `highwater-registry` instead.

pub use highwater_registry::any::*;

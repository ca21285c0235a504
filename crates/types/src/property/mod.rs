//! Properties of any model: names, selections and results. This module is independent of replicated partitions.

mod findings;
mod id;
mod selection;

pub use findings::{Findings, Violation};
pub use id::{PROPERTIES_MAX, PropertyId};
pub use selection::Selection;

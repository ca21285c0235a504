//! Properties of any model: names, selections and results.

mod findings;
mod id;
mod known;
mod selection;

pub use findings::{Findings, Violation};
pub use id::{PROPERTIES_MAX, PropertyId};
pub use selection::Selection;

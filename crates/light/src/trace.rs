//! Runs of a real implementation, with a JSON line for each event. See `docs/reference/traces.md`.

pub use highwater_trace::{Header, Line};

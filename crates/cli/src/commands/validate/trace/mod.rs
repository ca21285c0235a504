//! Checks traces of real implementations against the invariants of any replicated partition.

mod command;
mod report;

pub use report::TraceReport;

pub(in crate::commands::validate) use command::TraceCommand;

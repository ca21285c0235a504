//! Checks data of real clusters.
//!
//! Nothing is simulated, and nothing is modified.
//!
//! * [`kafka`]: data folders of brokers, for `highwater validate kafka`.
//! * [`history`]: operations of clients and their answers, for `highwater validate history`.
//! * [`trace`]: events that an implementation has logged, for `highwater validate trace`.

mod command;
mod history_command;
mod kafka_command;
pub mod trace;

pub use command::Validate;
#[doc(inline)]
pub use {highwater_brokers as kafka, highwater_history as history};

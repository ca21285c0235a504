//! The command `risk`: which failures lose a Kafka cluster's data, and which setting prevents that.

mod actions;
mod analysis;
mod cluster;
mod command;
mod input;
mod output;
mod progress;
mod report;
mod requirement;

pub use command::Risk;

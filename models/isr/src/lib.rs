//! The replicated partition: one Kafka-style leader, its followers and a controller that never
//! fails, on the simulation kernel of [`highwater_ticks::kernel`].
//!
//! `PROTOCOL.md` (below) specifies its behaviour step by step; comments refer to the sections of that page.
//! [`IsrGroup`] is the API for callers, with names and byte strings. The engines drive its [`Partition`], where names
//! and byte strings are small ids. The protocol does not depend on the checkers.
//!
#![doc = include_str!("PROTOCOL.md")]

mod branch;
mod checks;
mod cluster;
mod encode;
mod error;
mod events;
mod extended;
pub mod fuzz;
pub mod fuzz_input;
pub mod generate;
mod group;
mod model;
mod offers;
mod operation;
mod panel;
mod parameters;
mod phases;
mod plan;
mod probe;
mod protocol;
mod registration;
mod settings;
mod shrinking;
mod simplify;
mod steps;
#[cfg(feature = "proptest")]
pub mod strategy;

pub use branch::Branch;
pub use cluster::GoldenGroup;
pub use error::IsrError;
pub use events::{IsrEvent, Observed, Recorder, RejectReason, Trace, TraceEvent};
pub use extended::{Extended, IsrProperties};
pub use generate::{Generator, Profile};
pub use group::{IsrGroup, ReadResult, WriteResult, WriteTicket};
pub use highwater_invariants::{AckLevel, ReadLevel};
pub use highwater_ticks::Variant;
pub use model::IsrModel;
pub use offers::Offers;
pub use operation::{Operation, Outcome, Row};
pub use probe::{NodeProbe, Probe, ProbeEntry};
pub use protocol::guards::{Guard, Rules};
pub use protocol::knowledge::{Hw, Reads};
pub use protocol::partition::Partition;
pub use protocol::payload::ShownPayload;
pub use protocol::pending::WriteReason;
pub use protocol::state::CatchUpMode;
pub use registration::registration;
pub use settings::{ConfigurationError, GroupBuilder, Settings};

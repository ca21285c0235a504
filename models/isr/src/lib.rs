//! The replicated partition: one Kafka-style leader, its followers and a controller that never
//! fails, on the simulation kernel of [`crate::sim`].
//!
//! `PROTOCOL.md` (below) specifies its behaviour step by step; comments refer to the sections of that page.
//! [`IsrGroup`] is the API for callers, with names and byte strings. The engines drive its [`Partition`], where names
//! and byte strings are small ids. The protocol does not depend on the checkers.
//!
#![doc = include_str!("PROTOCOL.md")]

mod branch;
mod checked;
mod client;
mod cluster;
mod drawn;
mod election;
mod encode;
mod error;
mod events;
mod faults;
pub mod fuzz;
pub mod fuzz_input;
pub mod generate;
mod group;
mod guards;
mod guest;
mod knowledge;
mod model;
mod offers;
mod operation;
mod parameters;
mod partition;
mod payload;
mod pending;
mod phases;
mod played;
mod prelude;
mod probe;
mod refresh;
mod replication;
mod settings;
mod simplify;
mod state;
#[cfg(feature = "proptest")]
pub mod strategy;

pub use crate::cluster::{ScenarioNames as IsrNames, Variant};
pub use branch::Branch;
pub use cluster::GoldenGroup;
pub use error::IsrError;
pub use events::{IsrEvent, Observed, Recorder, RejectReason, Trace, TraceEvent};
pub use generate::{Generator, Profile};
pub use group::{IsrGroup, ReadResult, WriteResult, WriteTicket};
pub use guards::{Guard, Rules};
pub use guest::{TARGETS, guest};
pub use highwater_invariants::{AckLevel, ReadLevel};
pub use knowledge::{Hw, Reads};
pub use model::IsrModel;
pub use offers::Offers;
pub use operation::{Operation, Outcome, Row};
pub use partition::Partition;
pub use payload::ShownPayload;
pub use pending::WriteReason;
pub use probe::{NodeProbe, Probe, ProbeEntry};
pub use settings::{ConfigurationError, GroupBuilder, Settings};
pub use state::CatchUpMode;

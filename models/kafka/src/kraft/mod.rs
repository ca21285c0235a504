//! Partition replication in `KRaft`: a controller with a metadata log, brokers that read it and propose ISR changes,
//! and fetches in flight.
//!
//! Two published TLA+ models, `kraft:3.5` and `kraft:kip-966`, share states and steps (folder
//! `kafka_data_replication/kraft` of the public repository `Vanlightly/kafka-tlaplus`). The number of states, the depth
//! and the shortest counterexamples are the same as TLC's (`tests/models/kafka/kraft.rs`).
//!
//! Some parts of Kafka are additions to the published models: observations of clients besides acknowledged values
//! (`consumers.rs`, `producers.rs`), lagging followers (`lag.rs`), leaders that may lack records (`recovery.rs`), and
//! leaders that forget a pending ISR change (`metadata.rs`).
//! Each is disabled by default; the states are then exactly those of the published models.

mod additions;
mod broker;
mod consumers;
mod controller;
mod evidence;
mod fetch;
mod high_watermark;
mod identity;
mod ids;
mod isr;
mod lag;
mod late_starts;
mod lifecycle;
mod liveness;
mod messages;
mod metadata;
mod model;
mod moment;
mod panel;
mod parameters;
mod plan;
mod preset;
mod producers;
mod properties;
mod queries;
mod records;
mod recovery;
mod registration;
mod rules;
mod settings;
mod simplify;
mod state;
mod step;
mod steps;
mod story;
mod tlc;

pub use ids::{BROKERS_MAX, Brokers, Leader};
pub use preset::Preset;
pub use registration::registration;
pub use rules::{Protection, Rules};
pub use settings::{KraftModel, KraftSettings, Recovery, VALUES_MAX, View};
pub use state::KraftState;
pub use step::Step;

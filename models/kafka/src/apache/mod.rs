//! Apache Kafka as released: one partition, one record, and the failures of its brokers.
//!
//! A step is a failure, a repair or a write. After each, Kafka settles: the controller elects, followers fetch and join
//! the ISR. So the model has the orders of failures, not those of messages, and is small enough for `highwater risk`.
//! Three windows matter, and are steps of their own: a write that no follower has fetched, a restarted broker that has
//! not caught up, and a delayed request to extend the ISR. `tests/tools/risk/` compares the model with one that does
//! not settle, and with `kraft`.

mod controller;
mod model;
mod panel;
mod partition;
mod plan;
mod settings;
mod step;

pub use model::{Kafka, State, registration};
pub use partition::Partition;
pub use settings::{Acks, REPLICAS_MAX, Replicas, Settings, Version};
pub use step::Step;

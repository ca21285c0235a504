//! Kafka's replication according to five published TLA+ specifications. In the oldest, followers truncate their logs to
//! the high watermark; the newest is KIP-320.
//!
//! The specifications are `KafkaTruncateToHighWatermark`, `Kip101`, `Kip279`, `Kip320FirstTry` and `Kip320` in the
//! public repository `hachikuji/kafka-specification`. They share states and steps, and differ in a few [`Rules`]. The
//! number of states, the depth and the shortest counterexamples are the same as TLC's (`tests/models/kafka/kip.rs`).
//!
//! Unlike `isr`, this model has atomic steps: no messages, no time, no waiting clients. The controller changes leader
//! and ISR, and sends its decision to all replicas. A replica may receive decisions late, out of order, or never.

mod async_isr;
mod checks;
mod ladder;
mod model;
mod names;
mod panel;
mod parameters;
mod registration;
mod rules;
mod simplify;
mod state;
mod step;
mod steps;
mod trace;
mod truncation;

pub use async_isr::{AsyncIsrModel, AsyncIsrSettings, HwOver};
pub use ladder::{Rung, SIZES, Size, Tried, ladder};
pub use model::KipModel;
pub use registration::{async_isr, registration};
pub use rules::{Fencing, Preset, Rules, Truncation};
pub use state::{KipSettings, KipState};
pub use step::Step;

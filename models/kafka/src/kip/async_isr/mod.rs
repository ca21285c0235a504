//! Proposed ISR changes: the specification `AsyncIsr` in the public repository `hachikuji/kafka-specification`.
//!
//! The leader proposes a change to the controller, and continues without waiting for the answer. Meanwhile, the
//! controller may have decided otherwise. So the high watermark must depend on the committed ISR and all proposed
//! members together.

mod model;
mod panel;
mod parameters;
mod simplify;
mod state;
mod steps;

pub use model::AsyncIsrModel;
pub use state::{AsyncIsrSettings, HwOver};

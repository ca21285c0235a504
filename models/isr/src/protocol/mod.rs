//! The protocol itself. It runs on the engine's simulated network, and reports its events to the checkers.
//!
//! [`partition`] has the state, and each other file has some of its steps. The high watermark advances in [`refresh`].

pub(crate) mod client;
pub(crate) mod election;
pub(crate) mod faults;
pub(crate) mod guards;
pub(crate) mod knowledge;
pub(crate) mod partition;
pub(crate) mod payload;
pub(crate) mod pending;
pub(crate) mod refresh;
pub(crate) mod replication;
pub(crate) mod state;

//! Runs tokio code under Highwater's faults and invariants. The guide is `docs/reference/real-code.md`.
//!
//! * [`Service`]: code whose network is a trait. Each node gets a paused runtime, and each message is a step.
//! * `tcp::Server`, with the feature `turmoil`: code that talks TCP, under that simulator.

#[cfg(not(any(tokio_unstable, doc)))]
compile_error!(
    "tokio's `select!` is random unless it is built with `--cfg tokio_unstable`. Put this into .cargo/config.toml:\n\
     [build]\nrustflags = [\"--cfg\", \"tokio_unstable\"]\n\
     `cargo fuzz` and the variable RUSTFLAGS override that file; then set RUSTFLAGS=\"--cfg tokio_unstable\""
);

mod disk;
mod links;
mod paused;
mod service;
mod syncs;
#[cfg(feature = "turmoil")]
pub mod tcp;

pub use disk::Disk;
pub use links::{Envelope, Links};
pub use service::{LogService, Service, Tokio};

use highwater_nodes::Id;
use std::sync::{Mutex, MutexGuard, PoisonError};

/// What a node starts with. `C` is the configuration, and `D` the content of its disk.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Host<C, D> {
    /// This node.
    pub id: Id,
    /// All nodes.
    pub nodes: Vec<Id>,
    /// The parameters and rules.
    pub config: C,
    /// A seed for the code's own random numbers. It differs for each run, node and start.
    pub seed: u64,
    /// The node's disk.
    pub disk: Disk<D>,
}

/// A panic ends the run anyway, so poisoning says nothing.
fn locked<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

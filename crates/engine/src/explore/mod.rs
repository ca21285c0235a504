//! Exhaustive exploration: visits every state within the bounds, breadth first.
//!
//! A counterexample is a shortest one. If there is none, no violation exists within the stated bounds. States are
//! compared by fingerprints of their canonical encoding, which includes everything that the future depends on: the
//! model's state, ghost state of checkers, and the remaining bounds.

mod audited;
mod bounds;
mod certify;
mod checkpoint;
mod collisions;
#[cfg(test)]
mod counter;
mod counterexample;
mod counts;
mod disk;
mod edges;
mod erased;
mod error;
mod expand;
mod expander;
mod exploration;
mod explored;
mod explorer;
mod fingerprint;
mod frontier;
mod gaps;
mod identity;
mod node;
mod numbers;
mod origin;
mod panics;
mod paths;
mod recent;
mod reduction;
mod refusals;
mod routed;
mod synchronize;
mod table;
mod tree;
mod visited;
mod wire;
mod worker_group;

#[doc(hidden)]
pub use bounds::Used;
pub use bounds::{BadBounds, Bounds};
pub use certify::{Certificate, certify};
pub use checkpoint::{Checkpoint, CheckpointError};
pub use counterexample::Counterexample;
pub use counts::Counts;
pub(crate) use disk::Journal;
pub use error::Trouble;
#[doc(hidden)]
pub use expander::{Expand, Expander, Expanding, Work, expander};
#[doc(hidden)]
pub use exploration::obstacle;
pub use exploration::{Exploration, Limits};
pub use explored::{Explored, Extent, Progress};
pub use fingerprint::Fingerprint;
pub(crate) use identity::Identity;
#[doc(hidden)]
pub use node::{Node, Space};
pub(crate) use origin::INITIAL;
#[doc(hidden)]
pub use origin::Origin;
pub use reduction::Reduction;
#[doc(hidden)]
pub use table::Table;

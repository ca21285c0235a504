//! Estimates how much possible behaviour a search has not seen.
//!
//! Sequences show *behaviours* (`recorder.rs`). The probability of a new behaviour in the next sequence is estimated by
//! the share of sequences with a behaviour that no other has shown: Good, "The population frequencies of species and
//! the estimation of population parameters" (Biometrika 1953); for software testing Böhme, "STADS: Software testing as
//! species discovery" (TOSEM 2018). `estimate.rs` adds an interval.

mod estimate;
mod pairs;
mod recorder;
mod seen;

pub use estimate::{CONFIDENCE, Unseen, violating_below};
pub use seen::Seen;

pub(super) use recorder::Recorder;
pub use recorder::three_steps;

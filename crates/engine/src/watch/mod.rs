//! Reports a step that does not end, with the run that leads there. For the other crates of this workspace.
//!
//! A run with a [`Trail`] shows each of its steps to the `watchdog`. Real code always has one. The runs of a search have
//! none, to be fast: another thread watches their `progress`, and repeats a sequence that stands still, with a trail.
//!
//! A thread cannot be stopped, so the process must end. Before that, a command may [rescue](rescuing) the violations
//! that it has [sighted](Sightings).

mod ending;
mod inconclusive;
mod progress;
mod sightings;
mod trail;
mod watchdog;

pub use crate::run::panics::PanicWords;
pub use ending::{Unfinished, is_rescuing, rescuing, save_unfinished_in};
pub use inconclusive::UndecidedRun;
pub(crate) use progress::{Progress, repeating, sequences};
pub use sightings::{Sighting, Sightings, Symptom};
pub use trail::{Trail, is_trailed, trail_all_runs};
pub use watchdog::{abandon_step, report_hang_to, step_limit, watched};

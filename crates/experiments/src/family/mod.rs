//! Comparison of the protocols of the family.
//!
//! Each protocol has its own model. Here all are controlled through a common interface, with the operations of the
//! reference simulator, which `corpus/reference/README.md` describes.

mod agreement;
mod asked;
mod command;
mod compare;
mod drawn;
mod experiments;
mod golden_model;
mod odds;
mod protocol;
mod report;
mod running;
mod subject;
mod watched;

pub use agreement::first_disagreement;
pub use command::Experiments;
pub use drawn::{Ask, Trouble};
pub use experiments::{EXPERIMENTS, Experiment, Trial};
pub use odds::{Odds, run_of};
pub use protocol::{PROTOCOLS, Protocol, Setup, Variant};
pub use subject::Subject;
pub use watched::{BACK_TICKS_MAX, Contender, Seen};

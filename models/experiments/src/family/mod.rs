//! Comparison of the protocols of the family.
//!
//! Each protocol has its own model. Here all are controlled through a common interface, with the operations of the
//! reference simulator, which `corpus/reference/README.md` describes.

mod agreement;
mod command;
mod compare;
mod experiments;
mod generate;
mod golden_model;
mod observations;
mod odds;
mod protocol;
mod report;
mod runner;
mod running;
mod subject;

pub use agreement::first_disagreement;
pub use command::Experiments;
pub use experiments::{EXPERIMENTS, Experiment, Trial};
pub use generate::{Ask, Trouble};
pub use observations::{Contender, Seen};
pub use odds::run_of;
pub use protocol::{PROTOCOLS, Protocol, Setup, Variant};
pub use subject::Subject;

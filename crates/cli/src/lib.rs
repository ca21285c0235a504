//! The command line for any model, and its reports. [`lab::Lab`] turns models into a program.

mod check;
pub mod lab;
pub mod nightly;
#[cfg(feature = "play")]
pub mod play;
pub mod report;
#[cfg(feature = "proptest")]
pub mod strategy;

#[cfg(feature = "play")]
pub(crate) use highwater_adapters::plan;
pub(crate) use highwater_adapters::{any, conform, fuzz, guest, picture, trace};
pub(crate) use highwater_base::{files, input, parallel, stop, text};
#[cfg(feature = "cluster")]
pub(crate) use highwater_engine::team;
#[cfg(feature = "web")]
pub(crate) use highwater_engine::walk;
pub(crate) use highwater_engine::{explore, live, model, run, scenario, search};

//! Commands for the built-in protocols, and for files of real clusters.

pub mod family;
pub mod ladder;
pub mod validate;

pub(crate) use highwater_adapters::{cluster, conform, picture, trace};
pub(crate) use highwater_base::{dice, files, text};
pub(crate) use highwater_commands::lab;
pub(crate) use highwater_engine::{model, panel, property, run, scenario, sim};
pub(crate) use highwater_isr::isr;
pub(crate) use highwater_kafka::kip;
pub(crate) use highwater_protocols::{async_primary, raft, wal};

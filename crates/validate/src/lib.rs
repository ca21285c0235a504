//! Checks files of real systems, without a simulation.
//!
//! [`kafka`] reads brokers' data folders, and [`history`] reads the answers to clients.
//!
//! Functions that write a report are `#[inline]`, so that their caller compiles them. The commands do that without
//! optimizing, which is much faster.

pub mod history;
pub mod kafka;

use highwater_base::page;

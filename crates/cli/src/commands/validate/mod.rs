//! Checks data of real clusters.
//!
//! Nothing is simulated, and nothing is modified.
//!
//! * [`kafka`]: data folders of brokers, for `highwater validate kafka`.
//! * [`history`]: operations of clients and their answers, for `highwater validate history`.
//! * [`trace`]: events that an implementation has logged, for `highwater validate trace`.

mod command;
mod history_command;
mod kafka_command;
pub mod trace;

use crate::lab::Exit;
use highwater_base::verdict::{CLEAN, NONDETERMINISTIC, VIOLATED};

pub use command::Validate;
#[doc(inline)]
pub use {highwater_data_folders as kafka, highwater_history as history};

/// The exit code for a verdict on the files of a real system.
fn exit_of(verdict: &str) -> Exit {
    match verdict {
        CLEAN => Exit::Clean,
        VIOLATED => Exit::Violated,
        NONDETERMINISTIC => Exit::Nondeterministic,
        _ => Exit::Undecided,
    }
}

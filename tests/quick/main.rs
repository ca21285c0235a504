//! Stands in for the crate `highwater`, which would compile every model and the command line again.

extern crate self as highwater;

use highwater_isr as isr;
use highwater_light::{invariants, picture, run, scenario, strategy};

#[path = "../five_invariants.rs"]
mod five_invariants;

/// The folder for failing runs.
fn findings() -> std::path::PathBuf {
    std::path::absolute("findings").unwrap()
}

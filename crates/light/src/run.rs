//! Runs a scenario, and checks properties.
//!
//! A run has three phases. First the operations are applied, and the properties are checked after each (and in the
//! middle of it, if the model supports that). Then the model runs without new operations: does it become idle? At last,
//! faults stop: does service recover?

pub use highwater_engine::run::{Failure, Phase, Scenario, Verdict, run};

//! Tests with their own models. The engines are compiled for each, so these tests are optimized less.

mod deadlock;
mod differential;
mod flaws;
mod initial_states;
mod left_out;
mod new_operation;
mod nondeterminism;
mod odd_models;
mod panics;
mod pictures;
mod properties;
mod reduction;
mod state_machine;
mod user_mistakes;

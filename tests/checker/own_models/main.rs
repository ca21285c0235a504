//! Tests with their own models. The engines are compiled for each.

mod deadlock;
mod differential;
mod edge_cases;
mod endless_steps;
mod flaws;
mod initial_states;
mod new_operation;
mod nodes;
mod nondeterminism;
mod panics;
mod pictures;
mod properties;
mod real_code;
mod reduction;
mod reduction_limits;
mod state_machine;
mod symmetry;
mod user_mistakes;

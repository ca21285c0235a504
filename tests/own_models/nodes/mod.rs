//! Protocols that are written as nodes.

mod checks;
mod log_invariants;
mod reference;
mod steps;

#[expect(dead_code, reason = "its `main` is not called")]
#[path = "../../../examples/isr.rs"]
mod isr;
#[expect(dead_code, reason = "its `main` is not called")]
#[path = "../../../examples/raft.rs"]
mod raft;

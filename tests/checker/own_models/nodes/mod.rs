//! Protocols that are written as nodes.

mod chain;
mod log_invariants;
mod naive_contract;
mod reference;
mod reports;
mod sabotage;
mod steps;
mod strategies;

use highwater::isr_fetch as isr;
use own_models::examples::raft;

//! The ISR protocol, its invariants and its generators.

mod ablation;
mod added_properties;
mod allocation;
mod authoritative_reads;
mod equal_values;
mod fuzz_corpus;
mod generator_coverage;
mod generator_seeds;
mod golden_runs;
mod guarantees;
mod hardened;
mod hw_per_node;
mod incremental_checks;
mod indeterminate_writes;
mod liveness;
mod lost_writes;
mod operations;
mod pending_writes;
mod protocol_details;
mod quiescence;
mod refusals;
mod state_identity;
mod strategies;
mod symmetry;

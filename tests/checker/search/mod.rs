//! Search, shrinking, and the saved counterexamples.

mod certify;
mod continuations;
mod determinism;
mod explanations;
mod regressions;
mod shards;
mod shrinking;
mod stale;

//! Search, shrinking, and the saved counterexamples.

mod certify;
mod determinism;
mod regressions;
mod shards;
mod shrinking;

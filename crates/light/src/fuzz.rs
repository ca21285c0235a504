//! A `cargo fuzz` target for your own model is one line:
//!
//! ```ignore
//! libfuzzer_sys::fuzz_target!(|bytes: &[u8]| highwater::fuzz::check(&TwoPhaseCommit::default(), bytes));
//! ```
//!
//! Scenarios also implement `arbitrary::Arbitrary`, for targets with other checks.

pub use highwater_fuzzing::check;

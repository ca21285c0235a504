//! Coverage-guided fuzzing of any model: fuzz inputs as scenarios, the coverage of a corpus, and the fuzz targets.
//!
//! The targets' code is in this module, so that tests on stable Rust replay a corpus with the same functions.

pub mod scenario_file;

mod coverage;
mod differential;
mod input;
mod minimize;
mod records;
mod report;
mod target;
mod target_list;
mod variant;

pub use coverage::{Coverage, Feature, features_of};
pub use differential::differential;
pub use highwater_engine::bytes::{Choices, Codec};
#[doc(hidden)]
pub use input::as_input;
pub use minimize::minimize;
pub use records::Records;
#[doc(hidden)]
pub use report::OUT_VARIABLE;
pub use target::{check, fuzz, fuzz_within};
pub use target_list::FuzzTarget;
#[doc(hidden)]
pub use variant::{MODEL_VARIABLE, variant};

/// The result of a fuzz target.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Fuzzed {
    /// The input was run.
    Ran,
    /// This target cannot use the input, so a corpus should not keep it.
    NotAnInput,
}

/// The message of a panic that reports a bug.
pub type Bug = String;

//! Shared by the fuzz targets: libFuzzer's arguments, and the mutators. The targets' logic is in the library, in
//! `highwater::fuzz` and `highwater_isr::fuzz`.

mod arguments;
mod mutators;
mod protocol;

pub use arguments::{names_endless_input, plant};
pub use highwater_base::text::call_program;
pub use mutators::{cross, mutate};
pub use protocol::{from_environment, run_model};

use highwater_fuzzing::{Bug, Fuzzed};
use libfuzzer_sys::Corpus;
use tempfile::NamedTempFile;

/// A temporary file with this content, for parsers that take a path.
///
/// # Panics
/// If it cannot be written.
pub fn file_with(bytes: &[u8]) -> NamedTempFile {
    let file = NamedTempFile::new().unwrap();
    std::fs::write(&file, bytes).unwrap();
    file
}

/// Panics on a bug, as libFuzzer expects.
///
/// # Panics
/// On a bug.
pub fn conclude(result: Result<Fuzzed, Bug>) -> Corpus {
    match result {
        Ok(Fuzzed::Ran) => Corpus::Keep,
        Ok(Fuzzed::NotAnInput) => Corpus::Reject,
        Err(bug) => panic!("{bug}"),
    }
}

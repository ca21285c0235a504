//! The fuzz target of a protocol.

use highwater_engine::bytes::usual_codec;
use highwater_engine::model::Checked;
use highwater_fuzzing::{Bug, Fuzzed, MODEL_VARIABLE, fuzz, variant};

/// Declares a target whose function takes bytes, and returns a `Result<Fuzzed, Bug>`.
///
/// After a failure, `cargo fuzz` ends with the `Debug` text of the input, far below the message of the panic. So that
/// text is the shrunk run and its file, not a list of bytes.
#[macro_export]
macro_rules! protocol_target {
    ($(init: $init:expr,)? |$bytes:ident| $run:expr) => {
        use libfuzzer_sys::arbitrary::{self, Arbitrary, Unstructured};

        fn run($bytes: &[u8]) -> Result<highwater_fuzzing::Fuzzed, highwater_fuzzing::Bug> {
            $run
        }

        struct Input<'a>(&'a [u8]);

        impl<'a> Arbitrary<'a> for Input<'a> {
            fn arbitrary(rest: &mut Unstructured<'a>) -> arbitrary::Result<Self> {
                rest.bytes(rest.len()).map(Self)
            }
        }

        impl std::fmt::Debug for Input<'_> {
            fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                let bug = if $crate::names_endless_input() { None } else { run(self.0).err() };
                f.write_str(&bug.unwrap_or_else(|| format!("{:?}", self.0)))
            }
        }

        libfuzzer_sys::fuzz_target!(
            init: {
                $crate::call_program("highwater", "cargo run --release --");
                $($init;)?
            },
            |input: Input<'_>| -> libfuzzer_sys::Corpus { $crate::conclude(run(input.0)) }
        );
    };
}

/// Runs bytes as a scenario of `model`.
///
/// # Errors
/// A violation.
pub fn run_model<M: Checked>(model: &M, bytes: &[u8]) -> Result<Fuzzed, Bug> {
    usual_codec(model).decode(model, bytes).map_or(Ok(Fuzzed::NotAnInput), fuzz)
}

/// The model without the rules that the environment names. Ends the process if it names another model.
pub fn from_environment<M: Checked>(model: M) -> M {
    let (text, chosen) = (std::env::var(MODEL_VARIABLE).unwrap_or_default(), variant(&model));
    let title = text.split("without ").next().unwrap_or_default().trim();
    if !["", model.name(), &model.title()].contains(&title) {
        eprintln!("{MODEL_VARIABLE}: {text:?} is unknown; expected \"without RULE\"");
        std::process::exit(2);
    }
    chosen.into_owned()
}

//! Programs as users write them: all of `examples/`, and one with the mistakes that users make. In one crate they share
//! the code that does not depend on a model, and the tests use their models without compiling them again.

#![expect(missing_docs, reason = "only the tests use this library")]

pub mod courier;
pub mod mistakes;
pub mod real;
pub mod register;

use highwater::prelude::*;

/// A module for each example, and `PROGRAMS`, the list of their names and `main` functions.
#[allow(warnings, clippy::all, clippy::pedantic, reason = "they are linted as examples")]
pub mod examples {
    use std::process::ExitCode;

    include!(concat!(env!("OUT_DIR"), "/programs.rs"));
}

/// Runs the example that has the name of the executable, or else the program with mistakes.
pub fn run() -> ExitCode {
    let name =
        std::env::current_exe().ok().and_then(|path| path.file_stem().map(ToOwned::to_owned));
    let name = name.unwrap_or_default().to_string_lossy().replace('-', "_");
    if let Some((_, main)) = examples::PROGRAMS.iter().find(|(example, _)| *example == name) {
        return main();
    }
    let register = register::Register { write_back: true, sync_before_ack: true };
    let lab = Lab::new()
        .model_with_liveness(mistakes::Counter::default())
        .model_with_liveness(mistakes::Tasks { tasks: 3 });
    let queue = highwater::system::Real::<real::Running>::new(real::SOUND);
    let lab = lab.model(mistakes::Token).model(register).model(queue).model(real::one_copy());
    lab.model(courier::model(courier::SOUND)).main()
}

/// Labs with one model each. They are not generic, so the engines are compiled only here.
macro_rules! labs {
    ($($model:ty),*) => {$(
        impl From<$model> for Lab {
            fn from(model: $model) -> Self {
                Self::new().model(model)
            }
        }
    )*};
}
labs!(mistakes::Counter, mistakes::Tasks, mistakes::Token, register::Register);

//! Starts a program: checks its models, then runs its command line.

use crate::lab::{Exit, Failed, Lab, dispatch};
use highwater_base::text::{call_program, shell_quoted};
use highwater_engine::system::nondeterminism;
use std::collections::BTreeSet;
use std::panic::{self, AssertUnwindSafe};
use std::path::Path;
use std::process::ExitCode;

/// Runs a command. If real code was not deterministic meanwhile, on any thread, that replaces its result or its panic.
fn unless_nondeterministic(command: impl FnOnce() -> Result<Exit, Failed>) -> Result<Exit, Failed> {
    let usual = panic::take_hook();
    panic::set_hook(Box::new(move |panic| {
        if cfg!(panic = "abort") || nondeterminism().is_none() {
            usual(panic);
        }
    }));
    match (panic::catch_unwind(AssertUnwindSafe(command)), nondeterminism()) {
        // The command has said where two runs differ.
        (Ok(result @ Err(Failed(_, Exit::Nondeterministic))), _) | (Ok(result), None) => result,
        (_, Some(why)) => Err(Failed(
            format!(
                "{why}. No result holds until that is fixed; `search --check-determinism` shows the step"
            ),
            Exit::Nondeterministic,
        )),
        (Err(payload), None) => panic::resume_unwind(payload),
    }
}

impl Lab {
    /// Runs the command line of this process.
    pub fn main(self) -> ExitCode {
        self.main_with(std::env::args_os().collect())
    }

    /// Runs this command line, whose first word is the program.
    pub fn main_with(self, arguments: Vec<std::ffi::OsString>) -> ExitCode {
        Exit::code_of(unless_nondeterministic(|| self.run(arguments))).into()
    }

    /// The first error in the definitions of the models, if any. Engines rely on correct definitions.
    fn flaw(&self) -> Option<String> {
        let mut names = BTreeSet::new();
        self.models.iter().find_map(|registered| {
            let name = registered.name();
            if !names.insert(name) {
                return Some(format!("two models are called {name}"));
            }
            registered.flaw().map(|flaw| format!("the model {name} cannot be used: {flaw}"))
        })
    }

    fn run(&self, arguments: Vec<std::ffi::OsString>) -> Result<Exit, Failed> {
        // Messages suggest commands that start the program as the user did.
        let typed = arguments.first().map(|program| program.to_string_lossy().into_owned());
        let typed = self.name.map(str::to_owned).or(typed).unwrap_or_default();
        let name = Path::new(&typed).file_stem().unwrap_or_default().to_string_lossy();
        call_program(&name, &shell_quoted(&typed));
        if let Some(flaw) = self.flaw() {
            return Err(Failed::from(flaw));
        }
        dispatch::run(self, arguments)
    }
}

//! Nodes in a child process. `raw.py` speaks the protocol without a library, and has a flaw on request.

mod declared;
mod drafts;
mod gaps;
mod misbehaviour;
mod regression_budget;
mod replayed_controller;
mod secrets;
mod seen_violation;
mod unruly;
mod verdicts;

use crate::support::command::{Folder, Printed, limited};
use crate::support::files::project;
use assert_cmd::Command;
use highwater_base::text::shell_quoted;
use std::sync::LazyLock;

/// Nodes that report their state, and nodes that do not.
const KINDS: [&str; 2] = ["states", "instances"];

/// The shell command that starts `raw.py` with these arguments.
pub(crate) fn raw(arguments: &str) -> String {
    script("raw.py", arguments)
}

/// The same for any script of this folder.
fn script(name: &str, arguments: &str) -> String {
    // The wrapper of a version manager takes ten times as long to start as the interpreter.
    static PYTHON: LazyLock<String> = LazyLock::new(|| {
        limited("python3")
            .args(["-c", "import sys; print(sys.executable)"])
            .assert()
            .success()
            .text()
    });
    let file = project("tests/checker/programs").join(name);
    format!(
        "{} -S {} {arguments}",
        shell_quoted(PYTHON.trim()),
        shell_quoted(file.to_str().unwrap())
    )
}

/// `highwater LINE --program 'raw.py KIND FLAW'`.
fn hosted(folder: &Folder, line: &str, kind: &str, flaw: &str) -> Command {
    let mut command = folder.command(line);
    command.args(["--program", &raw(&format!("{kind} {flaw}"))]);
    command
}

/// The option that starts a script of this folder with the Python library.
fn with_library(name: &str, arguments: &str) -> [String; 2] {
    let [library, file] =
        [project("adapters/python/src"), project("tests/checker/programs").join(name)]
            .map(|it| shell_quoted(it.to_str().unwrap()));
    ["--program".into(), format!("env PYTHONPATH={library} python3 -B {file} {arguments}")]
}

//! A program with models of its own, which is also its test: the test runs itself as the program.

mod exit_codes;
mod resume;

use assert_cmd::Command;
use std::path::Path;
use std::process::ExitCode;
use std::time::Duration;

/// Makes this program act as the lab of that name.
const LAB: &str = "HIGHWATER_TEST_LAB";

fn main() -> ExitCode {
    match std::env::var(LAB).as_deref() {
        Ok(resume::NAME) => return resume::lab().main(),
        Ok(name) => return exit_codes::lab(name).main(),
        Err(_) => {}
    }
    let folder = tempfile::tempdir().expect("there is room for findings");
    exit_codes::test(folder.path());
    resume::another_build_goes_on_unless_its_model_has_changed(folder.path());
    ExitCode::SUCCESS
}

/// Runs this program, or a copy of it, as the lab `name`.
fn command(program: &Path, name: &str) -> Command {
    let mut lab = Command::new(program);
    lab.env(LAB, name).timeout(Duration::from_secs(600));
    lab
}

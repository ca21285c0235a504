//! Runs programs as a user would, with a time limit.

use assert_cmd::Command;
use assert_cmd::assert::Assert;
use assert_cmd::cargo::cargo_bin;
use std::ffi::OsStr;
use std::time::{Duration, Instant};

/// Time limit of a command. On a busy machine the commands of tests take a tenth of it.
pub const LIMIT: Duration = Duration::from_secs(600);

/// Time budgets for `nightly`, which has no other limit. A test takes the next one if a run was too short.
pub const BUDGETS: [&str; 6] = ["250ms", "1s", "4s", "16s", "64s", "256s"];

/// `highwater`, which is killed after the limit: then it has no exit code.
pub fn command() -> Command {
    limited(cargo_bin("highwater"))
}

/// Another program, with the same limit.
pub fn limited(program: impl AsRef<OsStr>) -> Command {
    let mut command = Command::new(program);
    command.timeout(LIMIT);
    command
}

/// Runs `highwater` in a folder of its own, and makes sure that it ends with this code.
pub fn highwater(arguments: &[&str], code: i32) -> Assert {
    let folder = tempfile::tempdir().unwrap();
    command().current_dir(&folder).args(arguments).assert().code(code)
}

/// Waits for a condition that another process brings about.
pub fn until(what: &str, mut is_so: impl FnMut() -> bool) {
    let started = Instant::now();
    while !is_so() {
        assert!(started.elapsed() < LIMIT, "{what}: not after {LIMIT:?}");
        std::thread::sleep(Duration::from_millis(1));
    }
}

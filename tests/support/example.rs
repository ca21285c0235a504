//! The programs of `examples/`.

use crate::support::command::LIMIT;
use assert_cmd::Command;
use std::path::PathBuf;
use std::sync::Once;

/// The program of an example, built from the current source.
pub fn program(name: &str) -> PathBuf {
    static BUILT: Once = Once::new();
    let tests = std::env::current_exe().unwrap();
    let profile = tests.ancestors().nth(2).unwrap();
    // `cargo test` has built them; `cargo test --test NAME` has not.
    BUILT.call_once(|| {
        let mut cargo = Command::new(env!("CARGO"));
        // It may have to wait for another build.
        cargo.timeout(6 * LIMIT);
        cargo.args(["build", "--quiet", "--examples"]).current_dir(env!("CARGO_MANIFEST_DIR"));
        if profile.ends_with("release") {
            cargo.arg("--release");
        }
        cargo.assert().success();
    });
    profile.join("examples").join(name)
}

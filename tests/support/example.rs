//! The programs of `examples/`.

use crate::support::command::LIMIT;
use assert_cmd::Command;
use std::fs;
use std::path::PathBuf;
use std::sync::Mutex;

/// The program of an example, built from the current source: a link to the program of `tests/own_models`.
pub fn program(name: &str) -> PathBuf {
    static LINKED: Mutex<Vec<PathBuf>> = Mutex::new(Vec::new());
    let tests = std::env::current_exe().unwrap();
    let profile = tests.ancestors().nth(2).unwrap();
    let mut linked = LINKED.lock().unwrap();
    // `cargo test` has built it; `cargo test --test NAME` has not.
    if linked.is_empty() {
        let mut cargo = Command::new(env!("CARGO"));
        // It may have to wait for another build.
        cargo.timeout(6 * LIMIT);
        cargo.args(["build", "--quiet", "--bin", "user-program"]);
        cargo.args(profile.ends_with("release").then_some("--release"));
        cargo.current_dir(env!("CARGO_MANIFEST_DIR")).assert().success();
    }
    let link = profile.join("linked").join(name);
    if !linked.contains(&link) {
        // Renaming replaces an old link, even while another run of the tests uses it.
        let new = link.with_extension(std::process::id().to_string());
        fs::create_dir_all(profile.join("linked")).unwrap();
        fs::hard_link(profile.join("user-program"), &new).unwrap();
        fs::rename(&new, &link).unwrap();
        // It stays if both are the same file.
        let _ = fs::remove_file(new);
        linked.push(link.clone());
    }
    link
}

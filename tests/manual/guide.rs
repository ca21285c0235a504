//! The guide to models of one's own is correct: its program is an example, and its commands print what the page shows.

use crate::support::command::limited;
use crate::support::page::Ends::{self, Elsewhere, Excerpt, With};
use crate::support::{example, page};
use std::path::Path;

const GUIDE: &str = "docs/your-own-model.md";
const PROGRAM: &str = include_str!("../../examples/primary_backup.rs");

const COMMANDS: &[(Ends, &str)] = &[
    (Elsewhere, "cargo new primary-backup"),
    (Elsewhere, "cd primary-backup"),
    (Elsewhere, "cargo add highwater --path ../highwater --no-default-features"),
    (Excerpt(0), "cargo run --release -- explore"),
    (Excerpt(1), "cargo run --release -- search --without wait-for-backup --certify --html pages"),
    (With(0), "cargo run --release -- replay findings/*.json"),
    (With(1), "cargo run --release -- explore --without wait-for-backup"),
    (With(0), "cargo run --release -- ablate"),
    // `tests/browser/ui.mjs` tests `ui`.
    (Elsewhere, "cargo run --release -- ui --without wait-for-backup"),
    (Elsewhere, "cargo +nightly fuzz init"),
    (
        Elsewhere,
        "cargo add highwater --path ../highwater --no-default-features --manifest-path fuzz/Cargo.toml",
    ),
    (Elsewhere, "cargo +nightly fuzz run fuzz_target_1"),
];

#[test]
fn commands_print_the_output_in_the_guide() {
    let folder = tempfile::tempdir().unwrap();
    // The path at which Cargo puts the program of the reader's crate.
    let program = folder.path().join("target/release/primary-backup");
    std::fs::create_dir_all(program.parent().unwrap()).unwrap();
    std::fs::copy(example::program("primary_backup"), &program).unwrap();
    page::check(GUIDE, COMMANDS, |command| {
        let arguments = command.strip_prefix("cargo run --release -- ").unwrap();
        // A shell, because arguments may have wildcards.
        let mut shell = limited("sh");
        shell
            .arg("-c")
            .arg(format!("exec target/release/primary-backup {arguments}"))
            .current_dir(folder.path());
        let output = shell.output().unwrap();
        (String::from_utf8(output.stdout).unwrap(), output.status.code().unwrap())
    });
}

#[test]
fn the_program_that_the_guide_builds_is_the_example() {
    let guide = Path::new(env!("CARGO_MANIFEST_DIR")).join(GUIDE);
    let guide = std::fs::read_to_string(guide).unwrap();
    let blocks = guide.split("```rust\n").skip(1).map(|rest| rest.split("```").next().unwrap());
    let written: Vec<_> = blocks.flat_map(str::lines).filter(|line| !line.is_empty()).collect();
    let program = PROGRAM.lines().filter(|line| !line.is_empty() && !line.starts_with("//!"));
    assert_eq!(written, program.collect::<Vec<_>>());
}

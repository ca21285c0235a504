//! The guides to models of one's own are correct: their programs are examples, and their commands print what the pages
//! show. `follow.py` tests the guides whose programs change from step to step.

use crate::support::command::limited;
use crate::support::files::project;
use crate::support::page::Ends::{self, Elsewhere, Excerpt, Slow, With};
use crate::support::{example, page};

type Commands = &'static [(Ends, &'static str)];

/// A page, the example that its commands run, and these commands.
const PAGES: [(&str, &str, Commands); 3] = [
    ("docs/guides/state-machine.md", "primary_backup", COMMANDS),
    ("docs/reference/state-machines.md", "primary_backup", FUZZING),
    ("docs/reference/nodes.md", "fixed_leader", OF_NODES),
];

/// `.ci/checks/light` builds a crate with this dependency.
const ADD: &str = "cargo add highwater-light --rename highwater --path ../highwater/crates/light --no-default-features --features web";

const OF_NODES: Commands = &[
    (Excerpt(0), "cargo run --release -- search --sequences 2000"),
    (
        Slow(&With(0)),
        "cargo run --release -- explore --operations deliver,write=2,drop+duplicate=1,power_loss=1,restart",
    ),
];

const COMMANDS: Commands = &[
    (Elsewhere, "cargo new primary-backup"),
    (Elsewhere, "cd primary-backup"),
    (Elsewhere, ADD),
    (Excerpt(0), "cargo run --release -- explore"),
    (Excerpt(1), "cargo run --release -- search --without wait-for-backup --certify --html pages"),
    (With(0), "cargo run --release -- replay findings/*.json"),
    (With(1), "cargo run --release -- explore --without wait-for-backup"),
    (With(0), "cargo run --release -- ablate"),
    // `tests/checker/browser/ui.mjs` tests `ui`.
    (Elsewhere, "cargo run --release -- ui --without wait-for-backup"),
];

const FUZZING: Commands = &[
    (Elsewhere, "cargo fuzz init"),
    (
        Elsewhere,
        "cargo add highwater-light --rename highwater --path ../highwater/crates/light --no-default-features --manifest-path fuzz/Cargo.toml",
    ),
    (Elsewhere, "cargo fuzz run --sanitizer none fuzz_target_1"),
];

#[test]
fn commands_print_the_output_in_the_guides() {
    for (guide, example, commands) in PAGES {
        let folder = tempfile::tempdir().unwrap();
        // The path at which Cargo puts the program of the reader's crate.
        let program = format!("target/release/{}", example.replace('_', "-"));
        std::fs::create_dir_all(folder.path().join("target/release")).unwrap();
        // If this process wrote the file, a child of another test could hold it open, and it could not be run.
        limited("cp")
            .arg(example::program(example))
            .arg(folder.path().join(&program))
            .assert()
            .success();
        page::check(guide, commands, |command| {
            let arguments = command.strip_prefix("cargo run --release -- ").unwrap();
            // A shell, because arguments may have wildcards.
            let mut shell = limited("sh");
            shell.arg("-c").arg(format!("exec {program} {arguments}")).current_dir(folder.path());
            let output = shell.output().unwrap();
            (String::from_utf8(output.stdout).unwrap(), output.status.code().unwrap())
        });
    }
}

#[test]
fn the_program_that_the_guide_builds_is_the_example() {
    let read = |file: &str| std::fs::read_to_string(project(file)).unwrap();
    let guide = read("docs/guides/state-machine.md");
    let blocks = guide.split("```rust\n").skip(1).map(|rest| rest.split("```").next().unwrap());
    let written: Vec<_> = blocks.flat_map(str::lines).filter(|line| !line.is_empty()).collect();
    let program = read("examples/primary_backup.rs");
    let program = program.lines().filter(|line| !line.is_empty() && !line.starts_with("//!"));
    assert_eq!(written, program.collect::<Vec<_>>());
}

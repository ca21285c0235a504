//! The guides to models of one's own are correct: their programs are examples, and their commands print what the pages
//! show.

use crate::support::command::limited;
use crate::support::files::project;
use crate::support::page::Ends::{self, Elsewhere, Excerpt, Slow, With};
use crate::support::{example, page};

type Commands = &'static [(Ends, &'static str)];

/// The page of the reference on the example of each guide, and its commands.
const REFERENCES: [(&str, &str, Commands); 2] = [
    ("docs/reference/state-machines.md", "primary_backup", FUZZING),
    ("docs/reference/nodes.md", "fixed_leader", MORE_OF_NODES),
];

/// A page, the example that it builds, and its commands.
const GUIDES: [(&str, &str, Commands); 2] = [
    ("docs/guides/state-machine.md", "primary_backup", COMMANDS),
    ("docs/guides/your-protocol.md", "fixed_leader", OF_NODES),
];

/// `.ci/light` builds a crate with this dependency.
const ADD: &str = "cargo add highwater-light --rename highwater --path ../highwater/crates/light --no-default-features --features web";

const OF_NODES: Commands = &[
    (Elsewhere, "cargo new fixed-leader"),
    (Elsewhere, "cd fixed-leader"),
    (Elsewhere, ADD),
    (With(0), "cargo run --release -- search --sequences 20000"),
    (Excerpt(1), "cargo run --release -- search --without sync-before-send --html pages"),
    (With(0), "cargo run --release -- replay findings --with sync-before-send"),
    (Excerpt(1), "cargo run --release -- replay --regression findings --without sync-before-send"),
    (Excerpt(0), "cargo run --release -- replay --regression findings"),
    // `tests/commands/every_model.rs` runs it for a shorter time.
    (Elsewhere, "cargo run --release -- nightly --out out --for 10m --regression findings"),
    (Slow(&With(0)), "cargo run --release -- ablate"),
    (Slow(&With(0)), "cargo run --release -- explore"),
    (With(0), "cargo run --release -- live"),
    (Elsewhere, "cargo run --release -- ui"),
];

const MORE_OF_NODES: Commands = &[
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
    // `tests/browser/ui.mjs` tests `ui`.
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
    for (guide, example, commands) in GUIDES.into_iter().chain(REFERENCES) {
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
fn the_programs_that_the_guides_build_are_the_examples() {
    let read = |file: &str| std::fs::read_to_string(project(file)).unwrap();
    for (guide, example, _) in GUIDES {
        let (guide, program) = (read(guide), read(&format!("examples/{example}.rs")));
        let blocks = guide.split("```rust\n").skip(1).map(|rest| rest.split("```").next().unwrap());
        let written: Vec<_> = blocks.flat_map(str::lines).filter(|line| !line.is_empty()).collect();
        let program = program.lines().filter(|line| !line.is_empty() && !line.starts_with("//!"));
        assert_eq!(written, program.collect::<Vec<_>>());
    }
}

//! Every test file is run, and `docs/internals/architecture.md` draws the true dependencies of the crates.

use crate::support::files::{files, project};
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

/// Asserts that `root` declares each Rust file and folder beside it as a module, except for `others`.
fn assert_declared(root: &Path, others: &[&str]) {
    let modules = fs::read_to_string(root).unwrap();
    for path in files(root.parent().unwrap()) {
        let name = path.file_stem().unwrap().to_str().unwrap();
        let is_rust = |file: &PathBuf| file.extension().is_some_and(|extension| extension == "rs");
        let has_code =
            if path.is_dir() { files(&path).iter().any(is_rust) } else { is_rust(&path) };
        if path == root || !has_code || others.contains(&name) {
            continue;
        }
        assert!(modules.contains(&format!("mod {name};")), "{} is not run", path.display());
        if path.join("mod.rs").exists() {
            assert_declared(&path.join("mod.rs"), &[]);
        }
    }
}

#[test]
fn every_test_file_is_run() {
    let tests = project("tests");
    // The exceptions are programs of their own.
    let mut others = vec![
        "all",
        "features",
        "generated",
        "interface",
        "main",
        "own_lab",
        "own_models",
        "quick",
        "support",
    ];
    let [main, all] =
        ["main.rs", "all.rs"].map(|file| fs::read_to_string(tests.join(file)).unwrap());
    let programs = others.len();
    for (root, other) in [("main.rs", &all), ("all.rs", &main)] {
        others.truncate(programs);
        others
            .extend(other.lines().filter_map(|line| line.strip_prefix("mod ")?.strip_suffix(';')));
        assert_declared(&tests.join(root), &others);
    }
    assert_declared(&tests.join("own_models/main.rs"), &["build", "program"]);
}

/// The dependencies of each crate, without the common prefix.
fn dependencies() -> BTreeMap<String, BTreeSet<String>> {
    let crates =
        ["crates", "models", "tools"].into_iter().flat_map(|folder| files(project(folder)));
    let crates = crates.filter(|folder| folder.is_dir());
    let manifests = crates.chain([".", "invariants"].map(project));
    let of_manifest = |folder: PathBuf| {
        let text = fs::read_to_string(folder.join("Cargo.toml")).unwrap();
        let name = text.split("\nname = \"").nth(1).unwrap().split('"').next().unwrap().to_owned();
        let listed = text.split("\n[dependencies]\n").nth(1).unwrap_or_default();
        let listed = listed.split("\n[").next().unwrap().lines();
        let named = listed.filter_map(|line| line.strip_prefix("highwater-"));
        let named = named.map(|line| line.split(['.', ' ']).next().unwrap().to_owned());
        (name.trim_start_matches("highwater-").to_owned(), named.collect())
    };
    manifests.map(of_manifest).collect()
}

/// Whether `from` uses `to`, or something that does.
fn reaches(uses: &BTreeMap<String, BTreeSet<String>>, from: &str, to: &str) -> bool {
    uses[from].iter().any(|one| one == to || reaches(uses, one, to))
}

#[test]
fn the_picture_of_the_crates_is_true() {
    let uses = dependencies();
    let mut arrows = BTreeSet::new();
    for (from, named) in &uses {
        // The picture omits a dependency that follows from others.
        let by_another =
            |to: &String| named.iter().any(|other| other != to && reaches(&uses, other, to));
        arrows
            .extend(named.iter().filter(|to| !by_another(to)).map(|to| format!("{from} --> {to}")));
    }
    let page = fs::read_to_string(project("docs/internals/architecture.md")).unwrap();
    let (_, section) = page.split_once("## Dependencies").unwrap();
    let drawn = section.lines().map(str::trim).filter(|line| line.contains(" --> "));
    assert_eq!(arrows, drawn.map(str::to_owned).collect());
}

//! Every test file is run, and `docs/internals/architecture.md` draws the true dependencies of the crates.

use crate::support::files::{files, project};
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

fn read(path: impl AsRef<Path>) -> String {
    fs::read_to_string(project(path)).unwrap()
}

fn stem(path: &Path) -> &str {
    path.file_stem().unwrap().to_str().unwrap()
}

/// The Rust files at or below `path`.
fn sources(path: &Path) -> Vec<PathBuf> {
    if path.is_dir() {
        return files(path).iter().flat_map(|it| sources(it)).collect();
    }
    let is_rust = path.extension().is_some_and(|extension| extension == "rs");
    is_rust.then(|| path.to_owned()).into_iter().collect()
}

/// Asserts that `modules` declares each Rust file and folder in `folder`, except for `others`.
fn assert_declared(folder: &Path, modules: &str, others: &[&str]) {
    for path in files(folder) {
        let name = stem(&path);
        if sources(&path).is_empty() || name == "mod" || others.contains(&name) {
            continue;
        }
        if modules.contains(&format!("mod {name} {{")) {
            assert_declared(&path, modules, others);
            continue;
        }
        assert!(modules.contains(&format!("mod {name};")), "{} is not run", path.display());
        if path.is_dir() {
            assert_declared(&path, &read(path.join("mod.rs")), &[]);
        }
    }
}

#[test]
fn every_test_file_is_run() {
    let programs = ["all", "generated", "interface", "main", "own_lab", "own_models"];
    let others = [&programs[..], &["packages", "support"]].concat();
    assert_declared(&project("tests"), &(read("tests/main.rs") + &read("tests/all.rs")), &others);
    let own = project("tests/checker/own_models");
    assert_declared(&own, &read(own.join("main.rs")), &["build", "main", "program"]);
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

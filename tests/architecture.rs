//! Every test file is run, and the code has the layers that `docs/internals/architecture.md` lists.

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
            let roots = [path.join("mod.rs"), path.with_extension("rs")];
            assert_declared(&path, &read(roots.iter().find(|it| it.exists()).unwrap()), &[]);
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

/// The floor of each name in the tables of a section, whose rows begin with a floor and a name.
fn floors(heading: &str) -> BTreeMap<String, u32> {
    let page = read("docs/internals/architecture.md");
    let section = page.split_once(heading).unwrap().1.split("\n## ").next().unwrap();
    let row = |line: &str| {
        let (floor, rest) = line.strip_prefix("| ")?.split_once(" | `")?;
        Some((rest.split_once('`')?.0.to_owned(), floor.parse().ok()?))
    };
    section.lines().filter_map(row).collect()
}

/// Asserts that `floors` lists exactly the keys of `uses`, and that each stands above all that it uses.
fn assert_layered(uses: &BTreeMap<String, BTreeSet<String>>, floors: &BTreeMap<String, u32>) {
    assert_eq!(Vec::from_iter(uses.keys()), Vec::from_iter(floors.keys()));
    for (user, used) in uses {
        for other in used {
            assert!(floors[other] < floors[user], "{user} must not use {other}");
        }
    }
}

#[test]
fn crates_use_only_lower_floors() {
    let mut folders = vec!["invariants".to_owned()];
    for parent in ["crates", "models", "tools"] {
        let crates = files(project(parent)).into_iter().filter(|it| it.is_dir());
        folders.extend(crates.map(|it| format!("{parent}/{}", stem(&it))));
    }
    let folder_of = |line: &str| {
        let name = line.strip_prefix("highwater-")?.split(['.', ' ']).next()?;
        Some(folders.iter().find(|it| stem(Path::new(it)) == name).unwrap().clone())
    };
    let dependencies = |folder: &String| {
        let manifest = read(format!("{folder}/Cargo.toml"));
        let listed = manifest.split("\n[dependencies]\n").nth(1).unwrap_or_default();
        let listed = listed.split("\n[").next().unwrap().lines();
        (folder.clone(), listed.filter_map(folder_of).collect())
    };
    let uses: BTreeMap<_, BTreeSet<_>> = folders.iter().map(dependencies).collect();
    assert_layered(&uses, &floors("## The crates"));
    for (user, used) in uses.iter().filter(|(user, _)| user.starts_with("crates/")) {
        assert!(!used.iter().any(|it| it.starts_with("models/")), "{user} knows a protocol");
    }
    assert!(!uses["crates/engine"].contains("invariants"));
}

/// The first name of each path that follows `prefix` in `code`, also within braces.
fn names_after<'c>(code: &'c str, prefix: &str) -> Vec<&'c str> {
    let name =
        |path: &'c str| path.trim().split(|it: char| !it.is_alphanumeric() && it != '_').next();
    let of_path = |path: &'c str| match path.strip_prefix('{') {
        Some(list) => list.split('}').next().unwrap().split(',').collect(),
        None => vec![path],
    };
    code.split(prefix).skip(1).flat_map(of_path).filter_map(name).collect()
}

/// For each module of a crate, the others that it names outside of comments and tests.
fn modules_of(folder: &str) -> BTreeMap<String, BTreeSet<String>> {
    let root = project(folder).join("src");
    let modules: Vec<_> = files(&root).into_iter().filter(|it| stem(it) != "lib").collect();
    // An item of the crate's root belongs to the module that has it.
    let mut owners: BTreeMap<_, _> = modules.iter().map(|it| (stem(it), stem(it))).collect();
    let lib = read(root.join("lib.rs"));
    for export in lib.split("\npub use ").skip(1).filter_map(|it| it.split(';').next()) {
        let owner = export.split("::").next().unwrap();
        if owners.contains_key(owner) {
            let items = &export[export.rfind("::").unwrap()..];
            owners.extend(names_after(items, "::").into_iter().map(|item| (item, owner)));
        }
    }
    let uses = |module: &PathBuf| {
        let mut used = BTreeSet::new();
        let is_test = |file: &PathBuf| {
            file.strip_prefix(&root).unwrap().iter().any(|it| stem(it.as_ref()) == "tests")
        };
        for file in sources(module).iter().filter(|it| !is_test(it)) {
            let text = read(file);
            let lines = text.split("#[cfg(test)]\nmod tests {").next().unwrap().lines();
            let code: String = lines.filter(|line| !line.trim_start().starts_with("//")).collect();
            let named = names_after(&code, "crate::");
            used.extend(named.iter().filter_map(|it| owners.get(it)).map(|&it| it.to_owned()));
        }
        used.remove(stem(module));
        (stem(module).to_owned(), used)
    };
    modules.iter().map(uses).collect()
}

#[test]
fn modules_of_nodes_use_only_lower_floors() {
    assert_layered(&modules_of("crates/nodes"), &floors("## The modules of nodes"));
}

#[test]
fn the_traits_of_a_model_import_no_engine() {
    let uses = modules_of("crates/engine");
    let core = ["model", "panel", "result", "test_scope"].map(str::to_owned).into();
    for module in &core {
        assert!(uses[module].is_subset(&core), "{module} uses {:?}", uses[module]);
    }
}

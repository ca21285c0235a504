//! The architecture that `docs/architecture.md` describes: generic code knows no model, and each room uses only lower
//! layers. A room is a module or folder at the top of a crate.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

/// The rooms of all crates in layers, the highest first. A room may use only lower layers.
const FLOORS: &[&[&str]] = &[
    &["lib", "main", "prelude"],
    &["family", "ladder", "validate"],
    &["async_primary", "isr", "kip", "kraft", "lab", "raft", "wal"],
    &["nightly", "play"],
    &["strategy"],
    &["check"],
    &["report"],
    &["guest"],
    &["trace"],
    &["cluster"],
    &["any"],
    &["conform"],
    &["fuzz"],
    &["picture"],
    &["bytes", "plan"],
    &["live", "walk"],
    &["explore", "search"],
    &["audit", "scenario"],
    &["run"],
    &["machine"],
    &["collections", "property"],
    &["model"],
    &["panel", "team"],
    &["files", "input", "memory", "page", "panics", "parallel", "sim", "stop", "text"],
    &["order"],
    &["dice"],
];

/// The crates, by their folders.
const CRATES: [&str; 10] = [
    "",
    "crates/adapters",
    "crates/base",
    "crates/cli",
    "crates/engine",
    "crates/experiments",
    "models/isr",
    "models/kafka",
    "crates/light",
    "crates/protocols",
];

fn sources() -> Vec<PathBuf> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    CRATES.iter().map(|folder| root.join(folder).join("src")).collect()
}

/// The code of all rooms, each file with its text.
fn all_files() -> Vec<(PathBuf, String)> {
    let files = sources().into_iter().flat_map(|folder| files(&folder));
    files.filter(|(file, _)| file.extension().is_some_and(|extension| extension == "rs")).collect()
}

/// The only upward dependency: the model's type decides which engine expands its states.
const EXCUSED: (&str, &str) = ("model/checked.rs", "explore");

/// The folder of a room, if it has one.
fn folder_of(room: &str) -> Option<PathBuf> {
    sources().into_iter().map(|folder| folder.join(room)).find(|folder| folder.is_dir())
}

/// All files below a folder, each with its text.
fn files(folder: &Path) -> Vec<(PathBuf, String)> {
    let entries = fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    let mut paths: Vec<_> = entries.collect();
    paths.sort();
    let read = |path: PathBuf| match fs::read_to_string(&path) {
        Ok(text) => vec![(path, text)],
        Err(_) => files(&path),
    };
    paths.into_iter().flat_map(read).collect()
}

/// The room that a file of `src/` is in.
fn room_of(file: &Path) -> String {
    let inside =
        sources().into_iter().find_map(|folder| file.strip_prefix(folder).ok().map(Path::to_owned));
    let inside = inside.unwrap();
    let first = inside.components().next().unwrap().as_os_str();
    Path::new(first).file_stem().unwrap().to_str().unwrap().to_owned()
}

/// The rooms that Rust code names by a path from the root of the crate, comments aside.
fn rooms_named_in(code: &str) -> Vec<String> {
    let lines = code.lines().filter(|line| !line.trim_start().starts_with("//"));
    let code = lines.collect::<Vec<_>>().join("\n");
    let after = code.split("crate::").skip(1);
    let is_of_a_name = |letter: char| letter.is_alphanumeric() || letter == '_';
    let named = after.flat_map(|rest| match rest.strip_prefix('{') {
        // `use crate::{sim::Clock, text}` names `sim` and `text`.
        Some(list) => list.split('}').next().unwrap().split(',').map(str::trim).collect(),
        None => vec![rest],
    });
    let names = named.map(|path| path.split(|letter| !is_of_a_name(letter)).next().unwrap());
    names.map(str::to_owned).collect()
}

/// The floor of each room, counted from the top.
fn floors() -> BTreeMap<&'static str, usize> {
    let floors = FLOORS.iter().zip(0..);
    floors.flat_map(|(rooms, floor)| rooms.iter().map(move |room| (*room, floor))).collect()
}

/// The forbidden dependencies of a file in `room` with this code.
fn arrows_up(room: &str, code: &str) -> Vec<String> {
    let floors = floors();
    let named = rooms_named_in(code).into_iter().filter(|named| named != room);
    // Other names are macros, or re-exported by the root of the crate.
    let rooms = named.filter(|named| floors.contains_key(named.as_str()));
    rooms.filter(|named| floors[named.as_str()] <= floors[room]).collect()
}

/// Every file of tests belongs to a test program.
#[test]
fn every_file_of_tests_is_run() {
    let tests = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests");
    let manifest = fs::read_to_string(tests.with_file_name("Cargo.toml")).unwrap();
    let own_models = tests.join("own_models");
    for (folder, program) in [(&tests, "all.rs"), (&own_models, "main.rs")] {
        let modules = fs::read_to_string(folder.join(program)).unwrap();
        for (file, _) in files(folder).iter().filter(|(file, _)| file.parent() == Some(folder)) {
            let name = file.file_name().unwrap().to_str().unwrap();
            let Some(name) = name.strip_suffix(".rs").filter(|_| name != program) else { continue };
            let is_run = modules.contains(&format!("\nmod {name};\n"))
                || manifest.contains(&format!("[[test]]\nname = \"{name}\"\n"));
            assert!(is_run, "{}", file.display());
        }
    }
}

#[test]
fn every_room_has_its_floor() {
    let floors = floors();
    let rooms: BTreeSet<_> = all_files().iter().map(|(file, _)| room_of(file)).collect();
    let drawn: BTreeSet<_> = floors.keys().map(|&room| room.to_owned()).collect();
    assert_eq!(rooms, drawn);
}

#[test]
fn arrows_go_down_only() {
    for (file, code) in all_files() {
        let mut up = arrows_up(&room_of(&file), &code);
        up.retain(|room| !(file.ends_with(EXCUSED.0) && room == EXCUSED.1));
        assert_eq!(up, [""; 0], "{} goes up, or to a neighbour", file.display());
    }
}

#[test]
fn upward_dependencies_are_found_in_every_form() {
    for code in [
        "use crate::lab::Lab;",
        "use crate::{panel, lab::{Exit, Lab}};",
        "let lab = crate::lab::Lab::new();",
        "pub(crate) use crate::lab;",
    ] {
        assert_eq!(arrows_up("run", code), ["lab"], "{code}");
        assert_eq!(arrows_up("family", code), [""; 0], "{code}");
    }
    assert_eq!(arrows_up("run", "/// See [`crate::lab`].\nuse crate::model::Model;"), [""; 0]);
    assert_eq!(
        arrows_up("kip", "use crate::isr::IsrModel;"),
        ["isr"],
        "neighbours do not know each other"
    );
}

/// Rooms in which the methods of one type fill several files, which may depend on each other.
const OF_ONE_TYPE: [&str; 7] = ["async_primary", "isr", "kip", "kraft", "model", "raft", "wal"];

/// Dependencies between the files of a room, through their modules or the exports of `mod.rs`.
fn arrows_within(room: &str) -> BTreeMap<String, BTreeSet<String>> {
    let folder = folder_of(room).unwrap();
    let files = files(&folder);
    // A subfolder counts as part of the module with its name.
    let name = |file: &Path| {
        let first = file.strip_prefix(&folder).unwrap().iter().next().unwrap();
        Path::new(first).file_stem().unwrap().to_str().unwrap().to_owned()
    };
    let (root, others): (Vec<_>, Vec<_>) = files.iter().partition(|(file, _)| name(file) == "mod");
    let given_away = root.iter().flat_map(|(_, code)| paths_after(code, "pub use "));
    let given_away: BTreeMap<_, _> = given_away.map(|(file, name)| (name, file)).collect();
    let mut arrows: BTreeMap<_, BTreeSet<_>> = BTreeMap::new();
    for (file, code) in others {
        let code = code.split("#[cfg(test)]").next().unwrap();
        let named = paths_after(code, &format!("crate::{room}::")).into_iter();
        // `crate::room::file::Name`, or `crate::room::Name`.
        let named = named.map(|(first, second)| match given_away.get(&first) {
            Some(file) => file.clone(),
            None if first.is_empty() => given_away.get(&second).cloned().unwrap_or(second),
            None => first,
        });
        arrows.entry(name(file)).or_default().extend(named.filter(|named| *named != name(file)));
    }
    arrows
}

/// The names that paths after `before` import, each preceded by the first part of its path. That part is empty if a
/// list follows `before` directly.
fn paths_after(code: &str, before: &str) -> Vec<(String, String)> {
    let lines = code.lines().filter(|line| !line.trim_start().starts_with("//"));
    let code = lines.collect::<Vec<_>>().join(" ");
    let paths = code.split(before).skip(1).flat_map(|rest| {
        let end = rest.find(|letter: char| !(letter.is_alphanumeric() || "_:".contains(letter)));
        let (path, rest) = rest.split_at(end.unwrap_or(rest.len()));
        let first = path.split("::").next().unwrap().to_owned();
        let listed = rest.strip_prefix('{').map(|list| list.split('}').next().unwrap());
        let names: Vec<_> = match listed {
            Some(list) => list.split(',').map(|name| name.trim().to_owned()).collect(),
            None => vec![path.rsplit("::").next().unwrap().to_owned()],
        };
        names.into_iter().map(move |name| (first.clone(), name))
    });
    paths.collect()
}

/// Repeatedly removes files without remaining dependencies. The rest is in a cycle, or above one.
fn circles(mut arrows: BTreeMap<String, BTreeSet<String>>) -> Vec<String> {
    loop {
        let left: BTreeSet<_> = arrows.keys().cloned().collect();
        arrows.retain(|_, named| named.iter().any(|file| left.contains(file)));
        if arrows.len() == left.len() {
            return arrows.into_keys().collect();
        }
    }
}

#[test]
fn the_files_of_a_room_form_no_circle() {
    let rooms = FLOORS.concat().into_iter().filter(|room| folder_of(room).is_some());
    for room in rooms.filter(|room| !OF_ONE_TYPE.contains(room)) {
        assert_eq!(
            circles(arrows_within(room)),
            [""; 0],
            "in {room}/, these files know each other"
        );
    }
    assert!(!circles(arrows_within("isr")).is_empty(), "a circle is seen");
}

/// Words that name a built-in model.
const MODELS: [&str; 11] = [
    "isr",
    "kip",
    "kraft",
    "raft",
    "wal",
    "asyncprimarymodel",
    "isrmodel",
    "kipmodel",
    "kraftmodel",
    "raftmodel",
    "walmodel",
];

/// Rooms that may use protocols: their own, those that register or compare them, and those that read the data of real
/// clusters in Kafka's terms.
const KNOWING: [&str; 14] = [
    "async_primary",
    "family",
    "isr",
    "kip",
    "kraft",
    "ladder",
    "lib",
    "main",
    "plan",
    "play",
    "raft",
    "trace",
    "validate",
    "wal",
];

#[test]
fn only_their_own_rooms_and_the_registration_know_the_models() {
    for (file, text) in all_files() {
        if !KNOWING.contains(&room_of(&file).as_str()) {
            let is_of_a_word = |letter: char| letter.is_alphanumeric();
            // `ALL_ISR` is an acknowledgement level, which clients of all models have.
            let text = text.replace("ALL_ISR", "");
            let words = text.split(|letter| !is_of_a_word(letter)).map(str::to_lowercase);
            let known: Vec<_> = words.filter(|word| MODELS.contains(&word.as_str())).collect();
            assert_eq!(known, [""; 0], "{} knows a model", file.display());
        }
    }
}

/// The dependencies of each crate, without the common prefix.
fn dependencies() -> BTreeMap<String, BTreeSet<String>> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let crates = fs::read_dir(root.join("crates")).unwrap().map(|entry| entry.unwrap().path());
    let manifests = crates.chain([root.to_owned(), root.join("invariants")]);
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
    let page = Path::new(env!("CARGO_MANIFEST_DIR")).join("docs/architecture.md");
    let page = fs::read_to_string(page).unwrap();
    let drawn = page.lines().map(str::trim).filter(|line| line.contains(" --> "));
    assert_eq!(arrows, drawn.map(str::to_owned).collect());
    assert!(uses.keys().all(|name| page.contains(name)));
}

//! The regression tests of a program replay all saved runs first, and then share a budget of similar runs.

use super::hosted;
use crate::support::command::{Folder, NO_VIOLATION, Printed};
use crate::support::files::files;
use serde_json::{Value, json};

/// A folder with three findings of the flaw `never-saves`.
fn with_findings() -> Folder {
    let folder = Folder::new();
    let search = "search --invariant committed-prefix-agreement --out found";
    hosted(&folder, search, "states", "never-saves").assert().code(1);
    std::fs::create_dir(folder.path("tests")).unwrap();
    for name in ["a", "b", "c"] {
        let file = &files(folder.path("found"))[0];
        std::fs::copy(file, folder.path(&format!("tests/{name}.json"))).unwrap();
    }
    folder
}

fn similar_runs(printed: &str) -> Vec<u64> {
    printed
        .lines()
        .map(|it| it.parse::<Value>().unwrap()["similar_runs"].as_u64().unwrap())
        .collect()
}

#[test]
fn the_findings_of_a_program_share_a_stated_budget() {
    let folder = with_findings();
    let test = |options: &str| {
        let line = format!("replay --regression tests {options}");
        hosted(&folder, &line, "states", "").assert().code(0)
    };
    assert_eq!(similar_runs(&test("--json").text()), [134, 133, 133]);
    assert_eq!(similar_runs(&test("--json --similar 10").text()), [4, 3, 3]);
    let text = test("--similar 10").text();
    let start = "saved run is clean: tests/a.json\nsaved run is clean: tests/b.json\n\
        saved run is clean: tests/c.json\ntrying 10 similar runs for 3 tests; --similar sets their number\n";
    assert!(text.starts_with(start), "{text}");
    let text = hosted(&folder, "replay --regression tests", "states", "never-saves")
        .assert()
        .code(1)
        .text();
    assert!(
        text.starts_with("saved run FAILS: tests/a.json\n") && !text.contains("trying"),
        "{text}"
    );
}

#[test]
fn a_search_beyond_the_budget_is_announced() {
    let folder = with_findings();
    let mut finding: Value = folder.read("tests/a.json").parse().unwrap();
    // The code cannot follow these steps, because the node is up.
    let restarts = vec![json!({"op": "restart", "node": "node-1"}); 30];
    finding["operations"].as_array_mut().unwrap().splice(..0, restarts);
    finding["found"]["sequence"] = 10.into();
    folder.write("tests/a.json", finding.to_string());
    let text = hosted(&folder, "replay --regression tests", "states", "").assert().code(0).text();
    let announced: Vec<_> = text.lines().filter(|it| it.starts_with("searching ")).collect();
    assert_eq!(
        announced,
        ["searching 80 new sequences, because its run no longer fits: tests/a.json"]
    );
}

#[test]
fn a_rust_model_keeps_its_thousand_unless_told() {
    let folder = Folder::new();
    folder.run("search", 1);
    let test = |options: &str, code| {
        folder.run(&format!("replay findings --variant hardened --json {options}"), code).text()
    };
    assert_eq!(similar_runs(&test("--regression", 0)), [1000]);
    assert_eq!(similar_runs(&test("--regression --similar 70", 0)), [70]);
    test("--similar 70", 2);
}

#[test]
fn a_night_ends_the_similar_runs_and_says_so() {
    let folder = with_findings();
    let night = "nightly --out out --for 1s --regression tests --similar 1000000000 --json";
    let json = hosted(&folder, night, "states", "").assert().code(NO_VIOLATION).json();
    let stages = json["stages"].as_array().unwrap();
    let stage = stages.iter().find(|it| it["name"] == "regression tests").unwrap();
    assert!(stage["did"].as_str().unwrap().contains("NOT CHECKED: time ran out after"), "{stage}");
    assert!(stages.iter().any(|it| it["name"] == "search"), "{json}");
}

//! A correct program is clean, and a sabotaged one is violated, on any number of threads.

use super::{KINDS, hosted, raw};
use crate::support::command::{Folder, Printed};
use crate::support::files::files;
use highwater_base::test_size::sized;
use predicates::str::contains;
use serde_json::Value;

/// Asserts that each flaw violates its invariant.
fn assert_caught(flaws: &[(&str, &str)]) {
    for kind in &KINDS[..sized(1, 2)] {
        for (flaw, invariant) in flaws {
            // Violating runs are slow, so only a rare violation gets many sequences.
            let ended = [1, 1000].into_iter().find_map(|sequences| {
                let search = format!("search --sequences {sequences} --invariant {invariant}");
                hosted(&Folder::new(), &search, kind, flaw).assert().try_code(1).ok()
            });
            ended.expect(flaw).stdout(contains(format!("VIOLATED {invariant} ")));
        }
    }
}

#[test]
fn the_correct_program_is_clean() {
    for kind in KINDS {
        hosted(&Folder::new(), "search --sequences 100", kind, "").assert().success();
    }
}

#[test]
fn each_falsified_view_is_caught() {
    assert_caught(&[
        ("all-lead", "committed-prefix-agreement"),
        ("commits-beyond-log", "committed-prefix-agreement"),
        ("hides-entries", "min-insync-admission"),
        ("swaps-entries", "committed-prefix-agreement"),
        ("lowers-epochs", "epoch-order"),
        ("applies-nothing", "applied-state"),
        ("overstates-isr", "committed-prefix-agreement"),
        ("overstates-quorum", "min-insync-admission"),
        ("overstates-voters", "min-insync-admission"),
        ("never-recovers", "recovery"),
    ]);
}

#[test]
fn each_falsified_answer_is_caught() {
    assert_caught(&[
        ("stale", "client-linearizability"),
        ("repeats", "client-linearizability"),
        ("reorders", "client-linearizability"),
        ("invents", "client-linearizability"),
        ("loses", "acked-durability"),
        ("refuses-wrongly", "committed-values"),
        ("never-answers", "recovery"),
        ("never-saves", "committed-prefix-agreement"),
    ]);
}

#[test]
fn one_and_three_threads_give_the_same_result() {
    for kind in KINDS {
        let [one, three] = [1, 3].map(|threads| {
            let search = format!("search --without leader-reads --json --threads {threads}");
            let mut result = hosted(&Folder::new(), &search, kind, "").assert().code(1).json();
            result["timing"].take();
            result
        });
        assert_eq!(one, three, "{kind}");
    }
}

#[test]
fn with_enables_a_rule_that_is_off() {
    for (line, code) in [("search", 1), ("search --sequences 200 --with leader-reads", 0)] {
        hosted(&Folder::new(), line, "states", "rule-off").assert().code(code);
    }
}

#[test]
fn a_replay_names_an_enabled_rule_once() {
    let folder = Folder::new();
    hosted(&folder, "search", "states", "rule-off").assert().code(1);
    let replay = "replay findings --with leader-reads";
    let text = hosted(&folder, replay, "states", "rule-off").assert().code(0).text();
    assert_eq!(text.matches(" with leader-reads").count(), 1, "{text}");
}

#[test]
fn a_scenario_file_starts_no_program() {
    let found = Folder::new();
    hosted(&found, "search --without leader-reads", "states", "").assert().code(1);
    let text = std::fs::read_to_string(&files(found.path("findings"))[0]).unwrap();
    assert!(!text.contains("raw.py"), "{text}");
    let folder = Folder::new();
    folder.write("bug.json", &text);
    folder.run("replay bug.json", 2).stderr(contains("--program"));
    for (object, field) in [("", "model"), ("", "program"), ("/parameters", "program")] {
        let mut scenario: Value = serde_json::from_str(&text).unwrap();
        scenario.pointer_mut(object).unwrap()[field] = raw("states").into();
        folder.write("bug.json", scenario.to_string());
        folder.run("replay bug.json", 2);
    }
    assert!(!folder.path("started").exists());
}

#[test]
fn a_search_without_claims_is_undecided() {
    let folder = Folder::new();
    let run = |line| hosted(&folder, line, "states", "no-claims").assert();
    let search = run("search --sequences 20").code(3);
    assert!(search.text().starts_with("undecided (nothing was checked"), "{}", search.text());
    assert!(search.errors().contains("NOT CHECKED: the logs"), "{}", search.errors());
    run("search --sequences 20 --invariant no-panic").code(0);
    assert!(
        run("nightly --out out --for 1ms --seed 0 --shard 2/2")
            .code(3)
            .text()
            .contains("no claims")
    );
}

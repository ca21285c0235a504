//! Exit codes: undecided is neither clean nor a violation, and the help of each command says its
//! codes.

use crate::support::command::command as highwater;
use assert_cmd::assert::Assert;
use predicates::str::contains;
use serde_json::Value;
use std::path::{Path, PathBuf};

/// A run with a storm of messages, which a limit of the model ends: `quiescence` is violated, and whether the other
/// properties hold to the end is undecided.
const STORM: &str =
    include_str!("../../corpus/regressions/published-quiescence-message-storm.json");
/// A run that is clean.
const CLEAN: &str = r#"{"format": "highwater-scenario/2", "model": "isr", "operations": []}"#;

/// The storm with another expectation: a line of JSON, or nothing.
fn storm(folder: &Path, expect: &str) -> PathBuf {
    let line = STORM.lines().find(|line| line.contains("\"expect\"")).unwrap();
    let content = STORM.replace(line, expect);
    file(folder, &content)
}

fn file(folder: &Path, content: &str) -> PathBuf {
    let number = std::fs::read_dir(folder).unwrap().count();
    let file = folder.join(format!("{number}.json"));
    std::fs::write(&file, content).unwrap();
    file
}

fn replay(arguments: &[&str], files: &[&PathBuf], code: i32) -> Assert {
    highwater().arg("replay").args(arguments).args(files).assert().code(code)
}

fn json(assert: &Assert) -> Value {
    serde_json::from_slice(&assert.get_output().stdout).unwrap()
}

#[test]
fn a_run_ended_by_a_limit_is_inconclusive() {
    let folder = tempfile::tempdir().unwrap();
    let storm = storm(folder.path(), "");
    replay(&["--invariant", "epoch-order"], &[&storm], 3)
        .stdout(contains("undecided: no violation was found, and checking was incomplete"));
    let picture = json(&replay(&["--invariant", "epoch-order", "--json"], &[&storm], 3));
    assert_eq!(picture["verdict"], "undecided");
    assert_eq!(picture["halted"], "message budget exceeded");
    replay(&["--invariant", "quiescence"], &[&storm], 1).stdout(contains("VIOLATED quiescence"));
    replay(&[], &[&storm], 1);
}

#[test]
fn unchecked_properties_are_inconclusive() {
    let folder = tempfile::tempdir().unwrap();
    let clean = file(folder.path(), CLEAN);
    replay(&[], &[&clean], 0);
    replay(&["--invariant", "none"], &[&clean], 3).stdout(contains("NOT CHECKED"));
    let expects_it = file(folder.path(), STORM);
    replay(&[], &[&expects_it], 0).stdout(contains("as expected: quiescence is violated"));
    for invariant in ["none", "epoch-order"] {
        replay(&["--invariant", invariant], &[&expects_it], 3)
            .stdout(contains("undecided whether as expected, which was: quiescence is violated"));
    }
    let picture = json(&replay(&["--invariant", "none", "--json"], &[&expects_it], 3));
    assert_eq!(picture["expectation_met"], Value::Null);
    let expects_clean = storm(folder.path(), r#"  "expect": {"verdict": "clean"},"#);
    replay(&["--invariant", "epoch-order"], &[&expects_clean], 3);
    replay(&[], &[&expects_clean], 1).stdout(contains("NOT AS EXPECTED"));
    // `epoch-order` is checked and not violated, so it is certain that the expectation is not met.
    let other =
        r#"  "expect": {"verdict": "violated", "invariant": "epoch-order", "operation": 4},"#;
    replay(&[], &[&storm(folder.path(), other)], 1).stdout(contains("NOT AS EXPECTED"));
}

#[test]
fn the_worst_verdict_sets_the_exit_code() {
    let folder = tempfile::tempdir().unwrap();
    let (clean, storm) = (file(folder.path(), CLEAN), storm(folder.path(), ""));
    let violated = include_str!(
        "../../corpus/regressions/published-epoch-order-epoch-and-offset-name-two-entries.json"
    );
    let line = violated.lines().find(|line| line.contains("\"expect\"")).unwrap();
    let violated = file(folder.path(), &violated.replace(line, ""));
    let only = ["--invariant", "epoch-order"];
    replay(&only, &[&storm, &clean], 3);
    replay(&only, &[&clean, &storm], 3);
    replay(&only, &[&violated, &storm], 1);
    replay(&only, &[&storm, &violated], 1);
}

#[test]
fn a_search_without_checks_is_inconclusive() {
    let folder = tempfile::tempdir().unwrap();
    let search = |arguments: &[&str]| {
        let fixed = ["search", "--invariant", "none", "--keep-going", "--sequences", "400"];
        highwater().current_dir(&folder).args(fixed).args(arguments).assert().code(3)
    };
    search(&[]).stdout(contains("\nundecided (nothing was checked): published"));
    for shard in ["1/2", "2/2"] {
        let shard_json = search(&["--json", "--shard", shard]);
        assert_eq!(json(&shard_json)["verdict"], "undecided");
        let file = folder.path().join(format!("{}.json", &shard[..1]));
        std::fs::write(file, &shard_json.get_output().stdout).unwrap();
    }
    let merge = |arguments: &[&str]| {
        let fixed = ["report", "merge", "1.json", "2.json"];
        highwater().current_dir(&folder).args(fixed).args(arguments).assert().code(3)
    };
    merge(&[]).stdout(contains("\nundecided (nothing was checked): published"));
    assert_eq!(json(&merge(&["--json"]))["verdict"], "undecided");
    // An exploration gives the same verdict.
    highwater()
        .current_dir(&folder)
        .args(["explore", "--invariant", "none", "--operations", "tick"])
        .assert()
        .code(3)
        .stdout(contains("undecided: every state was visited, and nothing was checked"));
}

#[test]
fn shards_with_an_impossible_verdict_are_refused() {
    let folder = tempfile::tempdir().unwrap();
    let fixed = ["search", "--keep-going", "--sequences", "10", "--ops", "1..2", "--json"];
    let search = highwater().current_dir(&folder).args(fixed).output().unwrap();
    let text = String::from_utf8(search.stdout).unwrap();
    let verdict = text.lines().find(|line| line.starts_with("  \"verdict\"")).unwrap();
    let file = file(folder.path(), &text.replace(verdict, "  \"verdict\": \"fine\""));
    let merge = highwater().args(["report", "merge"]).arg(&file).assert().code(2);
    merge
        .stderr(contains(file.to_str().unwrap()))
        .stderr(contains("verdict"))
        .stderr(contains("fine"));
}

#[test]
fn shrink_distinguishes_bad_input_from_inconclusive_runs() {
    let folder = tempfile::tempdir().unwrap();
    let shrink = |file: &PathBuf, arguments: &[&str], code| {
        let mut command = highwater();
        command.current_dir(&folder).arg("shrink").arg(file).args(arguments);
        command.assert().code(code)
    };
    let clean = file(folder.path(), CLEAN);
    shrink(&clean, &[], 2).stderr(contains("no invariant is violated"));
    let storm = storm(folder.path(), "");
    shrink(&storm, &["--invariant", "epoch-order"], 3).stderr(contains("undecided"));
    shrink(&storm, &[], 0);
    let gave_up = shrink(&storm, &["--certify", "--certify-states", "1"], 3);
    gave_up.stdout(contains("NOT CERTIFIED"));
}

#[test]
fn every_help_text_has_exit_codes_and_an_example() {
    let commands = [
        "search",
        "replay",
        "shrink",
        "conform",
        "explore",
        "ablate",
        "corpus",
        "corpus to-scenario",
        "corpus from-scenario",
        "corpus minimize",
        "corpus generate",
        "corpus convert",
        "nightly",
        "ladder",
        "list",
        "report",
        "report merge",
        "report nightly",
    ];
    for command in commands {
        let help = highwater().args(command.split(' ')).arg("--help").assert().code(0);
        let text = String::from_utf8(help.get_output().stdout.clone()).unwrap();
        let text = text.split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(text.to_lowercase().contains("exit code 0"), "{command}: {text}");
        assert!(text.contains("Example"), "{command}");
    }
}

//! Reports about nodes can be read, and findings become regression tests.

use assert_cmd::Command;
use highwater::lab::Lab;
use own_models::courier::{self, Courier, SOUND};
use serde_json::{Value, json};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::time::Duration;
use tempfile::TempDir;

/// Runs the program in a folder, and returns its output with the colours that a terminal would get.
fn run(folder: &TempDir, line: &str, code: i32) -> String {
    let mut command = Command::new(highwater_tests::example::program("user-program"));
    command.args(line.split(' ')).current_dir(folder).timeout(Duration::from_secs(600));
    let ended = command.env("CLICOLOR_FORCE", "1").env_remove("NO_COLOR").assert().code(code);
    let output = ended.get_output();
    let text = String::from_utf8([&*output.stdout, &output.stderr].concat()).unwrap();
    let colours = ["0", "1", "2", "1;31", "32", "33"];
    let text = colours.iter().fold(text, |text, it| text.replace(&format!("\u{1b}[{it}m"), ""));
    assert!(!text.contains(|letter: char| letter.is_control() && letter != '\n'), "{text:?}");
    text
}

/// A folder with the file `run.json`.
fn with_scenario(without: &[&str], steps: &[Value]) -> TempDir {
    let folder = tempfile::tempdir().unwrap();
    let format = "highwater-scenario/2";
    let file =
        json!({"format": format, "model": "courier", "without": without, "operations": steps});
    std::fs::write(folder.path().join("run.json"), file.to_string()).unwrap();
    folder
}

fn write(value: u8) -> Value {
    json!({"op": "write", "node": "node-1", "value": format!("v{value}")})
}

fn message(op: &str, from: u8, to: u8, message: &str) -> Value {
    json!({"op": op, "from": format!("node-{from}"), "to": format!("node-{to}"), "message": message})
}

#[track_caller]
fn assert_has(text: &str, parts: &[&str]) {
    for part in parts {
        assert!(text.contains(part), "no {part:?} in\n{text}");
    }
}

const STALE: &str =
    "Log(LogMessage { from: node-1, to: node-2, msg: Append { entries: [v7, v8] } })";

fn lost_write() -> [Value; 5] {
    [
        write(1),
        message("deliver", 1, 2, STALE),
        message("deliver", 2, 1, "Log"),
        json!({"op": "power_loss", "node": "node-1", "keep": 0}),
        json!({"op": "restart", "node": "node-1"}),
    ]
}

#[test]
fn messages_are_short_and_epochs_have_their_own_names() {
    let text = run(&with_scenario(&["sync-first"], &lost_write()), "replay run.json", 1);
    assert_has(
        &text,
        &[
            "2 node-1 → node-2: Append { entries: [v1] }\n",
            "3 node-2 → node-1: has 1\n",
            "[v1@3.1] HW 0, ballot 3.1",
            "v1 of ballot 3.1 was committed",
        ],
    );
    assert!(!text.contains("LogMessage") && !text.contains("epoch 31"), "{text}");
}

#[test]
fn every_output_names_the_message_that_was_delivered() {
    let folder = with_scenario(&["sync-first"], &lost_write());
    for option in ["--trace", "--json", "--mermaid", "--itf", "--rust-test"] {
        let text = run(&folder, &format!("replay run.json {option}"), 1);
        assert!(text.contains("[v1]") && !text.contains("v7"), "{option}: {text}");
    }
    assert_has(&run(&folder, "replay run.json --trace", 1), &["LogMessage { from: node-1"]);
    let text = run(&folder, "shrink run.json --shrink-for 1ns", 0);
    assert_has(&text, &["shrinking was cut short"]);
    let saved = std::fs::read_dir(folder.path().join("findings")).unwrap().next().unwrap();
    let saved = std::fs::read_to_string(saved.unwrap().path()).unwrap();
    assert!(saved.contains("entries: [v1]") && !saved.contains("v7"), "{saved}");
}

#[test]
fn escape_codes_of_a_file_stay_text() {
    let folder = with_scenario(&[], &[message("deliver", 1, 2, "Gone \u{1b}[2J\u{1b}[1m\r")]);
    for line in ["replay run.json", "replay run.json --trace"] {
        assert_has(&run(&folder, line, 3), &[r"Gone \u{1b}[2J\u{1b}[1m\r"]);
    }
}

#[test]
fn a_failed_recovery_shows_what_repeats_and_what_differs() {
    let steps = [write(1), message("drop", 1, 3, "Log"), write(2)];
    let folder = with_scenario(&["catch-up"], &steps);
    let text = run(&folder, "replay run.json", 1);
    assert_has(
        &text,
        &[
            "∞ node-1 → node-3: Append",
            "the logs first differ at offset 1: node-1 has v1@3.1, node-2 has v1@3.1, node-3 has none",
        ],
    );
    let (report, story) = text.split_once("\nHow it happened:\n").unwrap();
    assert!(report.lines().count() < 60 && story.lines().count() < 12, "{text}");
    assert!(run(&folder, "replay run.json --trace", 1).lines().count() > 1000);
    // The picture is cut, and must not refer to what it has lost.
    let picture: Value = serde_json::from_str(&run(&folder, "replay run.json --json", 1)).unwrap();
    let list = |value: &Value| value.as_array().cloned().unwrap_or_default();
    let events: Vec<_> =
        list(&picture["steps"]).iter().flat_map(|it| list(&it["events"])).collect();
    assert!(events.len() < 300);
    for (number, message) in list(&picture["messages"]).iter().enumerate() {
        for arrival in list(&message["arrivals"]) {
            assert_eq!(events[arrival["event"].as_u64().unwrap() as usize]["message"], number);
        }
    }
}

#[test]
fn each_cause_is_reported_once() {
    let causes = |without: &str, seed: u64| {
        let line = format!(
            "search --model courier --keep-going --seed {seed} --sequences 1600 --without {without}"
        );
        let folder = tempfile::tempdir().unwrap();
        let text = run(&folder, &line, 1);
        let files = std::fs::read_dir(folder.path().join("findings")).unwrap().count();
        let count = |start| text.lines().filter(|line| line.starts_with(start)).count();
        assert_eq!(count("VIOLATED "), count("found "), "{text}");
        assert!(files > count("found ") && text.lines().count() < 100, "{files} files: {text}");
        count("found ")
    };
    for seed in 0..3 {
        assert_eq!(causes("sync-others", seed), 1);
        assert_eq!(causes("sync-others,catch-up", seed), 2);
        assert_eq!(causes("calm", seed), 2, "there are two places that panic");
    }
}

#[test]
fn a_finding_fails_until_its_bug_is_gone_not_just_moved() {
    let folder = with_scenario(&["sync-first", "sync-others"], &lost_write());
    run(&folder, "shrink run.json", 0);
    let test = |rules| {
        let lab = Lab::new().model(courier::model(rules));
        let tested = catch_unwind(AssertUnwindSafe(|| {
            lab.check_regressions(folder.path().join("findings"));
        }));
        tested.map_err(|panic| *panic.downcast::<String>().unwrap())
    };
    let broken = Courier { sync_first: false, sync_others: false, ..SOUND };
    assert_has(
        &test(broken.clone()).unwrap_err(),
        &["violates committed-prefix-agreement at operation 5"],
    );
    let patched = test(Courier { sync_first: true, ..broken }).unwrap_err();
    assert_has(&patched, &["the bug has moved", "write v2", "0 passed, 1 failed"]);
    test(SOUND).unwrap();
    assert_has(&run(&folder, "replay --regression findings", 0), &["2 regression tests: 2 passed"]);
}

#[test]
fn a_regression_test_survives_the_removal_of_a_rule() {
    let mut steps = lost_write().to_vec();
    steps.push(message("deliver", 3, 1, "Gone"));
    let folder = with_scenario(&["no-longer-a-rule"], &steps);
    assert_has(&run(&folder, "replay run.json", 2), &["no rule \"no-longer-a-rule\""]);
    assert_has(&run(&folder, "replay --regression .", 0), &["1 of its 6 operations are refused"]);
    assert_has(&run(&folder, "replay --regression . --invariant none", 3), &["UNDECIDED"]);
}

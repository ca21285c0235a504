//! A step that never ends is reported with the run that leads there, and erases no violation.

use crate::user_mistakes::expect_with;
use serde_json::Value;
use std::path::Path;

const LIMIT: (&str, &str) = ("HIGHWATER_STEP_SECONDS", "1");

/// The file of the run that has not ended, and its operations.
fn unfinished(printed: &str) -> (&str, Vec<Value>) {
    let file = printed.split_once("The run is saved as ").unwrap().1.lines().next().unwrap();
    let mut scenario: Value = serde_json::from_slice(&std::fs::read(file).unwrap()).unwrap();
    (file, serde_json::from_value(scenario["operations"].take()).unwrap())
}

fn line(command: &str, out: &Path) -> String {
    format!("{command} --out {}", out.display())
}

#[test]
fn an_endless_step_of_a_state_machine_is_reported() {
    let out = tempfile::tempdir().unwrap();
    // Without `--ops`, the runs that choose the lengths come to it first.
    for command in ["search --ops 20..20", "nightly --for 9h"] {
        let line = line(&format!("{command} --mistake endless --at 3"), out.path());
        let printed =
            expect_with(&[LIMIT], &line, 3, &["`mistake`, of counter has not ended in 1 s"]);
        let (file, operations) = unfinished(&printed);
        assert_eq!(operations.iter().filter(|it| it["op"] == "count").count(), 3);
        let step = format!("operation {}, `mistake`,", operations.len());
        expect_with(&[LIMIT], &format!("replay {file}"), 3, &[&step]);
    }
}

#[test]
fn an_endless_step_of_plain_nodes_is_reported() {
    let (out, variables) = (tempfile::tempdir().unwrap(), [LIMIT, ("COURIER_BLOCKS_AT", "2")]);
    let line = line("nightly --model courier --for 9h", out.path());
    let printed =
        expect_with(&variables, &line, 3, &["incomplete: ", "? unfinished-step: operation "]);
    let (file, operations) = unfinished(&printed);
    assert_eq!(operations.last().unwrap()["op"], "write");
    let step = format!("operation {}, `write v", operations.len());
    expect_with(&variables, &format!("replay {file}"), 3, &[&step]);
    let summary = std::fs::read_to_string(out.path().join("summary.md")).unwrap();
    assert!(
        summary.contains("nightly: incomplete") && summary.contains("\"operations\": ["),
        "{summary}"
    );
}

#[test]
fn violations_before_an_endless_step_are_kept() {
    let out = tempfile::tempdir().unwrap();
    // With this width, the first step of every run violates a property. So the first run that blocks has done so too.
    let model = "--mistake endless --at 1 --width 99 --threads 1";
    for command in ["search --ops 500..500", "search --ops 3..3 --keep-going"] {
        let line = line(&format!("{command} {model}"), out.path());
        expect_with(&[LIMIT], &line, 1, &["has not ended", "VIOLATED never-due"]);
    }
    let texts = ["FAILED ", "unfinished-", ".json: undecided"];
    expect_with(&[LIMIT], &format!("replay --regression {}", out.path().display()), 1, &texts);
}

#[test]
fn an_endless_step_of_a_fuzz_input_is_reported() {
    let (out, variables) = (tempfile::tempdir().unwrap(), [LIMIT, ("COURIER_BLOCKS_AT", "1")]);
    let inputs = out.path().join("inputs");
    expect_with(&[], &format!("corpus generate --model courier {}", inputs.display()), 0, &[]);
    let files = highwater_base::files::files_in(&inputs).unwrap();
    let files: Vec<_> = files.iter().map(|it| it.to_str().unwrap()).collect();
    let line = line(&format!("corpus to-scenario --model courier {}", files.join(" ")), out.path());
    let printed = expect_with(&variables, &line, 3, &["has not ended in 1 s"]);
    assert_eq!(unfinished(&printed).1.last().unwrap()["op"], "write");
}

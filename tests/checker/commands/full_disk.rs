//! On a full disk, a command names no file that it could not write, and prints its findings instead.

#![cfg(unix)]

use crate::support::command::{Folder, Printed, executable, limited, night_of};
use assert_cmd::assert::Assert;
use predicates::str::contains;
use serde_json::Value;

/// Runs a command that can write no file of more than this number of blocks.
fn run(folder: &Folder, blocks: u32, line: &str) -> Assert {
    let line = format!("trap '' XFSZ; ulimit -f {blocks}; exec \"$0\" {line}");
    limited("sh").args(["-c", &line]).arg(executable()).current_dir(folder.path(".")).assert()
}

fn night(sequences: u64) -> String {
    let options = "--seed 0 --threads 1 --shrink-for 1ms --variant published";
    format!("nightly --out out {options} {}", night_of(sequences))
}

#[test]
fn a_finding_that_cannot_be_saved_is_printed() {
    for (code, line) in [
        (2, "search --out out --sequences 500"),
        (2, "search --out out --sequences 500 --keep-going"),
        (2, "explore --out out --model kip:101 --replicas 2 --max-leader-epoch 2"),
        (1, &night(50)),
    ] {
        let folder = Folder::new();
        let ended = run(&folder, 0, line).code(code).stderr(contains("cannot be written"));
        let text = ended.text();
        let mut advice = text.lines().filter(|it| !it.contains("cannot be written"));
        assert!(advice.all(|it| !it.contains("out/") && !it.contains("--regression")), "{text}");
        assert!(text.matches("out/findings: cannot be written").count() <= 1, "{text}");
        let scenario = text.lines().skip_while(|it| !it.contains("NOT SAVED")).nth(1).unwrap();
        folder.write("pasted.json", scenario);
        folder.run("replay pasted.json", 0).stdout(contains("VIOLATED"));
    }
}

#[test]
fn json_names_no_file_that_is_missing() {
    let result = run(&Folder::new(), 0, "search --sequences 500 --json").code(2).json();
    assert!(result["findings"][0]["file"] == "" && result["findings"][0]["scenario"].is_object());
}

#[test]
fn the_last_summary_that_was_written_stays() {
    let folder = Folder::new();
    let ended = run(&folder, 32, &night(500)).code(1);
    let text = ended.stderr(contains("summary.json: cannot be written")).text();
    assert!(!text.lines().any(|it| it.starts_with("the whole") && it.contains("summary.json")));
    let summary: Value = folder.read("out/summary.json").parse().unwrap();
    assert!(summary["findings"][0]["scenario"].is_object());
}

//! A finding expects a panic, and its program now reports that failure under an invariant of its own.

use crate::checker::programs::raw;
use crate::support::command::{Folder, Printed};
use serde_json::json;

/// Runs a command on a finding of the lock that `cadbbdac` opens, unless it jams.
fn run(line: &str, (actions, operation): (&str, usize), code: i32) -> String {
    let act = |name| json!({"op": "act", "node": "node-1", "action": name});
    let (folder, operations): (_, Vec<_>) = (Folder::new(), actions.chars().map(act).collect());
    let file = json!({
        "format": "highwater-scenario/2",
        "model": "lock",
        "without": ["jam"],
        "operations": operations,
        "expect": {"verdict": "violated", "invariant": "no-panic", "operation": operation},
    });
    folder.write("run.json", file.to_string());
    let program = raw("").replace("raw.py", "declared.py");
    let ended = folder.command(line).args(["--program", &program]).assert().code(code);
    format!("{}{}", ended.text(), ended.errors())
}

#[test]
fn similar_runs_look_for_the_invariant() {
    let text = run("replay --regression run.json", ("cadbbdca", 8), 1);
    assert!(text.contains("has moved") && text.contains("violates closed"), "{text}");
    run("replay --regression run.json --invariant no-panic", ("cadbbdca", 8), 0);
    run("replay --regression run.json --with jam", ("cadbbdac", 8), 0);
}

#[test]
fn shrink_names_a_violation_at_another_step() {
    let text = run("shrink run.json", ("cadbbdac", 7), 2);
    assert!(text.contains("`--invariant closed` shrinks another"), "{text}");
    run("shrink run.json --invariant closed", ("cadbbdac", 7), 0);
}

//! Runs `play`, and reads its JSON.

use crate::command::command;
use crate::files::project;
use assert_cmd::Command;
use serde_json::Value;
use tempfile::TempDir;

/// Runs a program in `folder`. Returns its JSON output, and its exit code.
pub fn json(mut program: Command, folder: &TempDir, arguments: &[&str]) -> (Value, i32) {
    let output = program.current_dir(folder).args(arguments).output().unwrap();
    let said = String::from_utf8_lossy(&output.stderr);
    let json = serde_json::from_slice(&output.stdout).unwrap_or_else(|_| panic!("{said}"));
    (json, output.status.code().unwrap())
}

/// Generated runs on the replicated log.
pub fn play_log(folder: &TempDir, options: &str, arguments: &[&str]) -> (Value, i32) {
    let driver = project("examples/replicated-log/driver.py");
    let options = options.split_whitespace();
    let options: Vec<_> = ["play", "--json"].into_iter().chain(options).collect();
    let driver = ["--driver", "python3", "--", driver.to_str().unwrap()];
    json(command(), folder, &[&options, &driver[..], arguments].concat())
}

/// The operations of a run.
pub fn ops(played: &Value) -> Vec<&str> {
    let stages = played["steps"].as_array().unwrap().iter();
    let actions = stages.flat_map(|stage| stage["actions"].as_array().unwrap());
    actions.map(|action| action["op"].as_str().unwrap()).collect()
}

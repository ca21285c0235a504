//! The GitHub action's script: exit code, outputs and the summary of a job.

#![cfg(unix)]

use crate::support::command::limited;
use assert_cmd::cargo::cargo_bin;
use std::{env, fs, iter};
use tempfile::TempDir;

/// Runs the script as GitHub does. Returns the exit code, the outputs and the summary.
fn run(arguments: &str, accept_undecided: bool) -> (i32, String, String) {
    run_in(&tempfile::tempdir().unwrap(), arguments, accept_undecided)
}

/// The same as a step of a job with this temporary folder.
fn run_in(folder: &TempDir, arguments: &str, accept_undecided: bool) -> (i32, String, String) {
    let highwater = cargo_bin("highwater").parent().unwrap().to_owned();
    let path = env::var_os("PATH").unwrap_or_default();
    let path = env::join_paths(iter::once(highwater).chain(env::split_paths(&path))).unwrap();
    let [outputs, summary] = ["outputs", "summary"].map(|name| folder.path().join(name));
    fs::write(&summary, "").unwrap();
    let mut bash = limited("bash");
    bash.arg(concat!(env!("CARGO_MANIFEST_DIR"), "/.ci/action-run"))
        .current_dir(env!("CARGO_MANIFEST_DIR"))
        .env("PATH", path)
        .env("RUNNER_TEMP", folder.path())
        .env("GITHUB_OUTPUT", &outputs)
        .env("GITHUB_STEP_SUMMARY", &summary)
        .env("ARGUMENTS", arguments)
        .env("ACCEPT_UNDECIDED", accept_undecided.to_string());
    let code = bash.output().unwrap().status.code().unwrap();
    (code, fs::read_to_string(outputs).unwrap(), fs::read_to_string(summary).unwrap())
}

#[test]
fn a_violation_is_in_the_summary_with_its_diagram() {
    let (code, outputs, summary) = run("search --sequences 500", false);
    assert!(code == 1 && outputs.starts_with("verdict=violated\n"), "{code} {outputs}");
    let is_shown = |invariant| summary.contains(&format!("\nVIOLATED {invariant}: "));
    assert!(is_shown("acked-durability") || is_shown("committed-prefix-agreement"), "{summary}");
    assert!(summary.contains("\nsequenceDiagram\n"), "{summary}");
}

#[test]
fn a_violated_liveness_property_is_named() {
    let (code, _, summary) = run("live --operations write=1,isolate=1,heal=1,tick", false);
    let sentence = "\nreplicas-come-back is broken: the run can go on for ever\n";
    assert!(code == 1 && summary.contains(sentence), "{code} {summary}");
}

#[test]
fn an_undecided_run_fails_unless_accepted() {
    let explore = "explore --model kip:320 --max-states 500";
    for (accept, expected) in [(false, 3), (true, 0)] {
        let (code, outputs, _) = run(explore, accept);
        assert!(code == expected && outputs.starts_with("verdict=undecided\n"), "{code} {outputs}");
    }
}

#[test]
fn an_error_is_in_the_summary() {
    let (code, outputs, summary) = run("search --model rfat", true);
    assert!(code == 2 && outputs.starts_with("verdict=\n"), "{code} {outputs}");
    assert!(summary.contains("unknown model \"rfat\"; did you mean raft?"), "{summary}");
}

#[test]
fn each_step_shows_its_own_findings_wherever_they_are_saved() {
    let job = tempfile::tempdir().unwrap();
    for out in [String::new(), format!("--out {}", job.path().join("mine").display())] {
        let (code, _, summary) = run_in(&job, &format!("search --sequences 500 {out}"), false);
        assert!(code == 1 && summary.contains("\nsequenceDiagram\n"), "{code} {summary}");
        let clean = format!("search --variant hardened --sequences 500 {out}");
        let (code, _, summary) = run_in(&job, &clean, true);
        assert!(code == 0 && !summary.contains("sequenceDiagram"), "{code} {summary}");
    }
}

//! The GitHub action's script: exit code, outputs and the summary of a job.

#![cfg(unix)]

use crate::support::command::{executable, limited, night_of};
use crate::support::example;
use crate::support::files::{files, project, regression};
use assert_cmd::Command;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::{env, fs};
use tempfile::TempDir;

/// Runs the script as GitHub does. Returns the exit code, the outputs and the summary.
fn run(arguments: &str, accept_undecided: bool) -> (i32, String, String) {
    run_in(&tempfile::tempdir().unwrap(), arguments, accept_undecided)
}

/// The same as a step of a job with this temporary folder.
fn run_in(folder: &TempDir, arguments: &str, accept_undecided: bool) -> (i32, String, String) {
    let mut step = step(folder, "action-run");
    step.env("ARGUMENTS", arguments).env("ACCEPT_UNDECIDED", accept_undecided.to_string());
    ended(folder, &mut step)
}

/// A script of the action, in the job's workspace `repository`. Programs in the job's `bin` come first.
fn step(job: &TempDir, script: &str) -> Command {
    let own = [job.path().join("bin"), executable().parent().unwrap().to_owned()];
    let path = env::var_os("PATH").unwrap_or_default();
    let path = env::join_paths(own.into_iter().chain(env::split_paths(&path))).unwrap();
    fs::create_dir_all(job.path().join("repository")).unwrap();
    let mut bash = limited("bash");
    bash.arg(project(".ci/github").join(script))
        .current_dir(job.path().join("repository"))
        .env("PATH", path)
        .env("RUNNER_TEMP", job.path())
        .env("GITHUB_ACTION_PATH", project("."))
        .env("GITHUB_OUTPUT", job.path().join("outputs"))
        .env("GITHUB_STEP_SUMMARY", job.path().join("summary"));
    bash
}

fn ended(job: &TempDir, step: &mut Command) -> (i32, String, String) {
    let [outputs, summary] = ["outputs", "summary"].map(|name| job.path().join(name));
    for file in [&outputs, &summary] {
        fs::write(file, "").unwrap();
    }
    let code = step.output().unwrap().status.code().unwrap();
    (code, fs::read_to_string(outputs).unwrap(), fs::read_to_string(summary).unwrap())
}

/// The folder that becomes the artifact.
fn artifact(outputs: &str) -> &Path {
    Path::new(outputs.lines().find_map(|line| line.strip_prefix("findings=")).unwrap())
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
fn the_input_program_also_draws_the_diagrams() {
    let job = tempfile::tempdir().unwrap();
    let mut run = step(&job, "action-run");
    run.env("ARGUMENTS", "search --without leader-reads");
    let (code, _, summary) =
        ended(&job, run.env("PROGRAM", crate::checker::programs::raw("states")));
    assert!(code == 1 && summary.contains("\nsequenceDiagram\n"), "{code} {summary}");
    assert_eq!(ended(&job, run.env("CRATE", ".")).0, 2);
}

#[test]
fn neither_summary_nor_artifact_has_the_programs_command() {
    let job = tempfile::tempdir().unwrap();
    let mut run = step(&job, "action-run");
    run.env("ARGUMENTS", "search --without leader-reads");
    let program = format!("PASSWORD=hunter2 {}", crate::checker::programs::raw("states"));
    let (code, outputs, summary) = ended(&job, run.env("PROGRAM", program));
    assert!(
        code == 1 && summary.contains("--program \"$PROGRAM\" replay finding.json"),
        "{summary}"
    );
    let kept = files(artifact(&outputs)).into_iter().map(|it| fs::read_to_string(it).unwrap());
    assert!(kept.chain([summary]).all(|text| !text.contains("hunter2")));
}

#[test]
fn kafkas_settings_stay_last_and_replays_get_its_folder() {
    // It records its arguments, and saves a finding.
    const MOCK: &str = r#"#!/bin/sh
echo "$*" >>../calls
while [ $# -gt 0 ]; do
  [ "$1" != --out ] || { mkdir -p "$2"; cp "$FINDING" "$2/bug.json"; echo "$2/bug.json"; }
  shift
done
exit 1"#;
    for (given, run, replay) in [
        ("search --kafka k -- a=1", "search --kafka k --out OUT -- a=1", "replay --kafka k"),
        ("--kafka=k nightly -- a=1", "nightly --kafka=k --out OUT -- a=1", "replay --kafka=k"),
        ("play f --out o --kafka k", "play f --out o --kafka k", "replay"),
    ] {
        let job = tempfile::tempdir().unwrap();
        let [mock, finding] = ["bin/highwater", "finding"].map(|it| job.path().join(it));
        fs::create_dir(job.path().join("bin")).unwrap();
        fs::write(&mock, MOCK).unwrap();
        fs::set_permissions(mock, fs::Permissions::from_mode(0o755)).unwrap();
        fs::write(&finding, r#"  "format": "highwater-scenario/1", "invariant": "x""#).unwrap();
        let mut step = step(&job, "action-run");
        let (_, outputs, _) = ended(&job, step.env("ARGUMENTS", given).env("FINDING", finding));
        let calls = fs::read_to_string(job.path().join("calls")).unwrap();
        let calls = calls.replace(artifact(&outputs).to_str().unwrap(), "OUT");
        assert_eq!(calls, format!("{run}\n{replay} OUT/bug.json --mermaid\n"));
    }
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
fn a_stop_has_a_verdict_that_is_not_folded_away() {
    let described = project("corpus/described");
    let files = format!("{0}/topics.txt {0}/endpoints.txt", described.display());
    let (code, outputs, summary) = run(&format!("risk {files} --stop-rack east"), false);
    assert!(code == 1 && outputs.starts_with("verdict=violated\n"), "{code} {outputs}");
    assert!(summary.split("<details").next().unwrap().contains("\nNOT SAFE"), "{summary}");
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

#[test]
fn the_headline_fits_the_command_and_files_are_kept() {
    let risk = "risk --replication-factor 2 --min-insync-replicas 1 --failures 2";
    for (arguments, verdict, headline, kept) in [
        (risk, "", "the output of `risk`, without a verdict", ".json"),
        (&format!("{risk} --require any+any"), "violated", "a requirement is not met", ".json"),
        ("replay bug.json --html bug.html", "clean", "as the scenarios expect", "bug.html"),
        ("shrink bug.json --out=short", "", "the output of `shrink`, without a verdict", ".json"),
        ("ablate --model kip:async-isr", "clean", "every rule is needed", ".json"),
        ("report bug.json", "", "the output of `report`, without a verdict", "index.html"),
    ] {
        let job = tempfile::tempdir().unwrap();
        fs::create_dir(job.path().join("repository")).unwrap();
        let bug = regression("hardened-without-epoch-check.json");
        fs::copy(bug, job.path().join("repository/bug.json")).unwrap();
        let (_, outputs, summary) = run_in(&job, arguments, false);
        assert!(outputs.starts_with(&format!("verdict={verdict}\n")), "{arguments}: {outputs}");
        assert!(summary.starts_with(&format!("## Highwater: {headline}\n")), "{summary}");
        let files = files(artifact(&outputs));
        assert!(
            files.iter().any(|it| it.to_string_lossy().ends_with(kept)),
            "{arguments}: {files:?}"
        );
    }
}

#[test]
fn a_killed_night_still_names_its_artifact() {
    let job = tempfile::tempdir().unwrap();
    fs::create_dir(job.path().join("bin")).unwrap();
    let program = job.path().join("bin/highwater");
    fs::write(&program, "#!/bin/sh\ncp \"$GITHUB_OUTPUT\" outputs-while-running\n").unwrap();
    fs::set_permissions(program, fs::Permissions::from_mode(0o755)).unwrap();
    run_in(&job, "nightly --out out", false);
    let outputs = fs::read_to_string(job.path().join("repository/outputs-while-running")).unwrap();
    assert!(artifact(&outputs).ends_with("repository/out"), "{outputs}");
}

#[test]
fn the_workflow_of_the_guide_runs_a_users_program() {
    let guide = include_str!("../../../docs/guides/your-protocol.md");
    let input = |name| guide.lines().find_map(|line| line.trim().strip_prefix(name)).unwrap();
    let job = tempfile::tempdir().unwrap();
    let mut install = step(&job, "action-install");
    // As `cargo add` writes it in docs/guides/your-protocol.md.
    let dependency = r#"highwater = { version = "0.2.0", path = "../highwater/crates/light", package = "highwater-light" }"#;
    fs::write(job.path().join("repository/Cargo.toml"), dependency).unwrap();
    // A real build takes minutes.
    let script = format!(
        "#!/bin/sh\ncase $1 in\n  build) test -f ../highwater/crates/light/Cargo.toml;;\n  \
         run) shift 4; exec '{}' \"$@\";;\n  *) exit 1;;\nesac\n",
        example::program("fixed_leader").display()
    );
    let cargo = job.path().join("bin/cargo");
    fs::create_dir(job.path().join("bin")).unwrap();
    fs::write(&cargo, script).unwrap();
    fs::set_permissions(cargo, fs::Permissions::from_mode(0o755)).unwrap();
    install.env("CRATE", "nowhere").assert().code(2);
    install.env("CRATE", input("crate: ")).assert().code(0);

    let bug = "--seed 1 --without sync-before-send";
    let mut search = limited(example::program("fixed_leader"));
    search.arg("search").args(bug.split(' ')).current_dir(job.path().join("repository"));
    search.assert().code(1);
    let arguments = input("arguments: ").replace("--for 30m", &format!("{} {bug}", night_of(500)));
    let mut run = step(&job, "action-run");
    run.env("CRATE", input("crate: ")).env("ARGUMENTS", arguments).env("ACCEPT_UNDECIDED", "false");
    let (code, outputs, summary) = ended(&job, &mut run);
    assert!(code == 1 && summary.starts_with("## Highwater: violated\n"), "{code} {summary}");
    assert!(summary.contains("\nsequenceDiagram\n"), "{summary}");
    // Either stage alone would give that verdict.
    assert!(summary.contains("0 of 1 scenario passed"), "{summary}");
    let night = fs::read_to_string(artifact(&outputs).join("summary.md")).unwrap();
    assert!(night.contains("from the stage `search`"), "{night}");
    for name in ["summary.md", "index.html", "findings"] {
        assert!(artifact(&outputs).join(name).exists(), "{name}");
    }
}

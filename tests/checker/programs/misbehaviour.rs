//! A program that misbehaves gets the documented exit code, and leaves no process and no scratch folder.

#![cfg(target_os = "linux")]

use super::{KINDS, hosted, raw};
use crate::support::command::{Folder, Printed, executable, limited, until};
use crate::support::files::{files, operations};
use predicates::str::contains;
use std::fs;
use std::path::Path;
use std::process::{Command, Stdio};

const SEARCH: &str = "search --sequences 4 --ops 3..3 --threads 2";

/// Whether a process group has a member that is not a zombie.
fn is_alive(group: &str) -> bool {
    let processes = fs::read_dir("/proc").unwrap().flatten();
    processes.filter_map(|it| fs::read_to_string(it.path().join("stat")).ok()).any(|stat| {
        let fields: Vec<_> = stat.rsplit(')').next().unwrap().split_whitespace().collect();
        matches!(fields[..], [state, _, its, ..] if state != "Z" && its == group)
    })
}

fn assert_nothing_is_left(folder: &Folder) {
    for line in folder.read("started").lines() {
        let (group, scratch) = line.split_once(' ').unwrap();
        until("the processes end", || !is_alive(group));
        until("the scratch folder is removed", || !Path::new(scratch).exists());
    }
}

/// Searches with a flaw, and checks the exit code and parts of the output.
fn search(kind: &str, flaw: &str, code: i32, parts: &[&str]) -> Folder {
    let folder = Folder::new();
    let ended = hosted(&folder, SEARCH, kind, flaw).assert().code(code);
    let text = ended.text() + &ended.errors();
    assert!(parts.iter().all(|it| text.contains(it)), "{kind} {flaw}: {text}");
    assert_nothing_is_left(&folder);
    folder
}

#[test]
fn a_missing_program_is_bad_input() {
    let ended = Folder::new().run("search --program ./missing", 2);
    ended.stderr(contains("does not answer hello")).stderr(contains("./missing"));
}

#[test]
fn nonsense_is_shown_with_line_field_and_standard_error() {
    for (flaw, field, answer) in [
        ("prints", "not a JSON object", "debugging"),
        ("wrong-field", "effects[0].set_timer.ticks", r#""ticks": "soon""#),
        ("unknown-field", "unknown field `efects`", r#""efects": []"#),
        ("undeclared-choice", "`chooses`", r#""choose": 2"#),
    ] {
        search("states", flaw, 2, &[r#""op":"write""#, field, answer, "last words"]);
    }
    search("states", "other-protocol", 2, &["highwater-node/1", "highwater-node/2"]);
    search("states", "gives-up", 2, &["the licence has expired"]);
}

#[test]
fn an_exception_or_a_death_is_a_shrunk_violation() {
    for kind in KINDS {
        for (flaw, cause) in [("throws", "replica.py:12"), ("dies", "has ended")] {
            let folder = search(kind, flaw, 1, &["VIOLATED no-panic", cause]);
            assert!(operations(&files(folder.path("findings"))[0]) <= 1, "{kind} {flaw}");
        }
    }
}

#[test]
fn nondeterminism_is_detected_in_spite_of_the_cache() {
    for kind in KINDS {
        let folder = Folder::new();
        let ended = hosted(&folder, "search --sequences 500", kind, "reads-clock").assert().code(4);
        ended.stderr(contains("not deterministic")).stderr(contains("cancel_timer"));
        assert_nothing_is_left(&folder);
    }
}

#[test]
fn a_limit_ends_the_program_and_saves_the_run() {
    for (flaw, limit, cause) in [
        ("hangs", Some(("HIGHWATER_STEP_SECONDS", "3")), "has not ended in 3 s"),
        ("grows", Some(("HIGHWATER_PROGRAM_MIB", "100")), "more than 100 MiB"),
        ("floods", None, "16 MiB"),
    ] {
        for kind in KINDS {
            let folder = Folder::new();
            let ended = hosted(&folder, SEARCH, kind, flaw).envs(limit).assert().code(3);
            ended.stderr(contains(cause)).stderr(contains("saved as findings/unfinished-"));
            let saved = &files(folder.path("findings"))[0];
            hosted(&folder, "replay", kind, "").arg(saved).assert().success();
            assert_nothing_is_left(&folder);
        }
    }
}

#[test]
fn no_descendant_outlives_an_interrupt_or_a_kill() {
    for (signal, flaw, sign, codes) in [
        // So early, Highwater may not listen for signals yet.
        ("INT", "", "started", &[None, Some(130)][..]),
        ("INT", "hangs", "hanging", &[Some(130)][..]),
        ("KILL", "hangs", "hanging", &[None][..]),
    ] {
        let folder = Folder::new();
        let mut process = Command::new(executable())
            .args(["search", "--for", "15m", "--threads", "2", "--program"])
            .arg(raw(&format!("instances {flaw}")))
            .current_dir(folder.path("."))
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            .spawn()
            .unwrap();
        until("the program runs", || folder.path(sign).exists());
        // The first Ctrl-C waits for the current step.
        let kill = format!("kill -{signal} {}", process.id());
        until("highwater ends", || {
            limited("sh").args(["-c", &kill]).assert().success();
            process.try_wait().unwrap().is_some()
        });
        let code = process.wait().unwrap().code();
        assert!(codes.contains(&code), "{signal} {flaw}: {code:?}");
        assert_nothing_is_left(&folder);
    }
}

#[test]
fn giving_up_at_a_repeated_step_is_no_nondeterminism() {
    let folder = Folder::new();
    let mut search = hosted(
        &folder,
        "search --threads 1 --ops 1..1 --check-determinism",
        "states",
        "gives-up-later",
    );
    search.assert().code(2).stderr(contains("the disk is full"));
}

//! Ctrl-C and SIGTERM end every command soon, and it prints its results so far.

#![cfg(target_os = "linux")]

use crate::support::command::{executable, until};
use serde_json::Value;
use std::fs::{File, read_to_string};
use std::process::{Child, Command};

/// The bits of SIGINT and SIGTERM in the mask of handled signals.
const SIGNALS: u64 = 1 << 1 | 1 << 14;

/// Whether a process handles both.
fn listens(process: &Child) -> bool {
    let status = read_to_string(format!("/proc/{}/status", process.id())).unwrap_or_default();
    let caught = status.lines().find_map(|line| line.strip_prefix("SigCgt:"));
    caught.is_some_and(|mask| u64::from_str_radix(mask.trim(), 16).unwrap() & SIGNALS == SIGNALS)
}

/// Interrupts a command that would run for hours, and returns its output.
fn interrupted_by(signal: &str, arguments: &[&str]) -> Value {
    let folder = tempfile::tempdir().unwrap();
    let printed = folder.path().join("printed");
    let mut process = Command::new(executable())
        .current_dir(&folder)
        .args(arguments)
        .args(["--json", "--threads", "1"])
        .stdout(File::create(&printed).unwrap())
        .spawn()
        .unwrap();
    until("it listens for Ctrl-C", || listens(&process));
    let kill =
        Command::new("sh").args(["-c", &format!("kill -{signal} {}", process.id())]).status();
    assert!(kill.unwrap().success());
    until("it ends", || process.try_wait().unwrap().is_some());
    assert_eq!(process.wait().unwrap().code(), Some(130), "{arguments:?}");
    serde_json::from_str(&read_to_string(&printed).unwrap()).unwrap()
}

#[test]
fn ctrl_c_ends_every_command_with_partial_results() {
    ends_every_command("INT");
}

#[test]
fn sigterm_acts_as_ctrl_c() {
    ends_every_command("TERM");
}

fn ends_every_command(signal: &str) {
    let interrupted = |arguments: &[&str]| interrupted_by(signal, arguments);
    let search = interrupted(&["search", "--variant", "hardened", "--for", "9h"]);
    assert_eq!(search["verdict"], "interrupted");
    let kip = ["--model", "kip:320", "--log-size", "6", "--max-records", "6"];
    let explore = interrupted(&[&["explore"], &kip[..]].concat());
    assert_eq!(explore["verdict"], "interrupted");
    let ablate = interrupted(&["ablate", "--sequences", "1000000000000"]);
    assert_eq!(ablate["interrupted"], true);
    let live = interrupted(&["live", "--variant", "hardened", "--max-states", "999999999"]);
    assert_eq!(live["verdict"], "undecided");
    interrupted(&["live", "--variant", "hardened", "--sequences", "1000000000000"]);
}

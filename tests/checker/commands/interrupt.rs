//! Ctrl-C and SIGTERM end every command soon, and it prints its results so far.

#![cfg(target_os = "linux")]

use crate::checker::programs::raw;
use crate::support::command::{Folder, executable, until};
use crate::support::example;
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
    assert_eq!(live["verdict"], "interrupted");
    interrupted(&["live", "--variant", "hardened", "--sequences", "1000000000000"]);
}

/// Stops a command whose step hangs, and would be waited for longer than the test waits.
fn saves_the_hanging_run(mut command: Command) {
    let folder = Folder::new();
    command.args(["--for", "9h", "--seed", "0", "--threads", "1", "--out", "out"]);
    command.env("HIGHWATER_STEP_SECONDS", "99999").current_dir(folder.path("."));
    let printed = File::create(folder.path("printed")).unwrap();
    let mut process = command.stdout(printed.try_clone().unwrap()).stderr(printed).spawn().unwrap();
    until("a step hangs", || listens(&process) && folder.path("hanging").exists());
    let kill = Command::new("sh").args(["-c", &format!("kill -TERM {}", process.id())]).status();
    assert!(kill.unwrap().success());
    until("it ends", || process.try_wait().unwrap().is_some());
    let printed = folder.read("printed");
    assert_eq!(process.wait().unwrap().code(), Some(130), "{printed}");
    let saved = printed.split_once("The run is saved as ").and_then(|it| it.1.lines().next());
    assert!(saved.is_some_and(|file| folder.path(file).is_file()), "{printed}");
}

#[test]
fn sigterm_does_not_wait_for_a_node_that_hangs() {
    std::thread::scope(|scope| {
        for name in ["search", "nightly"] {
            let mut of_program = Command::new(executable());
            of_program.args([name, "--program", &raw("states hangs")]);
            let mut of_rust = Command::new(example::program("courier"));
            of_rust.args([name, "--model", "courier"]).env("COURIER_BLOCKS_AT", "1");
            of_rust.env("COURIER_TELLS", "hanging");
            for command in [of_program, of_rust] {
                scope.spawn(|| saves_the_hanging_run(command));
            }
        }
    });
}

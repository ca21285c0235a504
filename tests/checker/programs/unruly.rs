//! Every command ends, whatever work the nodes make, and keeps what it has found. See `unruly.py`.

use crate::support::command::{Folder, Printed, executable, until};
use crate::support::files::files;
use highwater_base::test_size::is_full;
use std::process::{Command, Stdio};

fn program(habit: &str) -> [String; 2] {
    super::with_library("unruly.py", habit)
}

/// Runs a command in a new folder, which has a run without operations. Returns its output, and the number of steps.
fn run(habit: &str, line: &str, code: i32) -> (String, usize) {
    let folder = Folder::new();
    folder.write(
        "empty.json",
        r#"{"format":"highwater-scenario/2","model":"unruly","operations":[]}"#,
    );
    let ended = folder.command(line).args(program(habit)).assert().code(code);
    (ended.text() + &ended.errors(), folder.read("steps").len())
}

const TIMED: [&str; 4] = [
    "search --for 1s --shrink-for 1s --html pages",
    "nightly --for 1s --out out",
    "explore --for 1s --operations timeout=1",
    "explore --any-network --for 1s --invariant no-panic",
];

#[test]
fn endless_runs_end_at_the_deadline_without_a_verdict() {
    // They mostly sleep. Each limit is that of half a minute.
    std::thread::scope(|scope| {
        for (habit, steps_max) in [("election", 15_000), ("growth", 15_000), ("slow", 600)] {
            for line in TIMED {
                scope.spawn(move || {
                    let (text, steps) = run(habit, &format!("{line} --threads 1"), 3);
                    assert!(steps < steps_max, "{habit}, {line}: {steps} steps\n{text}");
                });
            }
        }
    });
}

#[test]
fn a_storm_is_a_violation_that_names_its_messages() {
    let mut lines = vec![("search --sequences 1 --shrink-for 1ms", 1)];
    if is_full() {
        lines.extend([("replay empty.json", 1), ("shrink empty.json --shrink-for 1ms", 0)]);
    }
    for (line, code) in lines {
        let (text, steps) = run("storm 9000 128", line, code);
        assert!(text.contains("messages multiply") && text.contains(" like `echo {"), "{text}");
        assert!(steps < 50_000, "{line}: {steps} steps");
    }
}

/// Counts requests, since the library repeats many steps for each of the few that an exploration audits.
#[test]
fn an_exploration_ends_at_a_storm() {
    if !is_full() {
        return;
    }
    let folder = Folder::new();
    let [option, program] = program("storm 9000 128");
    let mut explore = folder.command("explore --operations timeout=1");
    let text =
        explore.args([option, format!("tee -a requests | {program}")]).assert().code(1).text();
    assert!(text.contains("messages multiply") && text.contains(" like `echo {"), "{text}");
    let requests = folder.read("requests").lines().count();
    assert!(requests < 50_000, "{requests} requests");
}

#[test]
fn many_messages_are_no_storm() {
    for habit in ["burst", "window 9000 128", "gossip", "storm 9000 512"] {
        run(habit, "replay empty.json", 0);
    }
}

#[test]
fn a_recovery_beyond_its_budget_is_undecided() {
    let (text, steps) = run("election 100 512", "replay empty.json", 3);
    assert!(text.contains("raise the model's recovery budget") && steps < 1000, "{steps}: {text}");
    assert!(text.contains("UNDECIDED (a limit of the checker was reached): recovery"), "{text}");
    let (text, _) = run("storm 9000 128", "replay empty.json --invariant no-panic", 3);
    assert!(text.contains("messages multiply without end"), "{text}");
}

#[test]
fn a_finding_survives_a_signal_during_shrinking() {
    for (signal, code) in [("TERM", Some(1)), ("KILL", None)] {
        let folder = Folder::new();
        let slowly = folder.write("shrink-slowly", "");
        let errors = std::fs::File::create(folder.path("errors")).unwrap();
        let mut search = Command::new(executable());
        search.args(["search", "--threads=1"]).args(program("stall")).current_dir(folder.path("."));
        let mut search = search.stdout(Stdio::null()).stderr(errors).spawn().unwrap();
        until("it announces a finding", || {
            folder.read("errors").contains("recovery is violated; saved as")
        });
        let steps = folder.read("steps").len();
        until("it shrinks", || folder.read("steps").len() > steps);
        let kill = format!("kill -{signal} {}", search.id());
        assert!(Command::new("sh").args(["-c", &kill]).status().unwrap().success());
        until("it ends", || search.try_wait().unwrap().is_some());
        assert_eq!(search.wait().unwrap().code(), code);
        assert!(folder.read("steps").len() < steps + 600);
        std::fs::remove_file(slowly).unwrap();
        assert_eq!(files(folder.path("findings")).len(), 1);
        let replayed = folder.command("replay findings").args(program("stall")).assert().success();
        assert!(replayed.text().contains("VIOLATED recovery"));
    }
}

//! The law: once seen, a violation is the verdict, whatever happens in any later call to the program.
//!
//! `saboteur.py` shows its bug, and then has a mishap at a chosen call. At full size, each call has each mishap in turn.

#![cfg(unix)]

use super::{KINDS, script};
use crate::support::command::{Folder, Printed};
use crate::support::files::files;
use assert_cmd::assert::Assert;
use highwater_base::dice::Dice;
use highwater_base::test_size::is_full;
use std::sync::Mutex;

/// Each command, with the folder of its findings.
const COMMANDS: [(&str, &str); 2] =
    [("search", "findings"), ("nightly --out out --seed 0 --sequences 1", "out/findings")];

/// Number of commands that run at once. Most of them wait.
const AT_ONCE: usize = 12;

#[derive(Clone, Debug)]
struct Case {
    command: &'static str,
    findings: &'static str,
    /// The arguments of the program, without its mishap.
    program: String,
    mishap: &'static str,
    call: usize,
}

fn program(arguments: &str) -> [String; 2] {
    // Without a shell in between, it can signal its parent.
    ["--program".into(), format!("exec {}", script("saboteur.py", arguments))]
}

impl Case {
    /// The cases with a mishap at the first call after the violation.
    fn all(mishap: &'static str) -> Vec<Self> {
        let mut all = Vec::new();
        for (command, findings) in COMMANDS {
            for kind in KINDS {
                for when in ["early", "late"] {
                    all.push(Self {
                        command,
                        findings,
                        program: format!("{kind} {when}"),
                        mishap,
                        call: 1,
                    });
                }
            }
        }
        all
    }

    fn run(&self, folder: &Folder) -> Assert {
        let time = if self.mishap == "outlasts-deadline" { "1s" } else { "9h" };
        let mut command = folder
            .command(&format!("{} --threads 1 --for {time} --shrink-for {time}", self.command));
        if self.mishap.starts_with("hangs") {
            command.env("HIGHWATER_STEP_SECONDS", "3");
        }
        command.args(program(&format!("{} {} {}", self.program, self.mishap, self.call))).assert()
    }

    /// The number of calls after the violation, without a mishap.
    fn calls(&self) -> usize {
        let folder = Folder::new();
        Self { mishap: "none", ..self.clone() }.run(&folder).code(1);
        folder.read("calls").len()
    }

    /// Runs it, and replays its findings with these arguments of the program.
    fn check(&self, replaying: &str) -> Result<(), String> {
        let folder = Folder::new();
        let ended = self.run(&folder);
        let wrong = |what| format!("{self:?}: {what}\n{}", ended.errors());
        let code = ended.get_output().status.code();
        if code != Some(1) {
            return Err(wrong(format!("exit code {code:?}")));
        }
        let mut saved = Vec::new();
        if folder.path(self.findings).is_dir() {
            saved = files(folder.path(self.findings));
        }
        saved.retain(|it| it.extension().is_some_and(|it| it == "json"));
        saved.retain(|it| std::fs::read_to_string(it).unwrap().contains(r#""expect""#));
        let replay = folder.command("replay").args(saved).args(program(replaying)).assert();
        if !replay.get_output().status.success() || !replay.text().contains("VIOLATED planted") {
            return Err(wrong(format!("no replay: {}{}", replay.text(), replay.errors())));
        }
        Ok(())
    }
}

fn keeps_its_verdict(mishaps: &[&'static str]) {
    let mut cases = Vec::new();
    let mut dice = Dice::new(0, 0);
    for first in mishaps.iter().flat_map(|it| Case::all(it)) {
        let calls = first.calls();
        assert!(calls >= 5, "{first:?}: {calls} calls");
        let drawn = dice.within(&(2..=calls as u32)) as usize;
        let chosen = (1..=calls).filter(|&call| is_full() || call == 1 || call == drawn);
        cases.extend(chosen.map(|call| Case { call, ..first.clone() }));
    }
    let wrong = Mutex::new(Vec::new());
    for some in cases.chunks(AT_ONCE) {
        std::thread::scope(|scope| {
            for case in some {
                scope.spawn(|| {
                    if let Err(why) = case.check(&case.program) {
                        wrong.lock().unwrap().push(why);
                    }
                });
            }
        });
    }
    let wrong = wrong.into_inner().unwrap();
    println!("{mishaps:?}: {} of {} cases are wrong", wrong.len(), cases.len());
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn a_violation_outlives_the_deadline() {
    keeps_its_verdict(&["outlasts-deadline"]);
}

#[test]
fn a_violation_outlives_a_signal() {
    keeps_its_verdict(&["outlasts-signal"]);
}

#[test]
fn a_violation_outlives_the_end_of_the_program() {
    keeps_its_verdict(&["dies", "dies-for-good", "gives-up", "gives-up-for-good", "babbles"]);
}

#[test]
fn a_violation_outlives_a_step_that_never_ends() {
    keeps_its_verdict(&["hangs-for-good"]);
}

#[test]
fn a_finding_replays_although_its_recovery_always_fails() {
    for case in Case::all("gives-up-at-next-write") {
        case.check(&format!("{} {} 1", case.program, case.mishap)).unwrap();
    }
}

#[test]
fn a_violation_that_does_not_recur_is_no_verdict() {
    for case in Case::all("forgets") {
        let errors = case.run(&Folder::new()).code(4).errors();
        assert!(errors.contains("not deterministic"), "{case:?}: {errors}");
    }
}

#[test]
fn a_replay_in_which_the_program_fails_is_not_clean() {
    let folder = Folder::new();
    Case::all("none")[0].run(&folder).code(1);
    for command in ["replay findings", "replay --regression findings"] {
        folder.write("calls", "");
        let fixed = program("instances never babbles 2");
        let errors = folder.command(command).args(fixed).assert().code(2).errors();
        assert!(errors.contains("debugging"), "{errors}");
    }
}

#[test]
fn a_search_whose_last_answer_never_comes_is_not_clean() {
    let folder = Folder::new();
    let mut command = folder.command("search --sequences 1 --threads 1 --json");
    command.env("HIGHWATER_STEP_SECONDS", "3").args(program("instances never hangs-at-notes 1"));
    assert_eq!(command.assert().code(2).json()["verdict"], "undecided");
}

#[test]
fn a_night_whose_last_answer_never_comes_is_not_clean() {
    let folder = Folder::new();
    let mut command = folder.command("nightly --out out --for 9h --sequences 1 --threads 1");
    command.env("HIGHWATER_STEP_SECONDS", "3").args(program("instances never hangs-at-notes 1"));
    let errors = command.assert().code(2).errors();
    assert!(errors.contains("has not answered `notes`"), "{errors}");
    let summary = std::fs::read_to_string(folder.path("out/summary.json")).unwrap_or_default();
    assert!(!summary.contains(r#""verdict": "clean""#), "{summary}");
}

#[test]
fn a_retracted_violation_is_no_verdict() {
    for case in Case::all("retracts") {
        for call in [1, case.calls()] {
            let folder = Folder::new();
            let errors = Case { call, ..case.clone() }.run(&folder).code(2).errors();
            assert!(!folder.path("out/summary.json").exists(), "{case:?}");
            assert!(errors.contains("all was wrong"), "{case:?}: {errors}");
        }
    }
}

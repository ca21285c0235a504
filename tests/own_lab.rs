//! A program with its own models has the same exit codes as `highwater`.
//!
//! This file is both the program and its test: the test runs itself as a program.

#[path = "own_lab/rebuilt.rs"]
mod rebuilt;

use assert_cmd::Command;
use assert_cmd::assert::Assert;
use highwater::lab::Lab;
use highwater::model::{Model, Outcome, Parameter};
use highwater::property::{Properties, Property, always};
use predicates::prelude::*;
use predicates::str::contains;
use std::path::Path;
use std::process::ExitCode;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

/// Counts to nine, or is meant to.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Counter {
    Sound,
    /// Panics at the fifth step.
    Panics,
    /// Sometimes adds ten at once, whatever the count is.
    Jumps,
}

impl Model for Counter {
    type State = u8;
    type Operation = ();
    type Answer = ();

    fn name(&self) -> &'static str {
        match self {
            Self::Sound => "sound",
            Self::Panics => "panics",
            Self::Jumps => "jumps",
        }
    }

    fn initial(&self) -> impl IntoIterator<Item = u8> {
        [0]
    }

    fn operations(&self, _count: &u8) -> impl IntoIterator<Item = ()> {
        [()]
    }

    fn apply(&self, count: &mut u8, (): &()) -> Outcome {
        static APPLIED: AtomicU64 = AtomicU64::new(0);
        match self {
            _ if *count >= 9 => return Outcome::Refused("that is enough"),
            Self::Panics if *count == 4 => panic!("five is too much"),
            Self::Jumps if APPLIED.fetch_add(1, Ordering::Relaxed) % 1_001 == 5 => *count += 10,
            _ => *count += 1,
        }
        Outcome::Applied(())
    }
}

impl Properties for Counter {
    const PROPERTIES: &'static [Property<Self>] = &[always("nine-at-most", |_, &count| count <= 9)];
}

/// A model without operations that violates its property initially, and whose parameter has the name of an option.
#[derive(Clone, Debug)]
struct Dead<const IS_CLASHING: bool>;

impl<const IS_CLASHING: bool> Model for Dead<IS_CLASHING> {
    type State = ();
    type Operation = ();
    type Answer = ();

    fn name(&self) -> &'static str {
        "dead"
    }

    fn parameters() -> Vec<Parameter<Self>> {
        let name = if IS_CLASHING { "threads" } else { "size" };
        vec![Parameter::new(name, "How large", |_| 1.into(), |_, _| Ok(()))]
    }

    fn initial(&self) -> impl IntoIterator<Item = ()> {
        [()]
    }

    fn operations(&self, (): &()) -> impl IntoIterator<Item = ()> {
        []
    }

    fn apply(&self, (): &mut (), (): &()) -> Outcome {
        Outcome::Refused("it is dead")
    }
}

impl<const IS_CLASHING: bool> Properties for Dead<IS_CLASHING> {
    const PROPERTIES: &'static [Property<Self>] = &[always("life/death", |_, (): &()| false)];
}

/// Makes this program act as a lab.
const IS_LAB: &str = "HIGHWATER_TEST_IS_LAB";

fn main() -> ExitCode {
    if let Ok(lab) = std::env::var(IS_LAB) {
        let lab = match lab.as_str() {
            "twins" => Lab::new().model(Counter::Sound).model(Counter::Sound),
            "dead" => Lab::new().model(Dead::<false>),
            "counters" => Lab::new().model(rebuilt::Counters),
            "clash" => Lab::new().model(Dead::<true>),
            _ => Lab::new().model(Counter::Sound).model(Counter::Panics).model(Counter::Jumps),
        };
        return lab.main();
    }
    let folder = tempfile::tempdir().expect("there is room for findings");
    a_sound_model_is_clean(folder.path());
    a_panic_is_a_violation_that_is_saved_and_replayed(folder.path());
    a_model_that_breaks_a_promise_has_an_exit_code_of_its_own(folder.path());
    two_models_of_one_name_are_refused();
    a_parameter_whose_option_is_taken_is_refused();
    what_is_wrong_before_anything_is_done_is_found(&folder.path().join("dead"));
    a_scenario_of_another_program_is_refused();
    rebuilt::another_build_goes_on_unless_its_model_has_changed(folder.path());
    ExitCode::SUCCESS
}

/// Runs a command on a model.
fn run(command: &[&str], model: Counter, out: &Path) -> Assert {
    lab("1").args(command).args(["--model", model.name(), "--out"]).arg(out).assert()
}

const SEARCH: [&str; 3] = ["search", "--sequences", "600"];

fn a_sound_model_is_clean(out: &Path) {
    run(&SEARCH, Counter::Sound, out).code(0);
    run(&[&SEARCH[..], &["--check-determinism"]].concat(), Counter::Sound, out).code(0);
    run(&["explore"], Counter::Sound, out).code(0).stdout(contains("exhausted: clean, sound"));
}

fn a_panic_is_a_violation_that_is_saved_and_replayed(out: &Path) {
    for command in [&SEARCH[..], &["explore"]] {
        let folder = out.join(command[0]);
        let told = "the operation `()` panics: five is too much at tests/own_lab.rs, line ";
        run(command, Counter::Panics, &folder).code(1).stdout(contains(told));
        let files: Vec<_> = std::fs::read_dir(&folder).expect("it is saved").collect();
        let [Ok(file)] = &files[..] else { panic!("{command:?}: {files:?}") };
        let replay = lab("1").arg("replay").arg(file.path()).assert();
        replay.code(0).stdout(contains(told));
    }
}

fn a_model_that_breaks_a_promise_has_an_exit_code_of_its_own(out: &Path) {
    run(&[&SEARCH[..], &["--check-determinism"]].concat(), Counter::Jumps, out)
        .code(4)
        .stderr(contains("the model is not deterministic"));
    run(&["explore"], Counter::Jumps, out).code(4).stdout(contains(
        "a violation of nine-at-most was found that a run of the same operations does not show",
    ));
}

fn lab(is_lab: &str) -> Command {
    let mut lab = Command::new(std::env::current_exe().expect("this program has a name"));
    lab.env(IS_LAB, is_lab).timeout(Duration::from_secs(600));
    lab
}

fn two_models_of_one_name_are_refused() {
    let refused = lab("twins").arg("search").assert().code(2);
    refused.stderr(contains("two models are called sound"));
}

fn a_scenario_of_another_program_is_refused() {
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/corpus/regressions/kip-101-weak-isr.json");
    let refused = lab("1").args(["replay", file]).assert().code(2);
    refused.stderr(contains("kip:101").and(contains("sound, panics, jumps")));
}

fn a_parameter_whose_option_is_taken_is_refused() {
    let refused = lab("clash").arg("explore").assert().code(2);
    refused.stderr(
        contains("the model dead cannot have a parameter of that name").and(contains("--threads")),
    );
}

fn what_is_wrong_before_anything_is_done_is_found(out: &Path) {
    for command in ["search", "explore"] {
        let found = lab("dead").args([command, "--out"]).arg(out).assert().code(1);
        found.stdout(contains("VIOLATED life/death"));
    }
}

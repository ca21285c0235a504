//! A program with models of one's own ends as `highwater` does: its exit code says what became of them.

use assert_cmd::Command;
use assert_cmd::assert::Assert;
use highwater::lab::Lab;
use highwater::model::{Model, Outcome, Parameter};
use highwater::property::{Properties, Property, always};
use predicates::prelude::*;
use predicates::str::contains;
use std::path::Path;
use std::sync::atomic::{AtomicU64, Ordering};

/// Counts to nine, or is meant to.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Counter {
    Sound,
    /// Panics at the fifth step.
    Panics,
    /// Now and then counts ten at once, in no state in particular.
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

/// Nothing can be done, and all is wrong to begin with; and its parameter is called like an option that there is.
#[derive(Clone, Debug)]
struct Dead<const IS_CLASHING: bool>;

impl<const IS_CLASHING: bool> Model for Dead<IS_CLASHING> {
    type State = ();
    type Operation = ();
    type Answer = ();

    fn name(&self) -> &'static str {
        "dead"
    }

    fn parameters(&self) -> Vec<Parameter<Self>> {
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

pub(crate) fn lab(name: &str) -> Lab {
    match name {
        "twins" => Lab::new().model(Counter::Sound).model(Counter::Sound),
        "dead" => Lab::new().model(Dead::<false>),
        "clash" => Lab::new().model(Dead::<true>),
        _ => Lab::new().model(Counter::Sound).model(Counter::Panics).model(Counter::Jumps),
    }
}

pub(crate) fn test(folder: &Path) {
    a_sound_model_is_clean(folder);
    a_panic_is_a_violation_that_is_saved_and_replayed(folder);
    a_model_that_breaks_a_promise_has_an_exit_code_of_its_own(folder);
    two_models_of_one_name_are_refused();
    a_parameter_whose_option_is_taken_is_refused();
    what_is_wrong_before_anything_is_done_is_found(&folder.join("dead"));
    a_scenario_of_another_program_is_refused();
}

/// Runs a command on a model.
fn run(command: &[&str], model: Counter, out: &Path) -> Assert {
    command_of("counter").args(command).args(["--model", model.name(), "--out"]).arg(out).assert()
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
        let told = "the operation `()` panics: five is too much at tests/checker/own_lab/exit_codes.rs, line ";
        run(command, Counter::Panics, &folder).code(1).stdout(contains(told));
        let files: Vec<_> = std::fs::read_dir(&folder).expect("it is saved").collect();
        let [Ok(file)] = &files[..] else { panic!("{command:?}: {files:?}") };
        let replay = command_of("counter").arg("replay").arg(file.path()).assert();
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

fn command_of(name: &str) -> Command {
    crate::command(&std::env::current_exe().expect("this program has a name"), name)
}

fn two_models_of_one_name_are_refused() {
    let refused = command_of("twins").arg("search").assert().code(2);
    refused.stderr(contains("two models are called sound"));
}

fn a_scenario_of_another_program_is_refused() {
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/../corpus/regressions/kip-101-weak-isr.json");
    let refused = command_of("counter").args(["replay", file]).assert().code(2);
    refused.stderr(contains("kip:101").and(contains("sound, panics, jumps")));
}

fn a_parameter_whose_option_is_taken_is_refused() {
    let refused = command_of("clash").arg("explore").assert().code(2);
    refused.stderr(
        contains("the model dead cannot have a parameter of that name").and(contains("--threads")),
    );
}

fn what_is_wrong_before_anything_is_done_is_found(out: &Path) {
    for command in ["search", "explore"] {
        let found = command_of("dead").args([command, "--out"]).arg(out).assert().code(1);
        found.stdout(contains("VIOLATED life/death"));
    }
}

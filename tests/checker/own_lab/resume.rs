//! Another build resumes an exploration if its model behaves the same, and otherwise names the difference.

use crate::command;
use assert_cmd::Command;
use highwater::lab::Lab;
use highwater::model::{Model, Outcome};
use highwater::property::{Properties, Property, always};
use predicates::str::contains;
use std::io::Write;
use std::path::Path;

/// Three counters up to 40, so 68,921 states, unless something has been changed.
#[derive(Clone, Debug)]
struct Counters;

/// Selects the change.
const CHANGE: &str = "HIGHWATER_TEST_CHANGE";
const MOST: u8 = 40;

impl Model for Counters {
    type State = [u8; 3];
    type Operation = usize;
    type Answer = ();

    fn name(&self) -> &'static str {
        "counters"
    }

    fn initial(&self) -> impl IntoIterator<Item = [u8; 3]> {
        [[0; 3]]
    }

    fn operations(&self, counters: &[u8; 3]) -> impl IntoIterator<Item = usize> {
        let counters = *counters;
        (0..3).filter(move |&number| counters[number] < MOST)
    }

    fn apply(&self, counters: &mut [u8; 3], &number: &usize) -> Outcome {
        static CHANGED: std::sync::LazyLock<Option<u8>> =
            std::sync::LazyLock::new(|| std::env::var(CHANGE).ok()?.parse().ok());
        let sum: u8 = counters.iter().sum();
        // Never changes the first step that reached a state, so that all visited states can still be rebuilt.
        let is_changed = *CHANGED == Some(sum) && number == 0 && counters[2] > 0;
        counters[number] += if is_changed { MOST } else { 1 };
        Outcome::Applied(())
    }
}

impl Properties for Counters {
    const PROPERTIES: &'static [Property<Self>] =
        &[always::<Self>("few", |_, counters| counters.iter().all(|&one| one <= 2 * MOST))];
}

pub(crate) const NAME: &str = "counters";

pub(crate) fn lab() -> Lab {
    Lab::new().model(Counters)
}

pub(crate) fn another_build_goes_on_unless_its_model_has_changed(folder: &Path) {
    let own = std::env::current_exe().expect("this program has a name");
    let states = folder.join("states");
    let explore = |mut program: Command, arguments: &[&str]| {
        let out = folder.join("out");
        program.arg("explore").args(arguments).arg("--out").arg(out).arg("--json").assert()
    };
    let json = |printed: &[u8]| {
        let mut json: serde_json::Value = serde_json::from_slice(printed).expect("it is JSON");
        for field in ["timing", "bytes", "bytes_on_disk"] {
            json[field].take();
        }
        json
    };
    let whole = explore(command(&own, NAME), &[]).code(0);
    let states = states.to_str().expect("it has a plain name");
    explore(command(&own, NAME), &["--disk", states, "--max-states", "50000"]).code(3);
    // A byte after the end of a program changes only its digest.
    let rebuilt = folder.join("rebuilt");
    std::fs::copy(&own, &rebuilt)
        .and_then(|_| std::fs::OpenOptions::new().append(true).open(&rebuilt)?.write_all(b"\n"))
        .expect("there is room for a copy");
    let rebuilt = |change: &str| {
        let mut program = command(&rebuilt, NAME);
        program.env(CHANGE, change);
        program
    };
    for (change, reason) in [
        (
            "2",
            "changed since this was written: after `0`, `2`, `0` leads to a new state, but did not before",
        ),
        ("70", "some states of its later levels have new successors"),
    ] {
        explore(rebuilt(change), &["--resume", states]).code(2).stderr(contains(reason));
    }
    let resumed = explore(rebuilt("none"), &["--resume", states]).code(0);
    assert_eq!(json(&resumed.get_output().stdout), json(&whole.get_output().stdout));
}

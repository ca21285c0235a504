//! `highwater corpus`, as a user types it.

use crate::support::command::command;
use assert_cmd::Command;
use highwater::fuzz::{Coverage, features_of};
use highwater::isr::fuzz_input::{decode, encode};
use highwater::isr::{IsrModel, Operation, Rules, Variant};
use highwater::kip::{KipModel, Preset};
use highwater::scenario::{Expectation, ScenarioFile};
use predicates::prelude::PredicateBooleanExt;
use predicates::str::contains;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

fn corpus(arguments: &[&str]) -> Command {
    let mut command = command();
    command.arg("corpus").args(arguments);
    command
}

fn text(path: &Path) -> &str {
    path.to_str().unwrap()
}

fn project(path: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join(path)
}

fn files(folder: &Path) -> Vec<PathBuf> {
    let mut files: Vec<_> =
        std::fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()).collect();
    files.sort();
    files
}

fn scenario(file: &Path) -> ScenarioFile<IsrModel> {
    ScenarioFile::read(&IsrModel::default(), file).unwrap()
}

/// Writes a fuzz input with many operations, which violates something in `published`. Returns the file.
fn crash(folder: &Path) -> PathBuf {
    let regression =
        project("corpus/regressions/published-acked-durability-acked-not-in-history.json");
    let mut scenario = scenario(&regression).scenario;
    scenario.operations = [vec![Operation::Tick; 20], scenario.operations].concat();
    scenario.model.settings.rules = Rules::of(Variant::Hardened);
    let file = folder.join("crash-1");
    std::fs::write(&file, encode(&scenario).unwrap()).unwrap();
    file
}

#[test]
fn a_fuzz_finding_becomes_a_shrunk_scenario() {
    let folder = tempfile::tempdir().unwrap();
    let (crash, out) = (crash(folder.path()), folder.path().join("findings"));
    corpus(&["to-scenario", text(&crash), "--variant", "published", "--shrink"])
        .args(["--out", text(&out)])
        .assert()
        .code(0)
        .stdout(contains("VIOLATED").and(contains("operations shrunk to")));
    let [file] = files(&out).try_into().unwrap();
    assert!(scenario(&file).scenario.operations.len() <= 6);
    let mut replay = command();
    replay.arg("replay").arg(file).assert().code(0).stdout(contains("as expected"));
}

#[test]
fn the_rules_of_the_input_are_the_default() {
    let folder = tempfile::tempdir().unwrap();
    let (crash, out) = (crash(folder.path()), folder.path().join("out"));
    for _ in 0..2 {
        corpus(&["to-scenario", text(&crash), "--shrink", "--out", text(&out)])
            .assert()
            .code(0)
            .stdout(contains("violates nothing"));
    }
    assert_eq!(files(&out).len(), 1, "the same content is written once");
    corpus(&["to-scenario", text(&crash), "--variant", "published", "--out", text(&out)])
        .assert()
        .code(0);
    let names: Vec<_> =
        files(&out).iter().map(|file| file.file_name().unwrap().to_owned()).collect();
    assert_eq!(names, ["crash-1-2.json", "crash-1.json"]);
    let expected = |name: &str| scenario(&out.join(name)).expectation.unwrap();
    assert_eq!(expected("crash-1.json"), Expectation::Clean);
    assert_ne!(expected("crash-1-2.json"), Expectation::Clean);
}

#[test]
fn a_disabled_rule_is_applied_in_fuzzing() {
    let folder = tempfile::tempdir().unwrap();
    let (crash, out) = (crash(folder.path()), folder.path().join("out"));
    // It is no rule of `published`.
    corpus(&["to-scenario", text(&crash), "--without", "one-catch-up", "--out", text(&out)])
        .assert()
        .code(0);
    let rules = scenario(&out.join("crash-1.json")).scenario.model.settings.rules;
    assert_eq!(rules.to_string(), "hardened-without-one-catch-up");
}

#[test]
fn inputs_without_a_configuration_use_the_given_one() {
    let folder = tempfile::tempdir().unwrap();
    let [inputs, fewer, out] = ["inputs", "fewer", "out"].map(|name| folder.path().join(name));
    let corpus = |arguments: &[&str]| {
        let mut command = corpus(arguments);
        command.args(["--model", "kip:101", "--replicas", "2", "--max-leader-epoch", "2"]);
        command.assert().code(0)
    };
    corpus(&["generate", text(&inputs), "--sequences", "2000"]);
    corpus(&["minimize", text(&inputs), "--out", text(&fewer)]);
    assert!(!files(&fewer).is_empty());
    for input in files(&inputs) {
        corpus(&["to-scenario", text(&input), "--out", text(&out)]);
    }
    for file in files(&out) {
        let file = ScenarioFile::read(&KipModel::of(Preset::Kip101), &file).unwrap();
        let settings = file.scenario.model.settings;
        assert_eq!((settings.replicas, settings.max_leader_epoch), (2, 2));
        assert_eq!(file.expectation, Some(Expectation::Clean));
    }
}

#[test]
fn old_files_are_converted() {
    let folder = tempfile::tempdir().unwrap();
    let old = files(&project("tests/support/old_scenarios"));
    let copies: Vec<_> =
        old.iter().map(|file| folder.path().join(file.file_name().unwrap())).collect();
    for (file, copy) in old.iter().zip(&copies) {
        std::fs::copy(file, copy).unwrap();
    }
    let bad = folder.path().join("bad.json");
    std::fs::write(&bad, "{}").unwrap();
    corpus(&["convert"]).args(&copies).arg(&bad).assert().code(2).stderr(contains("bad.json"));
    let is_as_it_was = |(file, copy)| std::fs::read(file).unwrap() == std::fs::read(copy).unwrap();
    assert!(old.iter().zip(&copies).all(is_as_it_was), "none is converted if one cannot be");
    for changed in [old.len(), 0] {
        let said = format!("{changed} of {} files converted", old.len());
        corpus(&["convert"]).args(&copies).assert().code(0).stdout(contains(said));
    }
    for copy in copies {
        let now = project("corpus/regressions").join(copy.file_name().unwrap());
        assert_eq!(std::fs::read_to_string(copy).unwrap(), std::fs::read_to_string(now).unwrap());
    }
}

#[test]
fn scenarios_become_inputs_and_the_same_scenarios_again() {
    let folder = tempfile::tempdir().unwrap();
    let (bytes, again) = (folder.path().join("bytes"), folder.path().join("again"));
    let scenarios: Vec<_> = files(&project("corpus/regressions"))
        .into_iter()
        .filter(|file| file.extension().is_some_and(|extension| extension == "json"))
        // Fuzz inputs can only express scenarios of the model isr.
        .filter(|file| {
            let name = text(file.file_name().unwrap().as_ref());
            ["hardened-", "published-"].iter().any(|isr| name.starts_with(isr))
        })
        .collect();
    assert!(scenarios.len() >= 45);
    let other = project("corpus/regressions/kip-101-weak-isr.json");
    let refused = corpus(&["from-scenario", "--out", text(&bytes), text(&other)]).assert().code(2);
    refused.stderr(contains("kip-101-weak-isr.json").and(contains("expected one for \"isr\"")));
    corpus(&["from-scenario", "--out", text(&bytes)]).args(&scenarios).assert().code(0);
    corpus(&["to-scenario", "--out", text(&again)]).args(files(&bytes)).assert().code(0);
    // Scenarios that differ only in their expectation become one input.
    let inputs = |files: &[PathBuf]| {
        let inputs = files.iter().map(|file| encode(&scenario(file).scenario).unwrap());
        inputs.collect::<BTreeSet<_>>()
    };
    assert_eq!(inputs(&files(&again)), inputs(&scenarios));
    assert_eq!(files(&again).len(), inputs(&scenarios).len());
    assert!(files(&again).len() > 30);
}

#[test]
fn minimizing_keeps_coverage_and_foreign_files() {
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    let covered = || {
        let inputs = files(folder).into_iter();
        let inputs = inputs.filter_map(|file| decode(&std::fs::read(file).unwrap()).ok());
        features_of(&inputs.filter(|input| Coverage::of(input).is_clean).collect::<Vec<_>>())
    };
    for seed in files(&project("corpus/isr_ops")).iter().take(40) {
        let mut bytes = std::fs::read(seed).unwrap();
        std::fs::copy(seed, folder.join(seed.file_name().unwrap())).unwrap();
        bytes.extend([4, 0, 0, 0, 4, 0, 0, 0]);
        std::fs::write(folder.join(seed.file_name().unwrap()).with_extension("longer"), bytes)
            .unwrap();
    }
    std::fs::write(folder.join("old"), [0; 40]).unwrap();
    let regression = project("corpus/regressions/published-recovery-replica-stays-out.json");
    corpus(&["from-scenario", text(&regression), "--out", text(folder)]).assert().code(0);
    let before = covered();
    corpus(&["minimize", text(folder)])
        .assert()
        .code(1)
        .stdout(contains("old: not an input").and(contains("violates an invariant")));
    assert!(folder.join("old").is_file());
    assert!(covered().is_superset(&before));
    assert!(files(folder).len() <= 42);
    let out = folder.join("out");
    let there = files(folder);
    corpus(&["minimize", text(folder), "--out", text(&out)]).assert().code(1);
    assert_eq!(files(folder).len(), there.len() + 1, "the folder itself is as it was");
}

#[test]
fn generated_seeds_depend_on_the_seed_alone_and_are_clean() {
    let generate = |seed: &str| {
        let folder = tempfile::tempdir().unwrap();
        corpus(&["generate", text(folder.path()), "--sequences", "300", "--seed", seed])
            .assert()
            .code(0)
            .stdout(contains("from 300 sequences"));
        files(folder.path()).iter().map(|file| std::fs::read(file).unwrap()).collect::<Vec<_>>()
    };
    let one = generate("1");
    assert!(one.len() > 10);
    assert_eq!(one, generate("1"));
    assert_ne!(one, generate("2"));
    assert!(one.iter().all(|bytes| Coverage::of(&decode(bytes).unwrap()).is_clean));
}

#[test]
fn bad_input_is_refused_before_anything_is_written() {
    let folder = tempfile::tempdir().unwrap();
    let at = |name: &str| folder.path().join(name);
    std::fs::write(at("old"), [0; 40]).unwrap();
    std::fs::write(at("short"), [1; 5]).unwrap();
    std::fs::write(at("empty"), []).unwrap();
    let long = r#"{"format": "highwater-scenario/2", "model": "isr", "parameters": {"ack_timeout": 999},
        "operations": []}"#;
    std::fs::write(at("long.json"), long).unwrap();
    let out = at("out");
    let good = crash(folder.path());
    for (name, reason) in [
        ("old", "its version is 0"),
        ("short", "5 bytes are too few"),
        ("empty", "0 bytes are too few"),
        ("none", "cannot be read"),
    ] {
        corpus(&["to-scenario", text(&good), text(&at(name)), "--out", text(&out)])
            .assert()
            .code(2)
            .stderr(contains(name).and(contains(reason)));
        assert!(!out.exists(), "{name}");
    }
    corpus(&["from-scenario", text(&at("long.json")), "--out", text(&out)])
        .assert()
        .code(2)
        .stderr(contains("long.json: at parameters.ack_timeout: 999 is beyond 64"));
    assert!(!out.exists());
    corpus(&["to-scenario", text(&good), "--variant", "published", "--without", "one-catch-up"])
        .args(["--out", text(&out)])
        .assert()
        .code(2)
        .stderr(contains("--without: published has no rule \"one-catch-up\""));
    corpus(&["minimize", text(&at("nowhere"))]).assert().code(2).stderr(contains("nowhere"));
    let nothing = at("nothing");
    std::fs::create_dir(&nothing).unwrap();
    corpus(&["minimize", text(&nothing)]).assert().code(2).stderr(contains("no clean inputs"));
}

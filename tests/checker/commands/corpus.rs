//! `highwater corpus`, as a user types it.

use crate::support::command::{Folder, executable, limited};
use crate::support::example;
use crate::support::files::{copy_of, files, isr_regressions, project, regression};
use crate::support::isr::read;
use highwater::isr::{Operation, Rules, Variant};
use highwater::kip::{KipModel, Preset};
use highwater::scenario::{Expectation, ScenarioFile};
use highwater_fuzzing::{Coverage, features_of};
use highwater_isr::fuzz_input::{decode, encode};
use predicates::prelude::PredicateBooleanExt;
use predicates::str::contains;
use std::collections::BTreeSet;
use std::path::PathBuf;

/// A folder with the fuzz input `crash-1`, which has many operations and violates something in `published`.
fn with_crash() -> Folder {
    let file = regression("published-acked-durability-acked-not-in-history.json");
    let mut scenario = read(&file).scenario;
    scenario.operations = [vec![Operation::Tick; 20], scenario.operations].concat();
    scenario.model.settings.rules = Rules::of(Variant::Hardened);
    let folder = Folder::new();
    folder.write("crash-1", encode(&scenario).unwrap());
    folder
}

#[test]
fn a_fuzz_finding_becomes_a_shrunk_scenario() {
    let folder = with_crash();
    let shrunk = folder.run("corpus to-scenario crash-1 --variant published --shrink --out out", 0);
    shrunk.stdout(contains("VIOLATED").and(contains("operations shrunk to")));
    let [file] = files(folder.path("out")).try_into().unwrap();
    assert!(read(&file).scenario.operations.len() <= 6);
    folder.command("replay").arg(file).assert().code(0).stdout(contains("as expected"));
}

#[test]
fn the_rules_of_the_input_are_the_default() {
    let folder = with_crash();
    let out = folder.path("out");
    for _ in 0..2 {
        let clean = folder.run("corpus to-scenario crash-1 --shrink --out out", 0);
        clean.stdout(contains("violates nothing"));
    }
    assert_eq!(files(&out).len(), 1, "the same content is written once");
    folder.run("corpus to-scenario crash-1 --variant published --out out", 0);
    let names: Vec<_> =
        files(&out).iter().map(|file| file.file_name().unwrap().to_owned()).collect();
    assert_eq!(names, ["crash-1-2.json", "crash-1.json"]);
    let expected = |name: &str| read(&out.join(name)).expectation.unwrap();
    assert_eq!(expected("crash-1.json"), Expectation::Clean);
    assert_ne!(expected("crash-1-2.json"), Expectation::Clean);
}

#[test]
fn a_disabled_rule_is_applied_in_fuzzing() {
    let folder = with_crash();
    // It is no rule of `published`.
    folder.run("corpus to-scenario crash-1 --without one-catch-up --out out", 0);
    let rules = read(&folder.path("out/crash-1.json")).scenario.model.settings.rules;
    assert_eq!(rules.to_string(), "hardened-without-one-catch-up");
}

#[test]
fn inputs_without_a_configuration_use_the_given_one() {
    let folder = Folder::new();
    let model = "--model kip:101 --replicas 2 --max-leader-epoch 2";
    let corpus = |line: &str| folder.command(&format!("corpus {line} {model}"));
    corpus("generate inputs --sequences 2000").assert().code(0);
    corpus("minimize inputs --out fewer").assert().code(0);
    assert_ne!(files(folder.path("fewer")).len(), 0);
    for input in files(folder.path("inputs")) {
        corpus("to-scenario --out out").arg(input).assert().code(0);
    }
    let scenarios = files(folder.path("out"));
    assert_ne!(scenarios.len(), 0);
    for file in scenarios {
        let file = ScenarioFile::read(&KipModel::of(Preset::Kip101), &file).unwrap();
        let settings = file.scenario.model.settings;
        assert_eq!((settings.replicas, settings.max_leader_epoch), (2, 2));
        assert_eq!(file.expectation, Some(Expectation::Clean));
    }
}

#[test]
fn old_files_are_converted() {
    let old = project("tests/support/old_scenarios");
    let (copy, folder) = (copy_of(&old), Folder::new());
    let (old, copies) = (files(old), files(&copy));
    let bad = folder.write("bad.json", "{}");
    let convert = || folder.command("corpus convert");
    convert().args(&copies).arg(&bad).assert().code(2).stderr(contains("bad.json"));
    let is_as_it_was = |(file, copy)| std::fs::read(file).unwrap() == std::fs::read(copy).unwrap();
    assert!(old.iter().zip(&copies).all(is_as_it_was), "none is converted if one cannot be");
    for changed in [old.len(), 0] {
        let said = format!("{changed} of {} files converted", old.len());
        convert().args(&copies).assert().code(0).stdout(contains(said));
    }
    for copy in copies {
        let now = project("corpus/regressions").join(copy.file_name().unwrap());
        assert_eq!(std::fs::read_to_string(copy).unwrap(), std::fs::read_to_string(now).unwrap());
    }
}

#[test]
fn scenarios_become_inputs_and_the_same_scenarios_again() {
    let (folder, scenarios) = (Folder::new(), isr_regressions());
    let (bytes, again) = (folder.path("bytes"), folder.path("again"));
    assert!(scenarios.len() >= 45);
    let from_scenario = || folder.command("corpus from-scenario --out bytes");
    let refused = from_scenario().arg(regression("kip-101-weak-isr.json")).assert().code(2);
    refused.stderr(contains("kip-101-weak-isr.json").and(contains("expected one for \"isr\"")));
    from_scenario().args(&scenarios).assert().code(0);
    folder.command("corpus to-scenario --out again").args(files(bytes)).assert().code(0);
    // Scenarios that differ only in their expectation become one input.
    let inputs = |files: &[PathBuf]| {
        let inputs = files.iter().map(|file| encode(&read(file).scenario).unwrap());
        inputs.collect::<BTreeSet<_>>()
    };
    assert_eq!(inputs(&files(&again)), inputs(&scenarios));
    assert_eq!(files(&again).len(), inputs(&scenarios).len());
    assert!(files(&again).len() > 30);
}

#[test]
fn minimizing_keeps_coverage_and_foreign_files() {
    let folder = Folder::new();
    let inputs = || files(folder.path("."));
    let covered = || {
        let inputs = inputs().into_iter();
        let inputs = inputs.filter_map(|file| decode(&std::fs::read(file).unwrap()).ok());
        features_of(&inputs.filter(|input| Coverage::of(input).is_clean).collect::<Vec<_>>())
    };
    for seed in files(project("corpus/isr_ops")).iter().take(40) {
        let mut bytes = std::fs::read(seed).unwrap();
        folder.write(seed.file_name().unwrap().to_str().unwrap(), &bytes);
        bytes.extend([4, 0, 0, 0, 4, 0, 0, 0]);
        folder.write(&format!("{:016x}", xxhash_rust::xxh3::xxh3_64(&bytes)), bytes);
    }
    let old = folder.write("old", [0; 40]);
    let violating = regression("published-recovery-replica-stays-out.json");
    folder.command("corpus from-scenario --out .").arg(violating).assert().code(0);
    let before = covered();
    let minimized = folder.run("corpus minimize .", 1);
    minimized.stdout(contains("old: not an input").and(contains("violates an invariant")));
    assert!(old.is_file());
    assert!(covered().is_superset(&before));
    let there = inputs().len();
    assert!(there <= 42);
    folder.run("corpus minimize . --out out", 1);
    assert_eq!(inputs().len(), there + 1, "the folder itself is as it was");
}

#[test]
fn generated_seeds_depend_on_the_seed_alone_and_are_clean() {
    let generate = |seed: &str| {
        let folder = Folder::new();
        let generated = folder.run(&format!("corpus generate . --sequences 300 --seed {seed}"), 0);
        generated.stdout(contains("from 300 sequences"));
        files(folder.path(".")).iter().map(|file| std::fs::read(file).unwrap()).collect::<Vec<_>>()
    };
    let one = generate("1");
    assert!(one.len() > 10);
    assert_eq!(one, generate("1"));
    assert_ne!(one, generate("2"));
    assert!(one.iter().all(|bytes| Coverage::of(&decode(bytes).unwrap()).is_clean));
}

#[test]
fn bad_input_is_refused_before_anything_is_written() {
    let folder = with_crash();
    folder.write("old", [0; 40]);
    folder.write("short", [1; 5]);
    folder.write("empty", "");
    let long = r#"{"format": "highwater-scenario/2", "model": "isr", "parameters": {"ack_timeout": 999},
        "operations": []}"#;
    folder.write("long.json", long);
    let refused = |line: &str, reason: &str| {
        let refused = folder.run(&format!("corpus {line}"), 2).stderr(contains(reason));
        assert!(!folder.path("out").exists(), "{line}");
        refused
    };
    for (name, reason) in [
        ("old", "its version is 0"),
        ("short", "5 bytes are too few"),
        ("empty", "0 bytes are too few"),
        ("none", "cannot be read"),
    ] {
        refused(&format!("to-scenario crash-1 {name} --out out"), reason).stderr(contains(name));
    }
    let beyond = "long.json: at parameters.ack_timeout: 999 is beyond 64";
    refused("from-scenario long.json --out out", beyond);
    let no_rule = "--without: published has no rule \"one-catch-up\"";
    refused("to-scenario crash-1 --variant published --without one-catch-up --out out", no_rule);
    refused("minimize nowhere", "nowhere");
    std::fs::create_dir(folder.path("nothing")).unwrap();
    refused("minimize nothing", "no clean inputs");
}

#[test]
fn generated_inputs_of_every_kind_of_model_convert_both_ways() {
    let built_in = ["wal", "raft", "async", "kafka", "kraft:3.5"]
        .map(|model| (executable(), format!("--model {model}")));
    let own = ["fixed_leader", "raft", "kv_store"].map(|it| (example::program(it), String::new()));
    for (program, model) in built_in.into_iter().chain(own) {
        let folder = Folder::new();
        let corpus = |line: &str, paths: &[PathBuf]| {
            let mut command = limited(&program);
            command.current_dir(folder.path(".")).arg("corpus");
            command.args(format!("{line} {model}").split_whitespace()).args(paths).assert().code(0)
        };
        let contents = |name| {
            let read =
                files(folder.path(name)).into_iter().map(|file| std::fs::read(file).unwrap());
            read.collect::<BTreeSet<_>>()
        };
        corpus("generate inputs --sequences 4", &[]);
        assert!(contents("inputs").iter().any(|bytes| bytes.len() > 1), "{program:?} {model}");
        corpus("to-scenario --out scenarios", &files(folder.path("inputs")));
        let scenarios = files(folder.path("scenarios"));
        corpus("from-scenario --out again", &scenarios).stdout(contains("does not store").not());
        assert_eq!(contents("again"), contents("inputs"), "{program:?} {model}");
        corpus("minimize inputs", &[]).stdout(contains("left alone").not());
    }
}

#[test]
fn a_configuration_that_an_input_lacks_is_named() {
    let folder = Folder::new();
    let mut convert = folder.command("corpus from-scenario --model raft");
    let options = "--heartbeat-interval 1 --without vote-once";
    let converted = convert.arg(regression("raft-without-vote-once.json")).assert().code(0);
    converted.stdout(contains(format!("the input does not store {options};")));
    let mut back = folder.command(&format!("corpus to-scenario --shrink --model raft {options}"));
    back.args(files(folder.path("corpus/inputs"))).assert().code(0).stdout(contains("VIOLATED"));
}

#[test]
fn a_model_without_clean_runs_gets_no_inputs() {
    let folder = Folder::new();
    // The only sequence is the first finding of `search`.
    let line = "--variant published --sequences 1 --seed 0";
    folder.run(&format!("search {line}"), 1);
    let refused = folder.run(&format!("corpus generate inputs {line}"), 2);
    refused
        .stderr(contains("no sequence gives a clean input; the first: it violates an invariant"));
}

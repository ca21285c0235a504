//! The models of Kafka's history under every engine but exploration, which has tests of its own.

use crate::support::command::command as highwater;
use highwater::fuzz::{Choices, Codec, fuzz};
use highwater::kip::{AsyncIsrModel, AsyncIsrSettings, HwOver, KipModel, KipSettings, Preset};
use highwater::model::{Checked, Model, Outcome, without};
use highwater::run::{Scenario, run};
use highwater::scenario::ScenarioFile;
use highwater::search::shrink::{Shrinker, Target};
use highwater::search::{Source, Walk};
use highwater::strategy;
use highwater_base::test_size::{is_full, sized};
use predicates::prelude::PredicateBooleanExt;
use predicates::str::contains;
use proptest::prelude::*;
use std::path::Path;

fn model(preset: Preset) -> KipModel {
    let rules = preset.rules();
    KipModel {
        settings: KipSettings {
            replicas: 2,
            log_size: 2,
            max_records: 2,
            max_leader_epoch: 2,
            rules,
        },
    }
}

#[test]
fn search_finds_what_replay_confirms_and_shrink_cannot_shorten() {
    let folder = tempfile::tempdir().unwrap();
    let search = |model: &str, code: i32| {
        let mut command = highwater();
        let sequences = sized(if code == 0 { "20000" } else { "300000" }, "300000");
        let size = ["--replicas", "2", "--max-leader-epoch", "2", "--sequences", sequences];
        command.args(["search", "--model", model]).args(size).arg("--out").arg(folder.path());
        command.assert().code(code)
    };
    search("kip:101", 1).stdout(contains("VIOLATED"));
    let files: Vec<_> =
        std::fs::read_dir(folder.path()).unwrap().map(|it| it.unwrap().path()).collect();
    assert!(!files.is_empty());
    for file in &files {
        highwater().arg("replay").arg(file).assert().code(0).stdout(contains("as expected"));
        let mut shrink = highwater();
        shrink.args(["shrink", "--certify"]).arg(file).arg("--out").arg(folder.path());
        shrink.assert().code(0).stdout(contains("certified"));
    }
    // At this size, `kip:279` keeps its specified invariants, but violates `epoch-order`.
    search("kip:279", 1).stdout(contains("VIOLATED epoch-order"));
    search("kip:320", 0).stdout(contains("clean: kip:320"));
}

#[test]
fn searches_are_independent_of_threads_and_shards() {
    let folder = tempfile::tempdir().unwrap();
    let search = |arguments: &[&str]| {
        let mut command = highwater();
        command.args(["search", "--model", "kip:async-isr", "--hw-over", "proposed", "--json"]);
        command.args(["--sequences", "4000", "--keep-going", "--out"]).arg(folder.path());
        let output = command.args(arguments).assert().code(1).get_output().stdout.clone();
        let mut json: serde_json::Value = serde_json::from_slice(&output).unwrap();
        json["timing"] = serde_json::Value::Null;
        json
    };
    let one = search(&["--threads", "1"]);
    assert_eq!(one, search(&["--threads", "3"]));
    assert_eq!(one["options"]["configuration"]["hw_over"], "proposed");
    let mut files = Vec::new();
    for shard in ["1/2", "2/2"] {
        let file = folder.path().join(format!("shard-{}.json", &shard[..1]));
        let mut part = search(&["--shard", shard]);
        part["timing"] = serde_json::json!({"seconds": 1.0, "operations_per_second": 1.0});
        std::fs::write(&file, part.to_string()).unwrap();
        files.push(file);
    }
    let merged = highwater().args(["report", "merge", "--json"]).args(&files).assert().code(1);
    let mut merged: serde_json::Value =
        serde_json::from_slice(&merged.get_output().stdout).unwrap();
    merged["timing"] = serde_json::Value::Null;
    assert_eq!(merged, one);
    // Parts with different configurations are not merged.
    let mut other: serde_json::Value =
        serde_json::from_slice(&std::fs::read(&files[1]).unwrap()).unwrap();
    other["options"]["configuration"]["replicas"] = 4.into();
    std::fs::write(&files[1], other.to_string()).unwrap();
    highwater().args(["report", "merge"]).args(&files).assert().code(2);
}

#[test]
fn the_command_of_a_fuzz_finding_shrinks_it() {
    let model = without(&model(Preset::Kip320), "truncation").unwrap();
    let source = Walk::new(model, 20..=40);
    let found = (0..1_000_000).find_map(|index| {
        let bytes = Choices.encode(&source.draw(0, index, Vec::new())).unwrap();
        let bug = fuzz(Choices.decode(&model, &bytes).unwrap()).err()?;
        Some((bytes, bug))
    });
    let (bytes, bug) = found.expect("a walk fails");
    let folder = tempfile::tempdir().unwrap();
    std::fs::write(folder.path().join("ARTIFACT"), bytes).unwrap();
    let command = bug.lines().find_map(|line| line.strip_prefix("  highwater corpus to-scenario "));
    let mut highwater = highwater();
    highwater.current_dir(folder.path()).args(["corpus", "to-scenario"]);
    highwater.args(command.unwrap().split(' ')).assert().code(0).stdout(contains(" shrunk to "));
}

#[test]
fn a_clean_verdict_names_unchecked_properties() {
    let size = ["--replicas", "2", "--max-leader-epoch", "2"];
    let mut explore = highwater();
    explore.args(["explore", "--model", "kip:101", "--invariant", "leader-in-isr"]).args(size);
    explore.assert().code(0).stdout(
        contains("NOT CHECKED: weak-isr, strong-isr")
            .and(contains("exhausted: clean of leader-in-isr, kip:101")),
    );
}

#[cfg(unix)]
#[test]
fn broken_links_are_ignored() {
    let folder = tempfile::tempdir().unwrap();
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/corpus/regressions/kip-101-weak-isr.json");
    let shrink = || {
        let mut command = highwater();
        let output = command.args(["shrink", "--json", file, "--out"]).arg(folder.path()).assert();
        let output = output.code(0).get_output().stdout.clone();
        let json: serde_json::Value = serde_json::from_slice(&output).unwrap();
        std::path::PathBuf::from(json["file"].as_str().unwrap())
    };
    let first = shrink();
    std::fs::remove_file(&first).unwrap();
    std::os::unix::fs::symlink("nowhere", &first).unwrap();
    let second = shrink();
    assert_ne!(first, second);
    assert!(first.is_symlink() && second.is_file());
}

#[test]
fn every_rule_is_needed() {
    let folder = tempfile::tempdir().unwrap();
    let ablate = |model: &str, code: i32| {
        let mut command = highwater();
        command.args(["ablate", "--model", model, "--out"]).arg(folder.path());
        if model != "kip:async-isr" {
            command.args(["--max-leader-epoch", "2"]);
        }
        if model == "kip:320" && !is_full() {
            command.args(["--rule", "truncation,expand-in-current-epoch"]);
        }
        command.assert().code(code)
    };
    ablate("kip:320", 0).stdout(contains(sized("2 of 2 rules caught", "6 of 6 rules caught")));
    ablate("kip:async-isr", 0).stdout(contains("2 of 2 rules caught"));
    ablate("kip:101", 2).stderr(contains("kip:101 itself violates"));
}

/// Writes a scenario and reads it again.
pub fn by_file<M: Checked>(model: &M, scenario: &Scenario<M>) -> ScenarioFile<M> {
    let text = ScenarioFile::new(scenario.clone()).to_json();
    let again = ScenarioFile::parse(model, Path::new("walk.json"), text.as_bytes()).unwrap();
    assert_eq!(again.to_json(), text);
    again
}

/// Shrinks the first violation of a random walk; the result still fails in the same way.
pub fn shrinks<M: Checked>(model: &M) {
    let source = Walk::new(model.clone(), 20..=40);
    let walks = (0..1_000_000).map(|index| source.draw(0, index, Vec::new()));
    let failing = walks.into_iter().find_map(|walk| {
        let verdict = run(&walk, model.usual());
        verdict.failures.first().map(|failure| (walk, Target::of(failure)))
    });
    let (walk, target) = failing.expect("a walk fails");
    let mut shrinker = Shrinker::new(target, || true);
    let case = shrinker.shrink(&walk).expect("it still fails");
    let complexity = |scenario: &Scenario<M>| scenario.model.complexity(&scenario.operations);
    let operations = &case.scenario.operations;
    assert!(operations.len() <= walk.operations.len());
    assert!(complexity(&case.scenario) <= complexity(&walk));
    // Reading the file also checks that every name in it exists.
    let verdict = run(&by_file(model, &case.scenario).scenario, model.usual());
    assert!(verdict.failures.iter().any(|failure| Target::of(failure) == target));
    for index in 0..operations.len() {
        let shorter = [&operations[..index], &operations[index + 1..]].concat();
        let shorter = shrinker.try_case(&case.scenario.with(shorter));
        assert!(shorter.is_none(), "step {index} can go");
    }
}

#[test]
fn shrunk_scenarios_are_minimal() {
    let settings = KipSettings { replicas: 4, ..model(Preset::TruncateToHw).settings };
    shrinks(&KipModel { settings });
    shrinks(&model(Preset::Kip101));
    for hw_over in [HwOver::Committed, HwOver::Proposed] {
        let settings = AsyncIsrSettings { replicas: 4, max_offset: 3, max_version: 3, hw_over };
        shrinks(&AsyncIsrModel { settings });
    }
}

/// A walk that is written to a file and read again gives the same run. Steps that do not apply are refused, and never
/// panic.
pub fn survives_its_file<M: Checked>(scenario: &Scenario<M>, elsewhere: &impl Checked) {
    let again = by_file(&scenario.model, scenario).scenario;
    assert_eq!(again.operations, scenario.operations);
    let verdict = run(scenario, scenario.model.usual());
    assert_eq!(run(&again, scenario.model.usual()), verdict);
    assert_eq!(verdict.operations, scenario.operations.len());
    // Another model must refuse the file.
    let text = ScenarioFile::new(scenario.clone()).to_json();
    let refused = ScenarioFile::parse(elsewhere, Path::new("walk.json"), text.as_bytes());
    assert_eq!(refused.err().map(|error| error.place.path).as_deref(), Some("model"));
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 256, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn random_walks_round_trip_through_files(
        preset in prop::sample::select(Preset::ALL.to_vec()),
        off in prop::sample::subsequence(highwater::kip::Rules::NAMES.to_vec(), 0..=2),
        walk in strategy::scenarios(model(Preset::Kip101), 0..=40),
    ) {
        // Steps of another preset: some are not enabled here. Not every preset has every rule.
        let weaker =
            off.iter().fold(model(preset), |model, rule| without(&model, rule).unwrap_or(model));
        survives_its_file(&Scenario::new(weaker, walk.operations), &AsyncIsrModel::default());
    }

    #[test]
    fn async_isr_walks_round_trip_through_files(
        hw_over in prop::sample::select(HwOver::ALL.to_vec()),
        walk in strategy::scenarios(AsyncIsrModel::default(), 0..=40),
    ) {
        let settings = AsyncIsrSettings { hw_over, ..walk.model.settings };
        let model = AsyncIsrModel { settings };
        survives_its_file(&Scenario::new(model, walk.operations), &KipModel::of(Preset::Kip320));
    }

    #[test]
    fn all_steps_of_a_walk_are_enabled(walk in strategy::scenarios(model(Preset::Kip320), 1..=40)) {
        let mut state = walk.model.start(walk.start).unwrap();
        for step in &walk.operations {
            prop_assert_eq!(walk.model.apply(&mut state, step), Outcome::Applied(()), "{:?}", step);
        }
    }
}

#[test]
fn a_bad_file_is_refused_with_file_place_and_reason() {
    let folder = tempfile::tempdir().unwrap();
    let good = std::fs::read_to_string(concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/corpus/regressions/kip-101-weak-isr.json"
    ))
    .unwrap();
    let replay = |content: &str, words: &[&str]| {
        let file = folder.path().join("bad.json");
        std::fs::write(&file, content).unwrap();
        let assert = highwater().arg("replay").arg(&file).assert().code(2);
        words.iter().fold(assert.stderr(contains("bad.json")), |assert, word| {
            assert.stderr(contains(*word).and(contains("panicked").not()))
        });
    };
    let with = |from: &str, to: &str| {
        assert!(good.contains(from), "{from}");
        good.replacen(from, to, 1)
    };
    replay(&with("scenario/2", "scenario/9"), &["format", "highwater-scenario/2"]);
    replay(&with("kip:101", "kip:102"), &["model", "kip:102", "kip:320"]);
    replay(
        &with("weak-isr", "acked-durability"),
        &["expect.invariant", "kip:101 has no invariant"],
    );
    replay(&with("weak-isr", "weak"), &["expect.invariant", "kip:101 has no invariant"]);
    replay(&with("\"replicas\":2", "\"replicas\":9"), &["parameters", "9", "1 to 4"]);
    replay(&with("\"replicas\":2", "\"replicas\":1"), &["operations[", "there is no r2"]);
    replay(&with("\"replicas\":2", "\"replica\":2"), &["parameters", "replica"]);
    replay(&with("\"r2\"", "\"r7\""), &["operations[", "r7"]);
    replay(&with("\"r2\"", "\"r02\""), &["operations[", "r02"]);
    replay(&with("\"epoch\":0", "\"epoch\":5"), &["operations[", "beyond the last"]);
    replay(&with("leader_write", "leader_wrote"), &["operations[", "leader_wrote"]);
    replay(
        &with("\"op\":\"leader_write\"", "\"op\":\"leader_write\",\"x\":1"),
        &["operations[", "x"],
    );
    replay(
        &with("\"parameters\"", "\"without\":[\"gravity\"],\n  \"parameters\""),
        &["without[0]", "gravity"],
    );
    replay(&format!("{good}x"), &["follows the end"]);
    let cut = &good[..good.find("become_follower").unwrap()];
    replay(cut, &["the file ends too soon"]);
    replay(&with("leader_write", "leader_\\u202ewrote"), &["operations["]);
    let mut other = highwater();
    other.args(["search", "--model", "kip:101", "--profile", "power-loss"]).assert().code(2);
    // Options that a model does not have are refused, not ignored.
    for (command, option) in [
        (&["explore", "--replicas", "2"][..], "--replicas"),
        (&["explore", "--model", "kip:320", "--nodes", "2"], "--nodes"),
        (&["search", "--variant", "hardened", "--max-offset", "2"], "--max-offset"),
        (&["search", "--model", "kip:async-isr", "--log-size", "2"], "--log-size"),
        (&["ablate", "--model", "kip:320", "--hw-over", "both"], "--hw-over"),
    ] {
        let refused = highwater().args(command).assert().code(2);
        refused.stderr(contains(option).and(contains("has no such option")));
    }
    let mut other = highwater();
    other.args(["search", "--model", "kip:101", "--weights", "write=1"]).assert().code(2);
    let mut other = highwater();
    let other = other.args(["search", "--model", "kip:320", "--variant", "hardened"]).assert();
    other.code(2).stderr(contains("--variant"));
}

//! The models of Kafka's history under every engine but exploration, which has tests of its own.

use crate::support::command::{self, Folder, Printed};
use crate::support::files::{files, regression};
use highwater::kip::{AsyncIsrModel, KipModel, Preset};
use highwater::model::{Checked, Model, Outcome};
use highwater::run::{Scenario, run};
use highwater::scenario::ScenarioFile;
use highwater::strategy;
use highwater_base::test_size::sized;
use highwater_engine::model::without;
use highwater_engine::search::shrink::{Shrinker, Shrinking, Target};
use highwater_engine::search::{Source, Walk};
use highwater_fuzzing::{Choices, Codec, fuzz};
use highwater_kafka::kip::{AsyncIsrSettings, HwOver, KipSettings};
use predicates::prelude::PredicateBooleanExt;
use predicates::str::contains;
use proptest::prelude::*;
use std::path::Path;

fn model(preset: Preset) -> KipModel {
    let (replicas, rules) = (2, preset.rules());
    KipModel {
        settings: KipSettings { replicas, log_size: 2, max_records: 2, max_leader_epoch: 2, rules },
    }
}

/// Replays the findings of a search in this folder, and certifies each as shortest.
pub(super) fn findings_are_confirmed_and_shortest(folder: &Folder) {
    let files = files(folder.path("findings"));
    assert_ne!(files.len(), 0);
    for file in &files {
        folder.command("replay").arg(file).assert().code(0).stdout(contains("as expected"));
        folder.command("shrink --certify").arg(file).assert().code(0).stdout(contains("certified"));
    }
}

#[test]
fn search_finds_what_replay_confirms_and_shrink_cannot_shorten() {
    let folder = Folder::new();
    let search = |model: &str, code: i32| {
        let sequences = sized(if code == 0 { "20000" } else { "300000" }, "300000");
        let size = format!("--replicas 2 --max-leader-epoch 2 --sequences {sequences}");
        folder.run(&format!("search --model {model} {size}"), code)
    };
    search("kip:101", 1).stdout(contains("VIOLATED"));
    findings_are_confirmed_and_shortest(&folder);
    // At this size, `kip:279` keeps its specified invariants, but violates `epoch-order`.
    search("kip:279", 1).stdout(contains("VIOLATED epoch-order"));
    search("kip:320", 0).stdout(contains("clean: kip:320"));
}

#[test]
fn searches_are_independent_of_threads_and_shards() {
    let folder = Folder::new();
    let without_timing = |line: &str| {
        let mut json = folder.run(line, 1).json();
        json["timing"].take();
        json
    };
    let search = "search --model kip:async-isr --hw-over proposed --json --sequences 4000";
    let search = |options: &str| without_timing(&format!("{search} --keep-going {options}"));
    let one = search("--threads 1");
    assert_eq!(one, search("--threads 3"));
    assert_eq!(one["options"]["configuration"]["hw_over"], "proposed");
    let [_, mut second] = [1, 2].map(|shard| {
        let mut part = search(&format!("--shard {shard}/2"));
        part["timing"] = serde_json::json!({"seconds": 1.0, "operations_per_second": 1.0});
        folder.write(&format!("{shard}.json"), part.to_string());
        part
    });
    assert_eq!(without_timing("report merge --json 1.json 2.json"), one);
    // Parts with different configurations are not merged.
    second["options"]["configuration"]["replicas"] = 4.into();
    folder.write("2.json", second.to_string());
    folder.run("report merge 1.json 2.json", 2);
}

#[test]
fn a_fuzz_finding_is_shrunk() {
    let model = without(&model(Preset::Kip320), "truncation").unwrap();
    let source = Walk::new(model, 20..=40);
    let found = (0..1_000_000).find_map(|index| {
        let bytes = Choices.encode(&source.draw(0, index, Vec::new())).unwrap();
        let bug = fuzz(Choices.decode(&model, &bytes).unwrap()).err()?;
        Some((bytes, bug))
    });
    let (bytes, bug) = found.expect("a walk fails");
    let folder = Folder::new();
    folder.write("finding.json", &bug[bug.find("\n{\n").unwrap()..]);
    folder.run("replay finding.json", 0).stdout(contains("as expected"));
    let unshrunk = Choices.decode(&model, &bytes).unwrap().verdict().failures[0].operation;
    assert!(bug.matches(r#"{"op":"#).count() < unshrunk, "{unshrunk} operations: {bug}");
}

#[test]
fn a_clean_verdict_names_unchecked_properties() {
    let size = "--replicas 2 --max-leader-epoch 2";
    command::run(&format!("explore --model kip:101 --invariant leader-in-isr {size}"), 0).stdout(
        contains("NOT CHECKED: weak-isr, strong-isr")
            .and(contains("exhausted: clean of leader-in-isr, kip:101")),
    );
}

#[cfg(unix)]
#[test]
fn broken_links_are_ignored() {
    let (folder, file) = (Folder::new(), regression("kip-101-weak-isr.json"));
    let shrink = || {
        let json = folder.command("shrink --json").arg(&file).assert().code(0).json();
        folder.path(json["file"].as_str().unwrap())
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
    let ablate = |options: &str, code| command::run(&format!("ablate --model {options}"), code);
    let rules = sized(" --rule truncation,expand-in-current-epoch", "");
    ablate(&format!("kip:320 --max-leader-epoch 2{rules}"), 0)
        .stdout(contains(sized("2 of 2 rules caught", "6 of 6 rules caught")));
    ablate("kip:async-isr", 0).stdout(contains("2 of 2 rules caught"));
    ablate("kip:101 --max-leader-epoch 2", 2).stderr(contains("kip:101 itself violates"));
}

/// Writes a scenario and reads it again.
pub(super) fn by_file<M: Checked>(model: &M, scenario: &Scenario<M>) -> ScenarioFile<M> {
    let text = ScenarioFile::new(scenario.clone()).to_json();
    let again = ScenarioFile::parse(model, Path::new("walk.json"), text.as_bytes()).unwrap();
    assert_eq!(again.to_json(), text);
    again
}

/// Shrinks the first violation of a random walk; the result still fails in the same way.
pub(super) fn shrinks<M: Checked>(model: &M) {
    let source = Walk::new(model.clone(), 20..=40);
    let walks = (0..1_000_000).map(|index| source.draw(0, index, Vec::new()));
    let failing = walks.into_iter().find_map(|walk| {
        let verdict = run(&walk, model.usual());
        verdict.failures.first().map(|failure| (walk, Target::of(failure)))
    });
    let (walk, target) = failing.expect("a walk fails");
    let mut shrinker = Shrinker::new(target, || true);
    let case = shrinker.shrink(&walk).expect("it still fails");
    let complexity = |scenario: &Scenario<M>| {
        (Shrinking::usual(&scenario.model).complexity)(&scenario.model, &scenario.operations)
    };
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
pub(super) fn survives_its_file<M: Checked>(scenario: &Scenario<M>, elsewhere: &impl Checked) {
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
        off in prop::sample::subsequence(highwater_kafka::kip::Rules::NAMES.to_vec(), 0..=2),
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
    let folder = Folder::new();
    let good = include_str!("../../../corpus/regressions/kip-101-weak-isr.json");
    let replay = |content: &str, words: &[&str]| {
        folder.write("bad.json", content);
        let assert = folder.run("replay bad.json", 2);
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
    folder.run("search --model kip:101 --profile power-loss", 2);
    // Options that a model does not have are refused, not ignored.
    for (line, option) in [
        ("explore --replicas 2", "--replicas"),
        ("explore --model kip:320 --nodes 2", "--nodes"),
        ("search --variant hardened --max-offset 2", "--max-offset"),
        ("search --model kip:async-isr --log-size 2", "--log-size"),
        ("ablate --model kip:320 --hw-over both", "--hw-over"),
    ] {
        folder.run(line, 2).stderr(contains(option).and(contains("has no such option")));
    }
    folder.run("search --model kip:101 --weights write=1", 2);
    folder.run("search --model kip:320 --variant hardened", 2).stderr(contains("--variant"));
}

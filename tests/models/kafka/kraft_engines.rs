//! The models of `KRaft` under every engine except exploration, and refused options.

use super::kip_engines::{findings_are_confirmed_and_shortest, shrinks, survives_its_file};
use crate::support::command::{Folder, highwater, run};
use crate::support::files::files;
use highwater::kip::AsyncIsrModel;
use highwater::kraft::{KraftModel, Preset};
use highwater::model::{Model, Outcome};
use highwater::run::Scenario;
use highwater::strategy;
use highwater_base::test_size::sized;
use highwater_engine::model::without;
use predicates::prelude::PredicateBooleanExt;
use predicates::str::contains;
use proptest::prelude::*;

#[test]
fn search_finds_the_shortest_last_replica_standing() {
    let folder = Folder::new();
    let small = "--brokers 2 --replication-factor 2 --init-isr-size 2 --values 1";
    let search = format!("search --model kraft:3.5 --without avoid-last-replica-standing {small}");
    folder.run(&search, 1).stdout(contains("VIOLATED"));
    findings_are_confirmed_and_shortest(&folder);
    run("search --model kraft:3.5 --sequences 20000", 0);
    run("search --model kraft:kip-966 --sequences 20000", 0);
}

#[test]
fn every_rule_is_needed() {
    for (model, caught) in
        [("kraft:3.5", "7 of 7 rules caught"), ("kraft:kip-966", "10 of 10 rules caught")]
    {
        let (rules, caught) =
            sized((&["--rule", "maximal-isr"][..], "1 of 1 rules caught"), (&[], caught));
        highwater(&[&["ablate", "--model", model], rules].concat(), 0).stdout(contains(caught));
    }
}

#[test]
fn shrunk_scenarios_are_minimal() {
    for rule in ["min-isr-for-hw", "diverging-fetch", "unclean-registration"] {
        shrinks(&without(&KraftModel::of(Preset::Kip966), rule).unwrap());
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 256, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn random_walks_round_trip_through_files(
        preset in prop::sample::select(Preset::ALL.to_vec()),
        walk in strategy::scenarios(KraftModel::of(Preset::Kip966), 0..=60),
    ) {
        let mut state = walk.model.start(walk.start).unwrap();
        for step in &walk.operations {
            prop_assert_eq!(walk.model.apply(&mut state, step), Outcome::Applied(()), "{:?}", step);
        }
        // Steps of another preset: some are not enabled here.
        let other = Scenario::new(KraftModel::of(preset), walk.operations);
        survives_its_file(&other, &AsyncIsrModel::default());
    }
}

#[test]
fn contradicting_constants_are_refused_with_valid_ones() {
    for (constants, words) in [
        (
            "--min-isr 3 --replication-factor 2",
            "--min-isr: 3 is more than the 2 of replication_factor",
        ),
        ("--init-isr-size 1", "--min-isr: 2 is more than the 1 of init_isr_size"),
        ("--replication-factor 4", "--replication-factor: 4 is more than the 2 of brokers"),
        ("--brokers 9", "1 to 4"),
        ("--fencings 10", "0 to 9"),
        ("--values 0", "1 to 4"),
        ("--view mine", "published, exact, none"),
        (
            "--without avoid-last-replica-standing",
            "kraft:kip-966 has no rule \"avoid-last-replica-standing\"",
        ),
        ("--without courage", "expected one of maximal-isr, broker-epochs"),
    ] {
        let refused = run(&format!("explore --model kraft:kip-966 {constants}"), 2);
        refused.stderr(contains(words).and(contains("panicked").not()));
    }
}

/// The published view merges states that differ, so an exploration with it is never clean.
#[test]
fn the_published_view_is_never_clean() {
    let explore = ["explore", "--model", "kraft:3.5", "--view", "published"];
    highwater(&explore, 3)
        .stdout(contains("869 states").and(contains("depends on the order of the search")));
    highwater(&explore[..3], 0).stdout(contains("977 states").and(contains("exhausted: clean")));
}

#[test]
fn a_bad_step_in_a_file_is_refused_with_its_place() {
    let folder = Folder::new();
    for (step, words) in [
        (r#"{"op":"fence_broker","broker":3,"leader":1}"#, "there is no broker 3"),
        (r#"{"op":"fence_broker","broker":0,"leader":1}"#, "broker"),
        (r#"{"op":"send_fetch_request","broker":2,"leader":2}"#, "names broker 2 twice"),
        (r#"{"op":"send_alter_partition_request","broker":1,"removed":[2,2]}"#, "given twice"),
        (r#"{"op":"write_record_to_leader","broker":1}"#, "value"),
    ] {
        let small = r#""brokers":2,"replication_factor":2,"init_isr_size":2"#;
        let scenario = format!(
            r#"{{"format":"highwater-scenario/2","model":"kraft:kip-966","parameters":{{{small}}},"operations":[{step}]}}"#
        );
        folder.write("bad.json", scenario);
        folder
            .run("replay bad.json", 2)
            .stderr(contains("operations[0]").and(contains(words)).and(contains("panicked").not()));
    }
}

#[test]
fn pictures_show_controller_brokers_and_messages() {
    let folder = Folder::new();
    folder.run("explore --model kraft:kip-966 --without unclean-registration --out .", 1);
    let mut files = files(folder.path(".")).into_iter();
    let file = files.find(|file| file.extension().is_some_and(|it| it == "json")).unwrap();
    let diagram = folder.command("replay --mermaid").arg(file).assert().code(0);
    let words = [
        "controller",
        "broker 1",
        "broker 2",
        "register me",
        "registered, broker epoch 3",
        "fetch from offset 1",
    ];
    words.into_iter().fold(diagram, |diagram, word| diagram.stdout(contains(word)));
}

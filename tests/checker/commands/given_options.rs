//! A given parameter is fixed, and every option is obeyed or refused.

use crate::support::command::{Folder, Printed, run};
use highwater::isr::IsrModel;
use highwater::model::Model;
use highwater_engine::model::Fixed;
use highwater_engine::search::SequenceOptions;
use highwater_isr as isr;
use highwater_registry::any::AnyModel;
use predicates::str::contains;
use serde_json::{Value, json};
use std::collections::BTreeSet;

/// The parameters of all shrunk scenarios of a search that finds violations.
fn shrunk_parameters(options: &str) -> Vec<Value> {
    let result = run(&format!("search --sequences 60 --keep-going --json {options}"), 1).json();
    let findings = result["findings"].as_array().unwrap();
    assert_ne!(findings.len(), 0);
    findings.iter().map(|finding| finding["scenario"]["parameters"].clone()).collect()
}

#[test]
fn a_suggested_command_does_not_repeat_the_seed() {
    let text = run("search --model isr:fetch --seed 7 --sequences 20", 0).text();
    assert!(text.contains("\n  highwater explore --any-network --model isr:fetch\n"), "{text}");
}

#[test]
fn a_time_limit_for_kafka_histories_is_refused() {
    run("validate history --model kafka --for 1s history.edn", 2)
        .stderr(contains("--for does not"));
}

#[test]
fn findings_have_the_given_parameters() {
    let five = json!(["node-1", "node-2", "node-3", "node-4", "node-5"]);
    for (options, expected) in [
        ("--nodes 5 --min-insync-replicas 3", json!({"nodes": five, "min_insync_replicas": 3})),
        ("--nodes a,b,c --leader b", json!({"nodes": ["a", "b", "c"], "leader": "b"})),
        // The default number of nodes fits neither.
        ("--min-insync-replicas 4", json!({"min_insync_replicas": 4})),
        ("--leader node-5 --ack-timeout 7", json!({"leader": "node-5", "ack_timeout": 7})),
        ("--model async --nodes 5 --backlog-size 5", json!({"nodes": 5, "backlog_size": 5})),
        ("--model wal --nodes 5", json!({"nodes": 5})),
    ] {
        for parameters in shrunk_parameters(options) {
            for (name, value) in expected.as_object().unwrap() {
                assert_eq!(parameters[name], *value, "{options}: {parameters}");
            }
        }
    }
}

#[test]
fn other_parameters_are_drawn_so_that_they_fit() {
    let registered = isr::registration().into_any();
    let mut model = IsrModel::default();
    (model.settings.nodes, model.settings.min_insync_replicas) = (4, 4);
    let mut model = AnyModel::new(model);
    model.fix_parameters(Fixed::new([("min_insync_replicas", "4".to_owned())]));
    let source = registered.sequences.source(&model, &SequenceOptions::default());
    let sizes = (0..100).map(|index| {
        let settings = source.draw(0, index, Vec::new()).model.of::<IsrModel>().settings;
        (settings.nodes, settings.min_insync_replicas)
    });
    assert_eq!(sizes.collect::<BTreeSet<_>>(), [(4, 4), (5, 4)].into());
}

#[test]
fn a_fixed_number_of_values_limits_the_writes() {
    let values = |options: &str| {
        let words = format!("search --sequences 60 --keep-going --shrink-for 0s --json {options}");
        let result = run(&words, 1).json();
        let findings = result["findings"].as_array().unwrap().iter();
        let operations = findings.flat_map(|it| it["scenario"]["operations"].as_array().unwrap());
        // The writes of the recovery phase have a value of their own.
        let values = operations.filter_map(|it| it["value"].as_str()?.strip_prefix('v'));
        values.collect::<BTreeSet<_>>().len()
    };
    assert!(values("--values 1") <= 2 && values("--values fresh") > 2);
}

#[test]
fn results_name_the_fixed_parameters() {
    let search = "search --variant hardened --nodes 5 --min-insync-replicas 3 --sequences 50";
    run(search, 0).stdout(contains(", given: --nodes 5 --min-insync-replicas 3\n")).stderr("");
    let json = run(&format!("{search} --json"), 0).json();
    assert_eq!(json["options"]["fixed"], json!({"nodes": 5, "min_insync_replicas": 3}));
    let help = run("search --help", 0).text();
    assert!(help.contains("--min-insync-replicas <N>") && help.contains("[default: drawn]"));
}

#[test]
fn shards_with_other_fixed_parameters_are_not_merged() {
    let folder = Folder::new();
    for (file, options) in [("a", "1/2 --nodes 4"), ("b", "2/2 --nodes 4"), ("c", "2/2")] {
        let search = "search --variant hardened --keep-going --sequences 20 --json --shard";
        folder.write(file, folder.run(&format!("{search} {options}"), 0).text());
    }
    folder.run("report merge a b", 0).stdout(contains("given: --nodes 4"));
    folder.run("report merge a c", 2).stderr(contains("fixed parameters"));
}

#[test]
fn lassos_have_the_given_parameters() {
    let folder = Folder::new();
    folder
        .run("live --sequences 50 --fair none --nodes 4 --out lassos", 1)
        .stdout(contains("given: --nodes 4"));
    let lassos = std::fs::read_dir(folder.path("lassos")).unwrap();
    let nodes = lassos.map(|file| {
        let lasso: Value = std::fs::read_to_string(file.unwrap().path()).unwrap().parse().unwrap();
        lasso["parameters"]["nodes"].as_array().unwrap().len()
    });
    assert_eq!(nodes.collect::<BTreeSet<_>>(), [4].into());
}

#[test]
fn an_option_that_cannot_be_obeyed_is_refused() {
    for (words, reason) in [
        ("search --nodes 2 --min-insync-replicas 3", "--min-insync-replicas: min.insync.replicas"),
        ("search --min-insync-replicas 9", "must fit the group"),
        ("explore --min-insync-replicas 4", "must fit the group"),
        ("live --sequences 1 --max-backlog 1", "--max-backlog: the model's random sequences"),
        ("live --fair all,none", "`none` contradicts"),
        ("ui --values 1", "--values: `ui` offers"),
        ("search --calibrate 1 --for 1s", "--for: --calibrate runs searches of a fixed length"),
        ("search --calibrate 1 --html pages", "--html: --calibrate reports no findings"),
        ("search --calibrate 1 --invariant nonsense", "no invariant \"nonsense\""),
    ] {
        run(words, 2).stderr(contains(reason));
    }
}

#[test]
fn shrink_obeys_its_options() {
    let folder = Folder::new();
    let found = folder.run("search --invariant acked-durability --json", 1).json();
    let shrink = format!("shrink {}", found["findings"][0]["file"].as_str().unwrap());
    folder.run(&format!("{shrink} --invariant epoch-order"), 2).stderr(contains("nothing to"));
    folder.run(&format!("{shrink} --certify-states 1"), 3).stdout(contains("NOT CERTIFIED"));
}

#[test]
fn a_resumed_check_refuses_other_fairness() {
    let folder = Folder::new();
    folder.run("live --fair none --max-states 10 --checkpoint states", 3);
    folder.run("live --fair all --max-states 10 --resume states", 2).stderr(contains("fair"));
}

//! A fuzz input of `isr:distributed` chooses its configuration and its test of progress.

use crate::support::files::{files, project};
use highwater::isr_distributed::{Broker, model, registration};
use highwater::nodes::Nodes;
use highwater::run::Scenario;
use highwater::scenario::ScenarioFile;
use highwater_engine::bytes::usual_codec;
use highwater_engine::model::without;
use serde_json::Value;
use std::collections::BTreeSet;

type Cluster = Nodes<Broker>;

fn decode(model: &Cluster, input: &[u8]) -> Result<Scenario<Cluster>, String> {
    usual_codec(model).decode(model, input)
}

fn json(scenario: Scenario<Cluster>) -> Value {
    ScenarioFile::new(scenario).to_value()
}

/// The runs of inputs that are each a mutant of the one before.
fn mutants(model: Cluster) -> impl Iterator<Item = Scenario<Cluster>> {
    let mut data = [0; 4096];
    let mut size = 0;
    (0..).map(move |seed| {
        size = model.mutate(&mut data, size, 1001, seed);
        assert!(size <= 1001);
        decode(&model, &data[..size]).unwrap()
    })
}

/// The number of combinations that some parameters have in the mutants.
fn combinations(model: Cluster, names: &[&str]) -> usize {
    let values = |file: Value| names.iter().map(|it| file["parameters"][it].to_string()).collect();
    mutants(model).take(1000).map(json).map(values).collect::<BTreeSet<Vec<_>>>().len()
}

#[test]
fn the_mutator_finds_a_race_without_any_feedback() {
    let broken = without(&model(), "keep-proposal").unwrap();
    assert!(mutants(broken).take(5000).any(|it| !it.verdict().is_clean()));
}

#[test]
fn the_mutator_finds_a_stall_that_needs_a_case() {
    let broken = without(&registration().model, "drop-deaf-followers").unwrap();
    let mut failures = mutants(broken).take(20_000).flat_map(|it| it.verdict().failures);
    assert_eq!(failures.next().expect("a violation").property().name(), "recovery");
}

#[test]
fn mutants_have_the_nine_configurations_of_a_search() {
    let varied = ["nodes", "min_insync", "retention", "leases"];
    assert_eq!(combinations(registration().model, &varied), 9);
}

#[test]
fn other_models_keep_their_parameters() {
    let model = model().with_configurations(&[(2, |_| ())]);
    let read = decode(&model, b"highwater-input/1 {\"nodes\":2}\n").unwrap();
    assert_eq!(json(read)["parameters"]["nodes"], 3);
    assert_eq!(combinations(model, &["nodes", "stress"]), 1);
}

#[test]
fn inputs_without_parameters_keep_their_meaning() {
    let models = [model(), registration().model];
    for file in files(project("corpus/isr_distributed_ops")) {
        let input = std::fs::read(&file).unwrap();
        let [plain, fuzzed] = models.each_ref().map(|it| json(decode(it, &input).unwrap()));
        assert_eq!(plain, fuzzed, "{}", file.display());
    }
}

#[test]
fn an_input_stores_its_parameters_by_name() {
    let input = b"highwater-input/1 {\"nodes\":4,\"leases\":0,\"stress\":\"leader-down,busy\"}\n\0";
    let scenario = decode(&registration().model, input).unwrap();
    assert_eq!(usual_codec(&scenario.model).encode(&scenario).unwrap(), input);
    let parameters = &json(scenario)["parameters"];
    assert_eq!(parameters["nodes"], 4);
    assert_eq!(parameters["leases"], 0);
    assert_eq!(parameters["stress"], "leader-down,busy");
}

#[test]
fn bad_parameters_are_refused_with_a_reason() {
    for (header, reason) in [
        (r#"{"nodes":2"#, "EOF"),
        (r#"{"nods":2}"#, "nodes"),
        (r#"{"revision":0}"#, "unknown"),
        (r#"{"nodes":99}"#, "nodes: "),
        (r#"{"min_insync":4}"#, "min_insync: "),
    ] {
        let input = format!("highwater-input/1 {header}\n");
        let error = decode(&registration().model, input.as_bytes()).unwrap_err();
        assert!(error.contains(reason), "{error}");
    }
}

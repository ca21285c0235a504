//! A program adds properties to `isr`, and keeps its invariants, generators and options.

use highwater::invariants::{Offset, View};
use highwater::isr::{Hw, IsrModel, IsrProperties, Partition, Rules, Settings, Variant};
use highwater::model::Checked;
use highwater::prelude::*;
use highwater_engine::explore::{Bounds, Exploration, Explored};
use highwater_engine::run::caught;
use highwater_registry::any::AnyModel;
use serde_json::{Value, json};

#[derive(Clone, Debug)]
struct Mine;

impl IsrProperties for Mine {
    const PROPERTIES: &'static [Property<IsrModel>] = &[
        always("isr-knows-hw", |_, state: &Partition| {
            let applied = |node| state.applied_high_watermark(node);
            state.live_isr().iter().all(|node| applied(node) == state.high_watermark())
        }),
        step("epochs-grow", |_, step| step.before.leader_epoch() <= step.after.leader_epoch()),
        reachable("a-commit", |_, state: &Partition| state.high_watermark() > Offset::ZERO),
    ];
}

/// With [`Hw::KnownPerNode`], followers learn the HW late, so `isr-knows-hw` is false.
fn hardened(hw: Hw) -> IsrModel {
    let rules = Rules { hw, ..Rules::of(Variant::Hardened) };
    IsrModel::of(Settings { rules, ..Settings::DEFAULTS })
}

fn lab(model: IsrModel) -> Lab {
    Lab::new().register(model.with_properties::<Mine>().registration())
}

/// Searches for a violation, and replays it. Returns the report and the scenario file.
fn violation(lab: &Lab) -> (String, Value) {
    let folder = tempfile::tempdir().unwrap();
    let report = caught(|| lab.check_search(500, &folder)).unwrap_err();
    lab.check_folder(&folder);
    let file = std::fs::read_dir(&folder).unwrap().next().unwrap().unwrap().path();
    let report = report.split("saved as").next().unwrap().to_owned();
    (report, serde_json::from_slice(&std::fs::read(file).unwrap()).unwrap())
}

fn explored(model: &impl Checked) -> Explored<AnyModel> {
    let model = AnyModel::new(model.for_exploration());
    let bounds =
        Bounds::parse(&IsrModel::default(), "write=2,crash_losing=1,restart,tick").unwrap();
    Exploration { bounds, ..Exploration::of(&model) }.run(|| true, |_| ())
}

#[test]
fn a_false_property_is_found_shrunk_and_replayed() {
    let (report, scenario) = violation(&lab(hardened(Hw::KnownPerNode)));
    assert!(report.contains("isr-knows-hw"), "{report}");
    assert_eq!(scenario["operations"].as_array().unwrap().len(), 1, "{scenario}");
    assert_eq!(scenario["parameters"]["nodes"], json!(["node-1", "node-2"]), "{scenario}");
}

#[test]
fn an_exploration_finds_a_false_property() {
    let explored = explored(&hardened(Hw::KnownPerNode).with_properties::<Mine>());
    let scenario = &explored.counterexamples[0].scenario;
    assert_eq!(scenario.operations.len(), 1);
    assert_eq!(scenario.verdict().failures[0].property().name(), "isr-knows-hw");
}

/// `check_search` also fails if a property was not tested.
#[test]
fn true_properties_are_clean_and_add_no_states() {
    lab(hardened(Hw::Shared)).check_search(500, tempfile::tempdir().unwrap());
    let extended = explored(&hardened(Hw::Shared).with_properties::<Mine>());
    assert!(extended.is_clean());
    assert_eq!(extended.levels, explored(&hardened(Hw::Shared)).levels);
}

/// The report shows what is forwarded: the generator, shrinking, pictures and the preventing rule.
#[test]
fn a_built_in_violation_is_reported_as_without_properties() {
    let built_in = violation(&Lab::new().register(highwater_isr::registration()));
    assert_eq!(violation(&lab(IsrModel::default())), built_in);
}

#[test]
fn the_readme_shows_these_properties() {
    let example =
        include_str!("../../invariants/README.md").split("#[derive(Clone, Debug)]").nth(1);
    let properties = example.unwrap().split("fn main").next().unwrap();
    assert!(include_str!("added_properties.rs").contains(properties));
}

//! Partitions, scenarios and searches of the model `isr`.

use highwater::invariants::Selection;
use highwater::isr::{GroupBuilder, IsrGroup, IsrModel, Rules, Variant, WriteReason, WriteResult};
use highwater::model::Model;
use highwater::scenario::ScenarioFile;
use highwater_engine::search::{Campaign, Results, Stop};
use highwater_isr::{Generator, IsrEvent, Trace, TraceEvent};
use highwater_ticks::Told;
use std::collections::BTreeMap;
use std::ops::Range;
use std::path::Path;

/// Three nodes with `min.insync.replicas` 2, and defaults for everything else.
pub fn three_nodes() -> GroupBuilder {
    IsrGroup::builder().nodes(["node-1", "node-2", "node-3"]).min_insync_replicas(2)
}

pub fn accepted(offset: u32) -> WriteResult {
    WriteResult { accepted: true, offset, reason: WriteReason::IsrAcknowledged }
}

/// The number of events so far.
pub fn mark(group: &IsrGroup<Trace>) -> usize {
    group.trace().records().len()
}

/// The replication events after the first `mark` events.
pub fn isr_events_since(mark: usize, group: &IsrGroup<Trace>) -> Vec<IsrEvent> {
    let events = group.trace().records()[mark..].iter().filter_map(|record| match &record.event {
        TraceEvent::Protocol(event) => Some(event.clone()),
        TraceEvent::Kernel(_) => None,
    });
    events.collect()
}

/// The kinds of all events after the first `mark` events.
pub fn kinds_since(mark: usize, group: &IsrGroup<Trace>) -> Vec<&'static str> {
    group.trace().records()[mark..].iter().map(|record| record.event.kind()).collect()
}

/// Lets time pass. Returns the number of events before that.
pub fn tick(group: &mut IsrGroup<Trace>, ticks: usize) -> usize {
    let before = mark(group);
    (0..ticks).for_each(|_| group.tick());
    before
}

pub fn table<const N: usize>(pairs: [(&str, &str); N]) -> BTreeMap<Vec<u8>, Vec<u8>> {
    pairs.map(|(key, value)| (key.into(), value.into())).into()
}

pub fn parse(json: &str) -> ScenarioFile<IsrModel> {
    ScenarioFile::parse(&IsrModel::default(), Path::new("test"), json.as_bytes()).unwrap()
}

pub fn read(file: &Path) -> ScenarioFile<IsrModel> {
    ScenarioFile::read(&IsrModel::default(), file).unwrap()
}

/// A scenario with the nodes `a`, `b` and `c`, and these operations in JSON.
pub fn scenario(variant: &str, operations: &str) -> ScenarioFile<IsrModel> {
    parse(&format!(
        r#"{{"format": "highwater-scenario/2", "model": "isr",
            "parameters": {{"variant": "{variant}", "nodes": ["a", "b", "c"]}},
            "operations": [{operations}]}}"#
    ))
}

/// The name of each rule, including those that `Guard` lacks, with the rules of `variant` without it.
pub fn without_each_rule(variant: Variant) -> Vec<(&'static str, Rules)> {
    let mut model = IsrModel::default();
    model.settings.rules = Rules::of(variant);
    let rules = IsrModel::default().rules();
    rules.iter().map(|rule| (rule.name(), rule.taken_from(&model).settings.rules)).collect()
}

pub fn generator(variant: Variant) -> Generator {
    Generator { rules: Rules::of(variant), ..Generator::default() }
}

/// Runs all sequences of the range, whatever they violate.
pub fn search(source: &Generator, seed: u64, range: Range<u64>, selection: Selection) -> Results {
    let stop = Stop::AtEnd;
    let campaign = Campaign { source, seed, range, selection, stop, check_determinism: false };
    campaign.run::<IsrModel>(|| true, |_| ())
}

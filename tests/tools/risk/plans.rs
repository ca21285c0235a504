//! The plans by which `play` forces a scenario of the model `kafka`.

use highwater::kafka::Kafka;
use highwater::plan::{Action, Playable};
use highwater::scenario::ScenarioFile;
use serde_json::json;
use std::collections::BTreeSet;

/// A follower that fetched in between would lead after the stop, unlike in the model.
#[test]
fn nobody_fetches_from_a_new_disk_before_its_second_start() {
    let step = |op, broker| json!({"op": op, "broker": broker});
    let file = json!({
        "format": "highwater-scenario/2",
        "model": "kafka",
        "parameters": {"replication_factor": 2, "unclean_elections": "off", "eligible_leader_replicas": "off"},
        "operations": [step("lag", 2), step("crash", 1), step("replace_disk", 1), step("heal", 2), step("start", 1)],
    });
    let file = ScenarioFile::parse(&Kafka::default(), "run".as_ref(), file.to_string().as_bytes());
    let plan = Kafka::plan(&file.unwrap().scenario).unwrap();
    let (mut held, mut at_starts) = (BTreeSet::new(), Vec::new());
    for action in plan.stages.iter().flat_map(|stage| &stage.actions) {
        match action {
            Action::Hold { from, to, .. } => assert!(held.insert(format!("{from} to {to}"))),
            Action::Release { from, to, .. } => assert!(held.remove(&format!("{from} to {to}"))),
            Action::Start { .. } => at_starts.push(held.contains("2 to 1")),
            _ => {}
        }
    }
    assert_eq!(at_starts, [true, false]);
}

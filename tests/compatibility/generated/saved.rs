//! Written by `highwater replay FILE --rust-test`.

use highwater::picture::Picture;
use highwater::scenario::ScenarioFile;
use std::path::Path;

#[test]
fn min_insync_admission_accepted_without_isr_member() {
    let file = Path::new("min_insync_admission_accepted_without_isr_member");
    let model = highwater::isr::IsrModel::default();
    let scenario = ScenarioFile::parse(&model, file, SCENARIO.as_bytes()).unwrap();
    let picture = Picture::of(&scenario);
    assert_eq!(picture.verdict, "clean", "\n{}", picture.text(100));
}

const SCENARIO: &str = r#"{
  "format": "highwater-scenario/2",
  "model": "isr",
  "expect": {"verdict":"violated","invariant":"min-insync-admission","operation":2,"phase":"recovery"},
  "parameters": {"variant":"published","nodes":["node-1","node-2","node-3"],"leader":"node-1","min_insync_replicas":2,"replica_lag_timeout":3,"log_retention":8,"replication_delay":1,"ack_timeout":32,"lease_duration":4,"seed":0},
  "operations": [
    {"op":"submit","key":"k0","value":"v1","ack":"LEADER"},
    {"op":"controller_elect","node":"node-2"}
  ]
}
"#;

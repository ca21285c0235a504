//! The Rust snippets of the released README and `docs/TRACES.md`, unchanged. The README's model is `counter.rs`.

use std::process::ExitCode;

fn embed_a_partition() -> Result<(), Box<dyn std::error::Error>> {
    use highwater::isr::{AckLevel, IsrGroup, ReadLevel};

    let mut group = IsrGroup::builder()
        .nodes(["node-1", "node-2", "node-3"])
        .min_insync_replicas(2)
        .replica_lag_timeout_ticks(2)
        .build()?;

    group.set_replica_slow("node-3", true)?;
    for value in ["v1", "v2", "v3"] {
        group.client_write("k", value, AckLevel::AllIsr)?;
    }
    assert_eq!(group.isr(), ["node-1", "node-2"]); // lag decides who is in sync
    assert_eq!(group.high_watermark(), 3); // the least log end in the ISR decides HW
    Ok::<(), Box<dyn std::error::Error>>(())
}

fn test_properties() {
    use highwater::invariants::{InvariantId, Selection};
    use highwater::{isr::strategy, run::run};
    use proptest::prelude::*;

    proptest! {
        // with #[test] here, in a test module
        fn no_packet_of_another_epoch_is_obeyed(case in strategy::scenario(1..=20)) {
            let selection = Selection::only(InvariantId::StaleEpochRejection);
            let verdict = run(&case, selection);
            prop_assert!(verdict.failures.is_empty(), "{:?}", verdict.failures);
        }
    }
    no_packet_of_another_epoch_is_obeyed();
}

fn write_a_trace() -> Result<(), serde_json::Error> {
    use highwater::trace::Line;

    let line = Line::Append {
        node: "a".into(),
        offset: 0,
        epoch: 0,
        key: String::new(),
        value: "v".into(),
        write: None,
    };
    println!("{}", serde_json::to_string(&line)?);
    Ok::<(), serde_json::Error>(())
}

fn main() -> ExitCode {
    embed_a_partition().unwrap();
    test_properties();
    write_a_trace().unwrap();
    ExitCode::SUCCESS
}

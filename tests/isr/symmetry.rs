//! Symmetry: models whose behaviour does not depend on the names of nodes.

use highwater::isr::{AckLevel, IsrGroup, IsrModel};
use highwater::model::Model;
use highwater_isr::{IsrEvent, TraceEvent};

/// Writes one value to three nodes, led by `a`, where a follower must have the entry after one tick. Returns the nodes
/// that leave the ISR, and its members when the HW first advances.
fn removed_and_committing(nodes: [&str; 3]) -> (Vec<&str>, Vec<&str>) {
    let builder = IsrGroup::builder().nodes(nodes).leader("a").replica_lag_timeout_ticks(1);
    let mut group = builder.build_traced().unwrap();
    group.client_write("k", "v", AckLevel::AllIsr).unwrap();
    let (mut removed, mut committing) = (Vec::new(), Vec::new());
    for record in group.trace().records() {
        match &record.event {
            TraceEvent::Protocol(IsrEvent::MemberRemoved { node, .. }) => {
                removed.push(nodes[node.index()]);
            }
            TraceEvent::Protocol(IsrEvent::HighWatermarkAdvanced { isr, .. }) => {
                committing = isr.iter().map(|node| nodes[node.index()]).collect();
                committing.sort_unstable();
            }
            _ => {}
        }
    }
    (removed, committing)
}

/// The order of the nodes in the configuration matters. Packets of one tick arrive in that order (PROTOCOL.md section
/// 5), and a refresh follows each of them (section 6). At the first refresh, the later follower has no packet yet. It
/// counts as lagging (section 4), and leaves the ISR.
#[test]
fn isr_refuses_symmetry_with_a_reason() {
    let refused = IsrModel::default().symmetries().unwrap_err();
    assert!(refused.starts_with("names of nodes matter to the model isr: "), "{refused}");
    for (nodes, first, last) in [
        (["a", "b", "c"], "b", "c"),
        (["b", "a", "c"], "b", "c"),
        (["b", "c", "a"], "b", "c"),
        (["a", "c", "b"], "c", "b"),
        (["c", "a", "b"], "c", "b"),
        (["c", "b", "a"], "c", "b"),
    ] {
        assert_eq!(removed_and_committing(nodes), (vec![last], vec!["a", first]), "{nodes:?}");
    }
}

//! Authoritative reads can be refused although every entry is committed: the lease has expired, too few replicas are in
//! sync, or the node does not lead.

use crate::support::isr::three_nodes;
use highwater::isr::{IsrError, ReadLevel};

#[test]
fn authoritative_reads_need_a_valid_lease() {
    let mut group = three_nodes().lease_duration_ticks(-1).build().unwrap();
    let linearizable = group.client_read("k", ReadLevel::Linearizable, None);
    assert_eq!(linearizable, Err(IsrError::NoCommittedLease));
    assert_eq!(group.lease_read("node-1", "k"), Err(IsrError::LeaseExpiredOrFenced));
}

#[test]
fn a_lease_of_zero_ticks_lasts_for_its_tick() {
    let mut group = three_nodes().lease_duration_ticks(0).build().unwrap();
    assert!(group.lease_read("node-1", "k").is_ok());
    group.tick();
    assert!(group.lease_read("node-1", "k").is_ok());
}

#[test]
fn reads_below_min_insync_are_refused_at_once() {
    let mut group = three_nodes().lease_duration_ticks(4).build().unwrap();
    group.crash("node-2", false).unwrap();
    group.crash("node-3", false).unwrap();
    for _ in 0..=4 {
        let linearizable = group.client_read("k", ReadLevel::Linearizable, None);
        assert_eq!(linearizable, Err(IsrError::NoCommittedLease));
        assert_eq!(group.lease_read("node-1", "k"), Err(IsrError::NoCommittedLease));
        group.tick();
    }
    // When node-2 crashed at tick 0, enough replicas were left to renew the lease, so it lasted until tick 4.
    assert_eq!(group.probe().tick, 5);
    assert_eq!(group.lease_read("node-1", "k"), Err(IsrError::LeaseExpiredOrFenced));
}

#[test]
fn lease_reads_need_the_leader() {
    let mut group = three_nodes().build().unwrap();
    group.crash("node-3", false).unwrap();
    for node in ["node-2", "node-3", "nobody"] {
        assert_eq!(group.lease_read(node, "k"), Err(IsrError::LeaseExpiredOrFenced), "{node}");
    }
    group.controller_elect("node-2").unwrap();
    assert_eq!(group.lease_read("node-1", "k"), Err(IsrError::LeaseExpiredOrFenced), "deposed");
    group.crash("node-2", false).unwrap();
    let leader_is_down = Err(IsrError::NodeCrashed("node-2".into()));
    assert_eq!(group.lease_read("node-2", "k"), leader_is_down);
}

#[test]
fn only_local_reads_may_name_a_node() {
    let mut group = three_nodes().build().unwrap();
    group.crash("node-1", false).unwrap();
    for (level, words) in [
        (ReadLevel::Leader, "leader read does not accept an explicit node"),
        (ReadLevel::Linearizable, "linearizable read does not accept an explicit node"),
    ] {
        let refused = group.client_read("k", level, Some("nobody")).unwrap_err();
        assert_eq!(refused, IsrError::NodeNotAccepted(level));
        assert_eq!(refused.to_string(), words);
        let leader_is_down = Err(IsrError::NodeCrashed("node-1".into()));
        assert_eq!(group.client_read("k", level, None), leader_is_down);
    }
    let unknown = group.client_read("k", ReadLevel::Local, Some("nobody"));
    assert_eq!(unknown, Err(IsrError::UnknownNode("nobody".into())));
    assert_eq!(group.client_read("k", ReadLevel::Local, Some("node-2")).unwrap().value, None);
}

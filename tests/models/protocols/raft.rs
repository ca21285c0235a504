//! The Raft group behaves like the reference simulator in every answer, state and trace event. Further tests cover what
//! golden runs do not show.

use crate::support::golden::assert_all_pass;
use highwater::cluster::Cluster;
use highwater::invariants::{AckLevel, ReadLevel};
use highwater::raft::{RaftCluster, RaftConfiguration};
use highwater_others::raft::GoldenRaft;

#[test]
fn all_150_golden_runs_pass() {
    assert_all_pass::<GoldenRaft>("raft", 150);
}

fn cluster() -> RaftCluster {
    RaftCluster::new(&RaftConfiguration::default()).unwrap()
}

#[test]
fn an_unknown_name_excludes_no_candidate() {
    let mut cluster = cluster();
    let leader = cluster.run_until_leader(Some("nobody"), 100).unwrap();
    assert_eq!(cluster.run_until_leader(Some("nobody"), 0).unwrap(), leader);
    assert!(cluster.run_until_leader(Some(&leader), 0).is_err());
}

#[test]
fn a_configuration_is_refused_for_the_first_reason_that_applies() {
    let refused = |change: fn(&mut RaftConfiguration)| {
        let mut configuration = RaftConfiguration::default();
        change(&mut configuration);
        RaftCluster::new(&configuration).map(|_| ()).map_err(|error| error.to_string())
    };
    let is = |error: Result<(), String>, words: &str| error.unwrap_err().contains(words);
    assert!(is(refused(|it| it.nodes.truncate(2)), "three unique"));
    assert!(is(refused(|it| it.nodes[2] = it.nodes[0].clone()), "three unique"));
    assert!(is(refused(|it| it.election_timeout_ticks = (2, 14)), "ordered"));
    assert!(is(refused(|it| it.election_timeout_ticks = (8, 7)), "ordered"));
    assert!(is(refused(|it| it.network_delay_ticks = 0), "positive"));
    assert!(is(refused(|it| it.election_timeout_ticks = (4, 14)), "twice the maximum"));
    assert_eq!(refused(|it| it.election_timeout_ticks = (5, 5)), Ok(()));
}

/// The results of the reference simulator's experiments for this protocol.
#[test]
fn only_majority_writes_survive() {
    let mut cluster = cluster();
    let old = cluster.run_until_leader(None, 100).unwrap();
    assert!(cluster.write(b"order", b"confirmed", AckLevel::Quorum).unwrap().accepted);
    cluster.isolate(&old).unwrap();
    assert!(!cluster.write(b"order", b"dirty", AckLevel::Quorum).unwrap().accepted);
    let new = cluster.run_until_leader(Some(&old), 100).unwrap();
    let read = cluster.read(b"order", ReadLevel::Linearizable, None).unwrap();
    assert_eq!((read.node, read.value), (new, Some(b"confirmed".to_vec())));
    cluster.heal(&old).unwrap();
    cluster.settle().unwrap();
    let read = cluster.read(b"order", ReadLevel::Local, Some(&old)).unwrap();
    assert_eq!(read.value, Some(b"confirmed".to_vec()));
}

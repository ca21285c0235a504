//! Elections that may have lost records, according to the controller's log.

use crate::cluster::{CONTROLLER_LOG, Cluster};
use crate::metadata::{self, Change, Partition, TOPIC};
use highwater_data_folders::Kind;

/// The findings if the controller's log has these changes after the topic's creation.
fn found(first: &Partition, changes: &[Change<'_>]) -> Vec<Kind> {
    let cluster = Cluster::without_topics(2);
    cluster.write_log(1, "orders-0", &[]);
    let values = [metadata::topic(TOPIC), first.value()];
    let values: Vec<_> = values.into_iter().chain(changes.iter().map(Change::value)).collect();
    cluster.write_log(1, CONTROLLER_LOG, &metadata::log(&values));
    cluster.found()
}

fn on(replicas: &[i32]) -> Partition {
    Partition { replicas: replicas.to_vec(), ..Partition::new(replicas[0], replicas) }
}

const NONE: Option<&[i32]> = Some(&[]);

/// The record that begins a reassignment.
fn begin<'c>(replicas: &'c [i32], adding: &'c [i32], removing: &'c [i32]) -> Change<'c> {
    let [replicas, adding, removing] = [replicas, adding, removing].map(Some);
    Change { replicas, removing, adding, ..Change::default() }
}

/// The record that completes a reassignment.
fn complete(replicas: &[i32], leader: i32) -> Change<'_> {
    let (isr, replicas) = (Some(replicas), Some(replicas));
    Change {
        isr,
        replicas,
        leader: Some(leader),
        adding: NONE,
        removing: NONE,
        ..Change::default()
    }
}

#[test]
fn an_election_from_outside_the_isr_is_unclean() {
    let nobody = Change { leader: Some(-1), ..Change::default() };
    let third = Change { isr: Some(&[3]), leader: Some(3), ..Change::default() };
    assert_eq!(found(&Partition::new(1, &[1]), &[nobody, third]), [Kind::CleanElection]);
    let eligible = Partition { eligible: vec![3], ..Partition::new(1, &[1]) };
    assert_eq!(found(&eligible, &[nobody, third]), []);
}

/// The ISR of a partition becomes empty if its only broker crashes, and no other broker can be elected.
#[test]
fn electing_the_only_replica_is_a_note() {
    let nobody = Change { isr: NONE, leader: Some(-1), ..Change::default() };
    let first = Change { isr: Some(&[1]), leader: Some(1), recovery: Some(1), ..Change::default() };
    assert_eq!(found(&on(&[1]), &[nobody, first]), [Kind::SoleReplica]);
    assert_eq!(found(&on(&[1, 2]), &[nobody, first]), [Kind::CleanElection]);
}

/// The new leader was in no earlier ISR: the record that elects it also adds it to the ISR.
#[test]
fn a_reassignment_can_elect_a_new_member() {
    let begun = begin(&[2, 1], &[2], &[1]);
    assert_eq!(found(&on(&[1]), &[begun, complete(&[2], 2)]), []);
    let begun = begin(&[3, 4, 1, 2], &[3, 4], &[1, 2]);
    let fourth = Change { isr: Some(&[1, 2, 4]), ..Change::default() };
    assert_eq!(found(&on(&[1, 2]), &[begun, fourth, complete(&[3, 4], 3)]), []);
}

/// An unclean election adds its leader to the ISR, too.
#[test]
fn an_unclean_election_during_a_reassignment_is_found() {
    let begun = begin(&[2, 1], &[2], &[1]);
    let second =
        Change { isr: Some(&[2]), leader: Some(2), recovery: Some(1), ..Change::default() };
    assert_eq!(found(&on(&[1]), &[begun, second]), [Kind::CleanElection]);
    let unclean = Change { recovery: Some(1), ..complete(&[2], 2) };
    assert_eq!(found(&on(&[1]), &[begun, unclean]), [Kind::CleanElection]);
    // Cancelling restores the old replicas, and adds none.
    let cancel = Change { replicas: Some(&[1]), isr: Some(&[2]), ..complete(&[1], 2) };
    assert_eq!(found(&on(&[1]), &[begun, cancel]), [Kind::CleanElection]);
    // There is no reassignment.
    assert_eq!(found(&on(&[1]), &[complete(&[2], 2)]), [Kind::CleanElection]);
}

/// Kafka writes this record when `min.insync.replicas` changes.
#[test]
fn clearing_eligible_replicas_removes_them() {
    let first = Partition { eligible: vec![1], ..Partition::new(2, &[2]) };
    let elect = Change { isr: Some(&[1]), leader: Some(1), ..Change::default() };
    for (cleared, expected) in [
        ("orders", vec![Kind::CleanElection]),
        ("", vec![Kind::CleanElection]),
        ("payments", vec![]),
    ] {
        let cluster = Cluster::without_topics(1);
        cluster.write_log(1, "orders-0", &[]);
        let values = [
            metadata::topic(TOPIC),
            first.value(),
            metadata::clear_eligible(cleared),
            elect.value(),
        ];
        cluster.write_log(1, CONTROLLER_LOG, &metadata::log(&values));
        assert_eq!(cluster.found(), expected, "{cleared}");
    }
}

//! The controller's log: histories of partitions, and invalid records.

use crate::cluster::{CONTROLLER_LOG, Cluster};
use crate::metadata::{self, Change, Partition, TOPIC, register};
use crate::records::{Header, batch};
use highwater_data_folders::{Kind, RECORD_TYPES};
use std::path::Path;

/// The findings for a controller's log with these records. The brokers' logs have batches of epoch 2.
fn found(values: &[Vec<u8>]) -> Vec<Kind> {
    let cluster = Cluster::new(2);
    cluster.write_log(1, CONTROLLER_LOG, &metadata::log(values));
    cluster.found()
}

fn topic() -> Vec<u8> {
    metadata::topic(TOPIC)
}

fn led(leader: i32, leader_epoch: i32) -> Vec<u8> {
    Partition { leader_epoch, ..Partition::new(leader, &[1, 2, 3]) }.value()
}

#[test]
fn the_history_of_a_partition_is_reported() {
    let cluster = Cluster::new(2);
    let values = [
        topic(),
        Partition::new(1, &[1, 2, 3]).value(),
        Change { isr: Some(&[2, 3]), leader: Some(2), ..Change::default() }.value(),
        Change { leader: Some(2), ..Change::default() }.value(),
        Change { isr: Some(&[]), leader: Some(-1), eligible: Some(&[3]), ..Change::default() }
            .value(),
        Change { isr: Some(&[3]), leader: Some(3), eligible: Some(&[]), ..Change::default() }
            .value(),
    ];
    cluster.write_log(1, CONTROLLER_LOG, &metadata::log(&values));
    let report = cluster.report();
    assert_eq!(cluster.found(), []);
    let life = report.lives["orders-0"].moments.iter();
    let life: Vec<_> = life.map(|it| (it.leader, it.leader_epoch, it.isr.clone())).collect();
    let expected = [
        (Some(1), 0, vec![1, 2, 3]),
        (Some(2), 1, vec![2, 3]),
        (Some(2), 2, vec![2, 3]),
        (None, 3, vec![]),
        (Some(3), 4, vec![3]),
    ];
    assert_eq!(life, expected);
    let text = report.to_text(true);
    assert!(text.contains("   ★   ┃   ┃  0\n") && text.contains("nobody leads"), "{text}");
}

#[test]
fn invalid_controller_records_are_found() {
    let outside = Partition { leader_epoch: 2, ..Partition::new(3, &[1, 2]) };
    assert_eq!(found(&[topic(), outside.value()]), [Kind::LeaderInIsr]);
    assert_eq!(found(&[topic(), led(1, 5), led(1, 4)]), [Kind::PartitionEpochs]);
    assert_eq!(found(&[topic(), led(1, 1)]), [Kind::EpochGivenOut]);
    assert_eq!(found(&[topic(), led(1, 2)]), []);
}

/// Brokers amend their registrations after an upgrade of `metadata.version`.
#[test]
fn only_another_incarnation_needs_a_greater_broker_epoch() {
    let found = |values: &[Vec<u8>]| found(&[&[topic(), led(1, 2)], values].concat());
    assert_eq!(found(&[register(1, 7, 5, 2), register(1, 7, 5, 3)]), []);
    assert_eq!(found(&[register(1, 7, 5, 3), register(1, 8, 6, 3)]), []);
    assert_eq!(found(&[register(1, 7, 5, 3), register(1, 8, 5, 3)]), [Kind::BrokerEpochs]);
    assert_eq!(found(&[register(1, 7, 5, 3), register(1, 7, 4, 3)]), [Kind::BrokerEpochs]);
    assert_eq!(found(&[register(1, 7, 5, 3), register(2, 8, 3, 3)]), []);
}

#[test]
fn an_aborted_transaction_has_not_happened() {
    let unclean = Change { isr: Some(&[2]), leader: Some(2), ..Change::default() }.value();
    let first = Partition { leader_epoch: 2, ..Partition::new(1, &[1]) }.value();
    for (end, expected) in [
        (metadata::abort_transaction(), vec![]),
        (metadata::end_transaction(), vec![Kind::CleanElection]),
    ] {
        let begin = metadata::begin_transaction();
        assert_eq!(found(&[topic(), first.clone(), begin, unclean.clone(), end]), expected);
    }
    // An unfinished transaction has no effect either.
    assert_eq!(found(&[topic(), first, metadata::begin_transaction(), unclean]), []);
}

#[test]
fn unknown_types_and_versions_are_notes() {
    let known = RECORD_TYPES.iter().map(|known| known.key).max().unwrap();
    for value in [
        metadata::value(known + 1, 0, &[&[0]]),
        metadata::value(20, 1, &[&[0]]),
        metadata::value(0, 99, &[&[0]]),
        metadata::value(5, 3, &[&[0]]),
        // A truncated record.
        metadata::value(2, 0, &[&[9]]),
    ] {
        assert_eq!(found(&[topic(), led(1, 2), value]), [Kind::NotRead]);
    }
    assert_eq!(found(&[topic(), led(1, 2), metadata::value(20, 0, &[&[0]])]), []);
}

/// The numbers of `MetadataRecordType` in Apache Kafka 4.4.0, with their highest versions.
#[test]
fn every_record_type_of_kafka_is_known() {
    let known: Vec<_> = RECORD_TYPES.iter().map(|one| (one.key, one.version_max)).collect();
    let of_version = |key| match key {
        0 => 4,
        3 | 5 => 2,
        17 => 3,
        _ => 0,
    };
    let numbers = (0..=29).filter(|key| ![6, 13, 16].contains(key));
    assert_eq!(known, numbers.map(|key| (key, of_version(key))).collect::<Vec<_>>());
}

/// Broker 1 stopped first. Its copy is the largest; the others have a snapshot and a short log after it.
#[test]
fn the_copy_that_ends_last_is_read_with_its_snapshot() {
    let cluster = Cluster::new(3);
    let first = [topic(), Partition::new(1, &[1, 2, 3]).value()];
    let nothing = vec![metadata::value(20, 0, &[&[0]]); 400];
    let all: Vec<_> = first.iter().cloned().chain(nothing).collect();
    cluster.write_log(1, CONTROLLER_LOG, &metadata::log(&all));
    for broker in 2..=3 {
        let snapshot = format!("{CONTROLLER_LOG}/{:020}-{:010}.checkpoint", 402, 1);
        cluster.write(broker, &snapshot, metadata::log(&first).concat());
        let changes = [
            Change { isr: Some(&[2, 3]), leader: Some(2), ..Change::default() }.value(),
            Change { leader: Some(3), ..Change::default() }.value(),
        ];
        let log = metadata::log_from(402, 1, &changes);
        cluster.write_log_from(402, broker, CONTROLLER_LOG, &log);
    }
    assert_eq!(cluster.result(), ("clean", vec![]));
    let leaders =
        cluster.report().lives["orders-0"].moments.iter().map(|it| it.leader).collect::<Vec<_>>();
    assert_eq!(leaders, [Some(1), Some(2), Some(3)]);
}

#[test]
fn a_controllers_log_without_its_snapshot_is_undecided() {
    let cluster = Cluster::new(2);
    let change = Change { isr: Some(&[2]), leader: Some(2), ..Change::default() }.value();
    cluster.write_log_from(402, 1, CONTROLLER_LOG, &metadata::log_from(402, 1, &[change]));
    assert_eq!(cluster.result(), ("undecided", vec![Kind::NotRead]));
}

/// A broker's copy may lack its end; a controller's copy does not.
#[test]
fn an_outdated_copy_of_metadata_is_a_note() {
    let cluster = Cluster::new(2);
    cluster.write_log(1, CONTROLLER_LOG, &metadata::log(&[topic(), led(1, 1)]));
    for (voter, expected) in [(100, Kind::MetadataBehind), (1, Kind::EpochGivenOut)] {
        let state = format!(r#"{{"leaderId":{voter},"currentVoters":[{{"voterId":{voter}}}]}}"#);
        cluster.write(1, "__cluster_metadata-0/quorum-state", state);
        assert_eq!(cluster.found(), [expected]);
    }
}

#[test]
fn controllers_that_have_the_same_log_are_compared() {
    let cluster = Cluster::without_topics(3);
    for controller in 1..=3 {
        cluster.write_log(controller, CONTROLLER_LOG, &[batch(0, 1, 1, b"?")]);
    }
    let report = cluster.report();
    assert_eq!(report.partitions.values().next().unwrap().agreed, 1);
    assert!(!report.is_violated());
    cluster.write_log(3, CONTROLLER_LOG, &[batch(0, 1, 1, b"!")]);
    assert_eq!(cluster.report().verdict(), "violated");
}

/// The files in `corpus/brokers/`: three brokers. The third was elected while it was out of sync, and has other values
/// at committed offsets.
fn sample() -> Vec<(&'static str, Vec<u8>)> {
    // The stored batches have the timestamp 0.
    let batch = |offset, epoch, records, content: &[u8]| {
        Header { time_ms: 0, ..Header::new(offset, epoch, records) }.with(content)
    };
    let old = [batch(0, 0, 2, b"ab"), batch(2, 0, 1, b"c"), batch(3, 0, 1, b"d")].concat();
    let new = [batch(0, 0, 2, b"ab"), batch(2, 3, 1, b"x"), batch(3, 3, 1, b"y")].concat();
    let history = [
        topic(),
        Partition::new(1, &[1, 2, 3]).value_of(0),
        Change { isr: Some(&[1, 2]), ..Change::default() }.value_of(0),
        Change { isr: Some(&[2]), leader: Some(2), ..Change::default() }.value_of(0),
        Change { leader: Some(-1), ..Change::default() }.value_of(0),
        Change { isr: Some(&[3]), leader: Some(3), ..Change::default() }.value_of(0),
    ];
    let meta = |node: u8| format!("cluster.id=sample\nnode.id={node}\n").into_bytes();
    let committed = || b"0\n1\norders 0 4\n".to_vec();
    vec![
        ("1/__cluster_metadata-0/00000000000000000000.log", metadata::log(&history).concat()),
        ("1/meta.properties", meta(1)),
        ("1/orders-0/00000000000000000000.log", old.clone()),
        ("1/replication-offset-checkpoint", committed()),
        ("2/meta.properties", meta(2)),
        ("2/orders-0/00000000000000000000.log", old),
        ("2/replication-offset-checkpoint", committed()),
        ("3/meta.properties", meta(3)),
        ("3/orders-0/00000000000000000000.log", new),
        ("3/replication-offset-checkpoint", committed()),
    ]
}

#[test]
fn the_sample_brokers_have_their_documented_findings() {
    let brokers = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../corpus/brokers");
    for (file, content) in sample() {
        let file = brokers.join(file);
        if std::env::var_os("HIGHWATER_UPDATE").is_some() {
            std::fs::create_dir_all(file.parent().unwrap()).unwrap();
            std::fs::write(&file, &content).unwrap();
        }
        let there = std::fs::read(&file).unwrap();
        assert!(there == content, "{}: HIGHWATER_UPDATE=1 writes it", file.display());
    }
}

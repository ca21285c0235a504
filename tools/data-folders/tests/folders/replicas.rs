//! Replicas of a partition: checks of each one, and comparisons.

use crate::cluster::{Cluster, log};
use crate::records::batch;
use highwater_data_folders::{Folder, Kind};
use std::path::Path;

#[test]
fn equal_replicas_are_clean_and_counted() {
    let cluster = Cluster::new(3);
    assert_eq!(cluster.result(), ("clean", vec![]));
    let report = cluster.report();
    let partition = report.partitions.values().next().unwrap();
    assert_eq!((partition.agreed, partition.compared), (4, Some((0, 6))));
    let replica = &partition.replicas[2];
    assert_eq!((replica.batches, replica.records, replica.end), (4, 6, 6));
    assert_eq!(replica.epochs, [0, 2]);
}

#[test]
fn a_flipped_byte_is_found_with_its_place() {
    let cluster = Cluster::new(3);
    let mut batches = log();
    *batches[1].last_mut().unwrap() ^= 1;
    cluster.write_log(2, "orders-0", &batches);
    assert_eq!(cluster.found(), [Kind::Checksum]);
    let report = cluster.report();
    let (name, finding) = report.findings().next().unwrap();
    assert_eq!((name.unwrap().to_string().as_str(), finding.offset), ("orders-0", Some(2)));
    assert_eq!(finding.places[0].byte, batches[0].len() as u64);
}

#[test]
fn different_committed_batches_are_a_violation() {
    for (epoch, content) in [(2, b"x"), (1, b"d")] {
        let cluster = Cluster::new(3);
        let mut batches = log();
        batches[2] = batch(3, epoch, 1, content);
        cluster.write_log(3, "orders-0", &batches);
        cluster.write(3, "orders-0/leader-epoch-checkpoint", "");
        assert_eq!(cluster.found(), [Kind::CommittedBatches]);
    }
}

#[test]
fn a_missing_batch_is_a_violation() {
    let cluster = Cluster::new(3);
    let mut batches = log();
    batches.remove(1);
    cluster.write_log(3, "orders-0", &batches);
    assert_eq!(cluster.found(), [Kind::CommittedBatches]);
}

/// Followers save their high watermarks later than the leader, and often as 0.
#[test]
fn any_replicas_high_watermark_applies_to_all() {
    let cluster = Cluster::new(3);
    let mut batches = log();
    batches[2] = batch(3, 2, 1, b"x");
    cluster.write_log(3, "orders-0", &batches);
    cluster.commit(2, 0);
    cluster.commit(3, 0);
    assert_eq!(cluster.result(), ("violated", vec![Kind::CommittedBatches]));
    cluster.write_log(3, "orders-0", &log()[..3]);
    assert_eq!(cluster.result(), ("clean", vec![]));
    assert_eq!(cluster.report().partitions.values().next().unwrap().agreed, 4);
}

/// Broker 3 was the leader. It stopped with records that no other broker had copied, and has not returned.
#[test]
fn records_that_were_never_committed_may_be_replaced() {
    let cluster = Cluster::new(3);
    let mut batches = log();
    batches[3] = batch(4, 1, 1, b"x");
    batches[2] = batch(3, 1, 1, b"y");
    cluster.write_log(3, "orders-0", &batches);
    cluster.write(3, "orders-0/leader-epoch-checkpoint", "");
    cluster.commit(3, 3);
    assert_eq!(cluster.result(), ("clean", vec![Kind::Divergence]));
    // If broker 3 had committed them, the others would have lost them.
    cluster.commit(3, 4);
    assert_eq!(cluster.result(), ("violated", vec![Kind::CommittedBatches]));
}

/// Broker 2 was elected without the last records, and nothing was written since then.
#[test]
fn a_leader_without_committed_records_is_found() {
    let cluster = Cluster::new(2);
    cluster.write_log(2, "orders-0", &log()[..3]);
    cluster.commit(2, 4);
    cluster.write(2, "orders-0/leader-epoch-checkpoint", "0\n3\n0 0\n2 3\n5 4\n");
    assert_eq!(cluster.result(), ("violated", vec![Kind::CommittedBatches]));
    // Uncommitted records may be truncated.
    cluster.commit(1, 4);
    assert_eq!(cluster.result(), ("clean", vec![]));
}

#[test]
fn uncommitted_batches_of_one_epoch_must_agree() {
    for (epoch, expected) in [(3, Kind::Divergence), (2, Kind::OneOrigin)] {
        let cluster = Cluster::new(2);
        let mut batches = log();
        batches[3] = batch(4, epoch, 2, b"xy");
        cluster.write_log(2, "orders-0", &batches);
        cluster.commit(1, 4);
        cluster.commit(2, 4);
        cluster.write(2, "orders-0/leader-epoch-checkpoint", "");
        assert_eq!(cluster.found(), [expected]);
        assert_eq!(cluster.report().is_violated(), expected == Kind::OneOrigin);
    }
}

#[test]
fn decreasing_offsets_and_epochs_are_found() {
    let cluster = Cluster::new(1);
    cluster.write_log(1, "orders-0", &[batch(0, 0, 6, b"abcdef"), batch(3, 2, 1, b"d")]);
    assert_eq!(cluster.found(), [Kind::OffsetOrder]);
    cluster.write_log(1, "orders-0", &[batch(0, 3, 3, b"abc"), batch(3, 2, 3, b"def")]);
    assert_eq!(cluster.found(), [Kind::EpochOrder, Kind::EpochFile]);
}

#[test]
fn missing_logs_and_unknown_files_are_reported() {
    let cluster = Cluster::new(2);
    cluster.write(1, "payments-0/partition.metadata", "version: 0");
    assert_eq!(cluster.result(), ("clean", vec![Kind::NoSegment]));
    cluster.write(2, "orders-0/leader-epoch-checkpoint", "0\n1\nzero\n");
    assert_eq!(cluster.result(), ("violated", vec![Kind::Unreadable, Kind::NoSegment]));
}

#[test]
fn a_single_copy_is_no_verdict() {
    assert_eq!(Cluster::new(1).result(), ("nothing tested", vec![]));
}

#[test]
fn a_file_is_no_data_folder() {
    let error = Folder::read(Path::new("Cargo.toml")).unwrap_err().to_string();
    assert!(error.starts_with("Cargo.toml: is a file, not the data folder of a broker"), "{error}");
}

#[test]
fn the_latest_leader_wins_whatever_the_epoch_at_the_offset() {
    // Broker 1 has led epoch 2 with a record of epoch 0. Broker 2 has led epoch 1 without it.
    let cluster = Cluster::without_topics(2);
    cluster.write_log(1, "orders-0", &[batch(0, 0, 1, b"a"), batch(1, 0, 1, b"b")]);
    cluster.write(1, "orders-0/leader-epoch-checkpoint", "0\n2\n0 0\n2 2\n");
    cluster.commit(1, 2);
    cluster.write(2, "orders-0/leader-epoch-checkpoint", "0\n2\n0 0\n1 1\n");
    cluster.write_log(2, "orders-0", &[batch(0, 0, 1, b"a")]);
    assert_eq!(cluster.result(), ("clean", vec![]));
    cluster.write_log(2, "orders-0", &[batch(0, 0, 1, b"a"), batch(1, 1, 1, b"c")]);
    assert_eq!(cluster.result(), ("clean", vec![Kind::Divergence]));
    cluster.commit(1, 1);
    cluster.commit(2, 2);
    assert_eq!(cluster.result(), ("violated", vec![Kind::CommittedBatches]));
}

//! Missing or damaged ends of logs, as after power loss. Brokers repair them on startup, as long as one broker has the
//! records.

use crate::cluster::{CONTROLLER_LOG, Cluster, log};
use crate::metadata::{self, Partition, TOPIC};
use crate::records::batch;
use highwater_data_folders::Kind;

/// Assigns replicas of `orders-0` to these brokers.
fn assign(cluster: &Cluster, replicas: &[i32]) {
    let partition = Partition {
        replicas: replicas.to_vec(),
        leader_epoch: 2,
        ..Partition::new(replicas[0], replicas)
    };
    let values = [metadata::topic(TOPIC), partition.value()];
    cluster.write_log(1, CONTROLLER_LOG, &metadata::log(&values));
}

#[test]
fn a_lost_end_with_other_copies_is_a_note() {
    let cluster = Cluster::new(3);
    cluster.write_log(1, "orders-0", &log()[..3]);
    assert_eq!(cluster.result(), ("clean", vec![Kind::HighWatermark]));
    // A broker with a lower high watermark only lags behind.
    cluster.commit(1, 4);
    assert_eq!(cluster.result(), ("clean", vec![]));
}

/// No replica is in sync after a power cut, so the controller elects the last leader.
#[test]
fn a_last_leader_that_lost_its_end_is_a_warning() {
    let cluster = Cluster::new(3);
    assign(&cluster, &[1, 2, 3]);
    for (loser, is_warned) in [(2, false), (1, true)] {
        cluster.write_log(loser, "orders-0", &log()[..3]);
        assert_eq!(cluster.result(), ("clean", vec![Kind::HighWatermark]));
        let text = cluster.report().to_text(false);
        assert_eq!(text.contains("node 1 led last and lacks offsets 4 to 5"), is_warned, "{text}");
    }
}

#[test]
fn committed_records_that_no_replica_has_are_a_violation() {
    let cluster = Cluster::new(3);
    for broker in 1..=3 {
        cluster.write_log(broker, "orders-0", &log()[..3]);
        cluster.commit(broker, 4);
    }
    cluster.commit(2, 6);
    let expected = ("violated", vec![Kind::CommittedKept, Kind::HighWatermark]);
    assert_eq!(cluster.result(), expected);
    assign(&cluster, &[1, 2, 3]);
    assert_eq!(cluster.result(), expected);
}

#[test]
fn a_lost_end_of_a_single_replica_is_a_loss() {
    let cluster = Cluster::new(1);
    cluster.write_log(1, "orders-0", &log()[..3]);
    assign(&cluster, &[1]);
    assert_eq!(cluster.result(), ("violated", vec![Kind::CommittedKept, Kind::HighWatermark]));
}

#[test]
fn absent_brokers_may_have_missing_records() {
    let cluster = Cluster::new(2);
    for broker in 1..=2 {
        cluster.write_log(broker, "orders-0", &log()[..3]);
    }
    assign(&cluster, &[1, 2, 3]);
    assert_eq!(cluster.result(), ("undecided", vec![Kind::HighWatermark, Kind::NotHere]));
    let text = cluster.report().to_text(false);
    assert!(text.contains("offsets 4 to 5 were committed") && text.contains("[3]"), "{text}");
}

#[test]
fn a_partition_without_any_folder_is_no_clean_result() {
    let cluster = Cluster::new(2);
    let orders = Partition { replicas: vec![1, 2], leader_epoch: 2, ..Partition::new(1, &[1, 2]) };
    let other = Partition { topic: [8; 16], ..Partition::new(1, &[1, 2]) };
    let values = [
        metadata::topic(TOPIC),
        orders.value(),
        metadata::named_topic("payments", [8; 16]),
        other.value(),
    ];
    cluster.write_log(1, CONTROLLER_LOG, &metadata::log(&values));
    assert_eq!(cluster.result(), ("undecided", vec![Kind::NotHere]));
    let text = cluster.report().to_text(false);
    assert!(text.contains("1 partitions are in no folder, such as payments-0"), "{text}");
    // These brokers need not have the partition, but nothing shows that its own brokers still do.
    let other = Partition { replicas: vec![8, 9], ..other };
    let values = [
        metadata::topic(TOPIC),
        orders.value(),
        metadata::named_topic("payments", [8; 16]),
        other.value(),
    ];
    cluster.write_log(1, CONTROLLER_LOG, &metadata::log(&values));
    assert_eq!(cluster.result(), ("undecided", vec![]));
    assert!(cluster.report().to_text(false).contains("payments-0 on the brokers [8, 9]"));
}

/// Broker 2 is in sync, so its log cannot have been empty.
#[test]
fn an_empty_log_of_a_replica_in_sync_is_missing() {
    for (isr, verdict) in [(&[1, 2, 3][..], "undecided"), (&[1, 3], "clean")] {
        let cluster = Cluster::new(3);
        cluster.write_log(2, "orders-0", &[]);
        cluster.write(2, "orders-0/leader-epoch-checkpoint", "0\n0\n");
        cluster.commit(2, 0);
        let partition = Partition { leader_epoch: 2, ..Partition::new(1, isr) };
        let values = [metadata::topic(TOPIC), partition.value()];
        cluster.write_log(1, CONTROLLER_LOG, &metadata::log(&values));
        assert_eq!(cluster.result(), (verdict, vec![]));
    }
}

/// The partition was moved from broker 3 to the others, which then lost the end of the log. Broker 3 will delete its
/// copy.
#[test]
fn a_former_replica_with_missing_records_is_named() {
    let cluster = Cluster::new(3);
    for broker in 1..=2 {
        cluster.write_log(broker, "orders-0", &log()[..3]);
    }
    assign(&cluster, &[1, 2]);
    assert_eq!(cluster.result(), ("violated", vec![Kind::CommittedKept, Kind::HighWatermark]));
    let text = cluster.report().to_text(false);
    assert!(text.contains("node 3, which is no longer a replica, has offsets up to 5"), "{text}");
}

/// The follower fell behind the leader's log start, started again there, and was killed before saving its checkpoint.
#[test]
fn a_log_starting_after_its_high_watermark_is_a_note() {
    let cluster = Cluster::without_topics(2);
    for broker in 1..=2 {
        let batches = [batch(5000, 0, 1, b"a"), batch(5001, 0, 1, b"b")];
        cluster.write_log_from(5000, broker, "orders-0", &batches);
    }
    cluster.commit(1, 5002);
    cluster.commit(2, 100);
    assert_eq!(cluster.result(), ("clean", vec![Kind::LogStart]));
}

#[test]
fn a_damaged_end_is_a_note_and_zeros_are_nothing() {
    let cluster = Cluster::new(2);
    let mut batches = log();
    batches.push(batch(6, 2, 1, b"cut off")[..40].to_vec());
    cluster.write_log(1, "orders-0", &batches);
    assert_eq!(cluster.result(), ("clean", vec![Kind::DamagedEnd]));
    let mut batches = log();
    batches.push(vec![0; 1 << 20]);
    cluster.write_log(1, "orders-0", &batches);
    assert_eq!(cluster.result(), ("clean", vec![]));
    // The broker also truncates committed records, and copies them from the other.
    let mut batches = log();
    batches[3].truncate(40);
    cluster.write_log(1, "orders-0", &batches);
    assert_eq!(cluster.result(), ("clean", vec![Kind::HighWatermark, Kind::DamagedEnd]));
    cluster.write_log(2, "orders-0", &batches);
    let expected = vec![Kind::CommittedKept, Kind::HighWatermark, Kind::DamagedEnd];
    assert_eq!(cluster.result(), ("violated", expected));
}

/// Disks can write unflushed data in any order.
#[test]
fn only_damage_of_unflushed_data_is_repaired() {
    let cluster = Cluster::new(2);
    let mut batches = log();
    *batches[2].last_mut().unwrap() ^= 1;
    cluster.write_log(1, "orders-0", &batches);
    assert_eq!(cluster.result(), ("violated", vec![Kind::Checksum]));
    cluster.write(1, "recovery-point-offset-checkpoint", "0\n1\norders 0 6\n");
    assert_eq!(cluster.result(), ("violated", vec![Kind::Checksum]));
    // Brokers do not check flushed data, whether it is committed or not.
    cluster.commit(1, 2);
    cluster.commit(2, 2);
    assert_eq!(cluster.result(), ("violated", vec![Kind::Checksum]));
    cluster.commit(1, 6);
    cluster.commit(2, 6);
    cluster.write(1, "recovery-point-offset-checkpoint", "0\n1\norders 0 2\n");
    assert_eq!(cluster.result(), ("clean", vec![Kind::HighWatermark, Kind::DamagedEnd]));
    assert_eq!(cluster.report().partitions.values().next().unwrap().replicas[0].end, 3);
}

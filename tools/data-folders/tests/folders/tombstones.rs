//! A missing last value is a loss only if no tombstone of its key can have expired.

use crate::cluster::{CONTROLLER_LOG, Cluster};
use crate::compaction::{configure, set_policy, two};
use crate::metadata::{self, Partition, TOPIC, broker_config, cleanup_policy, topic_config};
use crate::records::{Header, TIME_MS, keyed, record};
use highwater_data_folders::Kind;

const MINUTE: &str = "60000";
const DAY: &str = "86400000";

/// Only broker 2 has the record at offset 0. Both have records at these offsets, which are an hour younger.
fn cluster(first: &[i64], second: &[i64]) -> Cluster {
    let later = |offset: &i64| {
        let header = Header { time_ms: TIME_MS + 3_600_000, ..Header::new(*offset, 0, 1) };
        header.with(&record(0, Some(&offset.to_be_bytes()), Some(b"value")))
    };
    let cluster = Cluster::without_topics(2);
    let only = [keyed(0, "k", Some("a"))];
    cluster.write_log(1, "orders-0", &first.iter().map(later).collect::<Vec<_>>());
    cluster.write_log(
        2,
        "orders-0",
        &only.into_iter().chain(second.iter().map(later)).collect::<Vec<_>>(),
    );
    cluster.write(1, "cleaner-offset-checkpoint", "0\n1\norders 0 3\n");
    cluster.commit(1, first.last().unwrap() + 1);
    cluster
}

fn of_topic(ms: &str) -> Vec<u8> {
    topic_config("delete.retention.ms", Some(ms))
}

fn of_broker(broker: &str, ms: &str) -> Vec<u8> {
    broker_config(broker, "log.cleaner.delete.retention.ms", ms)
}

#[test]
fn the_shortest_retention_that_ever_applied_decides() {
    let reset = topic_config("delete.retention.ms", None);
    let cases = [
        (vec![], vec![], false),
        (vec![of_topic(MINUTE)], vec![], false),
        (vec![of_topic(DAY)], vec![], true),
        (vec![of_broker("", MINUTE)], vec![], false),
        (vec![of_broker("", DAY)], vec![], true),
        (vec![of_broker("", MINUTE), of_topic(DAY)], vec![], true),
        (vec![of_broker("", DAY), of_broker("1", MINUTE)], vec![], false),
        (vec![of_broker("", DAY), of_broker("7", MINUTE)], vec![], true),
        (vec![of_broker("1", DAY), of_broker("2", DAY)], vec![], true),
        (vec![of_broker("2", DAY)], vec![], false),
        (vec![of_broker("", DAY)], vec![of_broker("", MINUTE), of_broker("", DAY)], false),
        (vec![of_topic(DAY)], vec![reset], false),
        (vec![], vec![of_topic(DAY)], false),
    ];
    for (case, (mut before, after, is_lost)) in cases.into_iter().enumerate() {
        let cluster = cluster(&[2, 3], &[2, 3]);
        before.push(cleanup_policy("compact"));
        configure(&cluster, &before, &after);
        let expected = if is_lost { Kind::CommittedBatches } else { Kind::DeletedOrLost };
        assert_eq!(cluster.found(), [expected], "case {case}");
    }
}

#[test]
fn an_unknown_retention_is_named() {
    let report = cluster(&[2, 3], &[2, 3]).report();
    assert_eq!(report.verdict(), "undecided");
    assert!(report.to_text(false).contains("see the brokers' log.cleaner.delete.retention.ms"));
}

#[test]
fn equal_timestamps_do_not_rule_out_an_unknown_retention() {
    let cluster = two(&[keyed(0, "k", Some("a"))], &[]);
    cluster.write(2, "cleaner-offset-checkpoint", "0\n1\norders 0 8\n");
    assert_eq!(cluster.result(), ("undecided", vec![Kind::DeletedOrLost]));
}

#[test]
fn a_tombstone_also_expires_while_the_partition_is_idle() {
    const TWO_HOURS: &str = "7200000";
    for (minutes, verdict) in [(100, "violated"), (140, "undecided")] {
        let cluster = cluster(&[2, 3], &[2, 3]);
        // The controller writes one record a minute.
        let others = vec![topic_config("segment.ms", Some(DAY)); minutes];
        configure(&cluster, &[cleanup_policy("compact"), of_topic(TWO_HOURS)], &others);
        assert_eq!(cluster.result().0, verdict);
    }
}

#[test]
fn settings_of_a_snapshot_apply_to_its_topics() {
    let cluster = cluster(&[2, 3], &[2, 3]);
    let partition = Partition { replicas: vec![1, 2], ..Partition::new(1, &[1, 2]) };
    let values = [metadata::topic(TOPIC), partition.value(), of_topic(DAY)];
    let snapshot = format!("{CONTROLLER_LOG}/{:020}-{:010}.checkpoint", 9, 1);
    cluster.write(1, &snapshot, metadata::log(&values).concat());
    cluster.write_log_from(9, 1, CONTROLLER_LOG, &[]);
    assert_eq!(cluster.found(), [Kind::CommittedBatches]);
}

#[test]
fn without_a_gap_for_a_tombstone_the_value_is_lost() {
    for second in [&[1, 2, 3][..], &[1, 2]] {
        let cluster = cluster(&[1, 2, 3], second);
        set_policy(&cluster, "compact");
        assert_eq!(cluster.result(), ("violated", vec![Kind::CommittedBatches]));
    }
}

#[test]
fn a_log_that_ends_before_an_expired_tombstone_keeps_the_value() {
    for (retention, verdict) in [
        (vec![of_topic(MINUTE)], "clean"),
        (vec![of_topic(DAY)], "undecided"),
        (vec![], "undecided"),
    ] {
        let cluster = cluster(&[1, 3], &[1]);
        configure(&cluster, &retention, &[]);
        assert_eq!(cluster.result().0, verdict);
    }
}

//! Compacted topics: each broker cleans its log at its own time, and must keep the last value of every key.

use crate::cluster::{CONTROLLER_LOG, Cluster, log};
use crate::metadata::{self, Partition, TOPIC};
use crate::records::{Header, TIME_MS, batch, keyed, record};
use highwater_data_folders::Kind;

const DAY_MS: i64 = 24 * 60 * 60 * 1000;

/// Two replicas of `orders-0` with these logs, all committed.
pub(crate) fn two(first: &[Vec<u8>], second: &[Vec<u8>]) -> Cluster {
    let cluster = Cluster::without_topics(2);
    cluster.write_log(1, "orders-0", first);
    cluster.write_log(2, "orders-0", second);
    cluster.commit(1, 9);
    cluster.commit(2, 9);
    let last = keyed(8, "last", Some("one"));
    cluster.write_log_from(8, 1, "orders-0", std::slice::from_ref(&last));
    cluster.write_log_from(8, 2, "orders-0", std::slice::from_ref(&last));
    cluster
}

/// Adds the topic's cleanup policy to the controller's log. Tombstones are kept for a day.
pub(crate) fn set_policy(cluster: &Cluster, policy: &str) {
    let retention = metadata::topic_config("delete.retention.ms", Some(&DAY_MS.to_string()));
    configure(cluster, &[metadata::cleanup_policy(policy), retention], &[]);
}

/// Writes a controller's log with these settings before and after the creation of the partition.
pub(crate) fn configure(cluster: &Cluster, before: &[Vec<u8>], after: &[Vec<u8>]) {
    let partition = Partition { replicas: vec![1, 2], ..Partition::new(1, &[1, 2]) };
    let values = [&[metadata::topic(TOPIC)], before, &[partition.value()], after].concat();
    cluster.write_log(1, CONTROLLER_LOG, &metadata::log(&values));
}

#[test]
fn a_record_may_be_missing_where_its_key_has_a_later_value() {
    let all = [keyed(0, "k", Some("a")), keyed(1, "k", Some("b")), keyed(2, "j", Some("c"))];
    let cluster = two(&all, &all[1..]);
    assert_eq!(cluster.result(), ("undecided", vec![Kind::Compacted]));
    set_policy(&cluster, "compact");
    assert_eq!(cluster.result(), ("clean", vec![]));
    set_policy(&cluster, "delete");
    assert_eq!(cluster.result(), ("violated", vec![Kind::CommittedBatches]));
}

#[test]
fn the_last_value_of_a_key_must_exist() {
    let all = [keyed(0, "k", Some("a")), keyed(1, "k", Some("b")), keyed(2, "j", Some("c"))];
    for lacking in [&all[..2], &all[2..]] {
        let cluster = two(&all, lacking);
        assert_eq!(cluster.result(), ("violated", vec![Kind::CommittedBatches]));
        set_policy(&cluster, "compact,delete");
        assert_eq!(cluster.result(), ("violated", vec![Kind::CommittedBatches]));
    }
}

#[test]
fn common_records_must_be_equal() {
    let cluster = two(
        &[keyed(0, "k", Some("a")), keyed(1, "k", Some("b")), keyed(2, "j", Some("c"))],
        &[keyed(1, "k", Some("b")), keyed(2, "j", Some("another"))],
    );
    set_policy(&cluster, "compact");
    assert_eq!(cluster.result(), ("violated", vec![Kind::CommittedBatches]));
}

/// A record without a value deletes its key, and is itself removed after some time.
#[test]
fn deleted_keys_may_be_missing() {
    let all = [keyed(0, "k", Some("a")), keyed(1, "k", None)];
    for less in [&all[1..], &[]] {
        let cluster = two(&all, less);
        set_policy(&cluster, "compact");
        assert_eq!(cluster.result(), ("clean", vec![]));
    }
}

/// A broker that was down for longer than `delete.retention.ms` never receives the deletion, and keeps the value.
#[test]
fn a_value_on_one_replica_was_deleted_or_lost() {
    for (age_ms, expected) in [
        (DAY_MS, ("violated", vec![Kind::CommittedBatches])),
        (DAY_MS + 1, ("undecided", vec![Kind::DeletedOrLost])),
    ] {
        let cluster = two(&[keyed(0, "k", Some("a"))], &[]);
        let header = Header { time_ms: TIME_MS + age_ms, ..Header::new(8, 0, 1) };
        let last = header.with(&record(0, Some(b"last"), Some(b"one")));
        for broker in 1..=2 {
            cluster.write_log_from(8, broker, "orders-0", std::slice::from_ref(&last));
        }
        set_policy(&cluster, "compact");
        assert_eq!(cluster.result(), expected);
        let text = cluster.report().to_text(false);
        assert!(text.contains(r#"; the key at offset 0 is "k""#), "{text}");
    }
}

/// Cleaning writes the remaining records to a new batch.
#[test]
fn batches_are_compared_by_their_records() {
    let a = record(0, Some(b"k"), Some(b"a"));
    let b = record(1, Some(b"j"), Some(b"b"));
    let c = record(2, Some(b"k"), Some(b"c"));
    let whole = Header::new(0, 0, 3).with(&[a, b.clone(), c.clone()].concat());
    let cleaned = Header { records: 2, ..Header::new(0, 0, 3) }.with(&[b, c].concat());
    let cluster = two(std::slice::from_ref(&whole), &[cleaned]);
    set_policy(&cluster, "compact");
    assert_eq!(cluster.result(), ("clean", vec![]));
    let other = record(1, Some(b"j"), Some(b"x"));
    let wrong = Header { records: 1, ..Header::new(0, 0, 3) }.with(&other);
    let cluster = two(&[whole], &[wrong]);
    set_policy(&cluster, "compact");
    assert_eq!(cluster.result(), ("violated", vec![Kind::CommittedBatches]));
}

/// Records of an aborted transaction are removed when a log is cleaned, and replace no earlier values.
#[test]
fn aborted_records_may_be_missing_and_replace_none() {
    const TRANSACTIONAL: i16 = 1 << 4;
    const CONTROL: i16 = 1 << 5;
    let of_producer = |offset, attributes, content: &[u8]| {
        let header = Header { producer: 7, attributes, ..Header::new(offset, 0, 1) };
        header.with(content)
    };
    let first = keyed(0, "k", Some("a"));
    let aborted = of_producer(1, TRANSACTIONAL, &record(0, Some(b"k"), Some(b"b")));
    let abort = record(0, Some(&[0, 0, 0, 0]), Some(&[0; 6]));
    let abort = of_producer(2, TRANSACTIONAL | CONTROL, &abort);
    let all = [first.clone(), aborted.clone(), abort.clone()];
    let cluster = two(&all, &[first, abort.clone()]);
    set_policy(&cluster, "compact");
    assert_eq!(cluster.result(), ("clean", vec![]));
    let cluster = two(&all, &[aborted, abort]);
    set_policy(&cluster, "compact");
    assert_eq!(cluster.result(), ("violated", vec![Kind::CommittedBatches]));
}

/// If records cannot be decoded, only the part after the broker's cleaner checkpoint is compared.
#[test]
fn unreadable_records_are_compared_after_the_cleaned_part() {
    let cluster = Cluster::new(2);
    let compacted = [batch(0, 0, 2, b"b"), log()[2].clone(), log()[3].clone()];
    cluster.write_log(1, "orders-0", &compacted);
    assert_eq!(cluster.found(), [Kind::CommittedBatches]);
    cluster.write(1, "cleaner-offset-checkpoint", "0\n1\norders 0 3\n");
    assert_eq!(cluster.result(), ("undecided", vec![Kind::Compacted]));
    assert_eq!(cluster.report().partitions.values().next().unwrap().agreed, 2);
}

/// A record of the producer 7, in a transaction.
fn in_transaction(offset: i64, key: &str) -> Vec<u8> {
    let header = Header { attributes: 1 << 4, producer: 7, ..Header::new(offset, 0, 1) };
    header.with(&record(0, Some(key.as_bytes()), Some(b"value")))
}

fn commit_marker(offset: i64) -> Vec<u8> {
    let header = Header { attributes: 3 << 4, producer: 7, ..Header::new(offset, 0, 1) };
    header.with(&record(0, Some(&[0, 0, 0, 1]), Some(&[0; 6])))
}

#[test]
fn a_transaction_whose_marker_was_cleaned_before_a_follower_got_it_is_named() {
    let (begun, later) = (in_transaction(1, "k"), keyed(3, "k", Some("later")));
    let cleaned = [later.clone()];
    let with_marker = [commit_marker(2), later.clone()];
    let whole = [begun.clone(), commit_marker(2), later.clone()];
    let unended = [begun, later];
    let cases: [(&[_], &[_], _); 5] = [
        (&cleaned, &whole, "clean"),
        (&with_marker, &whole, "clean"),
        // It is still open in both.
        (&unended, &unended, "clean"),
        (&cleaned, &unended, "violated"),
        (&whole, &unended, "violated"),
    ];
    for (first, second, verdict) in cases {
        let cluster = two(first, second);
        set_policy(&cluster, "compact");
        let text = cluster.report().to_text(false);
        assert_eq!(cluster.result().0, verdict, "{text}");
        let words = "node 2 lacks the marker of the transaction that producer 7 began at offset 1";
        assert_eq!(text.contains(words), verdict == "violated", "{text}");
    }
}

/// No checksum covers the offset of a batch.
#[test]
fn a_record_at_a_wrong_offset_is_no_later_value() {
    let cluster = Cluster::without_topics(2);
    for (broker, offset) in [(1, 1), (2, 257)] {
        let log = [keyed(0, "k", Some("a")), keyed(offset, "j", Some("b"))];
        cluster.write_log(broker, "orders-0", &log);
        cluster.commit(broker, 2);
    }
    set_policy(&cluster, "compact");
    assert_eq!(cluster.result(), ("violated", vec![Kind::CommittedBatches]));
}

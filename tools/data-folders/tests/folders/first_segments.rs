//! Only retention and `DeleteRecords` explain a missing first segment.

use crate::cluster::Cluster;
use crate::compaction::{configure, set_policy, two};
use crate::metadata::{broker_config, cleanup_policy, topic_config};
use crate::records::keyed;
use highwater_data_folders::Kind;

/// Two replicas with the keys `k` and `second`, each in its own segment. Only these brokers have the first one.
fn cluster(with_first: &[u32], second: &str) -> Cluster {
    let cluster = Cluster::without_topics(2);
    for broker in 1..=2 {
        if with_first.contains(&broker) {
            cluster.write_log(broker, "orders-0", &[keyed(0, "k", Some("a"))]);
        }
        cluster.write_log_from(1, broker, "orders-0", &[keyed(1, second, Some("b"))]);
        cluster.commit(broker, 2);
    }
    cluster
}

#[test]
fn only_a_topic_with_retention_may_lack_its_first_segment() {
    let of_cluster = |policy| broker_config("", "log.cleanup.policy", policy);
    let (clean, lost) = (("clean", vec![]), ("violated", vec![Kind::CommittedBatches]));
    let unclear = ("undecided", vec![Kind::DeletedOrLost]);
    let cases = [
        (vec![cleanup_policy("compact")], vec![], &lost),
        (vec![of_cluster("compact")], vec![], &lost),
        (vec![of_cluster("delete"), cleanup_policy("compact")], vec![], &lost),
        (vec![cleanup_policy("compact,delete")], vec![], &clean),
        (vec![cleanup_policy("delete")], vec![cleanup_policy("compact")], &clean),
        (vec![], vec![], &clean),
        (vec![], vec![cleanup_policy("compact")], &unclear),
    ];
    for (case, (before, after, expected)) in cases.into_iter().enumerate() {
        let cluster = cluster(&[1], "j");
        configure(&cluster, &before, &after);
        assert_eq!(&cluster.result(), expected, "case {case}");
    }
}

#[test]
fn a_cleaned_log_with_an_unknown_policy_is_undecided() {
    let cluster = cluster(&[1], "j");
    cluster.write(1, "cleaner-offset-checkpoint", "0\n1\norders 0 1\n");
    assert_eq!(cluster.result(), ("undecided", vec![Kind::DeletedOrLost]));
}

#[test]
fn a_first_segment_with_only_replaced_values_may_be_missing() {
    let cluster = cluster(&[1], "k");
    set_policy(&cluster, "compact");
    assert_eq!(cluster.result(), ("clean", vec![]));
}

#[test]
fn a_first_segment_that_all_replicas_lack_is_undecided() {
    let cluster = cluster(&[], "j");
    set_policy(&cluster, "compact");
    assert_eq!(cluster.result(), ("undecided", vec![Kind::NotHere]));
}

#[test]
fn records_below_a_saved_start_were_deleted_on_purpose() {
    for (with_first, saver) in [(&[1][..], 1), (&[1], 2), (&[], 1)] {
        let cluster = cluster(with_first, "j");
        set_policy(&cluster, "compact");
        cluster.write(saver, "log-start-offset-checkpoint", "0\n1\norders 0 1\n");
        assert_eq!(cluster.result(), ("clean", vec![]));
    }
}

#[test]
fn an_empty_last_segment_excuses_no_missing_value() {
    let cluster = cluster(&[1, 2], "j");
    set_policy(&cluster, "compact");
    cluster.write_log_from(2, 2, "orders-0", &[]);
    assert_eq!(cluster.result(), ("clean", vec![]));
    cluster.write_log_from(1, 2, "orders-0", &[]);
    assert_eq!(cluster.result(), ("violated", vec![Kind::CommittedBatches]));
}

#[test]
fn a_policy_that_was_reset_is_unknown() {
    let all = [keyed(0, "k", Some("a")), keyed(1, "k", Some("b"))];
    let cluster = two(&all, &all[1..]);
    configure(&cluster, &[cleanup_policy("delete")], &[topic_config("cleanup.policy", None)]);
    assert_eq!(cluster.result(), ("undecided", vec![Kind::Compacted]));
}

//! Several disks of one broker (`log.dirs`, `metadata.log.dir`).

use crate::cluster::{Cluster, log, report};
use highwater_data_folders::{Folder, Kind};

/// Brokers 1 and 2 have `orders-0` and `payments-0`. Broker 1 has two disks, folders 1 and 2; broker 2 has folder 3.
fn two_disks() -> Cluster {
    let cluster = Cluster::without_topics(3);
    let meta = |node, disk| format!("node.id={node}\ncluster.id=one\ndirectory.id={disk}\n");
    cluster.write(1, "meta.properties", meta(1, "first"));
    cluster.write(2, "meta.properties", meta(1, "second"));
    cluster.write(3, "meta.properties", meta(2, "third"));
    cluster.write_log(1, "orders-0", &log());
    cluster.write_log(2, "payments-0", &log());
    cluster.write_log(3, "orders-0", &log());
    cluster.write_log(3, "payments-0", &log());
    cluster.commit(1, 6);
    cluster.write(2, "replication-offset-checkpoint", "0\n1\npayments 0 6\n");
    cluster.write(3, "replication-offset-checkpoint", "0\n2\norders 0 6\npayments 0 6\n");
    cluster
}

#[test]
fn folders_with_one_node_id_are_one_broker() {
    let cluster = two_disks();
    assert_eq!(cluster.result(), ("clean", vec![]));
    let report = cluster.report();
    assert_eq!(report.partitions.values().map(|one| one.agreed).collect::<Vec<_>>(), [4, 4]);
    // Each disk has its own checkpoints.
    cluster.write_log(2, "payments-0", &log()[..3]);
    assert_eq!(cluster.found(), [Kind::HighWatermark]);
}

fn clash(cluster: &Cluster) -> String {
    Folder::clash(&cluster.read()).map_or_default(|clash| clash.to_string())
}

#[track_caller]
fn assert_clash(cluster: &Cluster, words: &str) {
    assert!(clash(cluster).contains(words), "{}", clash(cluster));
}

#[test]
fn two_copies_of_one_disk_are_refused() {
    let cluster = two_disks();
    assert_eq!(clash(&cluster), "");
    cluster.write(2, "meta.properties", "node.id=1\ndirectory.id=first\n");
    assert_clash(&cluster, "broker2: belongs to node 1, as does ");
    assert_clash(&cluster, "the same disk");
}

#[test]
fn two_replicas_on_one_broker_are_refused() {
    let cluster = two_disks();
    cluster.write_log(2, "orders-0", &log());
    assert_clash(&cluster, "both have orders-0");
}

#[test]
fn folders_of_several_clusters_are_refused() {
    let cluster = Cluster::new(2);
    cluster.write(2, "meta.properties", "node.id=2\ncluster.id=another\n");
    assert_clash(&cluster, "broker2: belongs to cluster another, but ");
}

#[test]
fn the_disks_of_a_broker_may_be_given_alone() {
    let cluster = two_disks();
    assert_eq!(report(&cluster.read()[..2]).verdict(), "nothing tested");
}

//! Files and folders that brokers have renamed.

use crate::cluster::{Cluster, log};
use highwater_data_folders::Kind;

const ID: &str = "abababababababababababababababab";

#[test]
fn a_folder_with_the_only_copy_of_records_is_named() {
    for why in ["stray", "delete", "future"] {
        let (cluster, name) = (Cluster::new(2), format!("orders-0.{ID}-{why}"));
        cluster.write(3, "meta.properties", "node.id=3");
        cluster.write_log(3, &name, &log());
        assert_eq!(cluster.result(), ("clean", vec![]));
        assert!(cluster.report().to_text(false).contains("not compared: 1 folder"));
        for broker in 1..=2 {
            cluster.write_log(broker, "orders-0", &log()[..3]);
        }
        let text = cluster.report().to_text(false);
        assert!(text.contains(&format!("{name} has offsets up to 5")), "{text}");
    }
}

#[test]
fn a_partition_that_is_only_set_aside_is_undecided() {
    let cluster = Cluster::new(2);
    cluster.write_log(2, &format!("my.topic-7.{ID}-stray"), &log());
    assert_eq!(cluster.result(), ("undecided", vec![Kind::NotHere]));
    assert!(cluster.report().to_text(false).contains("no replica of my.topic-7"));
}

#[test]
fn an_only_copy_that_cannot_be_read_is_undecided() {
    let cluster = Cluster::new(2);
    cluster.write(2, &format!("payments-0.{ID}-stray/{:020}.log/is-a-folder", 0), "");
    assert_eq!(cluster.result(), ("undecided", vec![Kind::NotHere]));
}

#[test]
fn a_swap_file_replaces_its_segments_unless_cleaning_was_unfinished() {
    let (cluster, log) = (Cluster::new(2), log());
    cluster.write_log(1, "orders-0", &log[..1]);
    cluster.write(1, "orders-0/00000000000000000002.log.swap", log[1..3].concat());
    cluster.write_log_from(3, 1, "orders-0", &log[2..3]);
    cluster.write_log_from(4, 1, "orders-0", &log[3..]);
    assert_eq!(cluster.result(), ("clean", vec![]));
    cluster.write(1, "orders-0/00000000000000000000.log.cleaned", "");
    assert_eq!(cluster.result(), ("violated", vec![Kind::CommittedBatches]));
}

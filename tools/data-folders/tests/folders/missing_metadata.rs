//! Elections and missing replicas cannot be checked where the controller's log is missing.

use crate::cluster::{CONTROLLER_LOG, Cluster};
use crate::metadata::{self, Partition, TOPIC};
use highwater_data_folders::{Folder, Kind};

const GAP: &str = "not checked: elections and missing replicas";

/// A controller's log that fits `Cluster::new(2)`.
fn history(leader_epoch: i32) -> Vec<Vec<u8>> {
    let partition = Partition { replicas: vec![1, 2], leader_epoch, ..Partition::new(1, &[1, 2]) };
    metadata::log(&[
        metadata::topic(TOPIC),
        partition.value(),
        partition.value(),
        partition.value(),
    ])
}

#[test]
fn every_report_names_the_checks_that_need_a_metadata_log() {
    let cluster = Cluster::new(2);
    for has_log in [false, true] {
        if has_log {
            cluster.write_log(1, CONTROLLER_LOG, &history(2));
        }
        let report = cluster.report();
        assert_eq!(report.verdict(), "clean");
        assert_eq!(report.to_text(false).contains(GAP), !has_log);
        assert_eq!(report.to_html().contains(GAP), !has_log);
        assert_eq!(report.to_json()["has_metadata_log"], has_log);
    }
}

#[test]
fn only_kraft_folders_are_undecided_without_a_metadata_log() {
    for (meta, file, verdict) in [
        ("version=1\nnode.id=2\ndirectory.id=a\n", ".lock", "undecided"),
        ("version=1\nnode.id=2\n", "bootstrap.checkpoint", "undecided"),
        ("version=0\nbroker.id=2\ndirectory.id=a\n", ".lock", "clean"),
    ] {
        let cluster = Cluster::new(2);
        cluster.write(2, "meta.properties", meta);
        cluster.write(2, file, "");
        assert_eq!(cluster.result().0, verdict, "{meta}");
        cluster.write_log(1, CONTROLLER_LOG, &history(2));
        assert_eq!(cluster.result(), ("clean", vec![]));
    }
}

#[test]
fn a_metadata_log_that_ends_too_soon_is_undecided() {
    for batches in [0, 1, 4] {
        let cluster = Cluster::new(2);
        cluster.write_log(1, CONTROLLER_LOG, &history(1)[..batches]);
        cluster.write(1, &format!("{CONTROLLER_LOG}/quorum-state"), r#"{"leaderId":100}"#);
        assert_eq!(cluster.result(), ("undecided", vec![Kind::MetadataBehind]), "{batches}");
    }
}

#[test]
fn a_missing_segment_of_the_metadata_log_is_undecided() {
    let (cluster, history) = (Cluster::new(2), history(2));
    cluster.write_log(1, CONTROLLER_LOG, &history[..2]);
    cluster.write_log_from(3, 1, CONTROLLER_LOG, &history[3..]);
    assert_eq!(cluster.result(), ("undecided", vec![Kind::NotRead]));
    assert!(cluster.report().to_text(false).contains("it skips offset 2"));
}

#[test]
fn a_replica_without_a_segment_is_missing() {
    let cluster = Cluster::new(3);
    let partition = Partition { leader_epoch: 2, ..Partition::new(1, &[1, 2, 3]) };
    cluster.write_log(
        1,
        CONTROLLER_LOG,
        &metadata::log(&[metadata::topic(TOPIC), partition.value()]),
    );
    std::fs::remove_file(cluster.paths()[2].join(format!("orders-0/{:020}.log", 0))).unwrap();
    assert_eq!(cluster.result(), ("undecided", vec![Kind::NoSegment]));
}

#[test]
fn a_description_that_cannot_be_read_is_refused() {
    let cluster = Cluster::new(1);
    cluster.write(1, "meta.properties", b"version=1\n\xff");
    assert!(Folder::read(&cluster.paths()[0]).unwrap_err().path.ends_with("meta.properties"));
}

//! Data folders of real clusters of Apache Kafka 4.4.0. They ran on one machine for these tests, and were copied
//! without index files. Each archive describes its history in `truth.txt`.

use crate::cluster::{CONTROLLER_LOG, found, report};
use flate2::read::GzDecoder;
use highwater_data_folders::{Filter, Folder, Kind, Report, validate};
use std::fs;
use std::io::Read;
use std::path::Path;
use tempfile::TempDir;

/// Unpacks a tar archive (POSIX, ustar): a header of 512 bytes for each file, and its content in blocks of 512.
fn unpack(archive: &str, to: &Path) {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/folders/real").join(archive);
    let mut bytes = Vec::new();
    GzDecoder::new(fs::File::open(path).unwrap()).read_to_end(&mut bytes).unwrap();
    let mut rest = &bytes[..];
    while rest.len() >= 512 && rest[0] != 0 {
        let text = |from: usize, to: usize| {
            let field = rest[from..to].split(|byte| *byte == 0).next().unwrap();
            std::str::from_utf8(field).unwrap().trim().to_owned()
        };
        let (name, size) = (text(0, 100), usize::from_str_radix(&text(124, 136), 8).unwrap());
        let file = to.join(Path::new(&name));
        match rest[156] {
            b'5' => fs::create_dir_all(file).unwrap(),
            kind => {
                assert!(kind == b'0' && file.starts_with(to), "{name} is no plain file");
                fs::create_dir_all(file.parent().unwrap()).unwrap();
                fs::write(file, &rest[512..512 + size]).unwrap();
            }
        }
        rest = &rest[512 + size.div_ceil(512) * 512..];
    }
}

/// The folders of an archive, and the temporary folder that contains them.
fn folders(name: &str) -> (TempDir, Vec<Folder>) {
    let place = tempfile::tempdir().unwrap();
    unpack(&format!("{name}.tgz"), place.path());
    let entries = fs::read_dir(place.path().join(name)).unwrap();
    let mut paths: Vec<_> = entries.map(|entry| entry.unwrap().path()).collect();
    paths.retain(|path| path.is_dir());
    paths.sort();
    let folders = paths.iter().map(|path| Folder::read(path).unwrap()).collect();
    (place, folders)
}

fn validated(name: &str) -> Report {
    report(&folders(name).1)
}

/// Each broker cleaned the topic at its own time. Broker 3 was down for longer than `delete.retention.ms`, and kept a
/// key that was deleted in the meantime.
#[test]
fn a_compacted_topic_is_compared_record_by_record() {
    let topic = Some("state".to_owned());
    let report = validate(&folders("compacted").1, &Filter { topic, partition: None }, &|_| ());
    assert_eq!((report.verdict(), found(&report)), ("undecided", vec![Kind::DeletedOrLost]));
    let text = report.to_text(false);
    assert!(text.contains("node 2 lacks the last values of 1 key that"), "{text}");
}

fn result(name: &str) -> (&'static str, Vec<Kind>) {
    let report = validated(name);
    (report.verdict(), found(&report))
}

#[test]
fn the_metadata_log_is_no_evidence_for_a_topic_with_one_replica() {
    assert_eq!(result("away"), ("nothing tested", vec![]));
}

/// Broker 2 acknowledged the last record alone.
#[test]
fn a_replica_that_is_missing_is_named() {
    let (_place, mut folders) = folders("changed");
    folders.retain(|folder| folder.node != Some(2));
    let report = report(&folders);
    let text = report.to_text(false);
    assert_eq!(report.verdict(), "undecided");
    assert!(text.contains("missing: replicas of orders-0 on the brokers [2]"), "{text}");
    assert_eq!(report.to_json()["missing_replicas"]["orders-0"][0], 2);
}

#[test]
fn a_kraft_cluster_without_its_metadata_log_is_undecided() {
    let (_place, folders) = folders("changed");
    let without = folders.iter().map(|folder| {
        fs::remove_dir_all(folder.path.join(CONTROLLER_LOG)).unwrap();
        Folder::read(&folder.path).unwrap()
    });
    let report = report(&without.collect::<Vec<_>>());
    assert_eq!((report.verdict(), found(&report)), ("undecided", vec![Kind::NotRead]));
}

#[test]
fn an_upgrade_of_the_metadata_version_is_clean() {
    assert_eq!(result("upgraded"), ("clean", vec![]));
}

#[test]
fn a_recreated_topic_is_a_note() {
    assert_eq!(result("again"), ("clean", vec![Kind::TopicId]));
}

#[test]
fn brokers_with_two_disks_are_clean() {
    assert_eq!(result("disks"), ("clean", vec![]));
    let report = validated("disks");
    let orders = report.partitions.iter().filter(|(name, _)| name.topic == "orders");
    assert_eq!(orders.map(|(_, one)| one.agreed).collect::<Vec<_>>(), [1, 1, 1, 1]);
}

/// `min.insync.replicas` was lowered, and a single broker acknowledged the last record.
#[test]
fn followers_are_compared_despite_lagging_high_watermarks() {
    assert_eq!(result("changed"), ("clean", vec![]));
    let report = validated("changed");
    let orders = report.partitions.iter().find(|(name, _)| name.topic == "orders").unwrap().1;
    assert_eq!(orders.agreed, 1);
}

/// The log of broker 1 was truncated by hand, as if its end had not reached the disk.
#[test]
fn a_last_leader_with_lost_records_is_a_warning() {
    assert_eq!(result("powercut"), ("clean", vec![Kind::HighWatermark]));
    let text = validated("powercut").to_text(false);
    assert!(text.contains("node 1 led last and lacks offset 1: "), "{text}");
}

#[test]
fn an_acknowledged_record_that_was_lost_is_a_violation() {
    let expected = ("violated", vec![Kind::CommittedBatches, Kind::CleanElection]);
    assert_eq!(result("lastknown"), expected);
    let text = validated("lastknown").to_text(false);
    assert!(
        text.contains("1 was elected, which led last, and was neither in the ISR []"),
        "{text}"
    );
}

/// The controller also records which disks replicas use. These records add no rows.
#[test]
fn a_history_has_a_row_for_each_change() {
    let text = validated("disks").to_text(true);
    let life = text.split("\n\n").find(|life| life.starts_with("orders-0\n")).unwrap();
    let rows: Vec<_> = life.lines().filter(|row| row.starts_with("20")).collect();
    let lanes = ["┃   ┃   ★  0", "·   ┃   ★  0", "·   ┊   ★  0", "·   ┊   ┊  1  nobody leads"];
    assert_eq!(rows.len(), lanes.len(), "{life}");
    assert!(rows.iter().zip(lanes).all(|(row, lane)| row.ends_with(lane)), "{life}");
}

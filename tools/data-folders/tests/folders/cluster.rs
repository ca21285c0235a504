//! Creates brokers' data folders in a temporary folder.

use crate::records::batch;
use highwater_data_folders::{Filter, Folder, Kind, Report, validate};
use std::fs;
use std::path::PathBuf;
use tempfile::TempDir;

pub(crate) const CONTROLLER_LOG: &str = "__cluster_metadata-0";

/// The initial log of all brokers: offsets 0 to 2 of epoch 0, and 3 to 5 of epoch 2.
pub(crate) fn log() -> Vec<Vec<u8>> {
    vec![batch(0, 0, 2, b"ab"), batch(2, 0, 1, b"c"), batch(3, 2, 1, b"d"), batch(4, 2, 2, b"ef")]
}

/// Folders of brokers, numbered from 1.
pub(crate) struct Cluster(TempDir);

impl Cluster {
    /// A cluster of this many brokers with the same log of `orders-0`, all committed.
    pub(crate) fn new(brokers: u32) -> Self {
        let cluster = Self::without_topics(brokers);
        for broker in 1..=brokers {
            cluster.write(broker, "orders-0/leader-epoch-checkpoint", "0\n2\n0 0\n2 3\n");
            cluster.write_log(broker, "orders-0", &log());
            cluster.commit(broker, 6);
        }
        cluster
    }

    /// A cluster of brokers whose folders identify them, without topics.
    pub(crate) fn without_topics(brokers: u32) -> Self {
        let cluster = Self(TempDir::new().unwrap());
        for broker in 1..=brokers {
            let text = format!("node.id={broker}\ncluster.id=one\n");
            cluster.write(broker, "meta.properties", &text);
        }
        cluster
    }

    pub(crate) fn write(&self, broker: u32, file: &str, content: impl AsRef<[u8]>) {
        let path = self.0.path().join(format!("broker{broker}")).join(file);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, content).unwrap();
    }

    pub(crate) fn write_log(&self, broker: u32, partition: &str, batches: &[Vec<u8>]) {
        self.write_log_from(0, broker, partition, batches);
    }

    /// Writes a log whose first segment has this start offset.
    pub(crate) fn write_log_from(&self, start: i64, broker: u32, partition: &str, log: &[Vec<u8>]) {
        self.write(broker, &format!("{partition}/{start:020}.log"), log.concat());
    }

    /// Saves a broker's high watermark of `orders-0`.
    pub(crate) fn commit(&self, broker: u32, high_watermark: i64) {
        let text = format!("0\n1\norders 0 {high_watermark}\n");
        self.write(broker, "replication-offset-checkpoint", text);
    }

    pub(crate) fn paths(&self) -> Vec<PathBuf> {
        let entries = fs::read_dir(self.0.path()).unwrap();
        let mut paths: Vec<_> = entries.map(|entry| entry.unwrap().path()).collect();
        paths.sort();
        paths
    }

    pub(crate) fn read(&self) -> Vec<Folder> {
        self.paths().iter().map(|path| Folder::read(path).unwrap()).collect()
    }

    pub(crate) fn report(&self) -> Report {
        report(&self.read())
    }

    /// The kinds of findings, each once.
    pub(crate) fn found(&self) -> Vec<Kind> {
        found(&self.report())
    }

    /// The verdict, and the kinds of findings.
    pub(crate) fn result(&self) -> (&'static str, Vec<Kind>) {
        let report = self.report();
        (report.verdict(), found(&report))
    }
}

pub(crate) fn report(folders: &[Folder]) -> Report {
    assert_eq!(Folder::clash(folders), None);
    validate(folders, &Filter::default(), &|_| ())
}

/// The kinds of findings, each once.
pub(crate) fn found(report: &Report) -> Vec<Kind> {
    let mut kinds: Vec<_> = report.findings().map(|(_, finding)| finding.kind).collect();
    kinds.sort();
    kinds.dedup();
    kinds
}

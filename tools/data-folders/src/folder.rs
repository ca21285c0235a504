//! The data folder of a broker.

use crate::checkpoint;
use crate::finding::Finding;
use highwater_base::{input, sort};
use std::collections::HashMap;
use std::fmt;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

/// The folder of the controller's log.
pub(super) const METADATA_LOG: &str = "__cluster_metadata-0";

const RECOVERY_POINTS: &str = "recovery-point-offset-checkpoint";

/// A partition of a topic.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct PartitionName {
    /// The topic.
    pub topic: String,
    /// The number of the partition.
    pub partition: u32,
}

impl fmt::Display for PartitionName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}-{}", self.topic, self.partition)
    }
}

impl PartitionName {
    /// The partition with this folder name. Folders of partitions that are being deleted or moved have other names.
    pub(super) fn of_folder(name: &str) -> Option<Self> {
        let (topic, partition) = name.rsplit_once('-')?;
        let is_number =
            !partition.is_empty() && partition.bytes().all(|digit| digit.is_ascii_digit());
        let partition = is_number.then(|| partition.parse().ok()).flatten()?;
        (!topic.is_empty()).then(|| Self { topic: topic.to_owned(), partition })
    }
}

/// A folder such as `orders-0.<id>-stray`: a replica that is no longer assigned to the broker (`-stray`), is being
/// deleted (`-delete`), or is being moved to this disk (`-future`).
#[derive(Clone, Debug)]
pub(super) struct Aside {
    pub(super) partition: PartitionName,
    pub(super) path: PathBuf,
    pub(super) is_being_deleted: bool,
}

impl Aside {
    fn of_folder(parent: &Path, name: &str) -> Option<Self> {
        let (name_and_id, why @ ("stray" | "delete" | "future")) = name.rsplit_once('-')? else {
            return None;
        };
        let partition = PartitionName::of_folder(name_and_id.rsplit_once('.')?.0)?;
        Some(Self { partition, path: parent.join(name), is_being_deleted: why == "delete" })
    }
}

/// A broker's data folder: its description, checkpoints and partitions.
#[derive(Clone, Debug)]
pub struct Folder {
    /// The path.
    pub path: PathBuf,
    /// The id of the cluster, if the folder has one.
    pub cluster: Option<String>,
    /// The id of the broker, if the folder has one.
    pub node: Option<i32>,
    /// The id of the disk, which brokers write since Kafka 3.7.
    directory: Option<String>,
    /// Whether it was formatted for a cluster that has a metadata log.
    pub(super) is_kraft: bool,
    pub(super) high_watermarks: HashMap<String, i64>,
    pub(super) log_starts: HashMap<String, i64>,
    /// For each log, the end of its cleaned part, which may lack records.
    pub(super) cleaned: HashMap<String, i64>,
    /// For each log, the end of the flushed part; `None` if this file is missing.
    recovery_points: Option<HashMap<String, i64>>,
    /// Whether the broker flushed all logs and stopped. It does not check them when it starts.
    is_shut_down: bool,
    partitions: Vec<PartitionName>,
    pub(super) set_aside: Vec<Aside>,
    /// The findings about its checkpoints.
    pub(super) findings: Vec<Finding>,
}

/// The reason why a folder is not a broker's, or cannot be compared with others.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error("{}: {reason}", path.display())]
pub struct NotAFolder {
    /// The folder, or a file in it.
    pub path: PathBuf,
    /// The reason.
    pub reason: String,
}

impl Folder {
    /// Reads a broker's description and its list of partitions, but no log.
    ///
    /// # Errors
    /// If it is not a broker's folder, or one of its files is invalid.
    pub fn read(path: &Path) -> Result<Self, NotAFolder> {
        let bad = |path: PathBuf, reason: String| NotAFolder { path, reason };
        if path.is_file() {
            let reason =
                "is a file, not the data folder of a broker; in a shell, `*/` names folders only";
            return Err(bad(path.to_owned(), reason.into()));
        }
        let entries = std::fs::read_dir(path).and_then(Iterator::collect::<Result<Vec<_>, _>>);
        let entries = entries.map_err(|error| bad(path.to_owned(), error.to_string()))?;
        let folders = entries.iter().filter(|entry| entry.path().is_dir());
        let names = folders.filter_map(|entry| entry.file_name().into_string().ok());
        let mut names: Vec<_> = names.collect();
        sort::ascending(&mut names);
        let mut partitions: Vec<_> =
            names.iter().filter_map(|name| PartitionName::of_folder(name)).collect();
        sort::ascending(&mut partitions);
        let file = path.join("meta.properties");
        let meta = match input::read(&file) {
            Ok(meta) => Some(meta),
            Err(error) if error.kind() == ErrorKind::NotFound => None,
            Err(error) => return Err(bad(file, error.to_string())),
        };
        if meta.is_none() && partitions.is_empty() {
            let reason = "not a broker's data folder: expected a file meta.properties, or a partition's folder such \
                          as orders-0";
            return Err(bad(path.to_owned(), reason.into()));
        }
        let meta = meta.unwrap_or_default();
        let property = |name: &str| {
            let lines = meta.lines().filter_map(|line| line.split_once('='));
            lines
                .into_iter()
                .find(|(key, _)| key.trim() == name)
                .map(|(_, value)| value.trim().to_owned())
        };
        // `kafka-storage.sh format` writes the id since Kafka 3.7, and the file since 3.3.
        let directory = property("directory.id");
        let is_formatted = directory.is_some() || path.join("bootstrap.checkpoint").exists();
        let mut findings = Vec::new();
        let mut offsets = |name: &str| {
            let file = path.join(name);
            checkpoint::offsets(&file, &mut findings).map_err(|reason| bad(file, reason))
        };
        Ok(Self {
            path: path.to_owned(),
            cluster: property("cluster.id"),
            node: property("node.id").or(property("broker.id")).and_then(|node| node.parse().ok()),
            directory,
            is_kraft: is_formatted && property("version").is_some_and(|version| version == "1"),
            high_watermarks: offsets("replication-offset-checkpoint")?,
            log_starts: offsets("log-start-offset-checkpoint")?,
            cleaned: offsets("cleaner-offset-checkpoint")?,
            recovery_points: path
                .join(RECOVERY_POINTS)
                .exists()
                .then(|| offsets(RECOVERY_POINTS))
                .transpose()?,
            is_shut_down: path.join(".kafka_cleanshutdown").exists(),
            partitions,
            set_aside: names.iter().filter_map(|name| Aside::of_folder(path, name)).collect(),
            findings,
        })
    }

    /// The offset from which the broker reads the log again after a crash, to truncate it where it is damaged. `None`
    /// if unknown.
    pub(super) fn recovery_point(&self, partition: &str) -> Option<i64> {
        if self.end_at_shutdown(partition).is_some() {
            return Some(i64::MAX);
        }
        let points = self.recovery_points.as_ref()?;
        Some(points.get(partition).copied().unwrap_or_default())
    }

    /// The end of the log at a clean shutdown, or `i64::MAX` if it was not saved. `None` if the broker checks the log
    /// when it starts, as it always does with the controller's.
    pub(super) fn end_at_shutdown(&self, partition: &str) -> Option<i64> {
        let saved = self.recovery_points.as_ref().and_then(|points| points.get(partition));
        (self.is_shut_down && partition != METADATA_LOG).then(|| saved.copied().unwrap_or(i64::MAX))
    }

    /// The reason why these folders cannot be compared, if there is one: they belong to several clusters, or two are
    /// copies of one disk. Several disks of one broker are fine (`log.dirs`, `metadata.log.dir`).
    pub fn clash(folders: &[Self]) -> Option<NotAFolder> {
        folders.iter().enumerate().find_map(|(place, one)| {
            let mut others = folders[..place].iter();
            others.find_map(|other| {
                Some(NotAFolder { path: one.path.clone(), reason: one.clash_with(other)? })
            })
        })
    }

    fn clash_with(&self, other: &Self) -> Option<String> {
        let first = other.path.display();
        if let (Some(cluster), Some(known)) = (&self.cluster, &other.cluster)
            && cluster != known
        {
            return Some(format!(
                "belongs to cluster {cluster}, but {first} belongs to cluster {known}"
            ));
        }
        let node = self.node.filter(|node| other.node == Some(*node))?;
        let both = format!("belongs to node {node}, as does {first}");
        if self.directory.is_some() && self.directory == other.directory {
            return Some(format!("{both}, and to the same disk: leave one of them out"));
        }
        let shared = self.partitions.iter().find(|partition| other.has(partition))?;
        Some(format!(
            "{both}, and both have {shared}, which a broker can have only once: leave one of them out"
        ))
    }

    /// The partitions that have a folder here.
    pub fn partitions(&self) -> Vec<PartitionName> {
        self.partitions.clone()
    }

    pub(super) fn has(&self, partition: &PartitionName) -> bool {
        self.partitions.binary_search(partition).is_ok()
    }

    /// The name of the broker in reports.
    pub fn name(&self) -> String {
        match self.node {
            Some(node) => format!("node {node}"),
            None => self.path.display().to_string(),
        }
    }
}

/// The id of the topic in a partition's folder.
pub(super) fn topic_id(folder: &Path) -> Option<String> {
    let text = std::fs::read_to_string(folder.join("partition.metadata")).ok()?;
    let line = text.lines().find_map(|line| line.strip_prefix("topic_id:"))?;
    Some(line.trim().to_owned())
}

//! The result of checking brokers' folders.

use crate::finding::{Finding, Kind};
use crate::folder::{METADATA_LOG, PartitionName};
use crate::metadata::{Life, Registry};
use crate::missing::Missing;
use highwater_base::account::Account;
use highwater_base::verdict::Evidence;
use serde_json::{Map, Value, json};
use std::collections::BTreeMap;
use std::path::PathBuf;

/// The result for one replica.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct ReplicaReport {
    /// The name of the broker in reports.
    pub broker: String,
    /// The id of the topic, if it has one.
    pub topic_id: Option<String>,
    /// Number of batches.
    pub batches: u64,
    /// Number of records.
    pub records: i64,
    /// Size in bytes.
    pub bytes: u64,
    /// The start offset of the log.
    pub log_start: i64,
    /// The end offset of the log.
    pub end: i64,
    /// The last saved high watermark: everything below it is committed.
    pub high_watermark: Option<i64>,
    /// For the controller's log, the end offset of the newest snapshot.
    pub snapshot: Option<i64>,
    /// The end of the cleaned part.
    pub cleaned: Option<i64>,
    /// The leader epochs of its batches, in order.
    pub epochs: Vec<i32>,
    /// The epochs in the broker's epoch file, each with its start offset.
    pub epoch_file: Vec<(i32, i64)>,
    /// Number of batches whose checksum is wrong.
    pub bad_checksums: u64,
    /// The findings, at most `FINDINGS_MAX` of each kind.
    pub findings: Vec<Finding>,
    /// Number of findings of each kind.
    pub found: BTreeMap<Kind, u64>,
    /// Number of checks for each kind.
    pub tested: BTreeMap<Kind, u64>,
}

/// Maximum number of findings of one kind that are listed for a replica; the others are only counted.
pub(crate) const FINDINGS_MAX: u64 = 5;

/// The result for one partition.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct PartitionReport {
    /// The replicas.
    pub replicas: Vec<ReplicaReport>,
    /// The differences between the replicas.
    pub findings: Vec<Finding>,
    /// The compared range: from the first offset that two logs have, to the end of the committed records.
    pub compared: Option<(i64, i64)>,
    /// Number of committed batches that are equal in at least two logs, and different in none.
    pub agreed: u64,
}

/// The result for all partitions.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Report {
    /// The result for each partition.
    pub partitions: BTreeMap<PartitionName, PartitionReport>,
    /// The history of each partition in the controller's log, if a copy of it was found.
    pub lives: BTreeMap<String, Life>,
    /// The findings in the controller's log.
    pub findings: Vec<Finding>,
    tested: BTreeMap<Kind, u64>,
    /// The folders that brokers have set aside, which are not compared.
    pub(super) set_aside: Vec<PathBuf>,
    pub(super) records: Account,
    pub(super) missing: Missing,
    /// Whether the controller's log was read.
    pub(super) has_metadata: bool,
}

impl ReplicaReport {
    /// The end of the committed records, according to this broker's files.
    pub fn committed(&self) -> Option<i64> {
        self.high_watermark.or(self.snapshot)
    }

    /// The leader epoch at this offset, according to the broker's epoch file.
    pub(super) fn epoch_at(&self, offset: i64) -> Option<i32> {
        let begun = self.epoch_file.partition_point(|(_, start)| *start <= offset);
        self.epoch_file[..begun].last().map(|(epoch, _)| *epoch)
    }

    /// The headings of [`ReplicaReport::cells`].
    pub(super) const HEADINGS: [&str; 6] =
        ["broker", "log start", "HW", "end", "batches", "records"];

    /// The replica's row in a table. `escape` makes the broker's name safe to show.
    pub(super) fn cells(&self, escape: fn(&str) -> String) -> [String; 6] {
        [
            escape(&self.broker),
            self.log_start.to_string(),
            self.high_watermark.map_or("-".into(), |it| it.to_string()),
            self.end.to_string(),
            self.batches.to_string(),
            self.records.to_string(),
        ]
    }

    pub(super) fn find(&mut self, kind: Kind, words: String) {
        self.note(Finding::new(kind, words));
    }

    pub(super) fn note(&mut self, finding: Finding) {
        let found = self.found.entry(finding.kind).or_default();
        *found += 1;
        if *found <= FINDINGS_MAX {
            self.findings.push(finding);
        }
    }

    pub(super) fn test(&mut self, kind: Kind) {
        *self.tested.entry(kind).or_default() += 1;
    }

    fn to_json(&self) -> Value {
        json!({
            "broker": self.broker,
            "topic_id": self.topic_id,
            "batches": self.batches,
            "records": self.records,
            "bytes": self.bytes,
            "log_start": self.log_start,
            "end": self.end,
            "high_watermark": self.high_watermark,
            "snapshot": self.snapshot,
            "cleaned": self.cleaned,
            "epochs": self.epochs,
            "epoch_file": self.epoch_file,
            "bad_checksums": self.bad_checksums,
            "found": by_name(&self.found),
        })
    }
}

fn by_name(numbers: &BTreeMap<Kind, u64>) -> Value {
    let numbers = numbers.iter();
    numbers
        .map(|(kind, number)| (kind.name().to_owned(), Value::from(*number)))
        .collect::<Map<_, _>>()
        .into()
}

impl PartitionReport {
    /// All findings of the partition.
    pub fn findings(&self) -> impl Iterator<Item = &Finding> {
        self.replicas.iter().flat_map(|replica| &replica.findings).chain(&self.findings)
    }

    fn to_json(&self) -> Value {
        json!({
            "replicas": self.replicas.iter().map(ReplicaReport::to_json).collect::<Vec<_>>(),
            "compared": self.compared.map(|(from, to)| json!({"from": from, "below": to})),
            "agreed_batches": self.agreed,
            "findings": self.findings().map(Finding::to_json).collect::<Vec<_>>(),
        })
    }
}

impl Report {
    /// Adds the controller's log. No batch may have an epoch that the controller never assigned.
    pub(super) fn add_metadata(&mut self, registry: Registry) {
        for (name, partition) in &mut self.partitions {
            for replica in &mut partition.replicas {
                let Some(last) = registry.last_epoch(name, replica.topic_id.as_deref()) else {
                    let has_records = replica.batches > 0 && name.to_string() != METADATA_LOG;
                    if has_records && registry.ends_before(name) {
                        let words = format!(
                            "{}: the controller's log here does not have this partition, so its elections and \
                             missing replicas were not checked: add a recent folder of a controller",
                            replica.broker
                        );
                        replica.find(Kind::MetadataBehind, words);
                    }
                    continue;
                };
                replica.test(Kind::EpochGivenOut);
                let Some(epoch) = replica.epochs.iter().find(|epoch| **epoch > last) else {
                    continue;
                };
                let broker = &replica.broker;
                let (kind, why) = if registry.knows_all_epochs() {
                    (Kind::EpochGivenOut, "")
                } else {
                    (
                        Kind::MetadataBehind,
                        ", whose log ends too soon here: add the folder of a controller",
                    )
                };
                let words = format!(
                    "{broker}: there are batches of epoch {epoch}, but {last} is the last epoch known to the \
                     controller{why}"
                );
                replica.find(kind, words);
            }
        }
        self.has_metadata = true;
        self.tested = registry.tested;
        self.lives = registry.lives;
    }

    /// All findings, each with its partition. Findings in the controller's log have none.
    pub fn findings(&self) -> impl Iterator<Item = (Option<&PartitionName>, &Finding)> {
        let partitions = self.partitions.iter();
        let of_partitions = partitions
            .flat_map(|(name, report)| report.findings().map(move |finding| (Some(name), finding)));
        let of_controller = self.findings.iter().map(|finding| (None, finding));
        of_partitions.chain(of_controller)
    }

    /// Whether a requirement is violated.
    pub fn is_violated(&self) -> bool {
        self.findings().any(|(_, finding)| finding.kind.is_violation())
    }

    /// Number of checks for each kind.
    pub fn tested(&self) -> BTreeMap<Kind, u64> {
        let mut all = self.tested.clone();
        for partition in self.partitions.values() {
            for (kind, number) in partition.replicas.iter().flat_map(|replica| &replica.tested) {
                *all.entry(*kind).or_default() += number;
            }
            *all.entry(Kind::CommittedBatches).or_default() += partition.agreed;
            let is_asked = partition.replicas.iter().any(|replica| replica.committed().is_some());
            *all.entry(Kind::CommittedKept).or_default() += u64::from(is_asked);
        }
        all
    }

    /// What became of the committed records of all topics. A record is seen again if two replicas have it.
    pub const fn records(&self) -> &Account {
        &self.records
    }

    /// Number of bytes read.
    pub fn bytes(&self) -> u64 {
        let replicas = self.partitions.values().flat_map(|partition| &partition.replicas);
        replicas.map(|replica| replica.bytes).sum()
    }

    /// The report as JSON.
    pub fn to_json(&self) -> Value {
        let partitions = self.partitions.iter();
        let partitions: Map<_, _> =
            partitions.map(|(name, report)| (name.to_string(), report.to_json())).collect();
        json!({
            "format": "highwater-validate-kafka/1",
            "verdict": self.verdict(),
            "bytes": self.bytes(),
            "tested": by_name(&self.tested()),
            "records": self.records.to_json(),
            "findings": self.findings.iter().map(Finding::to_json).collect::<Vec<_>>(),
            "partitions": partitions,
            "set_aside": self.set_aside.iter().map(|path| path.display().to_string()).collect::<Vec<_>>(),
            "missing_replicas": self.missing.iter().map(|(name, brokers)| (name.to_string(), json!(brokers)))
                .collect::<Map<_, _>>(),
            "has_metadata_log": self.has_metadata,
            "lives": self.lives.iter().map(|(name, life)| (name.clone(), life.to_json()))
                .collect::<Map<_, _>>(),
        })
    }

    /// `violated`, `clean`, `undecided` if these folders do not show whether records were lost, or `nothing tested` if
    /// no committed record of a topic is in two replicas.
    pub fn verdict(&self) -> &'static str {
        let is_open = self.findings().any(|(_, finding)| finding.kind.is_open());
        Evidence {
            is_violated: self.is_violated(),
            is_incomplete: is_open || !self.missing.is_empty(),
            seen: self.records.seen,
        }
        .verdict()
    }
}

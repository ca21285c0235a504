//! Remedies as commands of Kafka's tools, for a POSIX shell in which `$BOOTSTRAP` is a broker's address.

use crate::analysis::{Change, Remedy};
use crate::cluster::{Cluster, Partition, topics_of};
use highwater_base::text::shell_quoted;
use serde_json::json;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use xxhash_rust::xxh3::xxh3_64;

const SERVER: &str = "--bootstrap-server \"$BOOTSTRAP\"";

/// Topics whose names have more letters together go into a file.
const INLINE_MAX: usize = 70;

pub(crate) struct Commands<'c> {
    cluster: &'c Cluster,
    folder: &'c Path,
    /// Number of replicas on each broker that may get new ones.
    loads: BTreeMap<u32, usize>,
    /// The files that the commands read.
    pub(crate) files: BTreeMap<PathBuf, String>,
}

/// The commands of a remedy.
#[derive(Default)]
pub(crate) struct Script {
    pub(crate) commands: Vec<String>,
    /// The new brokers of each partition, if it reassigns them.
    pub(super) assignment: Vec<Vec<u32>>,
}

/// A reassignment of more partitions is large.
const SMALL_MOVE: usize = 10;

impl Script {
    /// What an operator must know about the moment at which the commands run.
    pub(crate) fn cautions(
        &self,
        cluster: &Cluster,
        changes: &[Change],
    ) -> impl Iterator<Item = &'static str> {
        let raises = changes.iter().any(|it| matches!(it, Change::MinInsyncReplicas(_)));
        let removes =
            !self.assignment.is_empty() && changes.iter().any(|it| matches!(it, Change::Spread(_)));
        let all = [
            (
                self.assignment.len() > SMALL_MOVE,
                "So large a move can starve clients: add --throttle BYTES_PER_SECOND to --execute.",
            ),
            (
                removes && cluster.may_have_elr(),
                "If a broker fails during the move, run risk again before any further one: a removed replica can stay eligible to lead.",
            ),
            (
                raises && cluster.may_have_elr() && !self.commands.is_empty(),
                "Raise the minimum only while no follower is falling behind: if one leaves the ISR before its leader has the new value, records can be lost.",
            ),
        ];
        all.into_iter().filter_map(|(applies, words)| applies.then_some(words))
    }

    /// The brokers that get their first replicas.
    pub(crate) fn fills(&self, cluster: &Cluster) -> BTreeSet<u32> {
        self.assignment.iter().flatten().copied().filter(|id| cluster.empty.contains(id)).collect()
    }
}

impl<'c> Commands<'c> {
    pub(crate) fn new(cluster: &'c Cluster, folder: &'c Path) -> Self {
        Self { cluster, folder, loads: cluster.loads(), files: BTreeMap::new() }
    }

    /// The commands that apply a remedy without an [obstacle](super::Obstacle): new replicas first, since a setting may
    /// need them. Producers and upgrades have none, and neither has a remedy that must wait for a repair.
    pub(crate) fn of(&mut self, Remedy(changes): &Remedy, partitions: &[&Partition]) -> Script {
        let (mut replicas, mut settings, mut script) = (None, Vec::new(), Script::default());
        if self.cluster.is_imagined
            || self.cluster.is_hypothetical
            || changes.contains(&Change::Restore)
        {
            return script;
        }
        for &change in changes {
            match change {
                Change::Spread(_) => replicas = replicas.max(Some(0)),
                Change::AddReplica(count) => replicas = Some(count.into()),
                Change::EnableElr => script.commands.extend(self.enable_elr()),
                Change::Restore | Change::AcksAll | Change::Upgrade => {}
                _ => settings.push(change.name()),
            }
        }
        if let Some(count) = replicas {
            let mut loads = self.loads.clone();
            let place = |it: &&Partition| self.cluster.place(it, count, &mut loads);
            script.assignment = partitions.iter().map(place).collect();
            script.commands.extend(self.reassign(partitions, &script.assignment));
        }
        if !settings.is_empty() {
            script.commands.push(self.configure(&settings.join(","), &topics_of(partitions)));
        }
        script
    }

    fn configure(&mut self, settings: &str, topics: &[String]) -> String {
        let alter = format!("kafka-configs.sh {SERVER} --alter --add-config {settings} --topic");
        // A name has only letters, digits and `._-`.
        match topics {
            _ if topics.join(" ").len() > INLINE_MAX => {
                format!("xargs -I % {alter}=% < {}", self.file("topics", topics.join("\n")))
            }
            [topic] => format!("{alter}={topic}"),
            few => format!("printf '%s\\n' {} | xargs -I % {alter}=%", few.join(" ")),
        }
    }

    /// Kafka would take the cluster's `min.insync.replicas` from the controller's file, and ignore the brokers' from then on.
    fn enable_elr(&self) -> [String; 2] {
        let minimum = self.cluster.minimums.iter().flatten().next();
        let setting =
            Change::MinInsyncReplicas(*minimum.expect("or else there is an obstacle")).name();
        [
            format!(
                "kafka-configs.sh {SERVER} --alter --add-config {setting} --entity-type brokers --entity-default"
            ),
            format!("kafka-features.sh {SERVER} upgrade --feature {}", Change::EnableElr.name()),
        ]
    }

    /// Starts a reassignment, waits while it runs, and fails unless it is complete. `--verify` also removes a throttle.
    fn reassign(&mut self, partitions: &[&Partition], assignment: &[Vec<u32>]) -> [String; 3] {
        let entry = |(it, replicas): (&&Partition, _)| json!({"topic": it.topic, "partition": it.number, "replicas": replicas});
        let all: Vec<_> = partitions.iter().zip(assignment).map(entry).collect();
        let file = self.file("assignment", json!({"version": 1, "partitions": all}).to_string());
        let tool = |mode| {
            format!(
                "kafka-reassign-partitions.sh {SERVER} --{mode} --reassignment-json-file {file}"
            )
        };
        let verify = tool("verify");
        [
            tool("execute"),
            format!("while {verify} | grep 'in progress'; do sleep 5; done"),
            format!("{verify} | grep -c 'is complete' | grep -qx {}", all.len()),
        ]
    }

    /// The quoted path of a new file. Its name depends on its content, so an old command never reads a new plan.
    fn file(&mut self, kind: &str, content: String) -> String {
        let path =
            self.folder.join(format!("{kind}-{:08x}.txt", xxh3_64(content.as_bytes()) as u32));
        let quoted = shell_quoted(&path.to_string_lossy());
        self.files.insert(path, content + "\n");
        quoted
    }
}

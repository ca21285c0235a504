//! Compares the replicas of one partition.

use crate::align::{Committed, Outcome, align};
use crate::finding::{Finding, Kind};
use crate::folder::{Folder, METADATA_LOG, PartitionName};
use crate::metadata::Registry;
use crate::replica::Replica;
use crate::report::PartitionReport;
use crate::topics::{one_topic, topics};
use crate::{account, aside, compacted, holes, loss, starts};
use highwater_base::account::Account;
use highwater_base::sort;

/// Reads the replicas of a partition in these folders and compares them.
///
/// Everything below the highest saved high watermark is committed: logs must be equal there, and at least one must
/// reach that far. Above it, they may differ until the next truncation, but never within one epoch.
pub(super) fn check(
    folders: &[Folder],
    partition: &PartitionName,
    registry: Option<&Registry>,
    on_bytes: &(dyn Fn(u64) + Sync),
) -> (PartitionReport, Account) {
    let with_it = folders.iter().filter(|folder| folder.has(partition));
    let replicas = with_it.map(|folder| Replica::open(folder, partition, on_bytes)).collect();
    let is_current =
        |id: &str| registry.is_some_and(|registry| registry.is_current(&partition.topic, id));
    let is_removed = |id: &str| registry.is_some_and(|registry| registry.is_removed(id));
    let mut topics = topics(replicas, is_current);
    let (mut report, mut records) = (PartitionReport::default(), Account::default());
    report.findings.extend(one_topic(&topics, is_removed));
    for topic in &mut topics {
        let committed = topic.iter().filter_map(|replica| replica.report.committed()).max();
        let committed = committed.unwrap_or_default();
        for replica in &mut *topic {
            replica.begin(committed);
        }
        let id = topic.iter().find_map(|replica| replica.report.topic_id.clone());
        // Differences in a deleted topic do not matter.
        if id.as_deref().is_some_and(is_removed) {
            topic.iter_mut().for_each(Replica::finish);
            continue;
        }
        // The controller's log has the leaders and replicas of the current topic only.
        let current = registry.filter(|_| id.as_deref().is_none_or(is_current));
        for replica in &mut *topic {
            // A broker forgets an epoch in which it wrote nothing, when it starts again.
            let led = current.zip(replica.node).and_then(|(it, node)| it.last_led(partition, node));
            replica.latest_epoch = replica.latest_epoch.max(led);
        }
        let mut outcome = compare(topic, partition, committed, registry, &mut report);
        if let Some((finding, offsets)) = loss::given_up(topic) {
            outcome.findings.push(finding);
            outcome.replaced = outcome.replaced.max(offsets);
        }
        outcome.findings.extend(loss::check(topic, partition, committed, current));
        if partition.to_string() != METADATA_LOG {
            records.add(&account::count(topic, committed, &outcome));
        }
        for finding in &mut outcome.findings {
            if matches!(finding.kind, Kind::CommittedKept | Kind::NotHere) {
                aside::name_rescue(finding, folders, partition, id.as_deref());
            }
        }
        report.agreed += outcome.agreed;
        report.findings.append(&mut outcome.findings);
    }
    let replicas = topics.into_iter().flatten();
    report.replicas = replicas.map(|replica| replica.report).collect();
    (report, records)
}

/// Reads these logs to their ends, and compares them.
fn compare(
    replicas: &mut [Replica<'_>],
    partition: &PartitionName,
    committed: i64,
    registry: Option<&Registry>,
    report: &mut PartitionReport,
) -> Outcome {
    let is_metadata = partition.to_string() == METADATA_LOG;
    // Raft saves no high watermark, so a batch on a majority of the replicas counts as committed.
    let quorum = is_metadata.then(|| replicas.len() / 2 + 1);
    let committed = Committed { below: committed, quorum };
    let mut starts: Vec<_> = replicas.iter().map(|replica| replica.report.log_start).collect();
    sort::ascending(&mut starts);
    if let [_, second, ..] = starts[..] {
        report.compared.get_or_insert((second, committed.below));
    }
    let mut outcome = align(replicas, committed);
    replicas.iter_mut().for_each(Replica::finish);
    let mut policy = registry.map_or_default(|it| it.policy(&partition.topic));
    if replicas.iter().any(|replica| replica.report.cleaned.is_some()) {
        policy.is_compacted.get_or_insert(true);
    }
    let needs_records = outcome.is_like_compaction || starts::is_any_late(replicas, policy);
    if needs_records && !is_metadata && policy.is_compacted != Some(false) {
        outcome = compacted::compare(replicas, policy, committed).unwrap_or_else(|error| {
            let words = format!("{partition} cannot be read again: {error}");
            Outcome { findings: vec![Finding::new(Kind::Unreadable, words)], ..outcome }
        });
    }
    let is_told = |it: &Finding| it.kind.is_violation() || it.kind == Kind::Compacted;
    if !outcome.findings.iter().any(is_told) {
        outcome.findings.extend(holes::check(replicas, policy.is_compacted));
    }
    outcome.findings.extend(starts::check(replicas, policy));
    outcome
}

//! Finds lost committed records. A broker that lost the end of its log fetches the missing records from another
//! replica, if one has them.

use crate::finding::{Finding, Kind, offsets};
use crate::folder::{Folder, PartitionName};
use crate::metadata::Registry;
use crate::replica::Replica;
use crate::report::ReplicaReport;

/// Checks replicas whose logs were read to the end. All records below `committed` are committed.
pub(super) fn check(
    replicas: &[Replica<'_>],
    partition: &PartitionName,
    committed: i64,
    registry: Option<&Registry>,
) -> Option<Finding> {
    let assigned = registry.and_then(|registry| registry.replicas(partition));
    let is_current = |replica: &&Replica<'_>| match (assigned, replica.node) {
        (Some(assigned), Some(node)) => assigned.contains(&node),
        _ => true,
    };
    let with_log = replicas.iter().filter(|replica| replica.has_log);
    let (current, former): (Vec<_>, Vec<_>) = with_log.partition(is_current);
    let end = current.iter().map(|replica| replica.report.end).max().unwrap_or_default();
    if committed <= end {
        return last_leader_lacks(&current, committed, registry?.last_leader(partition)?);
    }
    let is_here = |node: &i32| current.iter().any(|replica| replica.node == Some(*node));
    let absent: Vec<_> =
        assigned.unwrap_or_default().iter().filter(|node| !is_here(node)).collect();
    // Without the controller's log, the number of replicas is unknown if there is only one folder.
    let are_all_here = if assigned.is_some() { absent.is_empty() } else { current.len() > 1 };
    let mut words = format!("{} were committed, and ", offsets(end, committed));
    words.push_str(&match (are_all_here, &absent[..]) {
        (true, _) => "no replica has them any more".to_owned(),
        (false, []) => "no folder here has them: add those of the other brokers".to_owned(),
        (false, absent) => {
            format!(
                "no folder here has them: add those of the brokers {absent:?}, which may have them"
            )
        }
    });
    if let Some(rescue) = former.iter().find(|replica| replica.report.end > end) {
        let ReplicaReport { broker, end, .. } = &rescue.report;
        words.push_str(&format!(
            "; {broker}, which is no longer a replica, has offsets up to {}: save its folder before it starts",
            end - 1
        ));
    }
    let kind = if are_all_here { Kind::CommittedKept } else { Kind::NotHere };
    Some(Finding::new(kind, words).at(end, []))
}

/// If no replica is in sync after a crash, the controller elects the last leader (since Kafka 4.0). If that broker lost
/// the end of its log, the other replicas truncate their logs to match.
fn last_leader_lacks(
    replicas: &[&Replica<'_>],
    committed: i64,
    last_leader: i32,
) -> Option<Finding> {
    let leader = replicas.iter().find(|replica| replica.node == Some(last_leader))?;
    let ReplicaReport { broker, end, high_watermark, .. } = &leader.report;
    let words = format!(
        "{broker} led last and lacks {}: if it is elected again, the others truncate their logs. Save their folders \
         before any broker starts",
        offsets(*end, committed)
    );
    let has_lost_some = high_watermark.is_some_and(|high_watermark| high_watermark > *end);
    has_lost_some.then(|| Finding::new(Kind::HighWatermark, words).at(*end, []))
}

/// Detects a new leader that lacks committed records of an earlier epoch. It has not written anything in its own epoch
/// yet, so the logs do not contradict each other. But other replicas will truncate their logs when they follow it.
/// Also returns the number of committed offsets that they give up.
pub(super) fn given_up(replicas: &[Replica<'_>]) -> Option<(Finding, i64)> {
    let latest = replicas.iter().filter_map(|replica| replica.latest_epoch).max()?;
    replicas.iter().map(|replica| &replica.report).find_map(|leader| {
        // Nobody follows a leader that has been replaced.
        let is_new = |(epoch, start): &&(i32, i64)| *epoch == latest && *start == leader.end;
        let (epoch, start) = *leader.epoch_file.last().filter(is_new)?;
        let has_more = |other: &&ReplicaReport| {
            other.committed().unwrap_or_default().min(other.end) > start
                && other.log_start <= start
                && other.epoch_at(start).is_some_and(|known| known < epoch)
        };
        let other = replicas.iter().map(|replica| &replica.report).find(has_more)?;
        let words = format!(
            "{} began epoch {epoch} at offset {start}, where {} has committed records of an earlier epoch: it \
             truncates them when it follows",
            leader.broker, other.broker
        );
        let offsets = other.committed()?.saturating_sub(start);
        Some((Finding::new(Kind::CommittedBatches, words).at(start, []), offsets))
    })
}

/// Finds partitions that brokers should have according to the controller's log, but that are in no folder.
pub(super) fn absent(
    folders: &[Folder],
    registry: &Registry,
    is_wanted: impl Fn(&PartitionName) -> bool,
) -> Option<Finding> {
    let nodes: Vec<_> = folders.iter().filter_map(|folder| folder.node).collect();
    let absent = registry.partitions().filter(|(name, replicas)| {
        is_wanted(name)
            && replicas.iter().any(|node| nodes.contains(node))
            && !folders.iter().any(|folder| folder.has(name))
    });
    let absent: Vec<_> = absent.map(|(name, _)| name).collect();
    let words = format!(
        "{} partitions are in no folder, such as {}, although the controller assigned them to these brokers: add the \
         other disks of the brokers (log.dirs)",
        absent.len(),
        absent.first()?
    );
    Some(Finding::new(Kind::NotHere, words))
}

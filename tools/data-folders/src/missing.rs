//! Finds replicas that are not in the folders. Any of them may know of committed records that the others lack: one in
//! sync may have acknowledged them alone, and one that fell out of sync may have led before.

use crate::finding::{Finding, Kind};
use crate::folder::{Folder, METADATA_LOG, PartitionName};
use crate::metadata::Registry;
use crate::report::{PartitionReport, ReplicaReport};
use highwater_base::account::first_few;
use highwater_base::sort;
use std::collections::BTreeMap;

/// For each partition with such, the brokers that the controller assigned to it, and whose logs are not here.
pub(super) type Missing = BTreeMap<PartitionName, Vec<i32>>;

/// The checks that need the controller's log.
pub(super) const WITHOUT_METADATA: &str =
    "not checked: elections and missing replicas, because no metadata log was read";

/// Reports that the controller's log was not copied, if the cluster has one. Clusters with `ZooKeeper` have none.
pub(super) fn metadata_log(folders: &[Folder]) -> Option<Finding> {
    let words = format!(
        "these folders belong to a KRaft cluster, but none has {METADATA_LOG}: add the metadata.log.dir of a controller"
    );
    folders.iter().any(|folder| folder.is_kraft).then(|| Finding::new(Kind::NotRead, words))
}

/// Finds the missing replicas of the wanted partitions.
pub(super) fn find(
    folders: &[Folder],
    registry: &Registry,
    partitions: &BTreeMap<PartitionName, PartitionReport>,
    is_wanted: impl Fn(&PartitionName) -> bool,
) -> Missing {
    let nodes: BTreeMap<_, _> = folders.iter().map(|it| (it.name(), it.node)).collect();
    let node_of = |replica: &ReplicaReport| nodes.get(&replica.broker).copied().flatten();
    let mut missing = Missing::new();
    for (name, assigned) in registry.partitions().filter(|(name, _)| is_wanted(name)) {
        let replicas = partitions.get(&name).into_iter().flat_map(|it| &it.replicas);
        let is_current = |id: &str| registry.is_current(&name.topic, id);
        // A broker that has only an earlier topic of this name has never fetched from this one.
        let (current, earlier): (Vec<_>, Vec<_>) =
            replicas.partition(|it| it.topic_id.as_deref().is_none_or(is_current));
        let has_committed = current.iter().any(|it| it.committed() > Some(0));
        let is_here = |node: i32| {
            let is_due = has_committed && registry.may_lead(&name, node);
            let is_wiped = |it: &ReplicaReport| {
                it.found.contains_key(&Kind::NoSegment)
                    || is_due && it.end == 0 && it.committed() <= Some(0)
            };
            current.iter().any(|it| node_of(it) == Some(node) && !is_wiped(it))
                || earlier.iter().any(|it| node_of(it) == Some(node) && !is_due)
        };
        let absent: Vec<_> = assigned.iter().copied().filter(|node| !is_here(*node)).collect();
        // A folder that does not name its broker may be that of any.
        if absent.len() > current.iter().filter(|it| node_of(it).is_none()).count() {
            missing.insert(name, absent);
        }
    }
    missing
}

/// One sentence about all missing replicas, if there are any.
pub(super) fn in_words(missing: &Missing) -> Option<String> {
    let mut brokers: Vec<_> = missing.values().flatten().copied().collect();
    sort::ascending(&mut brokers);
    brokers.dedup();
    let names: Vec<_> = missing.keys().map(ToString::to_string).collect();
    (!names.is_empty()).then(|| {
        format!(
            "missing: replicas of {} on the brokers {brokers:?}, which may know of more committed records. Add their \
             folders; if those are lost or wiped, so is any record that only they had",
            first_few(&names)
        )
    })
}

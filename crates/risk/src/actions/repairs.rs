//! The things to do before any change of a setting. None has a command.

use crate::analysis::{Failure, Failures};
use crate::cluster::{Cluster, brokers_in_words, list, some_of};
use std::collections::{BTreeMap, BTreeSet};

/// The most urgent first.
pub(super) fn repairs(cluster: &Cluster) -> Vec<String> {
    let (mut all, mut named) = (Vec::new(), BTreeSet::new());
    let mut offline: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for partition in &cluster.partitions {
        let mut awaited = partition.awaited();
        highwater_base::sort::ascending(&mut awaited);
        if !awaited.is_empty() {
            offline.entry((awaited.len(), awaited)).or_default().push(partition.name());
        }
    }
    for ((_, ids), names) in offline {
        // An earlier step ends this outage too.
        if ids.iter().any(|id| named.contains(id)) {
            continue;
        }
        let choice = ids.iter().map(u32::to_string).collect::<Vec<_>>().join(" or ");
        let names = some_of(&names);
        all.push(format!("Bring broker {choice} back: no other can lead {names} without a loss."));
        named.extend(ids.first().filter(|_| ids.len() == 1).copied());
    }
    let [down, behind, voters] = [
        &cluster.down - &named,
        &cluster.out_of_sync() - &named,
        &cluster.quorum.out - &cluster.down,
    ]
    .map(|ids| (!ids.is_empty()).then_some(ids));
    let advice = "check the process, the disk, and the links to the leaders";
    all.extend(down.map(|ids| format!("Bring {} back.", brokers_in_words(ids))));
    all.extend(
        behind.map(|ids| format!("Bring {} back in sync: {advice}.", brokers_in_words(ids))),
    );
    all.extend(voters.map(|ids| format!("Bring controller {} back.", list(ids))));
    all.extend(cluster.quorum.has_unnamed_laggard.then(|| {
        "Bring back the controller that is behind; kafka-metadata-quorum.sh describe --replication names it.".into()
    }));
    let loses = |failures| cluster.loses_quorum(failures) == Ok(true);
    let is_whole = cluster.quorum.out.is_empty() && cluster.stopping.is_empty();
    if is_whole && cluster.racks().len() > 2 && loses(Failures::NONE.with(Failure::RackPowerLoss)) {
        all.push(
            "Put controllers into three racks, so that the loss of one spares their quorum.".into(),
        );
    }
    all
}

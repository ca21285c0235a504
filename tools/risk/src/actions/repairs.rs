//! The steps that bring nodes back. None has a command.

use crate::actions::Action;
use crate::analysis::{Failure, Failures};
use crate::cluster::{Cluster, Partition, brokers_in_words, list, some_of};
use std::collections::{BTreeMap, BTreeSet};

/// The most urgent first.
pub(super) fn repairs(cluster: &Cluster) -> Vec<Action> {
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
        all.push((
            format!("Bring broker {choice} back: no other can lead {names} without a loss."),
            true,
        ));
        named.extend(ids.first().filter(|_| ids.len() == 1).copied());
    }
    let [down, behind, voters] = [
        &cluster.down - &named,
        &cluster.out_of_sync() - &named,
        &cluster.quorum.out - &cluster.down,
    ]
    .map(|ids| (!ids.is_empty()).then_some(ids));
    let lacks = |ids: &BTreeSet<u32>, is_meant: &dyn Fn(&Partition) -> bool| {
        let mut meant = cluster.partitions.iter().filter(|it| is_meant(it));
        meant.any(|it| it.ids(it.situation.missing()).iter().any(|id| ids.contains(id)))
    };
    let is_out = |it: &Partition| !it.situation.serves_consumers(it.situation.members());
    all.extend(down.map(|ids| {
        (format!("Bring {} back.", brokers_in_words(ids.clone())), lacks(&ids, &is_out))
    }));
    all.extend(behind.map(|ids| {
        let mut words = format!(
            "Bring {} back in sync: check the process, the disk, and the links to the leaders.",
            brokers_in_words(ids.clone())
        );
        if lacks(&ids, &|it| it.is_throttled) {
            words +=
                " A throttle may hold it back: see the topic's replication.throttled.replicas.";
        }
        (words, lacks(&ids, &is_out))
    }));
    let added = cluster.partitions.iter().flat_map(|it| it.ids(it.situation.observed.adding));
    let dead: BTreeSet<_> = added.filter(|id| cluster.down.contains(id)).collect();
    if !dead.is_empty() {
        let unsafe_ones = cluster.partitions.iter().filter(|it| it.is_unsafe_to_cancel());
        let names: Vec<_> = unsafe_ones.map(Partition::name).collect();
        let advice = if names.is_empty() || !cluster.may_have_elr() {
            ": if that lasts, cancel it with kafka-reassign-partitions.sh --cancel".into()
        } else {
            format!(
                ". Do not cancel it for {} before the old replicas are back in sync: a new one would delete its log, \
                 and stay eligible to lead",
                some_of(&names)
            )
        };
        let dead = brokers_in_words(dead);
        all.push((format!("The move to {dead} cannot end during the outage{advice}."), false));
    }
    let loses = |failures| cluster.loses_quorum(failures) == Ok(true);
    all.extend(
        voters.map(|ids| (format!("Bring controller {} back.", list(ids)), loses(Failures::NONE))),
    );
    all.extend(cluster.quorum.has_unnamed_laggard.then(|| {
        ("Bring back the controller that is behind; kafka-metadata-quorum.sh describe --replication names it.".into(), false)
    }));
    let is_whole = cluster.quorum.out.is_empty() && cluster.stopping.is_empty();
    if is_whole && cluster.racks().len() > 2 && loses(Failures::NONE.with(Failure::RackPowerLoss)) {
        all.push((
            "Put controllers into three racks, so that the loss of one spares their quorum.".into(),
            false,
        ));
    }
    highwater_base::sort::by_key(&mut all, |&(_, is_urgent)| !is_urgent);
    all.into_iter().map(|(words, is_urgent)| Action::without_commands(words, is_urgent)).collect()
}

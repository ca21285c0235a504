//! Where new replicas can go.

use crate::analysis::{Change, Remedy, Situation, SpareCapacity};
use crate::cluster::{Cluster, Partition};
use highwater_base::sort;
use highwater_kafka::apache::Replicas;
use std::collections::{BTreeMap, BTreeSet};

impl Cluster {
    /// For each known rack, the number of its brokers that may get new replicas.
    pub(super) fn targets_by_rack(&self) -> Vec<usize> {
        let mut racks = BTreeMap::new();
        for rack in self.targets.iter().filter_map(|id| self.brokers[id].as_ref()) {
            *racks.entry(rack).or_default() += 1;
        }
        racks.into_values().collect()
    }

    pub(super) fn spare(&self, replicas: &[u32], racks: &[usize]) -> SpareCapacity {
        if self.is_imagined {
            return SpareCapacity { brokers: 2, racks: usize::MAX, per_rack: 1 };
        }
        let unused = self.targets.iter().filter(|id| !replicas.contains(id));
        let fits =
            |&most: &usize| racks.iter().map(|&it| it.min(most)).sum::<usize>() >= replicas.len();
        let per_rack = (1..replicas.len()).find(fits).unwrap_or(replicas.len()) as u8;
        SpareCapacity { brokers: unused.take(2).count(), racks: racks.len(), per_rack }
    }

    /// The racks that have several of these brokers, as positions in their list.
    pub(super) fn shared_racks(&self, brokers: &[u32]) -> Vec<Replicas> {
        let racks = brokers.iter().map(|id| self.brokers[id].as_ref());
        let members = |rack| {
            racks.clone().zip(0..).filter(|(it, _)| *it == Some(rack)).map(|(_, at)| at).collect()
        };
        let all: BTreeSet<Replicas> = racks.clone().flatten().map(members).collect();
        all.into_iter().filter(|rack| rack.len() > 1).collect()
    }

    /// A partition after a remedy, with the racks that its replicas get among these brokers.
    pub(crate) fn changed<'b>(
        &self,
        partition: &Partition,
        remedy: &Remedy,
        brokers: impl Iterator<Item = &'b u32>,
    ) -> Situation {
        let mut changed = remedy.applied_to(&partition.situation);
        if !self.is_imagined
            && remedy.0.iter().any(|it| matches!(it, Change::AddReplica(_) | Change::Spread(_)))
        {
            let count = changed.settings.replication_factor.into();
            changed.racks = self.shared_racks(&self.place(
                partition,
                count,
                &mut brokers.map(|&id| (id, 0)).collect(),
            ));
        }
        changed
    }

    /// The number of replicas on each broker that may get new ones.
    pub(crate) fn loads(&self) -> BTreeMap<u32, usize> {
        let mut loads: BTreeMap<_, _> = self.targets.iter().map(|&id| (id, 0)).collect();
        for &id in self.partitions.iter().flat_map(|it| &it.brokers) {
            loads.entry(id).and_modify(|load| *load += 1);
        }
        loads
    }

    /// At least `count` brokers for a partition, in as many racks as possible. The leader stays, because a change of it
    /// can lose records with `acks=1`. So does any replica whose rack is not known.
    pub(crate) fn place(
        &self,
        partition: &Partition,
        count: usize,
        loads: &mut BTreeMap<u32, usize>,
    ) -> Vec<u32> {
        let (old, rack_of) = (&partition.brokers, |id: &u32| self.brokers[id].as_ref());
        let mut new = partition.ids(partition.situation.observed.leader.into_iter().collect());
        while new.len() < count.max(old.len()) {
            let cost = |id: &u32| {
                let is_neighbour = |it: &&u32| rack_of(id).is_some() && rack_of(it) == rack_of(id);
                let is_new = !old.contains(id);
                // An unknown rack may be any of the others.
                let may_crowd = is_new && rack_of(id).is_none();
                let neighbours = new.iter().filter(is_neighbour).count();
                (may_crowd, neighbours, is_new.then(|| (self.empty.contains(id), loads[id])))
            };
            let free = old.iter().chain(loads.keys()).copied().filter(|id| !new.contains(id));
            let Some(best) = free.min_by_key(cost) else { break };
            loads.entry(best).and_modify(|load| *load += usize::from(!old.contains(&best)));
            new.push(best);
        }
        sort::by_key(&mut new, |id| old.iter().position(|it| it == id).unwrap_or(old.len()));
        new
    }
}

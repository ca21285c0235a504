//! The partitions in groups that behave alike, and the answers to the operator's questions.

use crate::analysis::{Analysis, Failures, Remedies, Situation};
use crate::cluster::{Cluster, Partition};
use highwater_base::parallel;
use highwater_base::sort;
use highwater_kafka::apache::{Replicas, Settings};
use std::collections::{BTreeMap, BTreeSet};

pub(crate) struct Report<'c> {
    pub(crate) cluster: &'c Cluster,
    /// The worst first.
    pub(crate) groups: Vec<Group<'c>>,
    pub(crate) requirements: Vec<Requirement>,
}

/// Partitions with the same settings, the same smallest sets of failures and the same remedies.
pub(crate) struct Group<'c> {
    pub(crate) partitions: Vec<&'c Partition>,
    /// Its runs are those of the first partition.
    pub(crate) analysis: Analysis,
}

/// Failures that all partitions must survive.
#[derive(Clone, Copy)]
pub(crate) struct Requirement {
    pub(crate) failures: Failures,
    /// Whether writes must continue; otherwise no record may be lost.
    pub(crate) is_for_writes: bool,
    /// Whether it concerns only the partitions that lose an ISR member by the operator's stop.
    pub(crate) is_of_stop: bool,
}

/// The default number of failures to explore. The states grow about tenfold with each replica.
const fn usual_bound(settings: Settings) -> u8 {
    match settings.replication_factor {
        0..=4 => 4,
        5 | 6 => 3,
        _ => 2,
    }
}

impl<'c> Report<'c> {
    /// Analyses each distinct situation once, up to `bound` failures and as many as the requirements have.
    pub(crate) fn new(
        cluster: &'c Cluster,
        bound: Option<u8>,
        requirements: Vec<Requirement>,
    ) -> Result<Self, String> {
        let required = requirements.iter().map(|it| it.failures.len()).max().unwrap_or_default();
        let mut alike: BTreeMap<(&Situation, bool), Vec<&Partition>> = BTreeMap::new();
        for partition in &cluster.partitions {
            alike.entry((&partition.situation, partition.has_racks)).or_default().push(partition);
        }
        let mut alike: Vec<_> = alike.into_values().collect();
        sort::by_key(&mut alike, |partitions| place(partitions[0]));
        let remedies = Remedies::default();
        let analysed = parallel::map(alike.len(), |number| {
            let partitions: Vec<&'c Partition> = alike[number].clone();
            let situation = &partitions[0].situation;
            let bound = bound.unwrap_or(usual_bound(situation.settings)).max(required);
            let analysis = Analysis::of(situation, bound, &remedies).ok_or_else(|| {
                let name = partitions[0].name();
                format!(
                    "the model cannot reach the described state of {name}; describe the topic again"
                )
            })?;
            Ok::<_, String>(Group { partitions, analysis })
        });

        let mut merged = BTreeMap::new();
        for group in analysed {
            let group = group?;
            let partitions = group.partitions.clone();
            let behaviour = group.behaviour();
            let first =
                merged.entry(behaviour).or_insert(Group { partitions: Vec::new(), ..group });
            first.partitions.extend(partitions);
        }
        let mut groups: Vec<_> = merged.into_values().collect();
        for group in &mut groups {
            sort::by_key(&mut group.partitions, |it| place(it));
        }
        sort::by_key(&mut groups, |group| (group.severity(), place(group.example())));
        Ok(Self { cluster, groups, requirements })
    }

    /// The partitions that fail a requirement, the worst first.
    pub(crate) fn failing(&self, requirement: Requirement) -> Vec<&'c Partition> {
        let is_harmed_by =
            if requirement.is_for_writes { Analysis::stops_by } else { Analysis::loses_by };
        let fails = |group: &&Group<'c>| is_harmed_by(&group.analysis, requirement.failures);
        let partitions = self.groups.iter().filter(fails).flat_map(|group| &group.partitions);
        partitions.copied().filter(|it| !requirement.is_of_stop || it.loses_member()).collect()
    }

    /// The partitions that refuse writes already, and wait for a broker that the operator is about to stop.
    pub(crate) fn waiting(&self) -> Vec<&'c Partition> {
        let writes_now = Requirement { is_of_stop: false, ..Requirement::OF_STOP[1] };
        let mut waiting = self.failing(writes_now);
        waiting.retain(|it| !it.loses_member() && !it.situation.stopping.is_empty());
        waiting
    }

    /// Whether all requirements hold, those of `--stop` included.
    pub(crate) fn is_met(&self) -> bool {
        let mut all = self.requirements.iter().chain(&Requirement::OF_STOP);
        !self.cluster.stops_quorum && all.all(|&requirement| self.failing(requirement).is_empty())
    }
}

impl Requirement {
    /// Stopping brokers is safe if it neither loses a record nor stops writes, without any further failure.
    pub(crate) const OF_STOP: [Self; 2] = [
        Self { failures: Failures::NONE, is_for_writes: false, is_of_stop: true },
        Self { failures: Failures::NONE, is_for_writes: true, is_of_stop: true },
    ];
}

fn place(partition: &Partition) -> (&str, u32) {
    (&partition.topic, partition.number)
}

impl<'c> Group<'c> {
    /// The partition whose brokers the runs name.
    pub(crate) fn example(&self) -> &'c Partition {
        self.partitions[0]
    }

    pub(crate) fn topics(&self) -> BTreeSet<&str> {
        self.partitions.iter().map(|partition| partition.topic.as_str()).collect()
    }

    /// The ids of these replicas of the example.
    pub(crate) fn ids(&self, replicas: Replicas) -> Vec<u32> {
        replicas.iter().map(|at| self.example().brokers[usize::from(at)]).collect()
    }

    fn behaviour(&self) -> impl Ord + use<> {
        let Analysis { losses, outages, .. } = &self.analysis;
        let losses: Vec<_> =
            losses.iter().map(|it| (it.way.failures, it.remedies.clone())).collect();
        let outages: Vec<_> = outages.iter().map(|way| way.failures).collect();
        let Partition { situation, has_racks, .. } = self.example();
        let observed = situation.observed;
        (
            situation.settings,
            observed.leader.map(|_| observed.isr.len()),
            (*has_racks, self.example().loses_member()),
            losses,
            outages,
        )
    }

    /// Lower is worse: affected by the stop, present harm, then the number of failures that are survived, then the smallest losses.
    fn severity(&self) -> impl Ord + use<> {
        let analysis = &self.analysis;
        let losses: Vec<_> = analysis.losses.iter().map(|loss| loss.way.failures).collect();
        let loss = losses.first().copied();
        let outage = analysis.outages.first().map(|way| way.failures);
        let is_harmed = [loss, outage].contains(&Some(Failures::NONE));
        (
            !self.example().loses_member(),
            !is_harmed,
            analysis.survives(),
            loss.is_none(),
            losses,
            outage,
        )
    }
}

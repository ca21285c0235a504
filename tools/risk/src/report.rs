//! The partitions in groups that behave alike.

use crate::analysis::{
    Analysis, CutSet, Failures, Harm, Remedy, SUMMARIZED, Situation, names_within,
};
use crate::cluster::{Cluster, Partition};
use crate::progress::Progress;
use highwater_base::{parallel, sort};
use highwater_kafka::apache::{Acks, Replicas, Settings};
use std::collections::{BTreeMap, BTreeSet};

pub(crate) struct Report<'c> {
    pub(crate) cluster: &'c Cluster,
    /// The worst first.
    pub(crate) groups: Vec<Group<'c>>,
    /// Three replicas in three racks with `min.insync.replicas=2` and `acks=all`, in this cluster.
    pub(crate) usual: Analysis,
    /// The most failures in a requirement.
    required: u8,
}

/// Partitions with the same settings and the same smallest sets of failures.
pub(crate) struct Group<'c> {
    pub(crate) partitions: Vec<&'c Partition>,
    /// Its runs are those of the first partition.
    pub(crate) analysis: Analysis,
    /// Whether it is at least as safe as [`Report::usual`].
    pub(crate) is_usual: bool,
    /// By harm, and for each of its cut sets: the remedies for the first partition. Only shown groups have them.
    remedies: [Vec<Vec<Remedy>>; 2],
}

/// A partition, and the known losses that can hit it.
pub(crate) struct Exposed<'c> {
    pub(crate) partition: &'c Partition,
    pub(crate) losses: BTreeSet<&'static str>,
}

/// The default number of failures to explore. The states grow about tenfold with each replica.
const fn usual_bound(settings: Settings) -> u8 {
    match settings.replication_factor {
        0..=4 => 4,
        5 | 6 => 3,
        _ => 2,
    }
}

/// The number of distinct situations with four or more replicas. Each takes a few tenths of a second in full.
pub(crate) fn effort<'c>(partitions: impl Iterator<Item = &'c Partition>) -> usize {
    let large = partitions.filter(|it| it.replicas() > 3);
    large.map(|it| (&it.situation, it.spare)).collect::<BTreeSet<_>>().len()
}

impl<'c> Report<'c> {
    /// Analyses each distinct situation once, up to `bound` failures, and at least up to `required`.
    pub(crate) fn new(
        cluster: &'c Cluster,
        bound: Option<u8>,
        required: u8,
        progress: &Progress,
    ) -> Result<Self, String> {
        let usual = Settings { min_insync_replicas: 2, acks: Acks::All, ..cluster.settings };
        let usual = Analysis::of(&Situation::healthy(usual), SUMMARIZED, &cluster.accepted)
            .expect("it is the initial state");
        let mut report = Self { cluster, groups: Vec::new(), usual, required };
        report.groups = report.grouped(cluster.partitions.iter().collect(), bound, progress)?;
        Ok(report)
    }

    /// The number of first groups that this [effort] suffices for.
    pub(crate) fn affordable(&self, most: usize) -> usize {
        let rests = self.groups.iter().scan(most, |rest, group| {
            rest.checked_sub(effort(group.partitions.iter().copied())).inspect(|&it| *rest = it)
        });
        rests.count()
    }

    /// Analyses the first groups again with the usual bounds, which may split them. Returns their new number.
    pub(crate) fn deepen(&mut self, count: usize, progress: &Progress) -> Result<usize, String> {
        let partitions = self.groups.drain(..count).flat_map(|group| group.partitions).collect();
        let deeper = self.grouped(partitions, None, progress)?;
        let count = deeper.len();
        self.groups.splice(..0, deeper);
        Ok(count)
    }

    fn grouped(
        &self,
        partitions: Vec<&'c Partition>,
        bound: Option<u8>,
        progress: &Progress,
    ) -> Result<Vec<Group<'c>>, String> {
        let mut alike: BTreeMap<_, Vec<&Partition>> = BTreeMap::new();
        for partition in partitions {
            alike
                .entry((&partition.situation, partition.has_racks, partition.spare))
                .or_default()
                .push(partition);
        }
        let mut alike: Vec<_> = alike.into_values().collect();
        sort::by_key(&mut alike, |partitions| place(partitions[0]));
        progress.expect(alike.len());
        let analysed = parallel::map(alike.len(), |number| {
            let partitions: Vec<&'c Partition> = alike[number].clone();
            let situation = &partitions[0].situation;
            let bound = bound.unwrap_or(usual_bound(situation.settings)).max(self.required);
            let analysis = Analysis::of(situation, bound, &self.cluster.accepted).ok_or_else(|| {
                let name = partitions[0].name();
                format!(
                    "the model cannot reach the described state of {name}; describe the topic again"
                )
            })?;
            progress.advance();
            // Without eligible leader replicas, two failures also harm the usual setup. But it has two copies until then.
            let is_usual = !situation.settings.unclean_elections
                && situation.settings.min_isr() > 1
                && analysis.is_as_safe_as(&self.usual);
            Ok::<_, String>(Group { partitions, analysis, is_usual, remedies: Default::default() })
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
        Ok(groups)
    }

    /// Finds the remedies of the first groups.
    pub(crate) fn find_remedies(&mut self, count: usize, progress: &Progress) {
        progress.expect(count);
        let found = parallel::map(count, |number| {
            let group = &self.groups[number];
            let Partition { situation, spare, .. } = group.example();
            let remedies = [Harm::Loss, Harm::Outage].map(|harm| {
                let cut_sets = group.analysis.cut_sets(harm).iter();
                cut_sets.map(|cut_set| Remedy::smallest(situation, *spare, harm, cut_set)).collect()
            });
            progress.advance();
            remedies
        });
        self.groups.iter_mut().zip(found).for_each(|(group, found)| group.remedies = found);
    }

    /// The partitions that these failures can harm in the model, the worst first.
    pub(crate) fn harmed(
        &self,
        harm: Harm,
        failures: Failures,
    ) -> impl Iterator<Item = &'c Partition> {
        let groups = self.groups.iter().filter(move |group| group.analysis.suffers(harm, failures));
        groups.flat_map(|group| &group.partitions).copied()
    }

    /// The partitions that these failures can harm only by known losses, each with their names.
    pub(crate) fn exposed(&self, failures: Failures) -> impl Iterator<Item = Exposed<'c>> {
        self.groups.iter().flat_map(move |group| {
            let losses = group.analysis.known_losses(failures);
            let partitions = if losses.is_empty() { &[][..] } else { &group.partitions };
            partitions.iter().map(move |&partition| Exposed { partition, losses: losses.clone() })
        })
    }

    /// The partitions that are worse off than usual.
    pub(crate) fn unusual(&self) -> impl Iterator<Item = &'c Partition> {
        self.groups
            .iter()
            .filter(|group| !group.is_usual)
            .flat_map(|group| &group.partitions)
            .copied()
    }
}

fn place(partition: &Partition) -> (&str, u32) {
    (&partition.topic, partition.number)
}

impl<'c> Group<'c> {
    /// The partition whose brokers the runs name.
    pub(crate) fn example(&self) -> &'c Partition {
        self.partitions[0]
    }

    /// The ids of these replicas of the example.
    pub(crate) fn ids(&self, replicas: Replicas) -> Vec<u32> {
        self.example().ids(replicas)
    }

    /// The cut sets of a harm with their remedies; none unless the group is shown.
    pub(crate) fn remedied(&self, harm: Harm) -> impl Iterator<Item = (&CutSet, &[Remedy])> {
        self.analysis
            .cut_sets(harm)
            .iter()
            .zip(self.remedies[harm as usize].iter().map(Vec::as_slice))
    }

    /// The known losses that these failures suffice for in some partition, despite a remedy.
    pub(crate) fn left_by(
        &self,
        remedy: &Remedy,
        failures: Failures,
        cluster: &Cluster,
    ) -> BTreeSet<&'static str> {
        let of_partition = |it: &&Partition| remedy.exposures(&it.situation, &cluster.accepted);
        names_within(self.partitions.iter().flat_map(of_partition), failures)
    }

    fn behaviour(&self) -> impl Ord + use<> {
        let sets = |harm| {
            self.analysis.cut_sets(harm).iter().map(|cut_set| cut_set.failures).collect::<Vec<_>>()
        };
        let Partition { situation, has_racks, spare, .. } = self.example();
        let Situation { settings, for_writes, observed, stopping, .. } = *situation;
        // A remedy can depend on the racks, even where the failures do not.
        let shape =
            |set: Replicas| [set, set.and(observed.isr), set.and(stopping)].map(Replicas::len);
        let mut racks: Vec<_> = situation.racks.iter().copied().map(shape).collect();
        sort::ascending(&mut racks);
        (
            (settings, for_writes, observed.leader.is_some(), shape(settings.replicas()), racks),
            (*has_racks, *spare, self.example().loses_member()),
            [Harm::Loss, Harm::Outage].map(sets),
            self.analysis.exposures.clone(),
        )
    }

    /// Lower is worse: unusual, affected by the stop, harmed now, survives few failures, has small losses.
    fn severity(&self) -> impl Ord + use<> {
        let analysis = &self.analysis;
        let losses: Vec<_> = analysis.losses.iter().map(|loss| loss.failures).collect();
        let loss = losses.first().copied();
        let outage = analysis.outages.first().map(|cut_set| cut_set.failures);
        let is_harmed = [loss, outage].contains(&Some(Failures::NONE));
        (
            self.is_usual,
            !self.example().loses_member(),
            !is_harmed,
            analysis.survives_in_model(),
            loss.is_none(),
            losses,
            outage,
        )
    }
}

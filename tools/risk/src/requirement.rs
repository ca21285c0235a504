//! The answers to `--stop`, `--require` and `--require-writes`.

use crate::actions::Obstacle;
use crate::analysis::{Change, Failures, Harm, Remedy, Situation, USUAL_REPLICAS};
use crate::cluster::{Cluster, Partition};
use crate::report::{Exposed, Report};
use highwater_base::parallel;
use highwater_kafka::apache::{Acks, REPLICAS_MAX};
use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

/// Failures that must not do a harm to any partition.
#[derive(Clone, Copy)]
pub(crate) struct Requirement {
    pub(crate) failures: Failures,
    pub(crate) harm: Harm,
}

/// The operator's requirements, and which of them each situation meets in the model.
#[derive(Default)]
pub(crate) struct Requirements {
    pub(crate) all: Vec<Requirement>,
    known: Mutex<BTreeMap<(usize, Situation), bool>>,
}

impl Cluster {
    /// The obstacle to a remedy after which a partition would fare worse with some requirement.
    pub(crate) fn conflict(&self, partition: &Partition, remedy: &Remedy) -> Option<Obstacle> {
        let mut known = self.requirements.known.lock().unwrap_or_else(PoisonError::into_inner);
        let conflict = |(number, &Requirement { failures, harm })| {
            let mut is_met = |situation| {
                *known.entry((number, situation)).or_insert_with_key(|(_, it)| {
                    Remedy::default()
                        .leaves(it, harm, failures)
                        .is_some_and(|cut_sets| cut_sets.is_empty())
                })
            };
            let mut remedy = remedy.clone();
            // Other steps make these changes, and only then does a higher minimum show its price.
            if harm == Harm::Outage
                && remedy.0.iter().any(|it| matches!(it, Change::MinInsyncReplicas(_)))
            {
                remedy.0.extend([Change::AcksAll, Change::CleanElections]);
            }
            if !is_met(partition.situation.clone()) {
                return None;
            }
            let after = self.changed(partition, &remedy, self.targets.iter());
            let is_exposed = |it| self.known_needs(it, harm).any(|it| it.is_within(failures));
            let exposes = is_exposed(&after) && !is_exposed(&partition.situation);
            if is_met(after.clone()) {
                exposes.then_some(Obstacle::AllowsKnownLoss)
            } else {
                Some(Obstacle::BreaksRequirement)
            }
        };
        self.requirements.all.iter().enumerate().filter_map(conflict).min()
    }

    /// The sets of failures by which known losses do this harm.
    fn known_needs(
        &self,
        situation: &Situation,
        harm: Harm,
    ) -> impl Iterator<Item = Failures> + use<> {
        let exposures =
            (harm == Harm::Loss).then(|| Remedy::default().exposures(situation, &self.accepted));
        exposures.into_iter().flatten().map(|it| it.failures)
    }
}

pub(crate) struct Answer<'c> {
    pub(crate) requirement: Requirement,
    /// The worst first.
    pub(crate) failing: Vec<&'c Partition>,
    /// The other partitions that known losses can hit. They leave the answer undecided.
    pub(crate) exposed: Vec<Exposed<'c>>,
    pub(crate) loses_quorum: bool,
    /// The partitions that go on taking writes with `acks=1`, while their consumers get none of them.
    pub(crate) stalled: Vec<&'c Partition>,
    /// The reason why only a failure would be certain.
    pub(crate) unknown: Option<&'static str>,
    /// If no setting meets the requirement: the nearest one that can be met.
    pub(crate) nearest: Option<Failures>,
}

pub(crate) struct Answers<'c> {
    /// A stop is safe if it neither loses a record nor stops writes, without any further failure.
    pub(crate) stop: Option<[Answer<'c>; 2]>,
    /// The partitions that refuse writes already, and wait for a broker that the operator is about to stop.
    pub(crate) waiting: Vec<&'c Partition>,
    pub(crate) requirements: Vec<Answer<'c>>,
}

impl<'c> Answer<'c> {
    fn new(report: &Report<'c>, requirement: Requirement) -> Self {
        let (cluster, Requirement { failures, harm }) = (report.cluster, requirement);
        let quorum = if harm == Harm::Outage { cluster.loses_quorum(failures) } else { Ok(false) };
        Self {
            requirement,
            failing: report.harmed(harm, failures).collect(),
            exposed: if harm == Harm::Loss {
                report.exposed(failures).collect()
            } else {
                Vec::new()
            },
            loses_quorum: quorum == Ok(true),
            stalled: if harm == Harm::Outage { stalled(report, failures) } else { Vec::new() },
            unknown: cluster.unknown.or(quorum.err()),
            nearest: None,
        }
    }
}

fn stalled<'c>(report: &Report<'c>, failures: Failures) -> Vec<&'c Partition> {
    let stalls = report.groups.iter().filter(|group| {
        let situation = &group.example().situation;
        // Consumers get new records exactly while writes with `acks=all` would succeed.
        let refusals = || Remedy(vec![Change::AcksAll]).leaves(situation, Harm::Outage, failures);
        situation.for_writes.acks == Acks::Leader
            && situation.holds_high_watermark()
            && !group.analysis.suffers(Harm::Outage, failures)
            && refusals().is_none_or(|cut_sets| !cut_sets.is_empty())
    });
    stalls.flat_map(|group| &group.partitions).copied().collect()
}

/// Whether all these requirements are met; `None` if that is unknown.
pub(crate) fn are_met<'a>(
    answers: impl IntoIterator<Item = &'a Answer<'a>> + Clone,
) -> Option<bool> {
    let fails = answers.clone().into_iter().any(|it| it.loses_quorum || !it.failing.is_empty());
    let is_certain = |it: &Answer<'_>| it.unknown.is_none() && it.exposed.is_empty();
    (fails || answers.into_iter().all(is_certain)).then_some(!fails)
}

impl<'c> Answers<'c> {
    pub(crate) fn new(report: &Report<'c>, requirements: &[Requirement]) -> Self {
        let of_stop = |harm| {
            let mut answer = Answer::new(report, Requirement { failures: Failures::NONE, harm });
            answer.failing.retain(|it| it.loses_member());
            answer.exposed.retain(|it| it.partition.loses_member());
            answer.stalled.retain(|it| it.loses_member());
            answer
        };
        let waits = |it: &&Partition| !it.loses_member() && !it.situation.stopping.is_empty();
        let answer =
            |&it: &Requirement| Answer { nearest: nearest(report, it), ..Answer::new(report, it) };
        Self {
            stop: (!report.cluster.stopping.is_empty())
                .then(|| [Harm::Loss, Harm::Outage].map(of_stop)),
            waiting: report.harmed(Harm::Outage, Failures::NONE).filter(waits).collect(),
            requirements: requirements.iter().map(answer).collect(),
        }
    }

    pub(crate) fn are_met(&self) -> Option<bool> {
        are_met(self.stop.iter().flatten().chain(&self.requirements))
    }
}

fn nearest(report: &Report<'_>, Requirement { failures, harm }: Requirement) -> Option<Failures> {
    let failing: Vec<_> =
        report.groups.iter().filter(|it| it.analysis.suffers(harm, failures)).collect();
    let left = parallel::map(failing.len(), |number| {
        let (cluster, partition) = (report.cluster, failing[number].example());
        // Writes need two replicas beyond those that fail, of which a rack has up to two; records need one.
        let failed: u8 = failures.iter().map(|it| 1 + u8::from(it.is_of_rack())).sum();
        let needed = failed + if harm == Harm::Outage { 2 } else { 1 };
        let brokers = if cluster.is_imagined { usize::MAX } else { cluster.brokers.len() };
        let count = (brokers.min(needed.into()) as u8)
            .max(partition.replicas())
            .clamp(USUAL_REPLICAS, REPLICAS_MAX);
        let remedy =
            Remedy::strongest(&partition.situation, (partition.spare, count), harm, failures);
        let changed = cluster.changed(partition, &remedy, cluster.brokers.keys());
        let cut_sets = Remedy::default().leaves(&changed, harm, failures).into_iter().flatten();
        cut_sets
            .map(|it| it.failures)
            .chain(cluster.known_needs(&changed, harm))
            .collect::<Vec<_>>()
    });
    let can_be_met = |&set: &Failures| !left.iter().flatten().any(|it| it.is_within(set));
    // A lost quorum is no matter of settings, and the verdict names it.
    let keeps_quorum =
        |&set: &Failures| harm == Harm::Loss || report.cluster.loses_quorum(set) != Ok(true);
    let mut milder = failures.milder().filter(keeps_quorum);
    (!can_be_met(&failures)).then(|| milder.find(can_be_met).unwrap_or_default())
}

//! Why a remedy gets no command: it would do harm now, or the input does not show that it is safe.

use crate::analysis::{Change, Remedy, Situation};
use crate::cluster::{Cluster, Partition};
use std::collections::BTreeMap;

/// In order of importance.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum Obstacle {
    StopsWrites,
    StopsConsumers,
    /// A change of `min.insync.replicas` clears the eligible leader replicas, and the last known leader with them.
    ClearsEligible,
    /// A move could make a removed replica that is still eligible a replica again, without its log.
    RemovedEligible,
    UnknownMinimum,
    DifferingMinimums,
    MinimumOfBrokers,
    Moving,
    OutOfSync,
    TooFewBrokers,
    /// From Kafka 3.7, a new replica raises the effective `min.insync.replicas` before it has caught up.
    MinimumAboveReplicas,
    UnknownFeatures,
    UnknownBrokers,
    DifferingBrokers,
    BreaksRequirement,
    /// A requirement that is met would be undecided, because of a known loss.
    AllowsKnownLoss,
}

impl Obstacle {
    /// A few words, for a remedy's line.
    pub(crate) const fn mark(self) -> &'static str {
        match self {
            Self::StopsWrites => "STOPS WRITES NOW",
            Self::StopsConsumers => "STOPS CONSUMERS NOW",
            Self::UnknownMinimum | Self::DifferingMinimums => "look up the present value first",
            Self::MinimumOfBrokers => "first set the topic's min.insync.replicas",
            Self::BreaksRequirement => "BREAKS A REQUIREMENT",
            Self::AllowsKnownLoss => "leaves a requirement undecided",
            Self::Moving => "after the running reassignment",
            Self::OutOfSync | Self::ClearsEligible => "once all replicas are in sync",
            Self::RemovedEligible => "once no removed replica is eligible",
            Self::TooFewBrokers => "needs more brokers",
            Self::MinimumAboveReplicas => "may stop writes during the move",
            Self::UnknownFeatures | Self::UnknownBrokers | Self::DifferingBrokers => {
                "first set the cluster's min.insync.replicas"
            }
        }
    }

    /// What the operator must do to get a command.
    pub(crate) const fn advice(self) -> &'static str {
        match self {
            Self::StopsWrites => "Wait until all replicas are in sync: now it would stop writes.",
            Self::StopsConsumers => {
                "Wait until all replicas are in sync: now it would stop consumers."
            }
            Self::ClearsEligible => {
                "Wait until all replicas are in sync: now it would clear the eligible leader replicas, which can leave a \
                 partition offline."
            }
            Self::RemovedEligible => {
                "Wait until Elr names only replicas: a move now could give the lead to a broker that has deleted its log."
            }
            Self::UnknownMinimum => {
                "First look up min.insync.replicas, which may be higher already: add kafka-topics.sh --describe."
            }
            Self::DifferingMinimums => {
                "First look up min.insync.replicas, in which brokers may differ: add kafka-configs.sh --describe \
                 --entity-type topics."
            }
            Self::MinimumOfBrokers => {
                "First give the topic its own min.insync.replicas: the brokers may differ in it, so a move could change it."
            }
            Self::BreaksRequirement => {
                "First add replicas or racks, such as four replicas in two racks: now it would break a requirement."
            }
            Self::AllowsKnownLoss => {
                "A known loss of Kafka would then leave a requirement undecided: first accept it with --accept-loss."
            }
            Self::Moving => "Wait until the running reassignment has ended.",
            Self::OutOfSync => "Wait until all replicas are in sync, and no stop is planned.",
            Self::TooFewBrokers => "First run three brokers that are in sync and stay.",
            Self::MinimumAboveReplicas => {
                "First lower min.insync.replicas to the number of replicas: from Kafka 3.7, writes would stop until a \
                 new replica has caught up."
            }
            Self::UnknownFeatures => {
                "First look up whether they are off: add kafka-features.sh describe. Enabling them can replace the \
                 brokers' min.insync.replicas by the controller's."
            }
            Self::UnknownBrokers => {
                "The cluster's min.insync.replicas must be set first, or the controller's would replace the brokers'. To \
                 look theirs up, add kafka-configs.sh --describe --all --entity-type brokers."
            }
            Self::DifferingBrokers => {
                "First give all brokers one min.insync.replicas: the cluster's value replaces theirs."
            }
        }
    }

    /// The most important obstacle to a remedy for these partitions.
    pub(crate) fn of(
        cluster: &Cluster,
        remedy: &Remedy,
        partitions: &[&Partition],
    ) -> Option<Self> {
        by_topic(partitions).values().filter_map(|it| Self::of_topic(cluster, remedy, it)).min()
    }

    /// The partitions are of one topic. A setting also changes its others.
    pub(super) fn of_topic(
        cluster: &Cluster,
        remedy: &Remedy,
        chosen: &[&Partition],
    ) -> Option<Self> {
        let (first, topic) = (chosen[0], cluster.topic(&chosen[0].topic));
        let settings = Remedy(remedy.0.iter().copied().filter(|it| it.is_setting()).collect());
        let repairs = remedy.0.contains(&Change::Restore);
        let changes = |it: &Partition| {
            let is_chosen = chosen.binary_search_by_key(&it.number, |it| it.number).is_ok();
            let mut changes = if is_chosen { remedy.clone() } else { settings.clone() };
            changes.0.extend(repairs.then_some(Change::Restore));
            changes
        };
        let harm = |it: &Partition| {
            // The real minimum may be the lowest possible one, and an earlier step may have set `acks=all`.
            let lowest = Change::MinInsyncReplicas(it.situation.settings.min_insync_replicas);
            let possible =
                [vec![], vec![lowest], vec![Change::AcksAll], vec![lowest, Change::AcksAll]];
            let mut possible =
                possible.into_iter().map(|one| Remedy(one).applied_to(&it.situation));
            possible.find_map(|before| harm_now(&before, &changes(it).applied_to(&before)))
        };
        // A requirement on writes must not stand in the way of saving records.
        let saves_records = remedy.0 == [Change::CleanElections]
            && topic.iter().any(|it| it.situation.awaits_unclean_election());
        let breaks = || {
            let checked = topic.iter().filter(|_| !saves_records);
            checked.filter_map(|it| cluster.conflict(it, &changes(it))).min()
        };
        let [lowest, highest] =
            [first.situation.settings, first.situation.for_writes].map(|it| it.min_insync_replicas);
        let of_change = |&change: &Change| match change {
            Change::MinInsyncReplicas(count) | Change::LowerMinInsyncReplicas(count) => {
                let goes_both_ways = lowest < count && count < highest;
                let is_moving = topic.iter().any(|it| it.is_moving);
                // Below the new minimum, a partition still needs them.
                let needs_eligible = |it: &Partition| {
                    it.situation.members() < count.min(it.situation.for_writes.min_isr())
                };
                first_of([
                    (
                        cluster.may_have_elr() && topic.iter().any(needs_eligible),
                        Self::ClearsEligible,
                    ),
                    (!first.has_minimum, Self::UnknownMinimum),
                    (goes_both_ways, Self::DifferingMinimums),
                    (is_moving, Self::Moving),
                    (cluster.may_hide_move, Self::OutOfSync),
                ])
            }
            Change::AddReplica(_) | Change::Spread(_) => {
                let count = if let Change::AddReplica(count) = change { count } else { 0 };
                let is_unsettled = |it: &&Partition| it.situation.staying() < it.replicas();
                let lacks_brokers =
                    |it: &&Partition| it.replicas() + (it.spare.brokers as u8) < count;
                let is_capped = |it: &&Partition| {
                    it.replicas() < highest
                        && (it.situation.for_writes.caps_min_isr() || cluster.is_version_guessed)
                };
                first_of([
                    (
                        chosen.iter().any(|it| !it.removed_eligible.is_empty()),
                        Self::RemovedEligible,
                    ),
                    (cluster.is_moving, Self::Moving),
                    (cluster.may_hide_move || chosen.iter().any(is_unsettled), Self::OutOfSync),
                    (chosen.iter().any(lacks_brokers), Self::TooFewBrokers),
                    (
                        !first.has_minimum && chosen.iter().any(|it| it.replicas() < count),
                        Self::UnknownMinimum,
                    ),
                    (first.minimum_depends_on_place, Self::MinimumOfBrokers),
                    (chosen.iter().any(is_capped), Self::MinimumAboveReplicas),
                ])
            }
            Change::EnableElr | Change::Upgrade => first_of([
                (cluster.is_elr_guessed || change == Change::Upgrade, Self::UnknownFeatures),
                (cluster.minimums.is_none(), Self::UnknownBrokers),
                (cluster.minimums.as_ref().is_some_and(|it| it.len() > 1), Self::DifferingBrokers),
            ]),
            Change::Restore | Change::AcksAll | Change::CleanElections | Change::Flush => None,
        };
        topic
            .iter()
            .filter_map(harm)
            .chain(remedy.0.iter().filter_map(of_change))
            .min()
            .or_else(breaks)
    }
}

/// The partitions of each topic, by their numbers.
pub(super) fn by_topic<'c>(partitions: &[&'c Partition]) -> BTreeMap<&'c str, Vec<&'c Partition>> {
    let mut topics: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for &partition in partitions {
        topics.entry(&*partition.topic).or_default().push(partition);
    }
    for all in topics.values_mut() {
        highwater_base::sort::by_key(all, |it: &&Partition| it.number);
    }
    topics
}

fn first_of<const N: usize>(all: [(bool, Obstacle); N]) -> Option<Obstacle> {
    all.into_iter().find_map(|(applies, obstacle)| applies.then_some(obstacle))
}

/// What a change takes from clients at once, or when the operator stops the brokers.
fn harm_now(before: &Situation, after: &Situation) -> Option<Obstacle> {
    let members = |it: &Situation| [it.members(), it.staying()];
    let stops = |works: fn(&Situation, u8) -> bool| {
        let mut moments = members(before).into_iter().zip(members(after));
        moments.any(|(old, new)| works(before, old) && !works(after, new))
    };
    first_of([
        (stops(Situation::accepts_writes), Obstacle::StopsWrites),
        (stops(Situation::serves_consumers), Obstacle::StopsConsumers),
    ])
}

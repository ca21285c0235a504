//! The things to do, the most urgent first. They lead to the usual setup. Each is safe once those before it are done, and
//! names its price.

mod commands;
mod obstacle;
mod repairs;

pub(crate) use commands::Commands;
pub(crate) use obstacle::Obstacle;

use crate::analysis::{Change, Remedy, USUAL_REPLICAS};
use crate::cluster::{Cluster, Partition, brokers_in_words, some_of, topics_of};
use crate::report::Report;
use commands::Script;
use highwater_kafka::apache::{Acks, REPLICAS_MAX, Version};
use obstacle::by_topic;
use std::collections::BTreeMap;

pub(crate) struct Action {
    pub(crate) words: String,
    pub(crate) commands: Vec<String>,
    /// Whether it ends an outage, or must precede a step that does.
    pub(crate) is_urgent: bool,
}

impl Action {
    fn without_commands(words: String, is_urgent: bool) -> Self {
        Self { words, commands: Vec::new(), is_urgent }
    }
}

struct Plan<'p, 'c> {
    cluster: &'p Cluster,
    commands: &'p mut Commands<'c>,
    /// The partitions that are worse off than usual, by topic.
    topics: Vec<Vec<&'p Partition>>,
    actions: Vec<Action>,
}

const TWO_COPIES: Change = Change::MinInsyncReplicas(2);
const NEEDS_TWO: &str = "Writes then need two replicas in sync.";

pub(crate) fn plan(report: &Report<'_>, commands: &mut Commands<'_>) -> Vec<Action> {
    let cluster = report.cluster;
    if cluster.is_imagined || cluster.is_hypothetical {
        return Vec::new();
    }
    let topics = by_topic(&report.unusual().collect::<Vec<_>>()).into_values().collect();
    let mut plan = Plan { cluster, commands, topics, actions: Vec::new() };
    // Whichever broker returned first would be elected.
    let is_exposed = cluster.partitions.iter().any(|it| it.situation.awaits_unclean_election());
    if is_exposed {
        plan.clean_elections();
    }
    plan.allow_writes();
    plan.actions.iter_mut().for_each(|it| it.is_urgent = true);
    plan.actions.extend(repairs::repairs(cluster));
    // Both come before new replicas, which would be further ways to a loss.
    if !is_exposed {
        plan.clean_elections();
    }
    plan.wait_for_followers(true);
    plan.require_two_copies();
    plan.grow();
    plan.enable_elr();
    plan.spread();
    plan.allow_restarts();
    plan.wait_for_followers(false);
    plan.actions
}

/// The lowest and the highest `min.insync.replicas` that a partition may have.
fn minimums(partition: &Partition) -> [u8; 2] {
    [partition.situation.settings, partition.situation.for_writes].map(|it| it.min_insync_replicas)
}

fn fewest_replicas(topic: &[Partition]) -> u8 {
    topic.iter().map(Partition::replicas).min().unwrap_or_default()
}

impl<'p> Plan<'p, '_> {
    /// The unusual partitions that meet a condition, which also gets all partitions of their topic.
    fn those(&self, is_meant: impl Fn(&Partition, &[Partition]) -> bool) -> Vec<&'p Partition> {
        let of_topic = |unusual: &Vec<&'p Partition>| {
            let topic = self.cluster.topic(&unusual[0].topic);
            unusual.iter().copied().filter(|it| is_meant(it, topic)).collect::<Vec<_>>()
        };
        self.topics.iter().flat_map(of_topic).collect()
    }

    /// Adds a step for the topics without an obstacle, and one without commands for each obstacle.
    fn add(&mut self, changes: &[Change], partitions: &[&Partition], sentence: &str, price: &str) {
        let remedy = Remedy(changes.into());
        let mut parts: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for chosen in by_topic(partitions).into_values() {
            parts
                .entry(Obstacle::of_topic(self.cluster, &remedy, &chosen))
                .or_default()
                .extend(chosen);
        }
        for (obstacle, partitions) in parts {
            let mut words = vec![sentence.replace("{}", &some_of(&topics_of(&partitions)))];
            let mut script = Script::default();
            if let Some(obstacle) = obstacle {
                words.push(format!("{} Then run risk again.", obstacle.advice()));
            } else {
                script = self.commands.of(&remedy, &partitions);
                words.extend((!price.is_empty()).then(|| price.into()));
                words.extend(self.warnings(changes, &partitions, &script));
            }
            self.actions.push(Action {
                words: words.join(" "),
                commands: script.commands,
                is_urgent: false,
            });
        }
    }

    /// The prices of a step that only some clusters pay.
    fn warnings(
        &self,
        changes: &[Change],
        partitions: &[&Partition],
        script: &Script,
    ) -> Vec<String> {
        let (cluster, mut all) = (self.cluster, Vec::new());
        let grows = changes.contains(&Change::AddReplica(USUAL_REPLICAS));
        if grows && partitions.iter().any(|it| it.situation.settings.acks == Acks::Leader) {
            all.push(
                "Until producers have acks=all, a change of the leader can lose records.".into(),
            );
        }
        let hangs_on_rack = |brokers: &Vec<u32>| {
            let elsewhere = |rack| {
                brokers.iter().filter(|id| cluster.brokers[id].as_ref() != Some(rack)).count()
            };
            brokers
                .iter()
                .filter_map(|id| cluster.brokers[id].as_ref())
                .any(|rack| elsewhere(rack) == 1)
        };
        let placed = if grows {
            script.assignment.iter().collect()
        } else {
            partitions.iter().map(|it| &it.brokers).collect::<Vec<_>>()
        };
        if changes.contains(&TWO_COPIES) && placed.into_iter().any(hangs_on_rack) {
            all.push("The loss of a rack with all but one replica then stops them.".into());
        }
        all.extend(script.cautions(cluster, changes).map(str::to_owned));
        let filled = script.fills(cluster);
        if !filled.is_empty() {
            all.push(format!(
                "It fills the empty {}: skip it if you are removing any.",
                brokers_in_words(filled)
            ));
        }
        all
    }

    /// Before Kafka 3.7, a minimum above the number of replicas refuses every write.
    fn allow_writes(&mut self) {
        for count in 1..=REPLICAS_MAX {
            self.add(
                &[Change::LowerMinInsyncReplicas(count)],
                &self.those(|it, topic| {
                    !it.situation.accepts_writes(it.replicas()) && fewest_replicas(topic) == count
                }),
                "Lower min.insync.replicas of {} to the number of replicas: no write can meet it.",
                "Fewer failures then lose records.",
            );
        }
    }

    fn clean_elections(&mut self) {
        self.add(
            &[Change::CleanElections],
            &self.those(|it, _| it.situation.settings.unclean_elections),
            "Turn off unclean elections for {}: they can elect a broker that lacks records.",
            "Writes and reads then wait for a broker that has them.",
        );
    }

    /// `acks=all` comes early where it leaves room for a restart, and otherwise after the steps that make that room.
    fn wait_for_followers(&mut self, is_early: bool) {
        let has_room = |it: &Partition| {
            let minimum = it.situation.for_writes.min_isr();
            it.has_minimum && (minimum == 1 || it.situation.staying() > minimum)
        };
        let partitions = self.those(|it, topic| {
            it.situation.settings.acks == Acks::Leader && topic.iter().all(has_room) == is_early
        });
        if partitions.is_empty() {
            return;
        }
        let condition = if is_early {
            "Writes then need min.insync.replicas in sync."
        } else {
            "Do that only once they have more replicas in sync than min.insync.replicas: with fewer, it refuses every write."
        };
        let topics = some_of(&topics_of(&partitions));
        let words = format!(
            "Set acks=all in the producers of {topics}: any change of a leader can lose records. {condition}"
        );
        let remedy = Remedy(vec![Change::AcksAll]);
        let obstacle = partitions.iter().filter_map(|it| self.cluster.conflict(it, &remedy)).min();
        let words = obstacle.map(|it| format!("{words} {}", it.advice())).unwrap_or(words);
        self.actions.push(Action::without_commands(words, false));
    }

    fn require_two_copies(&mut self) {
        self.add(
            &[TWO_COPIES],
            &self.those(|it, topic| {
                minimums(it)[0] == 1 && fewest_replicas(topic) >= USUAL_REPLICAS
            }),
            "Require two copies of each record of {}: a leader may acknowledge alone.",
            NEEDS_TWO,
        );
    }

    fn grow(&mut self) {
        let small = |is_lax| {
            let topics = self.topics.iter().map(|it| self.cluster.topic(&it[0].topic));
            let is_meant = |it: &&Partition| {
                it.replicas() < USUAL_REPLICAS && (minimums(it)[0] == 1) == is_lax
            };
            topics.flatten().filter(is_meant).collect::<Vec<_>>()
        };
        let (lax, strict, grown) = (small(true), small(false), Change::AddReplica(USUAL_REPLICAS));
        let sentence = "Give {} three replicas, and require two copies of each record.";
        self.add(&[grown, TWO_COPIES], &lax, sentence, NEEDS_TWO);
        self.add(&[grown], &strict, "Give {} three replicas: each restart stops writes.", "");
    }

    fn enable_elr(&mut self) {
        let settings = self.cluster.settings;
        if settings.version >= Version::HAS_ELR && !settings.has_elr() {
            self.add(
                &[Change::EnableElr],
                &self.cluster.partitions.iter().collect::<Vec<_>>(),
                "Enable eligible leader replicas, so that the last in-sync replica can lose its disk.",
                "The first command keeps the brokers' min.insync.replicas, which the controller's would replace.",
            );
        }
    }

    fn spread(&mut self) {
        let is_crowded = |it: &Partition| {
            it.replicas() >= USUAL_REPLICAS && it.spare.spread(&it.situation).is_some()
        };
        self.add(
            &[Change::Spread(1)],
            &self.those(|it, _| is_crowded(it)),
            "Spread the replicas of {} over the racks.",
            "",
        );
    }

    /// A topic that gets three replicas is left to the next run.
    fn allow_restarts(&mut self) {
        for count in USUAL_REPLICAS..=REPLICAS_MAX {
            self.add(
                &[Change::LowerMinInsyncReplicas(count - 1)],
                &self.those(|it, topic| fewest_replicas(topic) == count && minimums(it)[1] >= count),
                "Unless each restart may stop writes to {}, require one copy fewer than their replicas.",
                "Fewer failures then lose records.",
            );
        }
    }
}

//! The cluster as the files and options describe it, with an assumption for each gap.

mod brokers;
mod given;
mod notes;
mod placement;
mod precedence;
mod quorum;
mod release;
mod topics;

pub(crate) use given::Given;
pub(crate) use notes::{brokers_in_words, list, some_of};

use crate::analysis::{Observed, Situation, SpareCapacity};
use crate::input::{Facts, PartitionLine};
use crate::requirement::Requirements;
use highwater_kafka::apache::{REPLICAS_MAX, Replicas, Settings, Version};
use std::collections::{BTreeMap, BTreeSet};

#[derive(Default)]
pub(crate) struct Cluster {
    /// The settings that all topics share: version, eligible leader replicas and `acks`.
    pub(crate) settings: Settings,
    /// The partitions to analyse, by topic and number.
    pub(crate) partitions: Vec<Partition>,
    /// The partitions with more replicas than the model can have.
    pub(crate) too_large: Vec<String>,
    /// Every known broker, with its rack if that is known.
    pub(crate) brokers: BTreeMap<u32, Option<String>>,
    /// The brokers that the operator is about to stop.
    pub(crate) stopping: BTreeSet<u32>,
    /// The brokers that are known to run, and those that are known to be fenced.
    pub(crate) up: BTreeSet<u32>,
    pub(crate) down: BTreeSet<u32>,
    /// The brokers without a replica of any described topic: new ones, or those that are drained for their removal.
    pub(crate) empty: BTreeSet<u32>,
    /// The brokers that may get new replicas.
    pub(crate) targets: BTreeSet<u32>,
    /// Whether a reassignment is running, also of a topic that is left out.
    pub(crate) is_moving: bool,
    /// `kcat` shows a replica that is being added only as out of sync.
    pub(crate) may_hide_move: bool,
    pub(crate) quorum: quorum::Quorum,
    /// Whether only the columns of the topics hint at the version, and at eligible leader replicas.
    pub(crate) is_version_guessed: bool,
    pub(crate) is_elr_guessed: bool,
    /// The values of `min.insync.replicas` on the brokers, if all of them have shown theirs.
    pub(crate) minimums: Option<BTreeSet<u8>>,
    /// Whether the controller may obey `unclean.leader.election.enable`, and whether it surely does.
    elects_uncleanly: [bool; 2],
    /// The topics that are left out, in order.
    pub(crate) exempt: Vec<String>,
    /// Whether no topic is described, so that one partition stands for a new one.
    pub(crate) is_imagined: bool,
    /// Whether an option contradicts the files. Steps for such a cluster could harm the real one.
    pub(crate) is_hypothetical: bool,
    /// Whether `__consumer_offsets` is described, as it is in a list of all topics.
    pub(crate) has_offsets_topic: bool,
    pub(crate) requirements: Requirements,
    /// The known losses that the operator accepts.
    pub(crate) accepted: Vec<String>,
    /// The reason why no stop can be called safe and no requirement met, if there is one.
    pub(crate) unknown: Option<&'static str>,
    /// The names of the files that were read.
    pub(crate) files: Vec<String>,
    pub(crate) assumptions: Vec<Assumption>,
    pub(crate) notes: Vec<String>,
}

pub(crate) struct Partition {
    pub(crate) topic: String,
    pub(crate) number: u32,
    /// The ids of its brokers, in the order of the assignment.
    pub(crate) brokers: Vec<u32>,
    /// Whether the racks of all its brokers are known.
    pub(crate) has_racks: bool,
    /// Whether the input shows its `min.insync.replicas`.
    pub(crate) has_minimum: bool,
    pub(crate) minimum_depends_on_place: bool,
    pub(crate) is_throttled: bool,
    /// Whether it is being reassigned.
    pub(crate) is_moving: bool,
    /// The eligible leader replicas that are no longer replicas, and so have deleted their logs.
    pub(crate) removed_eligible: Vec<u32>,
    pub(crate) situation: Situation,
    pub(crate) spare: SpareCapacity,
}

/// A value that neither a file nor an option gives.
pub(crate) struct Assumption {
    pub(crate) name: &'static str,
    pub(crate) value: String,
    /// How to give the value, or where the assumption applies.
    pub(crate) hint: &'static str,
}

impl Partition {
    /// Its name, as in Kafka's folders.
    pub(crate) fn name(&self) -> String {
        format!("{}-{}", self.topic, self.number)
    }

    /// Its replication factor.
    pub(crate) const fn replicas(&self) -> u8 {
        self.situation.settings.replication_factor
    }

    /// The ids of these replicas.
    pub(crate) fn ids(&self, replicas: Replicas) -> Vec<u32> {
        replicas.iter().map(|at| self.brokers[usize::from(at)]).collect()
    }

    /// The brokers that a clean election can choose, while it has no leader. An eligible replica that is being added
    /// may have deleted its log (`moved-replica`), so it counts only if no other is eligible.
    pub(crate) fn awaited(&self) -> Vec<u32> {
        let Observed { leader, isr, elr, last_leader, adding, .. } = self.situation.observed;
        let all = [isr.or(elr.minus(adding)), elr, last_leader.into_iter().collect()].into_iter();
        let first = all.filter(|_| leader.is_none()).find(|it| !it.is_empty());
        self.ids(first.unwrap_or_default())
    }

    /// Whether cancelling its reassignment would remove a replica that then stays eligible.
    pub(crate) fn is_unsafe_to_cancel(&self) -> bool {
        let Observed { isr, elr, adding, .. } = self.situation.observed;
        !adding.and(isr.or(elr)).is_empty()
            && isr.minus(adding).len() < self.situation.for_writes.min_isr()
    }

    /// Whether the operator is about to stop a working member of its ISR.
    pub(crate) fn loses_member(&self) -> bool {
        let Situation { observed, stopping, .. } = self.situation;
        observed.leader.is_some() && !observed.isr.and(stopping).is_empty()
    }
}

/// The topics of partitions, in order.
pub(crate) fn topics_of(partitions: &[&Partition]) -> Vec<String> {
    partitions.iter().map(|it| &it.topic).collect::<BTreeSet<_>>().into_iter().cloned().collect()
}

impl Cluster {
    pub(crate) fn new(facts: &Facts, given: &Given) -> Result<Self, String> {
        let (brokers, files, is_imagined) =
            (facts.brokers.clone(), facts.files.clone(), facts.topics.is_empty());
        let mut cluster = Self { brokers, is_imagined, files, ..Self::default() };
        cluster.has_offsets_topic = facts.topics.contains_key("__consumer_offsets");
        cluster.is_hypothetical = given.racks(!is_imagined)?.iter().any(|(id, rack)| {
            let of_files =
                facts.configs.iter().filter(|it| it.broker == Some(*id)).map(|it| &it.rack);
            of_files.chain(facts.brokers.get(id)).flatten().any(|it| it != rack)
        });
        cluster.find_release(facts, given)?;
        let acks = cluster.find_acks(facts, given)?;
        let example = cluster.example(facts, given)?;
        let described = facts.topics.iter().flat_map(|(name, topic)| {
            topic.partitions.iter().map(move |(&number, line)| (name.as_str(), number, line))
        });
        let mut lines: Vec<_> =
            described.chain(example.iter().map(|line| ("topic", 0, line))).collect();
        cluster.find_brokers(facts, given, lines.iter().map(|&(.., line)| line))?;
        cluster.select(facts, given)?;
        lines.retain(|(name, ..)| {
            cluster.exempt.binary_search_by(|it| it.as_str().cmp(name)).is_err()
        });

        let mut replicas: BTreeMap<&str, BTreeSet<u32>> = BTreeMap::new();
        for (name, _, line) in &lines {
            replicas.entry(name).or_default().extend(&line.replicas);
        }
        let topics = cluster.settings_of(&replicas, (facts, given), acks);
        let racks = cluster.targets_by_rack();
        for (name, number, line) in lines {
            let spare = cluster.spare(&line.replicas, &racks);
            cluster.add((name, number), line, &topics[name], spare);
        }
        if cluster.partitions.iter().any(|it| it.situation.is_degraded()) {
            cluster.assume(
                "replicas outside the ISR",
                "lagging or crashed",
                "with their logs intact",
            );
        }
        cluster.assume_quorum(facts);
        cluster.add_notes(facts, &topics);
        Ok(cluster)
    }

    /// The brokers that are not known to be down, but lack in some ISR. A new replica needs its time, and without a
    /// leader even a running broker cannot be in sync.
    pub(crate) fn out_of_sync(&self) -> BTreeSet<u32> {
        let out = self.partitions.iter().flat_map(|it| {
            let mut ids = it.ids(it.situation.missing().minus(it.situation.observed.adding));
            ids.retain(|id| it.situation.observed.leader.is_some() || !self.up.contains(id));
            ids
        });
        out.filter(|id| !self.down.contains(id)).collect()
    }

    pub(crate) fn may_have_elr(&self) -> bool {
        self.settings.has_elr() || self.is_elr_guessed && self.settings.version >= Version::HAS_ELR
    }

    /// All partitions of a topic.
    pub(crate) fn topic(&self, name: &str) -> &[Partition] {
        let rest = &self.partitions[self.partitions.partition_point(|it| *it.topic < *name)..];
        &rest[..rest.partition_point(|it| it.topic == name)]
    }

    fn assume(&mut self, name: &'static str, value: impl std::fmt::Display, hint: &'static str) {
        self.assumptions.push(Assumption { name, value: value.to_string(), hint });
    }

    /// A healthy partition, if no file describes topics.
    fn example(&mut self, facts: &Facts, given: &Given) -> Result<Option<PartitionLine>, String> {
        if !facts.topics.is_empty() {
            let conflict =
                "--replication-factor conflicts with described topics; leave out one of them";
            return given.replication_factor.map_or(Ok(None), |_| Err(conflict.into()));
        }
        if given.replication_factor.is_none()
            && !(given.stop.is_empty() && given.stop_rack.is_empty())
        {
            return Err("no topic is described, so a stop cannot be checked; give the output of kafka-topics.sh --describe".into());
        }
        let of_brokers = facts.configs.iter().filter_map(|config| config.replication_factor).min();
        let count = given.replication_factor.map(u32::from).or(of_brokers);
        let Some(count) = count.filter(|count| (1..=REPLICAS_MAX.into()).contains(count)) else {
            return Err(format!(
                "no topic is described; give the output of kafka-topics.sh --describe, or --replication-factor from 1 \
                 to {REPLICAS_MAX}"
            ));
        };
        let replicas: Vec<u32> = (1..=count).collect();
        self.assume("all replicas", "in sync", "kafka-topics.sh --describe");
        Ok(Some(PartitionLine {
            leader: Some(1),
            isr: replicas.clone(),
            replicas,
            elr: None,
            last_known_elr: Vec::new(),
            adding: None,
            has_observers: false,
        }))
    }

    fn add(
        &mut self,
        (topic, number): (&str, u32),
        line: &PartitionLine,
        &topics::Topic { settings, has_minimum, minimum_depends_on_place, features }: &topics::Topic,
        spare: SpareCapacity,
    ) {
        if line.replicas.len() > REPLICAS_MAX.into() {
            self.unknown =
                Some("some partitions have too many replicas; leave them out by --exempt");
            return self.too_large.push(format!("{topic}-{number}"));
        }
        let select = |is_chosen: &dyn Fn(&u32) -> bool| -> Replicas {
            line.replicas
                .iter()
                .zip(0..)
                .filter(|(id, _)| is_chosen(id))
                .map(|(_, at)| at)
                .collect()
        };
        let these = |ids: &[u32]| select(&|id| ids.contains(id));
        let rack_of = |id: &u32| self.brokers[id].as_ref();
        let [settings, for_writes] =
            settings.map(|it| Settings { replication_factor: line.replicas.len() as u8, ..it });
        let eligible = line.elr.as_deref().unwrap_or_default();
        let removed_eligible: Vec<_> =
            eligible.iter().copied().filter(|id| !line.replicas.contains(id)).collect();
        let last_known = these(&line.last_known_elr);
        let situation = Situation {
            settings,
            for_writes,
            racks: self.shared_racks(&line.replicas),
            observed: Observed {
                leader: these(line.leader.as_slice()).iter().next(),
                isr: these(&line.isr),
                elr: these(eligible),
                last_leader: last_known.iter().next().filter(|_| last_known.len() == 1),
                up: select(&|id| self.up.contains(id) && !line.isr.contains(id)),
                down: select(&|id| self.down.contains(id)),
                adding: these(line.adding.as_deref().unwrap_or_default()),
                has_removed_eligible: !removed_eligible.is_empty(),
            },
            stopping: select(&|id| self.stopping.contains(id)),
        };
        let has_racks = line.replicas.iter().all(|id| rack_of(id).is_some());
        let brokers = line.replicas.clone();
        self.partitions.push(Partition {
            topic: topic.into(),
            number,
            brokers,
            has_racks,
            has_minimum,
            minimum_depends_on_place,
            is_throttled: features.is_throttled,
            is_moving: line.adding.is_some(),
            removed_eligible,
            situation,
            spare,
        });
    }
}

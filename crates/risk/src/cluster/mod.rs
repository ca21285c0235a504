//! The cluster as the files and options describe it, with an assumption for each gap.

mod brokers;
mod defaults;
mod given;
mod notes;
mod release;

pub(crate) use given::Given;
pub(crate) use notes::some_of;

use crate::analysis::{Observed, Situation};
use crate::input::{Durability, Facts, Origin, PartitionLine};
use highwater_kafka::apache::{Acks, REPLICAS_MAX, Replicas, Settings, Version};
use std::collections::{BTreeMap, BTreeSet};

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
    /// Whether these are half of the controllers, or more.
    pub(crate) stops_quorum: bool,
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
    pub(crate) situation: Situation,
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

    /// Whether the operator is about to stop a working member of its ISR.
    pub(crate) fn loses_member(&self) -> bool {
        let Situation { observed, stopping, .. } = self.situation;
        observed.leader.is_some() && !observed.isr.and(stopping).is_empty()
    }
}

impl Cluster {
    pub(crate) fn new(facts: &Facts, given: &Given) -> Result<Self, String> {
        let mut cluster = Self {
            settings: Settings::default(),
            partitions: Vec::new(),
            too_large: Vec::new(),
            brokers: facts.brokers.clone(),
            stopping: BTreeSet::new(),
            stops_quorum: false,
            files: facts.files.clone(),
            assumptions: Vec::new(),
            notes: Vec::new(),
        };
        cluster.find_release(facts, given)?;
        let of_producers = facts.configs.iter().filter_map(|config| config.acks).min();
        let acks = given.acks.or(of_producers);
        cluster.settings.acks = acks.unwrap_or(Acks::All);
        if acks.is_none() {
            let is_old = cluster.settings.version == Version::OLDEST;
            let hint = if is_old { "--acks; clients before 3.0 default to 1" } else { "--acks" };
            cluster.assume("acks", "all", hint);
        }
        let example = cluster.example(facts, given)?;
        let described = facts.topics.iter().flat_map(|(name, topic)| {
            topic.partitions.iter().map(move |(&number, line)| (name.as_str(), number, line))
        });
        let lines: Vec<_> =
            described.chain(example.iter().map(|line| ("topic", 0, line))).collect();
        cluster.find_brokers(facts, given, lines.iter().flat_map(|(.., line)| &line.replicas))?;

        let of_brokers = cluster.broker_settings(&facts.configs)?;
        let mut topics: BTreeMap<&str, Durability> = BTreeMap::new();
        for config in &facts.configs {
            if let Origin::Topic(name) = &config.origin {
                topics.insert(name, config.durability);
            }
        }
        let mut used = BTreeMap::new();
        for (name, number, line) in lines {
            let durability = *used.entry(name).or_insert_with(|| {
                let listed = facts.topics.get(name).map(|topic| topic.durability);
                let described = topics.get(name).copied().unwrap_or_default();
                given.durability().or(listed.unwrap_or_default()).or(described).or(of_brokers)
            });
            cluster.add(name, number, line, durability);
        }
        cluster.assume_defaults(&used);
        cluster.add_notes(facts, &used);
        Ok(cluster)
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
            is_reassigning: false,
        }))
    }

    fn add(&mut self, topic: &str, number: u32, line: &PartitionLine, durability: Durability) {
        if line.replicas.len() > REPLICAS_MAX.into() {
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
        let racks = line.replicas.iter().filter_map(rack_of);
        let racks: BTreeSet<_> =
            racks.map(|rack| select(&|id| rack_of(id) == Some(rack))).collect();
        let settings = Settings {
            replication_factor: line.replicas.len() as u8,
            min_insync_replicas: durability.min_insync_replicas.unwrap_or(1),
            unclean_elections: durability.unclean_elections.unwrap_or(false),
            flushes: durability.flushes.unwrap_or(false),
            ..self.settings
        };
        let last_known = these(&line.last_known_elr);
        let situation = Situation {
            settings,
            racks: racks.into_iter().filter(|rack| rack.len() > 1).collect(),
            observed: Observed {
                leader: these(line.leader.as_slice()).iter().next(),
                isr: these(&line.isr),
                elr: these(line.elr.as_deref().unwrap_or_default()),
                last_leader: last_known.iter().next().filter(|_| last_known.len() == 1),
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
            situation,
        });
    }
}

//! The output of `kafka-topics.sh --describe`: a line for each topic, then one for each of its partitions.

use crate::input::Reader;
use crate::input::configs::Durability;
use crate::input::fields::{self, number};
use highwater_base::sort;
use highwater_base::text::printable;
use std::collections::btree_map::{BTreeMap, Entry};

/// A described topic.
#[derive(Debug)]
pub(crate) struct Topic {
    pub(super) name: String,
    /// Its file and line.
    pub(crate) place: String,
    count: usize,
    /// The column `Configs:`; `None` if the tool has none.
    pub(crate) durability: Option<Durability>,
    pub(crate) partitions: BTreeMap<u32, PartitionLine>,
}

/// A described partition, with the ids of its brokers.
#[derive(PartialEq, Eq, Debug)]
pub(crate) struct PartitionLine {
    pub(crate) replicas: Vec<u32>,
    pub(crate) leader: Option<u32>,
    pub(crate) isr: Vec<u32>,
    /// `None` if the tool or the cluster is too old to tell.
    pub(crate) elr: Option<Vec<u32>>,
    pub(crate) last_known_elr: Vec<u32>,
    /// The replicas that a running reassignment adds; `None` if there is none.
    pub(crate) adding: Option<Vec<u32>>,
    /// Whether it has observers of Confluent. They are among the `replicas` only while they are in the ISR.
    pub(crate) has_observers: bool,
}

/// Kafka's limit for the name of a topic.
const NAME_MAX: usize = 249;

impl Reader<'_> {
    /// Whether the line describes a topic or a partition. It may have a prefix, as in the log of a container.
    pub(super) fn topic_line(&mut self, line: &str) -> Result<bool, String> {
        let Some(start) = line.find("Topic:") else { return Ok(false) };
        let fields = &line[start..];
        if fields.contains("PartitionCount:") {
            self.end_topic()?;
            self.topic = Some(self.heading(fields).map_err(|why| self.error(&why))?);
        } else if start == 0 || fields.contains("Replicas:") {
            self.partition(fields).map_err(|why| self.error(&why))?;
        } else {
            return Ok(false);
        }
        self.has_facts = true;
        Ok(true)
    }

    fn heading(&self, line: &str) -> Result<Topic, String> {
        let keys = [
            "Topic",
            "TopicId",
            "PartitionCount",
            "ReplicationFactor",
            "Configs",
            "MarkedForDeletion",
        ];
        let [Some(name), _, Some(count), _, Some(configs), _] = fields::split(line, keys) else {
            return Err(cut_off("Configs"));
        };
        // A value can be a list, as in `cleanup.policy=compact,delete`.
        let mut settings: Vec<(&str, String)> = Vec::new();
        for piece in configs.split(',').map(str::trim).filter(|piece| !piece.is_empty()) {
            match (piece.split_once('='), settings.last_mut()) {
                (Some((key, value)), _) => settings.push((key.trim(), value.trim().into())),
                (None, Some((_, list))) => *list += &format!(",{piece}"),
                (None, None) => return Err(cut_off("Configs: name=value")),
            }
        }
        let mut durability = Durability::default();
        settings.iter().try_for_each(|(key, value)| durability.set(key, value).map(drop))?;
        self.new_topic(name, count, Some(durability))
    }

    pub(super) fn new_topic(
        &self,
        name: &str,
        count: &str,
        durability: Option<Durability>,
    ) -> Result<Topic, String> {
        let is_legal = |letter: char| letter.is_ascii_alphanumeric() || "._-".contains(letter);
        if !(1..=NAME_MAX).contains(&name.len()) || !name.chars().all(is_legal) {
            let name = printable(name);
            return Err(format!("`{name}` is no topic's name; expected letters, digits and ._-"));
        }
        let count = number("PartitionCount", count)? as usize;
        Ok(Topic {
            name: name.into(),
            place: self.place(),
            count,
            durability,
            partitions: [].into(),
        })
    }

    pub(super) fn partition(&mut self, line: &str) -> Result<(), String> {
        let (name, index, partition) = partition_in(line)?;
        let Some(topic) = self.topic.as_mut().filter(|topic| topic.name == name) else {
            return Err(format!(
                "no line before has the settings of topic {}; give the whole output of kafka-topics.sh --describe, \
                 without filters",
                printable(name)
            ));
        };
        match topic.partitions.insert(index, partition) {
            Some(_) => {
                Err(format!("partition {index} of {name} is described twice; keep one line"))
            }
            None => Ok(()),
        }
    }

    /// Completes the topic whose partitions were read last.
    pub(super) fn end_topic(&mut self) -> Result<(), String> {
        let Some(topic) = self.topic.take() else { return Ok(()) };
        let Topic { name, place, count, .. } = &topic;
        if topic.partitions.len() != *count {
            return Err(format!(
                "{place}: {name} has PartitionCount {count}, but the lines of {} follow; give the whole output, with \
                 no line wrapped",
                topic.partitions.len()
            ));
        }
        match self.facts.topics.entry(name.clone()) {
            Entry::Vacant(free) => _ = free.insert(topic),
            Entry::Occupied(known) => {
                let known = known.get();
                if (&known.partitions, known.durability) != (&topic.partitions, topic.durability) {
                    let other = &known.place;
                    return Err(format!(
                        "{place}: {name} differs in {other}; give only the newer one"
                    ));
                }
            }
        }
        Ok(())
    }
}

fn partition_in(line: &str) -> Result<(&str, u32, PartitionLine), String> {
    let keys = ["Topic", "Partition", "Leader", "Replicas", "Isr"];
    let [Some(name), Some(index), Some(leader), Some(replicas), Some(rest)] =
        fields::split(line, keys)
    else {
        return Err(cut_off("Isr"));
    };
    let column = |key| fields::split(rest, [key])[0].filter(|value| !value.starts_with("N/A"));
    let observers = brokers("Observers", column("Observers").unwrap_or_default())?;
    let mut partition = PartitionLine {
        replicas: brokers("Replicas", replicas)?,
        leader: (!["none", "-1"].contains(&leader))
            .then(|| number("Leader", leader))
            .transpose()?,
        isr: brokers("Isr", rest)?,
        elr: column("Elr").map(|list| brokers("Elr", list)).transpose()?,
        last_known_elr: brokers("LastKnownElr", column("LastKnownElr").unwrap_or_default())?,
        adding: column("Adding Replicas").map(|it| brokers("Adding Replicas", it)).transpose()?,
        has_observers: !observers.is_empty(),
    };
    partition.replicas.retain(|id| !observers.contains(id) || partition.isr.contains(id));
    let PartitionLine { replicas, leader, isr, .. } = &partition;
    if replicas.is_empty() {
        return Err(cut_off("Replicas: 1,2,3"));
    }
    if let Some(stranger) = isr.iter().find(|member| !replicas.contains(member)) {
        return Err(format!(
            "broker {stranger} is in Isr, but not in Replicas; describe the topic again"
        ));
    }
    if let Some(leader) = leader.filter(|leader| !isr.contains(leader)) {
        return Err(format!("the leader {leader} is not in Isr; describe the topic again"));
    }
    Ok((name, number("Partition", index)?, partition))
}

/// The list of brokers at the start of `text`. It ends at the next column, which may be one of a vendor.
fn brokers(column: &str, text: &str) -> Result<Vec<u32>, String> {
    let end = text.find(|letter: char| letter.is_ascii_uppercase()).unwrap_or(text.len());
    let list = text[..end].trim();
    let ids = list.split(',').filter(|_| !list.is_empty()).map(|id| number(column, id.trim()));
    let ids: Vec<u32> = ids.collect::<Result<_, _>>()?;
    let mut sorted = ids.clone();
    sort::ascending(&mut sorted);
    match sorted.windows(2).find(|pair| pair[0] == pair[1]) {
        Some(twice) => {
            Err(format!("{column} has broker {} twice; describe the topic again", twice[0]))
        }
        None => Ok(ids),
    }
}

fn cut_off(column: &str) -> String {
    format!("the line is cut off or wrapped; expected all columns, with `{column}`")
}

//! Applies the records of the controller's log, and checks its invariants.

use super::bytes::Uuid;
use super::life::{Life, Moment, in_words};
use super::partition::Partition;
use super::policy::{Policy, Settings};
use super::records::{Record, values};
use crate::finding::{Finding, Kind, offsets};
use crate::folder::{METADATA_LOG, PartitionName};
use crate::id::decode;
use crate::log::{Log, Read};
use highwater_base::sort;
use std::collections::{BTreeMap, HashMap, HashSet};
use std::io;

/// The controller's metadata, with the history of each partition.
#[derive(Clone, Debug, Default)]
pub(crate) struct Registry {
    /// The history of each partition, by name. A topic that was deleted and created again has one combined history.
    pub(crate) lives: BTreeMap<String, Life>,
    pub(crate) findings: Vec<Finding>,
    /// Number of checks for each kind.
    pub(crate) tested: BTreeMap<Kind, u64>,
    /// Whether it was read from the first record on.
    pub(super) is_complete: bool,
    /// Whether the folder of a voter was read. A broker's copy may lack its end after power loss.
    pub(super) is_of_voter: bool,
    /// Whether some records are missing or unreadable.
    has_gap: bool,
    /// The latest timestamp. An idle controller still writes, so this is about when the folders were copied.
    latest_ms: i64,
    topics: HashMap<Uuid, String>,
    /// The ids of topics that exist at the end, by name.
    ids: HashMap<String, Uuid>,
    removed: HashSet<Uuid>,
    partitions: HashMap<(Uuid, i32), Partition>,
    /// The last leader epoch of each partition, including deleted ones.
    epochs: HashMap<(Uuid, i32), i32>,
    brokers: HashMap<i32, (Uuid, i64)>,
    settings: Settings,
    /// The records of an open transaction, which take effect when it ends.
    transaction: Option<Vec<(At, Record)>>,
    notes: BTreeMap<String, u64>,
    /// The first election of a partition's sole replica after a crash, and the number of such elections.
    sole_elections: Option<(String, u64)>,
}

/// An offset and the time of a record.
type At = (i64, i64);

impl Registry {
    /// Applies a snapshot that replaces all records below `end`.
    pub(super) fn follow_snapshot(&mut self, log: &mut Log, end: i64) -> io::Result<()> {
        self.read(log, 0, |_| end - 1)?;
        // A snapshot lists topics before their settings, but both hold at the same time.
        self.settings.restart();
        Ok(())
    }

    /// Applies the records of a log from this offset on. An unfinished transaction is ignored.
    pub(super) fn follow(&mut self, log: &mut Log, from: i64) -> io::Result<()> {
        self.read(log, from, |offset| offset)?;
        self.transaction = None;
        for (words, times) in std::mem::take(&mut self.notes) {
            let more = if times > 1 { format!(" ({times} times)") } else { String::new() };
            let words = format!("{words}{more}: it was skipped, so its changes are unknown");
            self.findings.push(Finding::new(Kind::NotRead, words));
        }
        if let Some((first, times)) = self.sole_elections.take() {
            let words = format!(
                "{times} times the only replica of a partition was elected after its broker had crashed (first \
                 {first}): any records that its disk lost in the crash are gone"
            );
            self.findings.push(Finding::new(Kind::SoleReplica, words));
        }
        Ok(())
    }

    fn read(&mut self, log: &mut Log, from: i64, name: impl Fn(i64) -> i64) -> io::Result<()> {
        let mut records = Vec::new();
        let mut end = from;
        loop {
            records.clear();
            let batch = match log.read_with(|piece| records.extend_from_slice(piece))? {
                Read::Batch(batch, _) if batch.is_intact => batch,
                Read::End => return Ok(()),
                // A controller truncates its log here when it starts.
                Read::Batch(..) | Read::Damaged(..) => {
                    self.note_gap(end, "it is damaged from here on, so the rest is skipped");
                    return Ok(());
                }
            };
            if batch.base_offset > end {
                let why = format!("it skips {}", offsets(end, batch.base_offset));
                self.note_gap(name(end), &why);
            }
            end = end.max(batch.last_offset.saturating_add(1));
            self.latest_ms = self.latest_ms.max(batch.max_timestamp_ms);
            if batch.is_control() || batch.last_offset < from {
                continue;
            }
            let Some(records) = batch.decompressed(&records) else {
                self.note_gap(batch.base_offset, "a batch cannot be decompressed");
                continue;
            };
            for value in values(&records, batch.records) {
                let record = value.and_then(|(offset, timestamp, value)| {
                    let offset = batch.base_offset.checked_add(offset)?;
                    Some((
                        offset,
                        batch.timestamp_ms.saturating_add(timestamp),
                        Record::read(value)?,
                    ))
                });
                match record {
                    Some((offset, time, record)) if offset >= from => {
                        self.take((name(offset), time), record);
                    }
                    Some(_) => {}
                    None => self.note_gap(name(batch.base_offset), "a record cannot be read"),
                }
            }
        }
    }

    /// Reports a gap. Partitions are unknown until their next complete record.
    pub(super) fn note_gap(&mut self, offset: i64, why: &str) {
        let words = format!("the controller's log at offset {offset}: {why}");
        self.findings.push(Finding::new(Kind::NotRead, words).at(offset, []));
        self.forget_partitions();
    }

    fn forget_partitions(&mut self) {
        self.partitions.clear();
        self.is_complete = false;
        self.has_gap = true;
    }

    fn take(&mut self, at: At, record: Record) {
        match (record, &mut self.transaction) {
            (Record::TransactionBegun, _) => self.transaction = Some(Vec::new()),
            (Record::TransactionAborted, _) => self.transaction = None,
            (Record::TransactionEnded, _) => {
                for (at, record) in self.transaction.take().into_iter().flatten() {
                    self.apply(at, record);
                }
            }
            (record, Some(transaction)) => transaction.push((at, record)),
            (record, None) => self.apply(at, record),
        }
    }

    fn apply(&mut self, at: At, record: Record) {
        match record {
            Record::Topic { name, topic } => {
                self.ids.insert(name.clone(), topic);
                self.topics.insert(topic, name);
            }
            Record::TopicRemoved { topic } => {
                if let Some(name) = self.topics.remove(&topic) {
                    self.ids.remove(&name);
                    self.settings.remove(&name);
                }
                self.removed.insert(topic);
                self.partitions.retain(|(of, _), _| *of != topic);
            }
            Record::Config { scope, setting, value } => self.settings.set(scope, setting, value),
            Record::BrokerRegistered { broker, incarnation, broker_epoch } => {
                self.register(at, broker, (incarnation, broker_epoch));
            }
            Record::Partition { topic, partition, is } => {
                let before = self.partitions.get(&(topic, partition)).cloned();
                if let Some(before) = &before {
                    self.check_epochs(at, (topic, partition), before, &is);
                }
                self.set_partition(at, (topic, partition), before, is);
            }
            Record::PartitionChanged { topic, partition, change } => {
                if let Some(before) = self.partitions.get(&(topic, partition)).cloned() {
                    let is = before.after(change);
                    self.set_partition(at, (topic, partition), Some(before), is);
                }
            }
            Record::EligibleCleared { topic } => self.clear_eligible(at, topic.as_deref()),
            Record::Unknown { words, is_of_partition } => {
                *self.notes.entry(words).or_default() += 1;
                if is_of_partition {
                    self.forget_partitions();
                }
            }
            // Transactions were resolved before.
            Record::TransactionBegun
            | Record::TransactionEnded
            | Record::TransactionAborted
            | Record::PassedOver => {}
        }
    }

    fn test(&mut self, kind: Kind) {
        *self.tested.entry(kind).or_default() += 1;
    }

    fn find(&mut self, (offset, timestamp): At, kind: Kind, words: &str) {
        let words =
            format!("{words}, at {} (offset {offset} of {METADATA_LOG})", in_words(timestamp));
        self.findings.push(Finding::new(kind, words).at(offset, []));
    }

    /// Registers a broker. An updated registration keeps its epoch; another incarnation needs a greater one.
    fn register(&mut self, at: At, broker: i32, is: (Uuid, i64)) {
        self.test(Kind::BrokerEpochs);
        let before = self.brokers.insert(broker, is);
        let Some((incarnation, epoch)) = before else { return };
        let is_in_order = if incarnation == is.0 { is.1 >= epoch } else { is.1 > epoch };
        if !is_in_order {
            let words = format!("broker {broker} has epoch {} after {epoch}", is.1);
            self.find(at, Kind::BrokerEpochs, &words);
        }
    }

    fn clear_eligible(&mut self, at: At, topic: Option<&str>) {
        let is_meant =
            |of: &Uuid| topic.is_none() || self.topics.get(of).map(String::as_str) == topic;
        let partitions = self.partitions.iter();
        let cleared = partitions.filter(|((of, _), is)| is_meant(of) && !is.eligible.is_empty());
        let mut cleared: Vec<_> = cleared.map(|(key, is)| (*key, is.clone())).collect();
        sort::by_key(&mut cleared, |(key, _)| *key);
        for (key, before) in cleared {
            let mut is = before.clone();
            is.eligible.clear();
            self.set_partition(at, key, Some(before), is);
        }
    }

    fn check_epochs(&mut self, at: At, key: (Uuid, i32), before: &Partition, is: &Partition) {
        self.test(Kind::PartitionEpochs);
        if is.leader_epoch < before.leader_epoch || is.partition_epoch < before.partition_epoch {
            let words = format!(
                "{} has leader epoch {} and partition epoch {} after {} and {}",
                self.name(key),
                is.leader_epoch,
                is.partition_epoch,
                before.leader_epoch,
                before.partition_epoch
            );
            self.find(at, Kind::PartitionEpochs, &words);
        }
    }

    fn name(&self, (topic, partition): (Uuid, i32)) -> String {
        let topic = self.topics.get(&topic).map_or("a topic without a name", String::as_str);
        format!("{topic}-{partition}")
    }

    /// Sets the new state of a partition, and checks it.
    fn set_partition(
        &mut self,
        at: At,
        key: (Uuid, i32),
        before: Option<Partition>,
        is: Partition,
    ) {
        let name = self.name(key);
        if let Some(topic) = self.topics.get(&key.0) {
            self.settings.assign(topic, &is.replicas);
        }
        if let Some(leader) = is.leader {
            self.test(Kind::LeaderInIsr);
            if !is.isr.contains(&leader) {
                let words = format!("{name} is led by {leader}, and the ISR is {:?}", is.isr);
                self.find(at, Kind::LeaderInIsr, &words);
            }
            if let Some(before) = before.filter(|before| before.leader != is.leader) {
                self.test(Kind::CleanElection);
                let is_clean = is.is_elected_cleanly(leader, &before);
                if !is_clean && before.replicas == [leader] {
                    // The leader is the only replica, so no other one could have more records.
                    let first = || (format!("{name}, at {}", in_words(at.1)), 0);
                    self.sole_elections.get_or_insert_with(first).1 += 1;
                } else if !is_clean {
                    // If no other replica can lead, Kafka elects the last leader, regardless of the topic's settings.
                    let nobody = before.isr.is_empty() && before.eligible.is_empty();
                    let led_last = self.lives.get(&name).and_then(Life::last_leader);
                    let again =
                        if nobody && led_last == Some(leader) { "led last, and " } else { "" };
                    let words = format!(
                        "{name}: {leader} was elected, which {again}was neither in the ISR {:?} nor eligible {:?}: \
                         an unclean election, which may have lost committed records",
                        before.isr, before.eligible
                    );
                    self.find(at, Kind::CleanElection, &words);
                }
            }
        }
        let moment = Moment {
            offset: at.0,
            timestamp_ms: at.1,
            leader: is.leader,
            leader_epoch: is.leader_epoch,
            isr: is.isr.clone(),
            eligible: is.eligible.clone(),
        };
        self.lives.entry(name).or_default().moments.push(moment);
        let epoch = self.epochs.entry(key).or_default();
        *epoch = is.leader_epoch.max(*epoch);
        self.partitions.insert(key, is);
    }
}

/// Queries for the comparison of replicas. Topic ids are in the format of Kafka's files.
impl Registry {
    /// Whether this is the id of the existing topic with this name.
    pub(crate) fn is_current(&self, name: &str, id: &str) -> bool {
        self.ids.get(name).is_some_and(|current| decode(id).as_ref() == Some(current))
    }

    /// Whether the topic with this id was deleted.
    pub(crate) fn is_removed(&self, id: &str) -> bool {
        decode(id).is_some_and(|id| self.removed.contains(&id))
    }

    /// The brokers of a partition's replicas, at the end of the log.
    pub(crate) fn replicas(&self, name: &PartitionName) -> Option<&[i32]> {
        let number = i32::try_from(name.partition).ok()?;
        let is = self.partitions.get(&(*self.ids.get(&name.topic)?, number))?;
        Some(&is.replicas)
    }

    /// Whether a broker is in sync or eligible at the end of the log, so that it must have all committed records.
    pub(crate) fn may_lead(&self, name: &PartitionName, node: i32) -> bool {
        let last = self.lives.get(&name.to_string()).and_then(|life| life.moments.last());
        last.is_some_and(|last| last.isr.contains(&node) || last.eligible.contains(&node))
    }

    /// The last leader, even if there is none at the end.
    pub(crate) fn last_leader(&self, name: &PartitionName) -> Option<i32> {
        self.lives.get(&name.to_string())?.last_leader()
    }

    /// The last epoch in which a broker led a partition.
    pub(crate) fn last_led(&self, name: &PartitionName, node: i32) -> Option<i32> {
        let mut moments = self.lives.get(&name.to_string())?.moments.iter().rev();
        moments.find(|moment| moment.leader == Some(node)).map(|moment| moment.leader_epoch)
    }

    /// All partitions at the end of the log, each with the brokers of its replicas.
    pub(crate) fn partitions(&self) -> impl Iterator<Item = (PartitionName, &[i32])> {
        let mut all: Vec<_> = self.partitions.iter().collect();
        sort::by_key(&mut all, |(key, _)| **key);
        all.into_iter().filter_map(|((topic, number), is)| {
            let (topic, partition) =
                (self.topics.get(topic)?.clone(), u32::try_from(*number).ok()?);
            Some((PartitionName { topic, partition }, is.replicas.as_slice()))
        })
    }

    /// The last leader epoch of a partition of the topic with this id. Without an id, any topic that had the name
    /// counts.
    pub(crate) fn last_epoch(&self, name: &PartitionName, id: Option<&str>) -> Option<i32> {
        let number = i32::try_from(name.partition).ok()?;
        if let Some(id) = id {
            return self.epochs.get(&(decode(id)?, number)).copied();
        }
        let life = self.lives.get(&name.to_string())?;
        life.moments.iter().map(|moment| moment.leader_epoch).max()
    }

    /// Whether the log may end before the creation of a partition whose topic id it lacks. If a snapshot has another
    /// topic of this name, the id is that of a deleted one. Gaps are reported as such.
    pub(crate) fn ends_before(&self, name: &PartitionName) -> bool {
        !self.has_gap && (self.is_complete || !self.lives.contains_key(&name.to_string()))
    }

    /// Whether every assigned leader epoch is known.
    pub(crate) fn knows_all_epochs(&self) -> bool {
        self.is_of_voter && !self.has_gap
    }

    /// The cleanup policy of a topic, as far as known.
    pub(crate) fn policy(&self, topic: &str) -> Policy {
        let mut policy = self.settings.policy(topic, self.is_complete, self.latest_ms);
        policy.delete_retention_ms.take_if(|_| self.has_gap);
        policy
    }
}

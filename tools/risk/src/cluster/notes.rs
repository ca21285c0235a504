//! Notes on the features of a cluster that the model lacks.

use crate::cluster::Cluster;
use crate::cluster::topics::Topic;
use crate::input::{Durability, Facts};
use highwater_base::text::printable;
use highwater_kafka::apache::REPLICAS_MAX;
use std::collections::BTreeMap;

impl Cluster {
    pub(super) fn add_notes(&mut self, facts: &Facts, topics: &BTreeMap<&str, Topic>) {
        let mut note = |text: &str, applies: &dyn Fn(&str, &Durability) -> bool| {
            let names = topics.iter().filter(|(name, topic)| applies(name, &topic.features));
            let names: Vec<_> = names.map(|(name, _)| (*name).to_owned()).collect();
            if !names.is_empty() {
                self.notes.push(format!("{text}: {}.", some_of(&names)));
            }
        };
        note("Compaction is not modelled", &|_, it| it.is_compacted == Some(true));
        note("Tiered storage is not modelled", &|_, it| it.is_tiered);
        note("Transactions are not modelled, and the cluster has used them", &|name, _| {
            name == "__transaction_state"
        });
        note(
            "A sync after a time or after several records comes too late for the newest",
            &|_, it| {
                it.flushes_by_count.max(it.flushes_by_time) == Some(true)
                    && it.flushes != Some(true)
            },
        );
        note("A reassignment is running, and its end is not modelled", &|name, _| {
            let topic = facts.topics.get(name);
            topic.is_some_and(|topic| topic.partitions.values().any(|it| it.adding.is_some()))
        });
        note(
            "Observers outside the ISR count as no replicas, and their promotion is not modelled",
            &|name, _| {
                facts
                    .topics
                    .get(name)
                    .is_some_and(|topic| topic.partitions.values().any(|it| it.has_observers))
            },
        );
        let mut hosts: BTreeMap<&str, Vec<String>> = BTreeMap::new();
        facts
            .hosts
            .iter()
            .for_each(|(id, host)| hosts.entry(host).or_default().push(id.to_string()));
        for (host, ids) in hosts.into_iter().filter(|(_, ids)| ids.len() > 1) {
            let (ids, host) = (some_of(&ids), printable(host));
            self.notes.push(format!(
                "Brokers {ids} share the host {host}. If it is one machine, give them one rack."
            ));
        }
        if facts.configs.iter().any(|config| config.roles == Some((true, true))) {
            self.notes.push(
                "Brokers are controllers too; the details of partitions ignore their quorum."
                    .into(),
            );
        }
        let lacking = self.brokers.iter().filter(|(_, rack)| rack.is_none());
        let lacking: Vec<_> = lacking.map(|(id, _)| id.to_string()).collect();
        if lacking.len() == self.brokers.len() {
            self.notes.push(
                "Failures of racks are not checked (--racks, or kafka-cluster.sh list-endpoints)."
                    .into(),
            );
        } else if !lacking.is_empty() {
            self.notes.push(format!(
                "Failures of racks omit the brokers without a known rack: {}.",
                some_of(&lacking)
            ));
        }
        if !self.too_large.is_empty() {
            let names = some_of(&self.too_large);
            self.notes
                .push(format!("NOT CHECKED, with more than {REPLICAS_MAX} replicas: {names}."));
        }
    }
}

/// The first few names, and the number of the others.
pub(crate) fn some_of(names: &[String]) -> String {
    const SHOWN: usize = 4;
    match names.len().saturating_sub(SHOWN) {
        0 | 1 => names.join(", "),
        others => format!("{} and {others} more", names[..SHOWN].join(", ")),
    }
}

pub(crate) fn list(ids: impl IntoIterator<Item = u32>) -> String {
    ids.into_iter().map(|id| id.to_string()).collect::<Vec<_>>().join(",")
}

pub(crate) fn brokers_in_words(ids: impl IntoIterator<Item = u32>) -> String {
    let ids = list(ids);
    format!("{} {ids}", if ids.contains(',') { "brokers" } else { "broker" })
}

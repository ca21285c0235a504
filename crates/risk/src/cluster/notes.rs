//! Notes on the features of a cluster that the model lacks.

use crate::cluster::Cluster;
use crate::input::{Durability, Facts};
use highwater_kafka::apache::REPLICAS_MAX;
use std::collections::BTreeMap;

impl Cluster {
    pub(super) fn add_notes(&mut self, facts: &Facts, topics: &BTreeMap<&str, Durability>) {
        let mut note = |text: &str, applies: &dyn Fn(&str, &Durability) -> bool| {
            let names = topics.iter().filter(|(name, durability)| applies(name, durability));
            let names: Vec<_> = names.map(|(name, _)| (*name).to_owned()).collect();
            if !names.is_empty() {
                self.notes.push(format!("{text}: {}.", some_of(&names)));
            }
        };
        note("Compaction is not modelled", &|_, it| it.is_compacted);
        note("Tiered storage is not modelled", &|_, it| it.is_tiered);
        note("Transactions are not modelled, and the cluster has used them", &|name, _| {
            name == "__transaction_state"
        });
        note(
            "A sync after a time or after several records comes too late for the newest",
            &|_, it| it.flushes_later && it.flushes != Some(true),
        );
        note("A reassignment is running, and its end is not modelled", &|name, _| {
            let topic = facts.topics.get(name);
            topic.is_some_and(|topic| topic.partitions.values().any(|it| it.is_reassigning))
        });
        if facts.configs.iter().any(|config| config.roles == Some((true, true))) {
            self.notes.push(
                "Brokers are controllers too; the loss of their quorum is not modelled.".into(),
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

//! The settings of topics that have none of their own: those of the brokers, or else Kafka's defaults.

use crate::cluster::Cluster;
use crate::input::{Config, Durability, Origin};
use std::collections::{BTreeMap, BTreeSet};

impl Cluster {
    /// The brokers' settings. Where they differ, the least durable value counts.
    ///
    /// # Errors
    /// They differ in `min.insync.replicas`: the lower value risks records, and the higher one writes.
    pub(super) fn broker_settings(&mut self, configs: &[Config]) -> Result<Durability, String> {
        let is_of_brokers =
            |config: &&Config| !matches!(config.origin, Origin::Topic(_) | Origin::Other);
        let configs: Vec<_> = configs.iter().filter(is_of_brokers).collect();
        let any =
            configs.iter().fold(Durability::default(), |all, config| all.or(config.durability));
        let min_isr = self.values(&configs, "min.insync.replicas", 1, |it| it.min_insync_replicas);
        let unclean = self
            .values(&configs, "unclean.leader.election.enable", false, |it| it.unclean_elections);
        let flushes = self.values(&configs, "log.flush.interval.messages", false, |it| it.flushes);
        if min_isr.len() > 1 {
            let values: Vec<_> = min_isr.iter().map(u8::to_string).collect();
            return Err(format!(
                "the brokers have min.insync.replicas {}; leave out their settings, so that those of the topics count",
                values.join(" and ")
            ));
        }
        let is_for_all = |config: &&Config| config.origin == Origin::Cluster;
        let described: BTreeSet<_> = configs.iter().filter_map(|config| config.broker).collect();
        let has_setting = !(min_isr.is_empty() && unclean.is_empty() && flushes.is_empty());
        if has_setting
            && !configs.iter().any(is_for_all)
            && self.brokers.keys().any(|id| !described.contains(id))
        {
            self.assume("all brokers", "have the given settings", "a server.properties of each");
        }
        Ok(Durability {
            min_insync_replicas: min_isr.first().copied(),
            unclean_elections: unclean.last().copied(),
            flushes: flushes.first().copied(),
            ..any
        })
    }

    /// The values that a setting has on some broker; none if nothing sets it.
    fn values<T: Ord + Copy>(
        &mut self,
        configs: &[&Config],
        name: &str,
        default: T,
        get: fn(&Durability) -> Option<T>,
    ) -> BTreeSet<T> {
        let from = |origin: Origin| -> Vec<_> {
            let configs = configs.iter().filter(|config| config.origin == origin);
            configs.filter_map(|config| get(&config.durability)).collect()
        };
        // Dynamic settings override the files, and a broker's description includes both.
        let mut values = [from(Origin::Broker), from(Origin::Cluster)].concat();
        let overrides = from(Origin::Overrides);
        if values.is_empty() {
            values = from(Origin::File);
            let lacks_it = |config: &&Config| {
                let is_broker =
                    config.broker.is_some() && config.roles.is_none_or(|(broker, _)| broker);
                config.origin == Origin::File && is_broker && get(&config.durability).is_none()
            };
            let has_default = if values.is_empty() {
                !overrides.is_empty()
            } else {
                configs.iter().any(lacks_it)
            };
            values.extend(has_default.then_some(default));
        }
        let values: BTreeSet<T> = values.into_iter().chain(overrides).collect();
        if values.len() > 1 {
            self.notes
                .push(format!("The brokers differ in {name}; the least durable value is used."));
        }
        values
    }

    /// Records the defaults that some of these topics get.
    pub(super) fn assume_defaults(&mut self, topics: &BTreeMap<&str, Durability>) {
        const HINT: &str = "the default, where not set";
        let lacks = |is_set: fn(&Durability) -> bool| !topics.values().all(is_set);
        if lacks(|it| it.min_insync_replicas.is_some()) {
            self.assume("min.insync.replicas", 1, HINT);
        }
        if lacks(|it| it.unclean_elections.is_some()) {
            self.assume("unclean.leader.election.enable", false, HINT);
        }
        if lacks(|it| it.flushes.is_some()) {
            self.assume("flush.messages", "never", HINT);
        }
        let is_degraded = |partition: &super::Partition| {
            let situation = &partition.situation;
            situation.observed.leader.is_none()
                || situation.observed.isr != situation.settings.replicas()
        };
        if self.partitions.iter().any(is_degraded) {
            self.assume("replicas outside the ISR", "lagging or crashed", "with their logs intact");
        }
    }
}

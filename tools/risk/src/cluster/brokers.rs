//! The brokers of the cluster, their racks, and those that the operator is about to stop.

use crate::cluster::{Cluster, Given};
use crate::input::{Facts, PartitionLine};
use highwater_base::text::{expected, printable};
use std::collections::BTreeSet;

impl Cluster {
    pub(super) fn find_brokers<'l>(
        &mut self,
        facts: &Facts,
        given: &Given,
        lines: impl Iterator<Item = &'l PartitionLine> + Clone,
    ) -> Result<(), String> {
        let replicas: BTreeSet<_> = lines.clone().flat_map(|it| &it.replicas).copied().collect();
        for &broker in &replicas {
            self.brokers.entry(broker).or_default();
        }
        self.find_racks(facts, given)?;
        for (name, topic) in &facts.topics {
            let led = topic.partitions.values().filter(|partition| partition.leader.is_some());
            if let Some(id) = led.flat_map(|it| &it.isr).find(|id| facts.fenced.contains(id)) {
                return Err(format!(
                    "{}: broker {id} is in an ISR of {name}, but the list of brokers has it fenced; print both again",
                    topic.place
                ));
            }
        }
        let mut lagging = BTreeSet::<u32>::new();
        for line in lines {
            self.is_moving |= line.adding.is_some();
            if line.leader.is_some() {
                self.up.extend(&line.isr);
                let is_new = |id| line.adding.iter().flatten().any(|it| it == id);
                lagging.extend(
                    line.replicas.iter().filter(|id| !line.isr.contains(id) && !is_new(*id)),
                );
            }
        }
        self.may_hide_move = facts.topics.values().any(|topic| {
            topic.durability.is_none()
                && topic.partitions.values().any(|it| it.isr.len() < it.replicas.len())
        });
        self.up.extend(facts.brokers.keys().filter(|id| !facts.fenced.contains(id)));
        // Most lists leave out the fenced brokers.
        let absent =
            self.brokers.keys().filter(|id| !facts.brokers.is_empty() && !self.up.contains(id));
        self.down = absent.copied().collect();
        self.find_quorum(facts);
        self.find_stopping(given)?;
        self.empty = &self.up - &replicas;
        self.targets = &(&self.up - &self.stopping) - &lagging;
        Ok(())
    }

    /// Gives each node its rack. One that is only a controller does not become a broker by that.
    fn find_racks(&mut self, facts: &Facts, given: &Given) -> Result<(), String> {
        let files = || facts.configs.iter().filter_map(|it| Some((it.broker?, it)));
        let having = |role: fn((bool, bool)) -> bool| {
            files().filter(move |(_, it)| it.roles.is_some_and(role)).map(|(id, _)| id)
        };
        let voters = facts.voters.keys().chain(facts.configs.iter().flat_map(|it| &it.voters));
        let controllers = voters.chain(facts.controllers.keys()).copied().chain(having(|it| it.1));
        let brokers: BTreeSet<_> = self.brokers.keys().copied().chain(having(|it| it.0)).collect();
        self.quorum.dedicated =
            controllers.filter(|id| !brokers.contains(id)).map(|id| (id, None)).collect();

        let listed = facts.controllers.iter().map(|(&id, rack)| (id, rack.clone()));
        let found = listed.chain(files().map(|(id, it)| (id, it.rack.clone())));
        let found = found.filter_map(|(id, rack)| Some((id, rack?, false)));
        let given = given.racks(!facts.topics.is_empty())?;
        for (id, rack, overrides) in found.chain(given.into_iter().map(|(id, it)| (id, it, true))) {
            let known = self.quorum.dedicated.get_mut(&id);
            let known = known.unwrap_or_else(|| self.brokers.entry(id).or_default());
            if overrides || known.is_none() {
                *known = Some(rack);
            }
        }
        Ok(())
    }

    /// The brokers and the controllers, each with its rack if that is known.
    pub(super) fn nodes(&self) -> impl Iterator<Item = (u32, Option<&str>)> + Clone {
        self.brokers.iter().chain(&self.quorum.dedicated).map(|(&id, rack)| (id, rack.as_deref()))
    }

    fn find_stopping(&mut self, given: &Given) -> Result<(), String> {
        if let Some(unknown) = given.stop.iter().find(|&&id| self.nodes().all(|it| it.0 != id)) {
            let known = self.brokers.keys().map(u32::to_string).collect::<Vec<_>>().join(", ");
            return Err(format!("--stop: no broker {unknown}; expected one of {known}"));
        }
        self.stopping.extend(&given.stop);
        for rack in &given.stop_rack {
            self.require_racks("--stop-rack")?;
            let racks: BTreeSet<_> = self.nodes().filter_map(|(_, rack)| rack).collect();
            if !racks.contains(&**rack) {
                let expected = expected(rack, racks);
                return Err(printable(&format!("--stop-rack: no rack {rack}; {expected}")));
            }
            let stopped: Vec<_> =
                self.nodes().filter(|it| it.1 == Some(rack)).map(|it| it.0).collect();
            self.stopping.extend(stopped);
            self.quorum.stops_rack = true;
        }
        Ok(())
    }

    /// The names of the known racks.
    pub(crate) fn racks(&self) -> BTreeSet<&str> {
        self.brokers.values().flatten().map(String::as_str).collect()
    }

    /// Refuses a question about racks, unless all brokers have one.
    pub(crate) fn require_racks(&self, option: &str) -> Result<(), String> {
        let Some((id, _)) = self.brokers.iter().find(|(_, rack)| rack.is_none()) else {
            return Ok(());
        };
        Err(format!(
            "{option}: the rack of broker {id} is unknown; give the output of kafka-cluster.sh list-endpoints \
             --include-fenced-brokers, or --racks {id}=NAME"
        ))
    }
}

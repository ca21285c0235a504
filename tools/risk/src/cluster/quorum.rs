//! The controllers' quorum. Without it no leader is elected and no ISR shrinks, so any failure stops writes.

use crate::analysis::{Failure, Failures};
use crate::cluster::Cluster;
use crate::input::Facts;
use std::collections::{BTreeMap, BTreeSet};

#[derive(Default)]
pub(crate) struct Quorum {
    /// Empty if they are not known.
    voters: BTreeSet<u32>,
    /// The controllers that are no brokers, each with its rack if that is known.
    pub(crate) dedicated: BTreeMap<u32, Option<String>>,
    /// The voters that are down or behind, and those that may be.
    pub(crate) out: BTreeSet<u32>,
    doubtful: BTreeSet<u32>,
    /// Whether some voter is behind, but the input does not say which.
    pub(crate) has_unnamed_laggard: bool,
    /// Whether the state of each voter is described.
    is_described: bool,
    /// Whether brokers are controllers too.
    is_combined: bool,
    /// Whether the operator is about to stop a whole rack.
    pub(super) stops_rack: bool,
}

const DESCRIBE: &str = "kafka-metadata-quorum.sh describe --replication";
const NO_STATE: &str = "the state of the controllers' quorum is not known; give the output of \
    kafka-metadata-quorum.sh describe --replication";
const NO_RACKS: &str = "the rack of a controller is not known, so it may take their quorum; give --racks ID=NAME for \
    each controller";

impl Facts {
    /// The ids of the voters; none if they are not known.
    pub(super) fn voter_ids(&self) -> BTreeSet<u32> {
        // A dynamic quorum ignores the voters in the files.
        let level = self.features.get("kraft.version");
        if !self.voters.is_empty() || level.is_some_and(|(it, _)| !["0", "-"].contains(&&**it)) {
            return self.voters.keys().copied().collect();
        }
        self.configs.iter().flat_map(|it| &it.voters).copied().collect()
    }
}

impl Cluster {
    pub(super) fn find_quorum(&mut self, facts: &Facts) {
        let voters = facts.voter_ids();
        let is_behind = |id: &u32| facts.voters.get(id).copied().flatten();
        let those = |is_meant: &dyn Fn(&u32) -> bool| -> BTreeSet<_> {
            voters.iter().copied().filter(is_meant).collect()
        };
        let out = those(&|id| is_behind(id) == Some(true) || self.down.contains(id));
        let may_lag = |id: &u32| facts.has_lagging_voter && facts.quorum_leader != Some(*id);
        let quorum = &mut self.quorum;
        quorum.doubtful =
            those(&|id| is_behind(id).is_none() && (!self.up.contains(id) || may_lag(id)));
        quorum.is_described = voters.iter().all(|id| is_behind(id).is_some());
        quorum.has_unnamed_laggard =
            facts.has_lagging_voter && !quorum.is_described && out.is_empty();
        let mut named =
            facts.configs.iter().flat_map(|it| &it.voters).chain(facts.controllers.keys());
        quorum.is_combined = facts.configs.iter().any(|it| it.roles == Some((true, true)))
            || named.any(|id| self.brokers.contains_key(id));
        (quorum.voters, quorum.out) = (voters, out);
    }

    /// Records what the answers about writes take for granted.
    pub(super) fn assume_quorum(&mut self, facts: &Facts) {
        let Quorum { voters, is_described, is_combined, stops_rack, .. } = &self.quorum;
        if self.is_imagined {
            return;
        }
        if voters.is_empty() && facts.configs.iter().any(|it| it.has_zookeeper) {
            return self.assume(
                "the ZooKeeper servers",
                "keep their quorum",
                "they are not checked",
            );
        }
        if voters.is_empty() {
            if !self.stopping.is_empty() && !is_combined && !stops_rack {
                self.assume("the stopped brokers", "are no controllers", DESCRIBE);
            }
            return self.assume("the controllers", "keep their quorum", DESCRIBE);
        }
        if !is_described {
            self.assume("the running controllers", "are in sync", DESCRIBE);
        }
        if !self.racks().is_empty() && !self.unplaced_voters().is_empty() {
            self.assume("the controllers' racks", "differ", "--racks");
        }
    }

    fn unplaced_voters(&self) -> BTreeSet<u32> {
        let unplaced = self.nodes().filter(|(_, rack)| rack.is_none()).map(|(id, _)| id);
        unplaced.filter(|id| self.quorum.voters.contains(id)).collect()
    }

    /// Whether the stop and these failures can leave the controllers without a majority.
    ///
    /// # Errors
    /// The reason why that is not known.
    pub(crate) fn loses_quorum(&self, failures: Failures) -> Result<bool, &'static str> {
        let Quorum { voters, dedicated, out, doubtful, is_combined, stops_rack, .. } = &self.quorum;
        let failures: Vec<_> = failures.iter().filter(|&it| it > Failure::Unreachable).collect();
        if failures.is_empty() && self.stopping.is_empty() {
            return Ok(false);
        }
        let hits_rack = *stops_rack || failures.iter().any(|it| it.is_of_rack());
        if voters.is_empty() {
            let hits = |id| hits_rack || self.stopping.contains(id);
            return if *is_combined || dedicated.keys().any(hits) {
                Err(NO_STATE)
            } else {
                Ok(false)
            };
        }
        let running = &(voters - out) - &self.stopping;
        if self.can_lose_majority(&running, &failures) {
            return Ok(true);
        }
        let can_fail = |id| {
            hits_rack
                || self.stopping.contains(id)
                || !failures.is_empty() && self.brokers.contains_key(id)
        };
        if hits_rack && self.can_lose_majority(&(&running - &self.unplaced_voters()), &failures) {
            return Err(NO_RACKS);
        }
        let unplaced = if hits_rack { self.unplaced_voters() } else { BTreeSet::new() };
        let sure = &(&running - doubtful) - &unplaced;
        if voters.iter().any(can_fail) && self.can_lose_majority(&sure, &failures) {
            return Err(NO_STATE);
        }
        Ok(false)
    }

    /// Failures hit brokers, and all nodes of a rack. They are in order of severity.
    fn can_lose_majority(&self, running: &BTreeSet<u32>, failures: &[Failure]) -> bool {
        let is_lost = |running: usize| 2 * running <= self.quorum.voters.len();
        let brokers = running.iter().filter(|id| self.brokers.contains_key(id)).count();
        let Some(at) = failures.iter().position(|it| it.is_of_rack()) else {
            let hit =
                if failures.contains(&Failure::AllPowerLoss) { brokers } else { failures.len() };
            return is_lost(running.len() - hit.min(brokers));
        };
        let rest = [&failures[..at], &failures[at + 1..]].concat();
        let voters = self.nodes().filter(|(id, _)| running.contains(id));
        // A broker without a known rack still has one.
        let mut hit =
            voters.clone().filter(|(id, rack)| rack.is_some() || self.brokers.contains_key(id));
        hit.any(|(one, rack)| {
            let spared =
                voters.clone().filter(|&(id, its)| id != one && (rack.is_none() || its != rack));
            self.can_lose_majority(&spared.map(|(id, _)| id).collect(), &rest)
        }) || self.can_lose_majority(running, &rest)
    }
}

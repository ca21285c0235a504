//! The smallest changes after which a set of failures loses nothing.

use crate::analysis::failures::{Failure, Failures};
use crate::analysis::search::{Harm, Way, smallest_ways};
use crate::analysis::situation::{Situation, replayed};
use foldhash::HashMap;
use highwater_base::sort;
use highwater_kafka::apache::{Acks, REPLICAS_MAX, Settings, Version};
use std::sync::{Mutex, PoisonError};

/// A change of a setting, or of the assignment.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(crate) enum Change {
    AcksAll,
    CleanElections,
    MinInsyncReplicas(u8),
    EnableElr,
    /// To the newest release, with eligible leader replicas.
    Upgrade,
    Flush,
    /// A rack for each replica.
    Spread,
    /// To this replication factor; the new replica is in a rack of its own.
    AddReplica(u8),
}

/// Changes that prevent a loss together.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub(crate) struct Remedy(pub(crate) Vec<Change>);

impl Change {
    /// The change in the operator's words.
    pub(crate) fn name(self) -> String {
        match self {
            Self::AcksAll => "acks=all".into(),
            Self::CleanElections => "unclean.leader.election.enable=false".into(),
            Self::MinInsyncReplicas(count) => format!("min.insync.replicas={count}"),
            Self::EnableElr => "eligible.leader.replicas.version=1".into(),
            Self::Upgrade => format!("Kafka {} with eligible leader replicas", Version::NEWEST),
            Self::Flush => "flush.messages=1".into(),
            Self::Spread => "a rack for each replica".into(),
            Self::AddReplica(count) => format!("replication factor {count}"),
        }
    }

    pub(crate) const fn price(self) -> &'static str {
        match self {
            Self::AcksAll => "each write waits for the followers",
            Self::CleanElections => "no leader until an in-sync replica returns",
            Self::MinInsyncReplicas(_) => "writes stop earlier",
            Self::EnableElr => "more work for the controller",
            Self::Upgrade => "an upgrade",
            Self::Flush => "a sync for each write",
            Self::Spread => "traffic between racks",
            Self::AddReplica(_) => "disk space and traffic",
        }
    }

    pub(crate) const fn is_setting(self) -> bool {
        !matches!(self, Self::Spread | Self::AddReplica(_))
    }
}

impl Remedy {
    /// The situation with these changes.
    pub(crate) fn applied_to(&self, situation: &Situation) -> Situation {
        let mut changed = situation.clone();
        let settings = &mut changed.settings;
        for &change in &self.0 {
            match change {
                Change::AcksAll => settings.acks = Acks::All,
                Change::CleanElections => settings.unclean_elections = false,
                Change::MinInsyncReplicas(count) => settings.min_insync_replicas = count,
                Change::EnableElr => settings.elr = Some(true),
                Change::Upgrade => (settings.version, settings.elr) = (Version::NEWEST, Some(true)),
                Change::Flush => settings.flushes = true,
                Change::Spread => changed.racks.clear(),
                Change::AddReplica(count) => {
                    settings.replication_factor = count;
                    changed.observed.isr = changed.observed.isr.with(count - 1);
                }
            }
        }
        changed
    }

    /// Whether this remedy is `other`, but for a lower `min.insync.replicas`.
    fn is_cheaper_than(&self, other: &Self) -> bool {
        let is_same_kind = |one, two| std::mem::discriminant(one) == std::mem::discriminant(two);
        self.0.iter().zip(&other.0).all(|(one, two)| is_same_kind(one, two))
    }
}

/// Finds remedies. Many partitions differ only in ways that a remedy does not depend on, so it remembers its results.
#[derive(Default)]
pub(crate) struct Remedies {
    is_safe: Mutex<HashMap<(Situation, Failures), bool>>,
}

impl Remedies {
    /// Whether no set within these failures loses a record after the remedy.
    fn prevents(&self, remedy: &Remedy, situation: &Situation, way: &Way) -> bool {
        let mut changed = remedy.applied_to(situation);
        // Mostly the same run still loses the record. Steps at a former rack would count as more failures.
        let end = replayed(changed.settings, &way.steps);
        if end.has_lost_record() && remedy.0.iter().all(|change| change.is_setting()) {
            return false;
        }
        if way.failures.iter().all(|failure| failure <= Failure::Any) {
            changed.racks.clear();
        }
        let known = || self.is_safe.lock().unwrap_or_else(PoisonError::into_inner);
        let key = (changed, way.failures);
        if let Some(&is_safe) = known().get(&key) {
            return is_safe;
        }
        let losses = smallest_ways(&key.0, Harm::Loss, &|set| set.is_within(way.failures));
        let is_safe = losses.is_some_and(|losses| losses.is_empty());
        known().insert(key, is_safe);
        is_safe
    }
}

/// All remedies with the fewest changes. Another replica is tried only if nothing else helps.
pub(super) fn smallest(situation: &Situation, way: &Way, remedies: &Remedies) -> Vec<Remedy> {
    let mut candidates = combinations(situation, way.failures);
    sort::by_key(&mut candidates, |remedy| remedy.0.len());
    let count = situation.settings.replication_factor + 1;
    let may_grow = count <= REPLICAS_MAX && situation.observed.leader.is_some();
    let grown = candidates.iter().filter(|_| may_grow);
    let grown: Vec<_> =
        grown.map(|it| Remedy([&it.0[..], &[Change::AddReplica(count)]].concat())).collect();

    let prevents = |remedy| remedies.prevents(remedy, situation, way);
    let is_same_size = |one: &Remedy, two: &Remedy| one.0.len() == two.0.len();
    // The first candidate changes nothing.
    for equals in candidates[1..].chunk_by(is_same_size).chain(grown.chunk_by(is_same_size)) {
        let mut found: Vec<Remedy> = Vec::new();
        for remedy in equals {
            if !found.iter().any(|known| known.is_cheaper_than(remedy)) && prevents(remedy) {
                found.push(remedy.clone());
            }
        }
        if !found.is_empty() {
            sort::ascending(&mut found);
            return found;
        }
    }
    Vec::new()
}

/// Every way to change some of the settings towards safety, also none.
fn combinations(situation: &Situation, failures: Failures) -> Vec<Remedy> {
    let Settings { replication_factor, min_insync_replicas, acks, version, .. } =
        situation.settings;
    let when = |applies: bool, change| Vec::from_iter(applies.then_some(change));
    let elr = if version < Version::HAS_ELR { Change::Upgrade } else { Change::EnableElr };
    let higher = (1..=replication_factor).filter(|&count| count > min_insync_replicas);
    let choices = [
        when(acks != Acks::All, Change::AcksAll),
        when(situation.settings.unclean_elections, Change::CleanElections),
        higher.map(Change::MinInsyncReplicas).collect(),
        when(!situation.settings.has_elr(), elr),
        when(!situation.settings.flushes, Change::Flush),
        when(failures.iter().any(Failure::is_of_rack), Change::Spread),
    ];
    let mut remedies = vec![Remedy::default()];
    for changes in choices {
        let without = remedies.clone();
        for change in changes {
            remedies.extend(without.iter().map(|it| Remedy([&it.0[..], &[change]].concat())));
        }
    }
    remedies
}

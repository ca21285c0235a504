//! The smallest changes after which a set of failures does no harm.

use crate::analysis::failures::{Failure, Failures, Harm};
use crate::analysis::search::{CutSet, minimal_cut_sets};
use crate::analysis::situation::{Observed, Situation, replayed};
use highwater_base::sort;
use highwater_kafka::apache::{Acks, REPLICAS_MAX, Settings, Version};

/// What the cluster has to spare for a partition.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) struct SpareCapacity {
    /// Number of brokers that can take a new replica, up to 2.
    pub(crate) brokers: usize,
    /// Number of racks with a broker that can take replicas.
    pub(crate) racks: usize,
    /// The most of its replicas in one rack, if they were spread as far as possible.
    pub(crate) per_rack: u8,
}

impl SpareCapacity {
    /// The change that spreads the replicas, if some rack has more than it must.
    pub(crate) fn spread(self, situation: &Situation) -> Option<Change> {
        let is_crowded = situation.racks.iter().any(|rack| rack.len() > self.per_rack);
        is_crowded.then_some(Change::Spread(self.per_rack))
    }
}

/// The replication factor that the advice aims at.
pub(crate) const USUAL_REPLICAS: u8 = 3;

/// A change of a setting, or of the assignment.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(crate) enum Change {
    /// All replicas return to the ISR.
    Restore,
    AcksAll,
    CleanElections,
    MinInsyncReplicas(u8),
    LowerMinInsyncReplicas(u8),
    EnableElr,
    /// To the newest release, with eligible leader replicas.
    Upgrade,
    Flush,
    /// To at most so many replicas in a rack.
    Spread(u8),
    /// To this replication factor; the new replica is in a rack of its own.
    AddReplica(u8),
}

/// Changes that prevent a harm together.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub(crate) struct Remedy(pub(crate) Vec<Change>);

impl Change {
    /// The change in the operator's words.
    pub(crate) fn name(self) -> String {
        match self {
            Self::Restore => "all replicas back in the ISR".into(),
            Self::AcksAll => "acks=all".into(),
            Self::CleanElections => "unclean.leader.election.enable=false".into(),
            Self::MinInsyncReplicas(count) | Self::LowerMinInsyncReplicas(count) => {
                format!("min.insync.replicas={count}")
            }
            Self::EnableElr => "eligible.leader.replicas.version=1".into(),
            Self::Upgrade => format!("Kafka {} with eligible leader replicas", Version::NEWEST),
            Self::Flush => "flush.messages=1".into(),
            Self::Spread(1) => "a rack for each replica".into(),
            Self::Spread(most) => format!("at most {most} replicas in a rack"),
            Self::AddReplica(count) => format!("replication factor {count}"),
        }
    }

    pub(crate) const fn price(self) -> &'static str {
        match self {
            Self::Restore => "none",
            Self::LowerMinInsyncReplicas(_) => "fewer failures lose records",
            Self::AcksAll => "each write waits for the followers",
            Self::CleanElections => "no leader until an in-sync replica returns",
            Self::MinInsyncReplicas(_) => "writes stop earlier",
            Self::EnableElr => "more work for the controller",
            Self::Upgrade => "an upgrade",
            Self::Flush => "a sync for each write",
            Self::Spread(_) => "traffic between racks",
            Self::AddReplica(_) => "disk space and traffic",
        }
    }

    pub(crate) const fn is_setting(self) -> bool {
        !matches!(self, Self::Restore | Self::Spread(_) | Self::AddReplica(_))
    }
}

impl Remedy {
    /// The situation with these changes.
    pub(crate) fn applied_to(&self, situation: &Situation) -> Situation {
        let mut changed = situation.clone();
        let Situation { settings, for_writes, racks, observed, .. } = &mut changed;
        for settings in [settings, for_writes] {
            for &change in &self.0 {
                match change {
                    Change::Restore => {
                        *observed = Observed {
                            leader: observed.leader.or(Some(0)),
                            ..Observed::healthy(*settings)
                        };
                    }
                    Change::AcksAll => settings.acks = Acks::All,
                    Change::CleanElections => settings.unclean_elections = false,
                    Change::MinInsyncReplicas(count) | Change::LowerMinInsyncReplicas(count) => {
                        settings.min_insync_replicas = count;
                    }
                    Change::EnableElr => settings.elr = Some(true),
                    Change::Upgrade => {
                        (settings.version, settings.elr) = (Version::NEWEST, Some(true));
                    }
                    Change::Flush => settings.flushes = true,
                    Change::Spread(most) => {
                        let all: Vec<_> = settings.replicas().iter().collect();
                        let full = all.chunks(most.into()).filter(|rack| rack.len() > 1);
                        *racks = full.map(|rack| rack.iter().copied().collect()).collect();
                    }
                    Change::AddReplica(count) => {
                        (settings.replication_factor, observed.isr) = (
                            count,
                            observed.isr.or((settings.replication_factor..count).collect()),
                        );
                    }
                }
            }
        }
        changed
    }

    /// The smallest sets within `failures` that still do the harm; `None` if that is unknown.
    pub(crate) fn leaves(
        &self,
        situation: &Situation,
        harm: Harm,
        failures: Failures,
    ) -> Option<Vec<CutSet>> {
        minimal_cut_sets(&self.applied_to(situation), harm, &|set| set.is_within(failures))
    }

    /// All changes that help against a harm, but for `min.insync.replicas=1`. The partition gets `count` replicas.
    pub(crate) fn strongest(
        situation: &Situation,
        (spare, count): (SpareCapacity, u8),
        harm: Harm,
        failures: Failures,
    ) -> Self {
        let last =
            |all: Vec<Change>| all.into_iter().rfind(|&it| it != Change::LowerMinInsyncReplicas(1));
        let mut changes = Vec::from_iter(situation.is_degraded().then_some(Change::Restore));
        changes.push(Change::AddReplica(count));
        let grown = Self(changes.clone()).applied_to(situation);
        changes.extend(choices(&grown, spare, harm, failures).into_iter().filter_map(last));
        Self(changes)
    }

    /// All remedies with the fewest changes. Against a loss, another replica is tried only if nothing else helps.
    pub(crate) fn smallest(
        situation: &Situation,
        spare: SpareCapacity,
        harm: Harm,
        cut_set: &CutSet,
    ) -> Vec<Self> {
        let extended = |all: &[Self], change| {
            all.iter().map(|it| Self([&it.0[..], &[change]].concat())).collect::<Vec<_>>()
        };
        let mut candidates = vec![Self::default()];
        for changes in choices(situation, spare, harm, cut_set.failures) {
            let without = candidates.clone();
            candidates.extend(changes.into_iter().flat_map(|change| extended(&without, change)));
        }
        // With a higher minimum, a second replica alone is needed for each write too.
        let Settings { replication_factor, min_insync_replicas, .. } = situation.for_writes;
        let added = 1 + u8::from(replication_factor < min_insync_replicas);
        let count = replication_factor + added;
        let has_rack =
            spare.racks >= count.into() || !cut_set.failures.iter().any(Failure::is_of_rack);
        if count <= REPLICAS_MAX
            && spare.brokers >= added.into()
            && has_rack
            && situation.observed.leader.is_some()
        {
            candidates.extend(extended(&candidates, Change::AddReplica(count)));
        }
        let cost = |it: &Self| {
            (harm == Harm::Loss && it.0.contains(&Change::AddReplica(count)), it.0.len())
        };
        sort::by_key(&mut candidates, cost);
        // The first candidate changes nothing.
        for equals in candidates[1..].chunk_by(|one, two| cost(one) == cost(two)) {
            let mut found: Vec<Self> = Vec::new();
            for remedy in equals {
                if !found.iter().any(|known| known.is_like(remedy))
                    && remedy.prevents(situation, harm, cut_set)
                {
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

    /// Whether this remedy is `other`, but for the value of `min.insync.replicas`.
    fn is_like(&self, other: &Self) -> bool {
        let is_same_kind = |one, two| std::mem::discriminant(one) == std::mem::discriminant(two);
        self.0.iter().zip(&other.0).all(|(one, two)| is_same_kind(one, two))
    }

    fn prevents(&self, situation: &Situation, harm: Harm, cut_set: &CutSet) -> bool {
        // Mostly the same run still loses the record. After other changes, its steps would count as more failures.
        let still_loses = harm == Harm::Loss
            && self.0.iter().all(|change| change.is_setting())
            && replayed(self.applied_to(situation).settings, &cut_set.steps).has_lost_record();
        !still_loses
            && self
                .leaves(situation, harm, cut_set.failures)
                .is_some_and(|cut_sets| cut_sets.is_empty())
    }
}

/// For each thing that can be changed against a harm: its changes, the mildest first.
fn choices(
    situation: &Situation,
    spare: SpareCapacity,
    harm: Harm,
    failures: Failures,
) -> Vec<Vec<Change>> {
    let settings = situation.for_harm(harm).settings;
    let Settings { replication_factor, acks, version, .. } = settings;
    let when = |applies: bool, change| Vec::from_iter(applies.then_some(change));
    let is_race = harm == Harm::Loss && situation.awaits_unclean_election();
    let mut choices = vec![when(situation.is_degraded() && !is_race, Change::Restore)];
    if harm == Harm::Loss {
        let elr = if version < Version::HAS_ELR { Change::Upgrade } else { Change::EnableElr };
        choices.extend([
            when(acks != Acks::All, Change::AcksAll),
            when(settings.unclean_elections, Change::CleanElections),
            (settings.min_isr() + 1..=replication_factor).map(Change::MinInsyncReplicas).collect(),
            when(!settings.has_elr(), elr),
            when(!settings.flushes, Change::Flush),
        ]);
    } else {
        let lower = (1..=replication_factor).rev().filter(|&count| count < settings.min_isr());
        choices.push(lower.map(Change::LowerMinInsyncReplicas).collect());
    }
    let is_of_rack = failures.iter().any(Failure::is_of_rack);
    choices.push(Vec::from_iter(spare.spread(situation).filter(|_| is_of_rack)));
    choices
}

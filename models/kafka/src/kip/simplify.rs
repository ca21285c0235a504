//! Simplifies sequences of steps for shrinking.

use crate::kip::names::Renumber;
use crate::kip::state::KipSettings;
use crate::kip::step::Step;

/// The number of a replica after the removal of `node`; `None` for `node` itself.
pub(super) fn moved_up(replica: u8, node: usize) -> Option<u8> {
    match usize::from(replica) {
        number if number == node => None,
        number if number > node => Some(replica - 1),
        _ => Some(replica),
    }
}

/// Numbers replicas in the order of their first use.
#[derive(Default)]
pub(super) struct FirstUse(Vec<u8>);

impl FirstUse {
    pub(super) fn number(&mut self, replica: u8) -> u8 {
        let known = self.0.iter().position(|&other| other == replica);
        known.unwrap_or_else(|| {
            self.0.push(replica);
            self.0.len() - 1
        }) as u8
    }
}

impl Step {
    /// The step with renumbered replicas; `None` if `map` has no number for one of them.
    pub(super) fn map_replicas(self, map: impl FnMut(u8) -> Option<u8>) -> Option<Self> {
        Renumber::with(self, map, Step::change)
    }

    /// The epoch of the decision in this step.
    pub(super) const fn epoch(self) -> Option<u8> {
        match self {
            Self::BecomeLeader { epoch } | Self::BecomeFollower { epoch, .. } => Some(epoch),
            Self::ControllerShrinkIsr { .. }
            | Self::ControllerElectLeader { .. }
            | Self::LeaderExpandIsr { .. }
            | Self::LeaderShrinkIsr { .. }
            | Self::LeaderWrite { .. }
            | Self::LeaderAdvanceHw { .. }
            | Self::FollowerFetch { .. }
            | Self::FollowerTruncate { .. } => None,
        }
    }

    /// The step with the decision of another epoch.
    #[must_use]
    const fn with_epoch(mut self, other: u8) -> Self {
        if let Self::BecomeLeader { epoch } | Self::BecomeFollower { epoch, .. } = &mut self {
            *epoch = other;
        }
        self
    }
}

/// The complexity of a scenario, apart from its length.
pub(super) fn complexity(settings: &KipSettings, steps: &[Step]) -> u64 {
    let epochs: u64 = steps.iter().filter_map(|step| step.epoch()).map(u64::from).sum();
    let KipSettings { replicas, log_size, max_records, max_leader_epoch, .. } = *settings;
    let constants = replicas as u64 * 8
        + u64::from(log_size)
        + u64::from(max_records)
        + u64::from(max_leader_epoch);
    epochs * 64 + constants
}

/// Adds variants of the step: one with the decision of each earlier epoch.
pub(super) fn steps(step: Step, simpler: &mut Vec<Step>) {
    if let Some(epoch) = step.epoch() {
        simpler.extend((0..epoch).map(|lower| step.with_epoch(lower)));
    }
}

/// Smaller constants.
pub(super) fn settings(settings: &KipSettings) -> impl Iterator<Item = KipSettings> {
    let all = *settings;
    let logs = (1..all.log_size).map(move |log_size| KipSettings { log_size, ..all });
    let records = (1..all.max_records).map(move |max_records| KipSettings { max_records, ..all });
    let epochs = 0..all.max_leader_epoch;
    let epochs = epochs.map(move |epoch| KipSettings { max_leader_epoch: epoch, ..all });
    logs.chain(records).chain(epochs)
}

/// The scenario without one of its replicas.
pub(super) fn without_replica(
    settings: &KipSettings,
    steps: &[Step],
    replica: usize,
) -> Option<(KipSettings, Vec<Step>)> {
    if settings.replicas < 2 || replica >= settings.replicas {
        return None;
    }
    let smaller = KipSettings { replicas: settings.replicas - 1, ..*settings };
    let steps = steps.iter().filter_map(|step| step.map_replicas(|other| moved_up(other, replica)));
    Some((smaller, steps.collect()))
}

/// The steps with replicas numbered in the order of their first use.
pub(super) fn renamed(steps: &[Step]) -> Vec<Step> {
    let mut replicas = FirstUse::default();
    let renamed =
        steps.iter().filter_map(|step| step.map_replicas(|other| Some(replicas.number(other))));
    renamed.collect()
}

//! Simplifies steps of `AsyncIsr` for shrinking.

use crate::kip::async_isr::state::{AsyncIsrSettings, LEADER};
use crate::kip::async_isr::steps::AsyncIsrStep;
use crate::kip::names::Renumber;
use crate::kip::simplify::{FirstUse, moved_up};

impl AsyncIsrStep {
    /// The step with renumbered replicas; `None` if `map` has no number for one of them.
    pub(super) fn map_replicas(self, map: impl FnMut(u8) -> Option<u8>) -> Option<Self> {
        Renumber::with(self, map, AsyncIsrStep::change)
    }
}

/// The complexity of a scenario, apart from its length.
pub(super) fn complexity(settings: &AsyncIsrSettings) -> u64 {
    let AsyncIsrSettings { replicas, max_offset, max_version, .. } = *settings;
    replicas as u64 * 8 + u64::from(max_offset) + u64::from(max_version)
}

/// Smaller constants.
pub(super) fn settings(settings: &AsyncIsrSettings) -> impl Iterator<Item = AsyncIsrSettings> {
    let all = *settings;
    let offsets = 1..all.max_offset;
    let offsets = offsets.map(move |max_offset| AsyncIsrSettings { max_offset, ..all });
    let versions = 0..all.max_version;
    offsets.chain(versions.map(move |max_version| AsyncIsrSettings { max_version, ..all }))
}

/// The scenario without one of its followers.
pub(super) fn without_replica(
    settings: &AsyncIsrSettings,
    steps: &[AsyncIsrStep],
    replica: usize,
) -> Option<(AsyncIsrSettings, Vec<AsyncIsrStep>)> {
    if settings.replicas < 2 || replica == usize::from(LEADER) || replica >= settings.replicas {
        return None;
    }
    let smaller = AsyncIsrSettings { replicas: settings.replicas - 1, ..*settings };
    let steps = steps.iter().filter_map(|step| step.map_replicas(|other| moved_up(other, replica)));
    Some((smaller, steps.collect()))
}

/// The steps with followers numbered in the order of their first use.
pub(super) fn renamed(steps: &[AsyncIsrStep]) -> Vec<AsyncIsrStep> {
    // The leader keeps its number.
    let mut replicas = FirstUse::default();
    replicas.number(LEADER);
    // New replicas in an ISR are numbered in ascending order.
    let named =
        steps.iter().filter_map(|step| step.map_replicas(|other| Some(replicas.number(other))));
    named.collect()
}

//! The time that the healthy nodes have to settle. It passes while there is a leader, and stands still while a repair advances.

use super::HealthyNodes;
use highwater_invariants::LeaderEpoch;
use std::collections::BTreeSet;

/// Number of leaders after which the repair of logs is no exemption any more.
const LEADERS_MAX: usize = 8;

#[derive(Clone)]
pub(in crate::progress) struct Settling {
    /// The time of the last fault, and the length of the longest log then.
    began: u64,
    pub entries: usize,
    /// The ticks with a leader whose followers need no repair.
    orderly: u64,
    /// The epochs in which they have had a leader.
    led: BTreeSet<LeaderEpoch>,
    repair: Option<Repair>,
}

#[derive(Clone, Copy)]
struct Repair {
    /// The least work that has been left, and the ticks since then.
    left: usize,
    stalled: u64,
    /// Those of these ticks that do not count: see [`Settling::grant`].
    granted: Option<u64>,
}

impl Settling {
    pub(crate) const fn new(now: u64, entries: usize) -> Self {
        Self { began: now, entries, orderly: 0, led: BTreeSet::new(), repair: None }
    }

    /// Counts the ticks that have just passed.
    pub(crate) fn pass(&mut self, ticks: u64, healthy: &HealthyNodes) {
        let Some((_, leader)) = healthy.replicas.leader() else { return };
        if self.led.insert(leader.epoch) {
            self.repair = None;
        }
        let left = healthy.replicas.distance_from(leader, self.entries);
        if left == 0 || self.led.len() > LEADERS_MAX {
            self.orderly += ticks;
            self.repair = None;
            return;
        }
        match &mut self.repair {
            Some(repair) if left >= repair.left => repair.stalled += ticks,
            repair => *repair = Some(Repair { left, stalled: 0, granted: None }),
        }
    }

    pub(crate) fn is_over(&self, healthy: &HealthyNodes) -> bool {
        let stuck = self.repair.and_then(|it| it.stalled.checked_sub(it.granted?)).unwrap_or(0);
        self.orderly + stuck >= healthy.bounds.settle
            || healthy.now - self.began >= healthy.bounds.settle_max
    }

    /// The ticks since a repair has last shown in the logs.
    pub(crate) fn stalled(&self) -> u64 {
        self.repair.map_or(0, |it| it.stalled)
    }

    /// Whether it is over, unless a repair advances unseen, as when a leader probes backwards for a common entry.
    pub(crate) fn needs_forecast(&self, healthy: &HealthyNodes) -> bool {
        self.repair.is_some_and(|it| it.granted.is_none())
            && self.orderly + self.stalled() >= healthy.bounds.settle
            && !self.is_over(healthy)
    }

    /// Takes the ticks after which the repair would show without clients; `None` if it is stuck.
    pub(crate) fn grant(&mut self, forecast: Option<u64>) {
        if let Some(repair) = &mut self.repair {
            repair.granted = Some(forecast.map_or(0, |ticks| repair.stalled + 2 * ticks));
        }
    }
}

//! Notices when replication is at its capacity. No replica could gain on clients that use all of it.

use crate::Id;
use crate::progress::driver::Delays;
use crate::progress::judge::HealthyNodes;
use highwater_invariants::MAX_NODES;
use std::collections::VecDeque;

#[derive(Default)]
pub(in crate::progress) struct Saturation {
    /// The newest first, back to before any message in flight was sent.
    earlier: VecDeque<Supply>,
    replicas: [Replica; MAX_NODES],
    is_saturated: bool,
}

#[derive(Clone, Copy, Default)]
struct Supply {
    at: u64,
    leader: Option<Id>,
    /// The length of the leader's log.
    end: usize,
    /// Number of writes so far.
    writes: usize,
}

#[derive(Clone, Copy, Default)]
struct Replica {
    /// The greatest length of its log, and the most entries that it has got in one tick.
    end: Option<usize>,
    batch: usize,
    /// If it *trails*, the time at which it last got entries. It trails from a delivery that has brought only a part of
    /// what there was, until it has all.
    trailing: Option<u64>,
}

impl Saturation {
    /// Whether a replica trails, and has advanced within the last timeout.
    pub(crate) const fn is_saturated(&self) -> bool {
        self.is_saturated
    }

    /// The least and the most entries that the leader had when it sent a message in this tick.
    fn offered(&self, sent_at: u64) -> (usize, usize) {
        let index = self.earlier.partition_point(|it| it.at >= sent_at).max(1);
        let older = self.earlier.get(index).copied().unwrap_or_default();
        let newer = self.earlier.get(index - 1).copied().unwrap_or_default();
        // It was sent between these two, after the writes of that tick.
        let written = newer.end.min(older.end + newer.writes - older.writes);
        (older.end, written.max(older.end))
    }

    /// Call it in each tick, with the number of writes so far.
    pub(crate) fn observe(&mut self, healthy: &HealthyNodes, writes: usize, delays: &Delays) {
        let leader = healthy.replicas.leader();
        let leader_end = leader.map_or(0, |(_, log)| log.entries.len());
        let leader = leader.map(|&(node, _)| node);
        let longest = delays.latency.ticks.into();
        // Entries from two leaders may be under way, so it is unknown what their sender had.
        let is_unknown = longest > 1 && self.earlier.iter().any(|it| it.leader != leader);
        self.is_saturated = false;
        for (node, log) in healthy.replicas.each() {
            let delay = leader.map_or(longest, |leader| delays.last_delay(leader, *node));
            let (least, most) = self.offered(healthy.now.saturating_sub(delay));
            let replica = &mut self.replicas[node.index()];
            let end = log.entries.len();
            let before = replica.end.unwrap_or(end);
            let batch = end.saturating_sub(before);
            // A leader may hold back its newest entries, so to lack only those counts only after a full batch.
            let expected = if batch == replica.batch { most } else { least };
            // A snapshot is never up to date.
            let is_partial = end < expected && log.compacted() <= before && !is_unknown;
            if batch > 0 && (is_partial || replica.trailing.is_some()) {
                replica.trailing = Some(healthy.now);
            }
            let is_stuck =
                replica.trailing.is_some_and(|it| healthy.now > it + healthy.bounds.timeout);
            if end >= leader_end || is_stuck {
                replica.trailing = None;
            }
            replica.end = Some(before.max(end));
            if !log.leads && log.compacted() <= before {
                replica.batch = replica.batch.max(batch);
            }
            self.is_saturated |= replica.trailing.is_some();
        }
        let needed = self.earlier.partition_point(|it| it.at + longest > healthy.now) + 1;
        self.earlier.truncate(needed);
        self.earlier.push_front(Supply { at: healthy.now, leader, end: leader_end, writes });
    }
}

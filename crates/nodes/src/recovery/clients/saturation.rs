//! Notices when replication is at its capacity. No replica could gain on clients that use all of it.

use crate::recovery::judge::Core;
use highwater_invariants::MAX_NODES;

#[derive(Default)]
pub(in crate::recovery) struct Saturation {
    /// One and two ticks ago.
    earlier: [Supply; 2],
    replicas: [Replica; MAX_NODES],
    is_saturated: bool,
}

#[derive(Clone, Copy, Default)]
struct Supply {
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
    pub const fn is_saturated(&self) -> bool {
        self.is_saturated
    }

    /// Call it in each tick, with the number of writes so far.
    pub fn observe(&mut self, core: &Core, writes: usize) {
        let leader_end = core.replicas.leader().map_or(0, |(_, log)| log.entries.len());
        let [newer, older] = self.earlier;
        // What has just arrived was sent between these two, after the writes of that tick.
        let offered = newer.end.min(older.end + newer.writes - older.writes);
        self.is_saturated = false;
        for (node, log) in core.replicas.each() {
            let replica = &mut self.replicas[node.index()];
            let end = log.entries.len();
            let before = replica.end.unwrap_or(end);
            let batch = end.saturating_sub(before);
            // A leader may hold back its newest entries, so to lack only those counts only after a full batch.
            let expected = if batch == replica.batch { offered.max(older.end) } else { older.end };
            // A snapshot is never up to date.
            let is_partial = end < expected && log.compacted() <= before;
            if batch > 0 && (is_partial || replica.trailing.is_some()) {
                replica.trailing = Some(core.now);
            }
            let is_stuck = replica.trailing.is_some_and(|it| core.now > it + core.bounds.timeout);
            if end >= leader_end || is_stuck {
                replica.trailing = None;
            }
            replica.end = Some(before.max(end));
            if !log.leads && log.compacted() <= before {
                replica.batch = replica.batch.max(batch);
            }
            self.is_saturated |= replica.trailing.is_some();
        }
        self.earlier = [Supply { end: leader_end, writes }, newer];
    }
}

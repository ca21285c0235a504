//! The parts of a partition's state (PROTOCOL.md section 3): its controller, and each node's log and data.
//!
//! Fields are read directly, and changed by methods, which count the changes so that observers can detect them cheaply.

use highwater_invariants::{
    Entry, LeaderEpoch, Log, NodeId, NodeSet, Offset, Table, clone_in_place, first_difference,
};
use highwater_ticks::state;
use serde::Serialize;

state! {
    /// Leader, epochs, ISR and high watermark, and which nodes are up.
    pub struct Controller(nodes: NodeSet, leader: NodeId) {
        pub nodes: NodeSet = nodes,
        pub leader: NodeId = leader,
        pub leader_epoch: LeaderEpoch = LeaderEpoch(1),
        /// Each election increments it.
        pub controller_epoch: u32 = 1,
        pub isr: NodeSet = nodes,
        pub high_watermark: Offset,
        pub alive: NodeSet = nodes,
        /// Counts the changes of the controller and of all replicas.
        pub revision: u64,
    }
}

impl Controller {
    /// Returns whether `node` was not yet a member.
    pub(crate) fn join_isr(&mut self, node: NodeId) -> bool {
        if self.isr.contains(node) {
            return false;
        }
        self.changed().isr.insert(node)
    }

    /// Returns whether `node` was a member.
    pub(crate) fn leave_isr(&mut self, node: NodeId) -> bool {
        if !self.isr.contains(node) {
            return false;
        }
        self.changed().isr.remove(node)
    }

    /// Counts a change, and returns the controller to be changed.
    pub(crate) fn changed(&mut self) -> &mut Self {
        self.revision += 1;
        self
    }
}

/// How a replica last received entries.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default, Serialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum CatchUpMode {
    /// It has received none.
    #[default]
    Never,
    /// One by one, as the leader appended them.
    Streaming,
    /// By replay from the retained window.
    Incremental,
    /// By a snapshot.
    Full,
}

/// A replica's log, data, committed data and durable image.
#[derive(Debug, Default)]
pub(crate) struct Replica {
    pub log: Log,
    pub data: Table,
    pub committed_data: Table,
    pub applied_high_watermark: Offset,
    pub durable_log: Log,
    pub durable_data: Table,
    pub revision: u64,
    /// How often the log changed other than by growing.
    pub rewrites: u64,
}

clone_in_place!(Replica:
    copied { log, durable_log }
    cloned { data, committed_data, applied_high_watermark, durable_data, revision, rewrites });

impl Replica {
    /// Appends an entry.
    pub(crate) fn append(&mut self, entry: Entry) {
        self.revision += 1;
        self.log.push(entry);
        self.data.apply(entry);
    }

    /// Applies committed entries through `end`.
    #[inline(never)]
    pub(crate) fn apply_through(&mut self, end: Offset) {
        self.revision += 1;
        let fresh = self.applied_high_watermark.entries()..end.entries();
        self.committed_data.apply_all(&self.log[fresh]);
        self.applied_high_watermark = end;
    }

    /// Truncates the log to `end` and rebuilds the data. Committed data and the durable image stay as they are.
    pub(crate) fn truncate(&mut self, end: Offset) {
        assert!(self.applied_high_watermark <= end, "a truncation keeps all applied entries");
        if self.log.len() > end.entries() {
            self.revision += 1;
            self.rewrites += 1;
            self.log.truncate(end.entries());
            self.data = Table::replay(&self.log);
        }
    }

    /// Installs a snapshot, and rebuilds committed data through `high_watermark`.
    pub(crate) fn install(&mut self, log: &Log, data: &Table, high_watermark: Offset) {
        self.rewrites += 1;
        self.log.clone_from(log);
        self.data.clone_from(data);
        self.rebuild_committed(high_watermark);
    }

    /// Copies log and data to the durable image.
    pub(crate) fn fsync(&mut self) {
        self.revision += 1;
        self.durable_log.clone_from(&self.log);
        self.durable_data.clone_from(&self.data);
    }

    /// Restores log and data from the durable image. The caller must rebuild committed data.
    pub(crate) fn restore_durable_image(&mut self) {
        self.revision += 1;
        self.rewrites += 1;
        self.log.clone_from(&self.durable_log);
        self.data.clone_from(&self.durable_data);
    }

    /// Truncates the durable copy to the prefix that it shares with the log.
    pub(crate) fn cut_durable_image(&mut self) {
        let common = in_common(&self.durable_log, &self.log);
        if common < self.durable_log.len() {
            self.revision += 1;
            self.durable_log.truncate(common);
            self.durable_data = Table::replay(&self.durable_log);
        }
    }

    /// Rebuilds committed data through `high_watermark` or the log end, whichever is lower.
    pub(crate) fn rebuild_committed(&mut self, high_watermark: Offset) {
        self.revision += 1;
        let end = high_watermark.min(Offset(self.log.len() as u32));
        self.committed_data = Table::replay(&self.log[..end.entries()]);
        self.applied_high_watermark = end;
    }
}

/// Length of the common prefix of two logs.
pub(crate) fn in_common(first: &[Entry], second: &[Entry]) -> usize {
    let shorter = first.len().min(second.len());
    first_difference(first, second).map_or(shorter, |offset| offset.entries() - 1)
}

#[cfg(test)]
mod tests {
    use super::*;
    use highwater_invariants::{KeyId, ValueId};

    fn append(replica: &mut Replica, values: std::ops::Range<usize>) {
        for value in values {
            let value = ValueId::from_index(value).unwrap();
            replica.append(Entry::new(LeaderEpoch(1), KeyId(0), value));
        }
    }

    #[test]
    fn the_durable_copy_is_truncated_to_the_common_prefix() {
        // Each case syncs three entries; then the log grows, is truncated, or diverges.
        for (kept, new, common) in [(3, 3..4, 3), (2, 0..0, 2), (1, 4..7, 1)] {
            let mut replica = Replica::default();
            append(&mut replica, 0..3);
            replica.fsync();
            replica.truncate(Offset(kept));
            append(&mut replica, new);
            let before = replica.revision;
            replica.cut_durable_image();
            assert_eq!(replica.revision > before, common < 3, "a change must raise the revision");
            let log = replica.log[..common].to_vec();
            replica.restore_durable_image();
            assert_eq!((&replica.log, &replica.data), (&log, &Table::replay(&log)));
        }
    }
}

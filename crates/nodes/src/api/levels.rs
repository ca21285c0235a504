//! The declarations of weak requests.

use crate::interface::step;
use crate::{Level, LogNode, Nodes};

impl<N: LogNode> Nodes<N> {
    /// Checks the invariants of a log, and lets clients also write at the level [`Level::Leader`]. By `leader-writes`, a
    /// leader's log has such a write when it is answered. It may be lost afterwards, and is committed at most once.
    #[must_use]
    pub fn with_leader_writes(mut self) -> Self {
        self.setup.weak.add(step::LEADER_WRITE);
        self.with_log_invariants()
    }

    /// Checks the invariants of a log, and lets clients also read at this level. By `weak-reads`, such a read returns a
    /// prefix of the answering node's log, with at least the entries that the node has applied.
    #[must_use]
    pub fn with_reads_at(mut self, level: Level) -> Self {
        self.setup.weak.add(match level {
            Level::Local => step::LOCAL_READ,
            Level::Leader => step::LEADER_READ,
        });
        self.with_log_invariants()
    }

    /// Claims that weak reads return only committed values, as those of Kafka's followers do.
    ///
    /// # Panics
    /// Unless it follows [`Nodes::with_reads_at`].
    #[must_use]
    #[track_caller]
    pub fn reading_only_committed(mut self) -> Self {
        assert!(
            self.setup.weak.has_reads(),
            "call `with_reads_at` before `reading_only_committed`"
        );
        self.claims.reads_committed = true;
        self
    }
}

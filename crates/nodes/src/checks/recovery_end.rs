//! How far a cluster has come at the end of its recovery.

use crate::Id;
use highwater_engine::collections::Set;

#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct RecoveryEnd {
    /// Whether a read was answered, or the protocol has none.
    pub is_read: bool,
    pub is_written: bool,
    pub ticks: u64,
    /// The nodes that have stopped over damaged data.
    pub given_up: Set<Id>,
    /// The nodes that have not come back, although their data is intact.
    pub stuck: Set<Id>,
    /// The number of committed entries that all replicas must get, once clients are served.
    pub target: Option<usize>,
    /// Whether clients are not served, and the faults so far exceed their limits among the present voters.
    pub is_beyond_limits: bool,
    /// Whether a failure of `serving_while_down` was exempt, because further nodes were damaged or recovering.
    pub had_too_few_fit: bool,
    /// Whether a change of the voters goes on beyond it.
    pub has_open_change: bool,
}

impl RecoveryEnd {
    /// What has not happened, if a request was not served.
    pub(crate) const fn missing_service(&self) -> &'static str {
        if self.is_written { "read has been answered" } else { "write has been acknowledged" }
    }
}

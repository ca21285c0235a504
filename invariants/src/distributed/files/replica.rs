//! What one file has shown of a node so far.

use crate::distributed::Values;
use crate::distributed::files::Place;
use crate::{LeaderEpoch, NodeSet, Offset};
use std::collections::BTreeMap;

#[derive(Clone, Default)]
pub(super) struct Replica {
    /// The index of the append at each offset.
    pub log: BTreeMap<Offset, usize>,
    /// Up to this offset, the log may have records that the file does not show.
    pub unlogged_end: Offset,
    /// The log by keys and values, if there are weak reads.
    pub values: Option<Values>,
    /// The number of changes of the log.
    pub changes: u64,
    pub high_watermark: Offset,
    /// `None` before its first `hw` line.
    pub greatest_hw: Option<Offset>,
    /// The records up to this offset are among the claims.
    pub claimed: Offset,
    /// Whether it has cut its log below its HW since that last changed.
    pub has_cut_committed: bool,
    /// Such a cut in this step, and the end that the log must reach again.
    pub cut: Option<(Place, Offset)>,
    /// The line at which it has advanced its HW in this step, as the leader of an ISR.
    pub advance: Option<Place>,
    /// Whether its file had shown a HW, and an ISR, when its last packet arrived.
    pub shown_at_packet: [bool; 2],
    pub status: Status,
    /// The number of its crashes that only other files show, less the falls of its HW that they may explain.
    pub unseen_crashes: usize,
    /// The latest epoch of its own lines.
    pub epoch: LeaderEpoch,
    /// Whether it may have stopped leading in that epoch.
    pub has_resigned: bool,
    /// The ISR that its file has told in that epoch, now and at the beginning of the step.
    pub isr: Option<NodeSet>,
    pub earlier_isr: Option<NodeSet>,
    /// The records that it has committed with a small ISR, which has not grown since.
    pub weak_commits: Vec<usize>,
    /// The records that it has committed in this step.
    pub new_commits: Vec<usize>,
}

#[derive(Clone, Copy, PartialEq, Eq, Default)]
pub(super) enum Status {
    #[default]
    Running,
    Down,
    /// It has restarted, and may yet say what it has lost.
    Recovering,
}

impl Replica {
    /// The greatest end that its log can have.
    pub(super) fn end(&self) -> Offset {
        self.log
            .last_key_value()
            .map_or(self.unlogged_end, |(&offset, _)| offset.max(self.unlogged_end))
    }

    /// It takes part in the protocol again, so a later cut of its log is no loss in a crash.
    pub(super) fn resume(&mut self) {
        if self.status == Status::Recovering {
            self.status = Status::Running;
        }
    }
}

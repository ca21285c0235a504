//! State that the published models lack. `consumers.rs`, `producers.rs` and `lag.rs` have its steps.

use crate::kraft::ids::{BROKERS_MAX, BrokerId};
use crate::kraft::records::Record;
use crate::kraft::settings::VALUES_MAX;

/// Observations of consumers.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) struct Consumers {
    /// The first record that was read at each offset; blank if none was.
    pub(super) read: [Record; VALUES_MAX],
    /// The highest log end that they know.
    pub(super) end: u8,
    /// The highest leader epoch that they know.
    pub(super) leader_epoch: u8,
    /// Whether an offset had different records in two reads.
    pub(super) has_conflicting_reads: bool,
    /// Whether a leader has reported a log end below a known one.
    pub(super) has_end_regressed: bool,
}

impl Consumers {
    /// Consumers without any observations.
    pub(super) const NEW: Self = Self {
        read: [Record { epoch: 0, value: 0 }; VALUES_MAX],
        end: 1,
        leader_epoch: 0,
        has_conflicting_reads: false,
        has_end_regressed: false,
    };

    /// The records read so far, from the first offset on.
    pub(super) fn records(&self) -> &[Record] {
        let end = self.read.iter().position(|record| *record == Record::default());
        &self.read[..end.unwrap_or(VALUES_MAX)]
    }
}

/// A write with acks=all that waits only until the HW passes its offset, even if another record is there by then.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) struct Waiting {
    /// The broker that has accepted it.
    pub(super) broker: BrokerId,
    /// The offset that its HW must pass.
    pub(super) offset: u8,
}

/// Writes that the published models lack. Values are bits, the first one the lowest.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Producers {
    /// Writes with acks=0, whose producers get no answer.
    pub(super) unanswered: u8,
    /// Writes with acks=1, which the leader acknowledges at once.
    pub(super) answered_by_leader: u8,
    /// Writes that wait after the end of a leadership, by value.
    pub(super) waiting: [Option<Waiting>; VALUES_MAX],
}

impl Producers {
    /// Writes with acks=0 or acks=1.
    pub(super) const fn without_followers(&self) -> u8 {
        self.unanswered | self.answered_by_leader
    }
}

/// Effects of lagging members.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Lag {
    /// Number of times that a leader has removed members for lag.
    pub(super) removals: u8,
    /// For each replica that lacked records when it joined an ISR of fewer than `min_isr` members: the leader's log end
    /// at that time. 0 for other replicas, and once the replica has reached that offset.
    pub(super) joined_before: [u8; BROKERS_MAX],
    /// Whether such a replica was removed before it reached that log end.
    pub(super) was_removed_early: bool,
}

impl Lag {
    /// Records a follower's log end, as the leader learns it.
    pub(super) fn note_end(&mut self, follower: BrokerId, end: u8) {
        let joined_before = &mut self.joined_before[follower.index()];
        if end >= *joined_before {
            *joined_before = 0;
        }
    }
}

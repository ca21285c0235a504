//! Ghost state, which the protocol never reads: acknowledged writes, and the branches that were reached.

use crate::wal::prelude::*;

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) struct Accepted {
    pub(super) lsn: Offset,
    pub(super) record: Entry,
    /// Whether this write or a later one was accepted at QUORUM.
    pub(super) is_quorum: bool,
}

impl Accepted {
    pub(super) fn is_in(self, history: &History<Entry>, log: EntryId) -> bool {
        let existing = history.get(history.through(log, self.lsn.0));
        existing.index == self.lsn.0 && existing.content == self.record
    }
}

/// Ghost state: the commitments to clients, and observed failures that the protocol permits.
#[derive(Debug, Default)]
pub(super) struct Promises {
    /// Accepted writes, except those that a promotion was allowed to lose.
    pub(super) accepted: Vec<Accepted>,
    /// Nodes that may have missed a message through a network fault since their last synchronization.
    pub(super) missed: NodeSet,
    /// A QUORUM write failed although all nodes were up and connected.
    pub(super) was_refused_while_healthy: bool,
    /// A promotion lost a LEADER write.
    pub(super) lost_leader_write: bool,
    /// The promotion of an asynchronous standby lost a QUORUM write.
    pub(super) lost_quorum_write: bool,
    /// A client has read at a standby.
    pub(super) has_read: bool,
    /// A read returned another value than the primary's.
    pub(super) has_stale_read: bool,
}

clone_in_place!(Promises: copied { accepted } cloned {
    missed, was_refused_while_healthy, lost_leader_write, lost_quorum_write, has_read, has_stale_read,
});

impl Promises {
    /// Records an acknowledged write with its level.
    pub(super) fn accept(&mut self, lsn: Offset, record: Entry, ack: AckLevel) {
        let is_quorum = ack == AckLevel::Quorum;
        // A standby that has flushed a record has flushed all earlier ones.
        for before in self.accepted.iter_mut().filter(|write| write.lsn < lsn) {
            before.is_quorum |= is_quorum;
        }
        self.accepted.push(Accepted { lsn, record, is_quorum });
    }

    /// Forgets the accepted writes that this promotion may lose because the new primary's `log` lacks them: LEADER
    /// writes, and QUORUM writes if the new primary was not synchronous.
    pub(super) fn before_promotion(
        &mut self,
        history: &History<Entry>,
        log: EntryId,
        is_synchronous: bool,
    ) {
        let Self { accepted, lost_leader_write, lost_quorum_write, .. } = self;
        accepted.retain(|write| {
            let is_kept = write.is_in(history, log) || write.is_quorum && is_synchronous;
            *lost_leader_write |= !is_kept && !write.is_quorum;
            *lost_quorum_write |= !is_kept && write.is_quorum;
            is_kept
        });
    }
}

branches! { WalBranch:
    SentAgain: "standby is sent records again",
    NothingToSend: "standby lacks nothing when it is brought up to date",
    FullCopy: "standby is sent a full copy",
    CopyShortensLog: "a full copy makes a log shorter",
    Gap: "record beyond the one that a standby needs next",
    Duplicate: "record that a standby has already",
    OtherTimeline: "record that a standby needs next, but for its timeline",
    StaleTimeline: "packet rejected: stale timeline",
    StaleFlushAck: "flush acknowledgement of another timeline or to an old primary",
    DeadNode: "message delivered while its receiver or sender is down",
    WindowOverflows: "the window drops its oldest record",
    WriteTimesOut: "QUORUM write runs out of time",
    PatientWriterAnswered: "a writer who waited is answered later",
    PromotionOfSynchronous: "a synchronous standby is promoted",
    PromotionOfOther: "a standby that is not synchronous is promoted",
    PromotionWhileWriteWaits: "promotion while a write waits",
    PromotionLosesRecords: "the new primary lacks records of the old one",
    PowerLoss: "a crash loses records",
    NotBroughtUpToDate: "standby comes back while the primary is down",
}

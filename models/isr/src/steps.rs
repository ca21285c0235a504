//! Shows the partition's settings, operations and packets to the invariants of its protocol.

use crate::error::Granted;
use crate::protocol::payload::{Content, Payload};
use crate::{Guard, Hw, Operation, Outcome, Partition, Reads};
use highwater_invariants::vocabulary::protocol::{
    Clause, ProtocolView, Reply, Request, Timing, Transfer,
};
use highwater_invariants::{NodeId, NodeSet, Offset};

// It reads fields and calls no method of the protocol, so that a bug there cannot also mislead the invariants.
impl ProtocolView for Partition {
    #[inline]
    fn now_ticks(&self) -> u64 {
        self.network.now().0
    }

    #[inline]
    fn slow(&self) -> NodeSet {
        self.slow
    }

    #[inline]
    fn elected(&self) -> NodeId {
        self.controller.leader
    }

    #[inline]
    fn timing(&self) -> Timing {
        Timing {
            lag_timeout_ticks: self.settings.replica_lag_timeout_ticks,
            delay_ticks: self.settings.replication_delay_ticks,
            ack_timeout_ticks: self.settings.ack_timeout_ticks,
            lease_ticks: self.settings.lease_duration_ticks,
            retained_entries: self.settings.log_retention_entries,
        }
    }

    #[expect(clippy::inline_always, reason = "each caller names one clause")]
    #[inline(always)]
    fn follows(&self, clause: Clause) -> bool {
        let rules = self.settings.rules;
        let has = |guard| rules.guards.has(guard);
        match clause {
            Clause::ElectFromIsr => has(Guard::ElectFromIsr),
            Clause::RejoinCaughtUp => has(Guard::RejoinCaughtUp),
            Clause::WaitAboveMinInsync => has(Guard::WaitAboveMinInsync),
            Clause::ReadCommitted => has(Guard::ReadCommitted),
            Clause::LeaseOwner => has(Guard::LeaseOwner),
            Clause::MatchBeforeJoin => has(Guard::MatchBeforeJoin),
            Clause::CountMatching => has(Guard::CountMatching),
            Clause::CommitOnMinInsync => has(Guard::CommitOnMinInsync),
            Clause::FenceWaitingWrites => has(Guard::FenceWaitingWrites),
            Clause::LagByFirstMissing => has(Guard::LagByFirstMissing),
            Clause::ExactCatchUp => {
                has(Guard::RetainLeadersLog)
                    && has(Guard::FenceLossyLeader)
                    && has(Guard::MatchBeforeReplay)
                    && has(Guard::NextOffset)
                    && has(Guard::CutDurableImage)
            }
            Clause::SharedHw => rules.hw == Hw::Shared,
            Clause::SettledReads => rules.reads == Reads::Settled,
            Clause::OwnEpochReads => rules.reads == Reads::OwnEpoch,
        }
    }
}

#[inline]
pub(crate) fn request(operation: Operation) -> Request {
    match operation {
        Operation::Write { ack, .. } | Operation::Submit { ack, .. } => Request::Write(ack),
        Operation::Read { key, level, node } => Request::Read(key, level, node),
        Operation::LeaseRead { key, node } => Request::LeaseRead(key, node),
        Operation::ControllerElect { node } => Request::Elect(node),
        Operation::Isolate { node } => Request::Isolate(node),
        Operation::Crash { node, lose_unfsynced: true } => Request::PowerLoss(node),
        Operation::Restart { node }
        | Operation::Heal { node }
        | Operation::SetReplicaSlow { node, slow: false } => Request::Return(node),
        Operation::Fsync { node } => Request::Sync(node),
        _ => Request::Other,
    }
}

#[inline]
pub(crate) fn reply(outcome: Granted<Outcome>) -> Reply {
    match outcome {
        Ok(Outcome::Written(answer)) => Reply::Written(answer.accepted, Offset(answer.offset)),
        Ok(Outcome::Read(answer)) => Reply::Read(answer.node, answer.value, answer.offset),
        Ok(Outcome::Done | Outcome::Submitted(_) | Outcome::Idle(_)) => Reply::Done,
        Ok(Outcome::Refused(_)) | Err(_) => Reply::Refused,
    }
}

impl Partition {
    #[inline]
    pub(crate) fn transfer(&self, follower: NodeId, payload: Payload) -> Transfer {
        let (end, is_snapshot) = match payload.content {
            Content::Append { offset, .. } => (offset, false),
            Content::Snapshot(slot) => (Offset(self.snapshots.get(slot).log.len() as u32), true),
        };
        Transfer { follower, leader_epoch: payload.leader_epoch, end, is_snapshot }
    }
}

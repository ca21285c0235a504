//! What the model `isr` shows beyond a [`View`] and its [`Event`]s, so that the rules of its protocol can be checked:
//! time, requests with their refusals, and the content of packets.

use crate::vocabulary::{
    AckLevel, Event, KeyId, LeaderEpoch, NodeId, NodeSet, Offset, ReadLevel, ValueId, View,
};

/// A partition with one clock, whose controller sees all logs.
pub trait ProtocolView: View {
    /// The current tick.
    fn now_ticks(&self) -> u64;
    /// The followers that a fault has made slow.
    fn slow(&self) -> NodeSet;
    /// The winner of the last election, even if it is fenced.
    fn elected(&self) -> NodeId;
    /// The settings.
    fn timing(&self) -> Timing;
    /// Whether the partition is configured to follow `clause`.
    fn follows(&self, clause: Clause) -> bool;
}

/// The timeouts and the retention of a partition.
#[derive(Clone, Copy, Debug)]
pub struct Timing {
    /// Lag after which a follower leaves the ISR.
    pub lag_timeout_ticks: u64,
    /// Time until a packet arrives.
    pub delay_ticks: u64,
    /// Time after which a waiting write fails.
    pub ack_timeout_ticks: u64,
    /// Duration of a lease; if negative, no lease is valid.
    pub lease_ticks: i64,
    /// Number of latest entries that the leader can send one by one.
    pub retained_entries: usize,
}

/// A part of the protocol that depends on the variant and the options. Most are named after a rule of `isr`.
///
/// The invariants do not demand a rule that is disabled on purpose. So `ablate` shows the harm that follows without it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[allow(missing_docs, reason = "`highwater list rules` has their statements")]
pub enum Clause {
    ElectFromIsr,
    RejoinCaughtUp,
    WaitAboveMinInsync,
    ReadCommitted,
    LeaseOwner,
    MatchBeforeJoin,
    CountMatching,
    CommitOnMinInsync,
    FenceWaitingWrites,
    LagByFirstMissing,
    /// The leader's log only grows, its end is retained, and only a follower with a prefix of that log gets entries.
    ExactCatchUp,
    /// All nodes know the HW at once, and not from packets.
    SharedHw,
    /// `--reads settled`.
    SettledReads,
    /// `--reads own-epoch`.
    OwnEpochReads,
}

/// A step of the protocol. It is reported with a [`ProtocolView`] of that moment.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub enum Step {
    /// An event that any model can report.
    Event(Event),
    /// An operation begins.
    Requested(Request),
    /// An operation has ended.
    Answered(Request, Reply),
    /// The leader has updated the ISR, the HW, the applied entries and its lease.
    Refreshed,
    /// The controller is about to elect this node.
    Electing(NodeId),
    /// The leader has sent a packet, which the network may lose.
    Sent(Transfer),
    /// The network has delivered a packet, and its receiver has had the chance to handle it.
    Delivered(Transfer),
}

impl Step {
    /// Whether the protocol demands a refresh directly before this step, if the leader serves.
    #[inline]
    pub(crate) const fn follows_refresh(self) -> bool {
        matches!(
            self,
            Self::Event(Event::Ticked | Event::WriteRefused { .. } | Event::Crashed { .. })
                | Self::Answered(Request::Isolate(_), Reply::Done)
        )
    }
}

/// An operation, as far as the rules depend on it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Request {
    /// A write, blocking or not.
    Write(AckLevel),
    /// A read, with the node that it names.
    Read(KeyId, ReadLevel, Option<NodeId>),
    /// A lease read at this node.
    LeaseRead(KeyId, NodeId),
    /// The election of this node.
    Elect(NodeId),
    /// The node is cut off from all peers.
    Isolate(NodeId),
    /// The node crashes, and loses its unsynced entries.
    PowerLoss(NodeId),
    /// The node restarts, its links heal, or it stops being slow.
    Return(NodeId),
    /// The node syncs its log.
    Sync(NodeId),
    /// Any other operation.
    Other,
}

/// What the caller of an operation gets.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Reply {
    /// An error.
    Refused,
    /// The answer to a write: whether it is accepted, and its offset.
    Written(bool, Offset),
    /// The answer to a read: the node, the value, and the offset up to which it has read.
    Read(NodeId, Option<ValueId>, Offset),
    /// Any other success.
    Done,
}

/// A packet of the leader.
#[derive(Clone, Copy, Debug)]
pub struct Transfer {
    /// The receiver.
    pub follower: NodeId,
    /// The epoch in which it was sent.
    pub leader_epoch: LeaderEpoch,
    /// The offset of its last entry.
    pub end: Offset,
    /// Whether it has the whole log, and not one entry.
    pub is_snapshot: bool,
}

/// The last offset at which `node` and the elected leader have an entry of the same epoch. Their logs agree up to there.
#[inline]
pub(crate) fn matching_end(view: &impl ProtocolView, node: NodeId) -> Offset {
    let mut pairs = view.log(node).iter().zip(view.log(view.elected()));
    let last = pairs.rposition(|(own, leaders)| own.leader_epoch() == leaders.leader_epoch());
    Offset(last.map_or(0, |index| index as u32 + 1))
}

/// The HW as `node` knows it.
#[inline]
pub(crate) fn known_high_watermark(view: &impl ProtocolView, node: NodeId) -> Offset {
    if view.follows(Clause::SharedHw) {
        view.high_watermark()
    } else {
        view.applied_high_watermark(node)
    }
}

/// Whether the ISR has at least `min.insync.replicas` members.
#[inline]
pub(crate) fn has_min_insync(view: &impl View) -> bool {
    view.isr().len() >= view.min_insync_replicas()
}

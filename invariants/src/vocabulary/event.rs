//! Events that models report to checkers.

use crate::properties::stale_epoch_rejection;
use crate::vocabulary::{
    Entry, KeyId, LeaderEpoch, NodeId, Offset, Settled, ValueId, View, WriteId,
};

/// The acknowledgement that a client waits for.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum AckLevel {
    /// No guarantee (not supported by ISR replication).
    None,
    /// The leader has appended the entry.
    Leader,
    /// A majority (not supported by ISR replication).
    Quorum,
    /// All current ISR members have the entry, and it is committed.
    AllIsr,
}

/// The guarantee that a read requires.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum ReadLevel {
    /// The data of one replica; may be stale or uncommitted.
    Local,
    /// The data of the leader; may be uncommitted.
    Leader,
    /// Only committed data; a deposed leader must refuse.
    Linearizable,
}

/// The claimed origin of a replication packet.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Packet {
    /// The node that sent the packet.
    pub source: NodeId,
    /// The node that receives the packet.
    pub receiver: NodeId,
    /// The leader that the packet names as its sender.
    pub source_leader: NodeId,
    /// The leader epoch in which it was sent. Only packets of the current epoch may have an effect.
    pub leader_epoch: LeaderEpoch,
}

/// An event. A model reports it when it happens, with a [`View`] of the partition at that moment.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Event {
    /// A client submits a write, which has had no effect yet.
    WriteSubmitted {
        /// The write.
        write: WriteId,
        /// The key of the write.
        key: KeyId,
        /// The value of the write.
        value: ValueId,
        /// The requested ack level.
        ack: AckLevel,
    },
    /// The write was refused at admission, so it is never appended.
    WriteRefused {
        /// The write.
        write: WriteId,
    },
    /// The leader appended the write to its own log.
    WriteAppended {
        /// The write.
        write: WriteId,
        /// The offset.
        offset: Offset,
        /// The entry.
        entry: Entry,
    },
    /// The client received an answer. Even if the write was not `accepted`, its entry may remain.
    WriteAnswered {
        /// The write.
        write: WriteId,
        /// The requested ack level.
        ack: AckLevel,
        /// Whether the write succeeded.
        accepted: bool,
        /// The offset at which the leader appended it.
        offset: Offset,
        /// The appended entry.
        entry: Entry,
    },
    /// A read was served.
    ReadServed {
        /// The read level. Lease reads count as linearizable.
        level: ReadLevel,
        /// The node that answered.
        node: NodeId,
        /// The key.
        key: KeyId,
        /// The returned value.
        value: Option<ValueId>,
        /// The end offset that the answer reports for its data.
        offset: Offset,
    },
    /// A packet reached a live receiver, which has not handled it yet.
    PacketArrived(Packet),
    /// The receiver has handled the packet: applied it, rejected it or answered it.
    PacketHandled(Packet),
    /// The partition's high watermark has increased.
    HighWatermarkAdvanced {
        /// The previous offset.
        from: Offset,
    },
    /// The controller made `node` the leader of a new epoch.
    Elected {
        /// The new leader.
        node: NodeId,
    },
    /// A node went down.
    Crashed {
        /// The node.
        node: NodeId,
        /// Whether it lost its unsynced data.
        lost_unfsynced: bool,
    },
    /// The logical clock has advanced by one tick, and everything due at this tick has happened.
    Ticked,
    /// An operation of the scenario has ended.
    OperationEnded,
    /// The quiescence phase has ended.
    Settled(Settled),
    /// Faults stop. Every node is restarted and every link restored after this event.
    RecoveryStarted,
    /// The recovery phase has ended: recovery is complete, or its time is over.
    RecoveryEnded {
        /// Whether an `ALL_ISR` write was accepted since [`Event::RecoveryStarted`].
        write_accepted: bool,
        /// Ticks since faults stopped.
        ticks: u64,
    },
}

impl Packet {
    /// Whether the packet is of the current leader epoch and from the current leader. In a
    /// [distributed](View::IS_DISTRIBUTED) view: whether its receiver knows of no later epoch.
    #[inline]
    pub fn has_authority<V: View>(self, view: &V) -> bool {
        stale_epoch_rejection::flaw_of(self, view).is_none()
    }
}

impl Event {
    /// Whether a packet of the current leader has arrived. Invariants skip this event: its effect is checked at the end
    /// of the tick.
    #[inline]
    pub(crate) fn is_arrival_from_the_leader<V: View>(self, view: &V) -> bool {
        matches!(self, Self::PacketArrived(packet) if packet.has_authority(view))
    }

    /// Whether the event says only that the state may have changed.
    #[inline]
    pub(crate) const fn is_routine(self) -> bool {
        matches!(self, Self::Ticked | Self::OperationEnded)
    }

    /// Whether the whole state is checked at this event.
    #[inline]
    pub(crate) const fn is_state_check(self) -> bool {
        matches!(
            self,
            Self::Ticked | Self::OperationEnded | Self::Settled(_) | Self::RecoveryEnded { .. }
        )
    }
}

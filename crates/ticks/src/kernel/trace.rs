//! Events of the simulation. The listener is a type parameter, so a run without one has no overhead.

use crate::kernel::{MessageId, Tick};
use highwater_invariants::NodeId;

/// Why a message never reached its destination.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum DropReason {
    /// The link was cut when the message was sent.
    Partition,
    /// The link was cut when the message would have been delivered.
    PartitionAtDelivery,
    /// A network fault dropped it.
    Fault,
}

/// An event of the simulation.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum KernelEvent<P> {
    /// A message was handed to the network.
    MessageSent {
        /// Its number, from 0; dropped messages are numbered too.
        id: MessageId,
        /// Sender.
        source: NodeId,
        /// Receiver.
        destination: NodeId,
        /// Content.
        payload: P,
    },
    /// A message was lost.
    MessageDropped {
        /// Its number.
        id: MessageId,
        /// Sender.
        source: NodeId,
        /// Receiver.
        destination: NodeId,
        /// The reason.
        reason: DropReason,
    },
    /// A fault of the network copied a message; the copy arrives too.
    MessageDuplicated {
        /// Its number, which the copy has too.
        id: MessageId,
        /// Sender.
        source: NodeId,
        /// Receiver.
        destination: NodeId,
    },
    /// A fault of the network moved a message to another place in the order of arrivals.
    MessageMoved {
        /// Its number.
        id: MessageId,
        /// The new tick at which it is due.
        due: Tick,
    },
    /// A message reached its receiver, which will now handle it.
    MessageDelivered {
        /// Its number.
        id: MessageId,
        /// Sender.
        source: NodeId,
        /// Receiver.
        destination: NodeId,
        /// Content.
        payload: P,
    },
    /// The delivery of a message was scheduled.
    EventScheduled {
        /// The message.
        id: MessageId,
        /// The tick at which it is due.
        due: Tick,
        /// The scheduler's insertion counter, from 0.
        order: u64,
    },
    /// A scheduled delivery has come due.
    EventStarted {
        /// The message.
        id: MessageId,
        /// The tick at which it was due.
        due: Tick,
        /// The scheduler's insertion counter, from 0.
        order: u64,
    },
    /// A link was cut, or had been cut already.
    PartitionAdded {
        /// One end of the link. If only one direction is affected, the sender.
        source: NodeId,
        /// The other end.
        destination: NodeId,
        /// Whether the other direction was cut too.
        bidirectional: bool,
    },
    /// A link was healed, or had not been cut.
    PartitionHealed {
        /// One end of the link. If only one direction is affected, the sender.
        source: NodeId,
        /// The other end.
        destination: NodeId,
        /// Whether the other direction was healed too.
        bidirectional: bool,
    },
}

impl<P> KernelEvent<P> {
    /// The same event with a converted payload.
    pub fn map<'p, Q>(&'p self, convert: fn(&'p P) -> Q) -> KernelEvent<Q> {
        use KernelEvent as To;
        match *self {
            Self::MessageSent { id, source, destination, ref payload } => {
                To::MessageSent { id, source, destination, payload: convert(payload) }
            }
            Self::MessageDelivered { id, source, destination, ref payload } => {
                To::MessageDelivered { id, source, destination, payload: convert(payload) }
            }
            Self::MessageDropped { id, source, destination, reason } => {
                To::MessageDropped { id, source, destination, reason }
            }
            Self::MessageDuplicated { id, source, destination } => {
                To::MessageDuplicated { id, source, destination }
            }
            Self::MessageMoved { id, due } => To::MessageMoved { id, due },
            Self::EventScheduled { id, due, order } => To::EventScheduled { id, due, order },
            Self::EventStarted { id, due, order } => To::EventStarted { id, due, order },
            Self::PartitionAdded { source, destination, bidirectional } => {
                To::PartitionAdded { source, destination, bidirectional }
            }
            Self::PartitionHealed { source, destination, bidirectional } => {
                To::PartitionHealed { source, destination, bidirectional }
            }
        }
    }
}

/// Listens to the kernel.
pub trait KernelTrace<P> {
    /// Whether events can be recorded at all. If false, none is even created.
    const TRACING: bool;

    /// Whether events are recorded at present.
    #[inline]
    fn is_on(&self) -> bool {
        Self::TRACING
    }

    /// Records `event` at `tick`. Called only if [`Self::is_on`].
    fn kernel(&mut self, tick: Tick, event: KernelEvent<P>);
}

/// No listener.
#[derive(Clone, Copy, Debug, Default)]
pub struct Untraced;

impl<P> KernelTrace<P> for Untraced {
    const TRACING: bool = false;
    fn kernel(&mut self, _tick: Tick, _event: KernelEvent<P>) {}
}

//! Messages between nodes.

use highwater_invariants::NodeId;

/// The number of a message, from 0.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Debug)]
pub struct MessageId(pub u64);

/// A message in flight.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Message<P> {
    /// Its number.
    pub id: MessageId,
    /// Sender.
    pub source: NodeId,
    /// Receiver.
    pub destination: NodeId,
    /// Content.
    pub payload: P,
}

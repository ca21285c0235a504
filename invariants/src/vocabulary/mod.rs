//! Types with which a model describes itself to a checker: a [`View`] of the partition, an [`Event`] for each change,
//! and [`Evidence`] that shows a violation.

#[doc(hidden)]
pub mod commit;
mod event;
mod observer;
#[doc(hidden)]
pub mod protocol;
mod view;

pub use event::{AckLevel, Event, Packet, ReadLevel};
pub use highwater_types::{
    Entry, Evidence, Fact, KeyId, LeaderEpoch, Log, MAX_NODE_IDS, MAX_NODES, Names, NodeId,
    NodeSet, Numbered, Offset, Renaming, Settled, Table, ValueId, WriteId, entry_at,
    first_difference, is_prefix,
};
pub use observer::Observer;
pub use view::{Belief, View};

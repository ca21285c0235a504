//! The invariants of a replicated log, and what they see of it. `invariants/README.md` says how to add one.

pub use highwater_invariants::{
    AckLevel, Belief, Entry, Event, Evidence, Fact, InvariantId, KeyId, LeaderEpoch, Ledger,
    NodeId, NodeSet, Offset, Packet, PropertyId, ReadLevel, Renaming, Selection, Settled, ValueId,
    View, Violation, WriteId,
};

/// The result of a check.
pub mod checker {
    pub use highwater_invariants::checker::Finding;
}

/// The trait of an invariant.
pub mod properties {
    pub use highwater_invariants::properties::Invariant;
}

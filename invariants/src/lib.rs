//! Invariants of a replicated log, one file each.
//!
//! A model describes itself with a [`View`] of its replicas and with [`Event`]s. A [`Checker`] receives both, keeps a
//! [`Ledger`] of committed entries and acknowledged writes, and checks the invariants. It only observes, and cannot
//! change the model's behaviour.
//!
//! The checker counts how often each invariant could have been violated. If this never happened, the invariant is
//! reported as not tested, never as passed.

// Errors may be large: each invariant has at most one per run, and a successful check writes only one word of the
// result.
#![allow(clippy::result_large_err, clippy::large_enum_variant)]

// The README's example has the same imports as a file of this crate and as a test.
extern crate self as highwater_invariants;

pub mod checker;
mod digest;
#[doc(hidden)]
pub mod distributed;
mod invariant;
pub mod ledger;
pub mod properties;
#[cfg(test)]
mod testing;
pub mod vocabulary;

pub use canonical::{Canonical, Numbering, Sink};
pub use checker::{Checker, Watch};
#[doc(inline)]
pub use highwater_types::{Stamped, canonical, clone_in_place, property};
pub use ledger::Ledger;
pub use properties::{
    GENERAL, INVARIANT_COUNT, INVARIANTS, ISR_PROTOCOL, InvariantId, OPTIONAL, SPECIFIED,
};
pub use property::{Findings, PROPERTIES_MAX, PropertyId, Selection, Violation};
pub use vocabulary::{
    AckLevel, Belief, Entry, Event, Evidence, Fact, KeyId, LeaderEpoch, Log, MAX_NODE_IDS,
    MAX_NODES, Names, NodeId, NodeSet, Numbered, Observer, Offset, Packet, ReadLevel, Renaming,
    Settled, Table, ValueId, View, WriteId, first_difference,
};

/// The README's invariant, as a test.
#[cfg(doctest)]
#[doc = include_str!("../README.md")]
struct Readme;

//! The types that models, engines and invariants share: ids, names of properties, evidence of a violation, and
//! canonical encodings. Users import them from `highwater::invariants`.

// Evidence is large, but each property has at most one per run.
#![allow(clippy::result_large_err, clippy::large_enum_variant)]

pub mod canonical;
mod clone_in_place;
mod entry;
mod evidence;
mod ids;
pub mod property;
mod renaming;
mod settled;
mod stamped;
mod table;

pub use canonical::{Canonical, Numbering, Sink};
pub use entry::{Entry, Log, entry_at, first_difference, is_prefix};
pub use evidence::{Evidence, Fact, Names, Numbered};
pub use ids::{
    KeyId, LeaderEpoch, MAX_NODE_IDS, MAX_NODES, NodeId, NodeSet, Offset, ValueId, WriteId,
};
pub use property::{Findings, PROPERTIES_MAX, PropertyId, Selection, Violation};
pub use renaming::Renaming;
pub use settled::Settled;
pub use stamped::Stamped;
pub use table::Table;

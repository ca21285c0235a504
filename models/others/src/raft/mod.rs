//! A Raft group on the simulation kernel of [`highwater_ticks::kernel`]: nodes elect a leader, which replicates its log
//! to a majority.
//!
//! [`RaftCluster`] is the API for callers, with names and byte strings. [`RaftGroup`] is the same group with small ids.
//! `PROTOCOL.md` (below) specifies each step; comments refer to its sections.
//!
//! The protocol is in `group.rs` (the state), `election.rs`, `replication.rs` and `clients.rs`; `model.rs` connects it
//! to the engines; operations, rules, events and properties are tables in the files of these names.
//!
//! Engines drive [`RaftModel`]: a group, waiting clients, and the commitments so far ([`Promises`]), which no node
//! knows completely. It allows more behaviour than the cluster in three ways:
//!
//! * **Elections are operations.** Nodes stand for election by themselves only during `wait` and `recover`. This covers
//!   every sequence of timeouts (`reorder_message` covers the order of messages within a tick), keeps deadlines out of
//!   states, and lets shrinking remove elections.
//! * **Clients do not block.** A write or a read is an operation, and a later tick answers it. Clients wait as long as
//!   an answer is possible, and use any node that believes it leads, not only the latest leader.
//! * **Appends can be short** ([`RaftSettings::append_entries_max`]). The reference always sends the whole rest of the
//!   log, which makes some rules unnecessary. Real implementations limit the size of an append.
//!
#![doc = include_str!("PROTOCOL.md")]

mod apply;
mod clients;
mod cluster;
mod configuration;
mod election;
mod events;
mod group;
mod history;
mod identity;
mod liveness;
mod message;
mod model;
mod operation;
mod panel;
mod promises;
mod properties;
mod replication;
mod rules;
mod timeouts;

// Shared with the submodules through `prelude`.
use clients::WaitingRead;
use configuration::Settings;
use events::Event;
use group::short;
use highwater_registry::Registration;
use highwater_ticks::prelude::*;
use history::value;
use operation::Op;
use panel::in_words;

pub use apply::Answered;
pub(crate) use clients::Ticket;
pub use cluster::{GoldenRaft, RaftCluster};
pub use configuration::{RaftConfiguration, Settings as RaftSettings};
pub use events::Reason;
pub(crate) use group::RaftTrace;
pub use group::{Member, RaftGroup, RaftGroup as RaftState, Role};
pub use highwater_ticks::{EntryId, Index, Variant as RaftVariant};
pub(crate) use history::Said;
pub use history::{Entry, History, Term, Write};
pub use message::{Append, Appended, Message};
pub(crate) use message::{ReadContext, ShownMessage};
pub use model::{RaftModel, registration, sequences};
pub use promises::Promises;
pub use properties::Promise;
pub use rules::{RaftRule, Rules};
pub use timeouts::Timeouts;

/// The imports that all submodules share.
mod prelude {
    pub(crate) use super::*;
}

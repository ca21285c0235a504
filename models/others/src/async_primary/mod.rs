//! An asynchronous primary and its replicas, on the simulation kernel of [`highwater_ticks::kernel`].
//!
//! `PROTOCOL.md` (below) specifies each step; comments refer to its sections. [`AsyncPrimaryCluster`] is the API for
//! callers, with names and byte strings. [`AsyncPrimaryState`] is the same group with small ids, which the engines
//! drive as [`AsyncPrimaryModel`].
//!
#![doc = include_str!("PROTOCOL.md")]

mod apply;
mod configuration;
mod events;
mod identity;
mod model;
mod operation;
mod packet;
mod panel;
mod primary;
mod properties;
mod replication;
mod rules;
mod state;

// Shared with the submodules through `prelude`.
use apply::Answer;
use configuration::Settings;
use events::Event;
use highwater_registry::Registration;
use highwater_ticks::prelude::*;
use operation::Op;
use packet::{Content, Packet};
use panel::in_words;
use state::{BacklogEntry, Image, Replica, State};

pub use apply::Answer as AsyncPrimaryAnswer;
pub use configuration::{AsyncPrimaryConfiguration, Settings as AsyncPrimarySettings};
pub use events::RejectReason;
pub use highwater_ticks::{Fault as ConfigurationError, Variant};
pub use model::{AsyncPrimaryModel, registration};
pub use operation::Op as AsyncPrimaryOperation;
pub(crate) use packet::{EntryMode, ShownPacket};
pub use primary::{AsyncPrimaryCluster, GoldenAsyncPrimary};
pub use properties::Promise;
pub use rules::{Guard, Rules};
pub use state::State as AsyncPrimaryState;
pub(crate) use state::{AsyncPrimaryTrace, ReplicationId, SyncMode};

/// The imports that all submodules share.
mod prelude {
    pub(crate) use super::*;
}

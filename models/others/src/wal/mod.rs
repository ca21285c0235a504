//! Log shipping: a primary, standbys that may be synchronous, and promotion by hand, on the simulation kernel of
//! [`highwater_ticks::kernel`].
//!
//! [`WalCluster`] is the API for callers, with names and byte strings. [`WalGroup`] is the same group with small ids,
//! which the engines drive. `PROTOCOL.md` (below) specifies each step; comments refer to its sections.
//!
#![doc = include_str!("PROTOCOL.md")]

mod apply;
mod configuration;
mod events;
mod ghost;
mod group;
mod identity;
mod model;
mod offers;
mod operation;
mod panel;
mod payload;
mod primary;
mod properties;
mod replication;
mod rules;
mod writes;

// Shared with the submodules through `prelude`.
use apply::Answer;
use configuration::Settings;
use events::Event;
use ghost::{Accepted, Promises, WalBranch};
use group::Waiting;
use highwater_registry::Registration;
use highwater_ticks::prelude::*;
use operation::{Op, record_in_words, value_at, value_in_words};
use panel::in_words;
use payload::{Content, Payload, encoded};

pub use apply::{Answer as WalAnswer, WalWritten};
pub use configuration::WalConfiguration;
pub(crate) use events::WalRejectReason;
pub use group::{WalGroup, WalSyncMode};
pub(crate) use group::{WalNode, WalTrace};
pub use highwater_ticks::{Offers, Variant as WalVariant};
pub use model::{WalModel, registration};
pub use operation::{Op as WalOperation, WalAck};
pub use payload::ShownPayload;
pub use primary::{GoldenWal, WalCluster};
pub use rules::WalRule;
pub(crate) use rules::WalRules;

/// The imports that all submodules share.
mod prelude {
    pub(crate) use super::*;
}

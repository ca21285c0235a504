//! The commands, a file or a folder each. `lab/dispatch.rs` selects one.

pub(crate) mod ablate;
pub(crate) mod conform;
pub(crate) mod corpus;
pub(crate) mod explore;
pub(crate) mod list;
pub(crate) mod live;
pub(crate) mod nightly;
#[cfg(feature = "play")]
pub(crate) mod play;
pub(crate) mod replay;
pub(crate) mod report;
pub(crate) mod search;
pub(crate) mod shrink;
#[cfg(feature = "web")]
pub(crate) mod ui;
#[cfg(feature = "play")]
pub mod validate;

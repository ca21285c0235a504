//! Reads the controller's log, `__cluster_metadata-0`, which has the history of every partition.

mod bytes;
mod copies;
mod life;
mod partition;
mod policy;
mod records;
mod registry;
mod types;

pub(super) use bytes::Bytes;
pub(super) use copies::{read, snapshots};
pub(super) use life::in_words;
pub use life::{Life, Moment};
pub(super) use policy::Policy;
pub(super) use registry::Registry;
pub use types::RECORD_TYPES;

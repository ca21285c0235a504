//! The ways to run a node's code: as plain data, as real code that is replayed, or in another process.

pub(crate) mod declarations;
mod hosted;
pub(crate) mod in_memory;
pub(crate) mod replayed;

//! The ways to run a node's code: as plain data, as real code that is replayed, or in another process.

mod hosted;
pub(crate) mod in_memory;
pub(crate) mod replayed;

/// The stack of a thread that runs nodes. A main thread has as much, so code that works in `replay` works there too.
pub(crate) const STACK_BYTES: usize = 8 << 20;

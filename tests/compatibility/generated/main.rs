//! The Rust tests that Highwater writes. Each fails, as it should.

/// From `replay --rust-test`.
mod replayed;
/// Saved in the explorer, from a run that fails only after its operations.
mod saved;

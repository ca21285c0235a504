//! Raft, log shipping, the asynchronous primary, and checks across all protocols.

mod async_primary;
mod experiments;
mod raft;
mod raft_engines;
mod wal;
mod wal_engines;

//! Long searches of `isr:distributed`, Raft, log shipping, the asynchronous primary, and checks across all protocols.

mod async_primary;
mod distributed_gray;
mod distributed_search;
mod distributed_timing;
mod experiments;
mod raft;
mod raft_engines;
mod wal;
mod wal_engines;

//! Three other protocols of replication, to compare with ISR. They run on the simulator of ticks.

pub mod async_primary;
pub mod raft;
pub mod wal;

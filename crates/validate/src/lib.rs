//! Checks what real systems have recorded: the events of an implementation (`trace`), the answers to clients
//! (`history`), and Kafka brokers' data folders (`kafka`).

#[cfg(feature = "clusters")]
pub mod history;
#[cfg(feature = "clusters")]
pub mod kafka;
pub mod trace;

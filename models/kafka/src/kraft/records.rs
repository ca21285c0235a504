//! Records of the partition's log and of the controller's metadata log.

use crate::kraft::ids::{BrokerId, Brokers};

/// A record; its offset is its place in the log, from 1.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub(super) struct Record {
    pub(super) epoch: u8,
    /// The value, from 1.
    pub(super) value: u8,
}

/// The partition as the controller has it: a record of its metadata log.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) struct Partition {
    pub(super) replicas: Brokers,
    pub(super) isr: Brokers,
    pub(super) leader: Option<BrokerId>,
    pub(super) leader_epoch: u8,
    pub(super) partition_epoch: u8,
    /// Brokers that the reassignment has yet to add and to remove.
    pub(super) adding: Brokers,
    pub(super) removing: Brokers,
    /// Eligible leader replicas, and the last known ones (KIP-966).
    pub(super) elr: Brokers,
    pub(super) last_known_elr: Brokers,
}

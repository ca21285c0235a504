//! The rules and the messages.

use highwater_engine::collections::Set;
use highwater_engine::declare_model;
use highwater_nodes::{Id, Value};

declare_model! {
    pub struct Isr "isr:fetch" {
        /// The smallest ISR that commits writes.
        pub(crate) min_insync: usize = 1..=8,
        /// A follower keeps its HW when a new leader reports a lower one.
        pub(crate) keep_hw: bool,
        /// A follower removes the entries that the leader does not have, found by their epochs.
        pub(crate) truncate_by_epoch: bool,
        /// A follower ignores records from the leader of an earlier epoch.
        pub(crate) fence_old_leaders: bool,
        /// Writes are admitted, and the HW advances, only while the ISR has min.insync members.
        pub(crate) require_min_insync: bool,
        /// A read returns the last value below the HW, not the last one in the log.
        pub(crate) read_below_hw: bool,
        /// A leader answers a read only after its ISR has confirmed that it still leads.
        pub(crate) confirm_reads: bool,
        /// A leader waits for a joining follower even before the controller has added it to the ISR.
        pub(crate) wait_for_joiner: bool,
        /// A replica syncs its log before it confirms it.
        pub(crate) sync_log: bool,
    }
}

pub(crate) type Epoch = u32;
pub(crate) type Log = Vec<(Epoch, Value)>;

/// The epoch and the offset of a log's last entry.
pub(crate) type End = (Epoch, usize);

/// The controller's decision for one epoch.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Partition {
    pub(crate) epoch: Epoch,
    pub(crate) leader: Id,
    pub(crate) isr: Set<Id>,
}

/// `round` counts the leader's reads. A fetch that repeats it shows that its sender still followed after these reads.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Message {
    Heartbeat { epoch: Epoch, leads: bool },
    AlterIsr { epoch: Epoch, isr: Set<Id> },
    Assign(Partition),
    Fetch { epoch: Epoch, end: End, round: u32 },
    Records { epoch: Epoch, after: End, records: Log, hw: usize, round: u32 },
    Diverged { epoch: Epoch, after: End, keep: usize },
}

//! A broker: its log, and its knowledge of the partition.

use crate::kraft::ids::{BROKERS_MAX, BrokerId, Brokers};
use crate::kraft::messages::AlterPartition;
use crate::kraft::records::{Partition, Record};
use crate::kraft::settings::VALUES_MAX;

/// The partition as a broker knows it.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Known {
    pub(super) replicas: Brokers,
    pub(super) isr: Brokers,
    /// The ISR, including proposed members.
    pub(super) maximal_isr: Brokers,
    pub(super) leader: Option<BrokerId>,
    pub(super) leader_epoch: u8,
    pub(super) partition_epoch: u8,
}

/// Whether a broker runs.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) enum Status {
    Starting,
    Running,
    OfflineClean,
    OfflineDirty,
}

/// The role of a broker in the partition.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) enum Role {
    Nothing,
    Follower,
    Leader,
}

/// The next request of a fetcher.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) struct Fetcher {
    pub(super) offset: u8,
    pub(super) last_fetched_epoch: u8,
    pub(super) is_delayed: bool,
}

/// The leader's knowledge of a follower.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Progress {
    /// The end of its log; 0 if it has not fetched yet.
    pub(super) end: u8,
    pub(super) broker_epoch: u8,
}

/// A broker. Offsets begin at 1; ends of logs and high watermarks are exclusive.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) struct Broker {
    pub(super) status: Status,
    pub(super) broker_epoch: u8,
    pub(super) incarnation: u8,
    pub(super) is_registered: bool,
    /// Number of records that it has read from the controller's metadata log.
    pub(super) metadata_length: u8,
    pub(super) role: Role,
    pub(super) known: Known,
    /// Records; positions from the end on are blank.
    pub(super) log: [Record; VALUES_MAX],
    pub(super) end: u8,
    pub(super) high_watermark: u8,
    /// Log end at the start of the broker's leadership; 0 if it does not lead.
    pub(super) epoch_start: u8,
    pub(super) followers: [Progress; BROKERS_MAX],
    pub(super) proposed: Option<AlterPartition>,
    /// Its fetchers, by leader.
    pub(super) fetchers: [Option<Fetcher>; BROKERS_MAX],
}

impl Broker {
    /// The initial state: replicas outside the ISR have received no metadata, and believe that all replicas are in
    /// sync.
    pub(super) fn initial(own: BrokerId, first: &Partition, out_of_sync: Brokers) -> Self {
        let Partition { replicas, isr, leader, leader_epoch, partition_epoch, .. } = *first;
        let is_out_of_sync = out_of_sync.contains(own);
        let leads = own == BrokerId::FIRST;
        let (isr, partition_epoch) =
            if is_out_of_sync { (replicas, 1) } else { (isr, partition_epoch) };
        let known =
            Known { replicas, isr, maximal_isr: isr, leader, leader_epoch, partition_epoch };
        let is_replica = replicas.contains(own);
        let mut fetchers = [None; BROKERS_MAX];
        if !leads {
            fetchers[0] = Some(Fetcher { offset: 1, last_fetched_epoch: 0, is_delayed: false });
        }
        Self {
            status: Status::Running,
            broker_epoch: own.index() as u8 + 1,
            incarnation: own.index() as u8 + 1,
            is_registered: true,
            metadata_length: u8::from(!is_out_of_sync),
            role: match is_replica {
                _ if leads => Role::Leader,
                true => Role::Follower,
                false => Role::Nothing,
            },
            known: if is_replica { known } else { Known::default() },
            log: [Record::default(); VALUES_MAX],
            end: 1,
            high_watermark: 1,
            epoch_start: u8::from(leads),
            followers: [Progress::default(); BROKERS_MAX],
            proposed: None,
            fetchers,
        }
    }

    #[inline]
    pub(super) fn is_up(&self) -> bool {
        matches!(self.status, Status::Starting | Status::Running)
    }

    #[inline]
    pub(super) fn runs(&self) -> bool {
        self.status == Status::Running
    }

    #[inline]
    pub(super) fn leads(&self) -> bool {
        self.role == Role::Leader
    }

    /// The records in its log.
    #[inline]
    pub(super) fn records(&self) -> &[Record] {
        &self.log[..usize::from(self.end) - 1]
    }

    /// The values in the log, as bits.
    pub(super) fn values(&self) -> u8 {
        self.records().iter().fold(0, |values, record| values | 1 << (record.value - 1))
    }

    /// The record at `offset`, if there is one.
    #[inline]
    pub(super) fn get(&self, offset: u8) -> Option<Record> {
        self.records().get(usize::from(offset).wrapping_sub(1)).copied()
    }

    /// The epoch of the last record; 0 if there is none.
    #[inline]
    pub(super) fn last_epoch(&self) -> u8 {
        self.records().last().map_or(0, |record| record.epoch)
    }

    pub(super) fn append(&mut self, record: Record) {
        self.log[usize::from(self.end) - 1] = record;
        self.end += 1;
    }

    /// Truncates the log to the records before offset `end`.
    pub(super) fn truncate(&mut self, end: u8) {
        let end = end.clamp(1, self.end);
        self.log[usize::from(end) - 1..].fill(Record::default());
        self.end = end;
    }

    /// Whether it has proposed an ISR, and knows no decision yet.
    #[inline]
    pub(super) fn is_pending(&self) -> bool {
        self.proposed.is_some_and(|request| request.partition_epoch >= self.known.partition_epoch)
    }

    /// Fetches from `leader` only, starting at the end of the log.
    pub(super) fn fetch_only_from(&mut self, leader: BrokerId) {
        self.fetchers = [None; BROKERS_MAX];
        self.fetchers[leader.index()] = Some(self.next_fetch());
    }

    /// The next fetch request for the log in its present state.
    pub(super) fn next_fetch(&self) -> Fetcher {
        Fetcher { offset: self.end, last_fetched_epoch: self.last_epoch(), is_delayed: false }
    }
}

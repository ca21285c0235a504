//! The messages, and their texts in pictures.

use crate::log::{LeaderEpoch, Offset, Position, Record, Snapshot};
use highwater_engine::collections::Set;
use highwater_nodes::{Assignment, Id};
use std::fmt;
use std::time::Duration;

/// Number of records that the summary of a message lists.
const LISTED_MAX: usize = 6;

/// The number of a decision of the controller. Kafka calls it the partition epoch.
pub(crate) type ControllerEpoch = u32;

/// The controller epoch in which a broker's process was registered. So a later process has a greater one.
pub(crate) type BrokerEpoch = ControllerEpoch;

/// Tells a broker's processes apart, as a random identifier would.
pub(crate) type Incarnation = u16;

/// The number of a LINEARIZABLE read without a lease. A fetch that repeats it shows that its sender still followed
/// after the read had begun.
pub(crate) type Round = u32;

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Message {
    // From a broker to the controller.
    Register(Incarnation),
    Heartbeat(Heartbeat),
    Propose(Proposal),
    // From the controller to a broker.
    Metadata(Partition, Registration),
    Lease(Lease),
    Refuse(ControllerEpoch),
    // From a follower to its leader, and back.
    Fetch(Fetch),
    Records(Reply, Records),
    Diverged(Reply, Offset),
    Snapshot(Reply, Snapshot),
}

/// What brokers learn of the controller's decisions.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct Partition {
    pub controller_epoch: ControllerEpoch,
    pub leader_epoch: LeaderEpoch,
    pub leader: Option<Id>,
    pub isr: Set<Id>,
}

/// The process that the controller takes for a broker's present one.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Registration {
    pub incarnation: Incarnation,
    pub broker_epoch: BrokerEpoch,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Heartbeat {
    /// The latest that the broker knows.
    pub controller_epoch: ControllerEpoch,
    /// From a leader with a clock, which asks for a lease.
    pub sent_at: Option<Duration>,
    /// From a broker that knows of no leader.
    pub log_end: Option<Position>,
}

/// The controller's promise to elect nobody else for a session. That began after the heartbeat was sent.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Lease {
    pub leader_epoch: LeaderEpoch,
    pub sent_at: Duration,
}

/// A leader's request for another ISR.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Proposal {
    pub controller_epoch: ControllerEpoch,
    pub leader_epoch: LeaderEpoch,
    pub isr: Set<Id>,
    pub joiner: Option<Joiner>,
}

/// The follower that a proposal adds, as its fetch has named it.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Joiner {
    pub id: Id,
    pub broker_epoch: Option<BrokerEpoch>,
}

/// A request for the records after `end`. It also confirms those up to there.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Fetch {
    pub leader_epoch: LeaderEpoch,
    pub broker_epoch: Option<BrokerEpoch>,
    pub end: Position,
    pub round: Round,
}

/// The beginning of each answer to a fetch.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Reply {
    pub leader_epoch: LeaderEpoch,
    /// The `end` of the fetch.
    pub after: Position,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Records {
    pub records: Vec<Record>,
    pub high_watermark: Offset,
    pub round: Round,
}

impl Partition {
    /// A new partition: the first broker leads, and all are in sync.
    pub fn new(brokers: impl Iterator<Item = Id>) -> Self {
        let isr: Set<Id> = brokers.collect();
        Self { controller_epoch: 1, leader_epoch: 1, leader: isr.first(), isr }
    }

    /// What its controller epoch names.
    pub fn assignment(self) -> Assignment {
        Assignment::new(self.leader_epoch, self.leader, self.isr)
    }

    /// Whether the leader of `other` leads here too, without an election in between.
    pub(crate) fn has_leader_of(self, other: Self) -> bool {
        (self.leader, self.leader_epoch) == (other.leader, other.leader_epoch)
    }
}

impl Proposal {
    pub const fn shrink(partition: Partition, isr: Set<Id>) -> Self {
        let Partition { controller_epoch, leader_epoch, .. } = partition;
        Self { controller_epoch, leader_epoch, isr, joiner: None }
    }

    pub fn join(partition: Partition, joiner: Joiner) -> Self {
        let Partition { controller_epoch, leader_epoch, isr, .. } = partition;
        Self { controller_epoch, leader_epoch, isr: isr | [joiner.id].into(), joiner: Some(joiner) }
    }
}

impl Registration {
    /// That of a broker's first process, which was there before the partition.
    pub const FIRST: Self = Self { incarnation: 0, broker_epoch: 0 };
}

impl Message {
    /// The leader epoch in which it was sent, if a node of a later one must ignore it.
    pub const fn leader_epoch(&self) -> Option<LeaderEpoch> {
        match *self {
            Self::Register(_) | Self::Heartbeat(_) | Self::Refuse(_) => None,
            Self::Propose(Proposal { leader_epoch, .. })
            | Self::Metadata(Partition { leader_epoch, .. }, _)
            | Self::Lease(Lease { leader_epoch, .. })
            | Self::Fetch(Fetch { leader_epoch, .. })
            | Self::Records(Reply { leader_epoch, .. }, _)
            | Self::Diverged(Reply { leader_epoch, .. }, _)
            | Self::Snapshot(Reply { leader_epoch, .. }, _) => Some(leader_epoch),
        }
    }
}

/// Brokers by their numbers, as in `1,3`.
pub(crate) fn numbers(brokers: Set<Id>) -> String {
    let all: Vec<_> = brokers.iter().map(|id| (id.index() + 1).to_string()).collect();
    if all.is_empty() { "empty".into() } else { all.join(",") }
}

/// A controller epoch is written as `#7`, and a leader epoch as `epoch 2`.
impl fmt::Display for Partition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { controller_epoch, leader_epoch, leader, isr } = *self;
        match leader {
            Some(leader) => write!(f, "#{controller_epoch}: {leader} leads epoch {leader_epoch}")?,
            None => write!(f, "#{controller_epoch}: no leader")?,
        }
        write!(f, ", ISR {}", numbers(isr))
    }
}

impl fmt::Display for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Register(incarnation) => write!(f, "Register process {}", incarnation + 1),
            Self::Heartbeat(Heartbeat { log_end: None, .. }) => write!(f, "Heartbeat"),
            Self::Heartbeat(Heartbeat { log_end: Some(Position { epoch, offset }), .. }) => {
                write!(f, "Heartbeat with log end {offset} of epoch {epoch}")
            }
            Self::Propose(Proposal { controller_epoch, isr, .. }) => {
                write!(f, "Propose ISR {} after #{controller_epoch}", numbers(*isr))
            }
            Self::Metadata(partition, _) => write!(f, "Metadata {partition}"),
            Self::Lease(Lease { leader_epoch, .. }) => write!(f, "Lease in epoch {leader_epoch}"),
            Self::Refuse(epoch) => write!(f, "Refuse the proposal after #{epoch}"),
            Self::Fetch(Fetch { leader_epoch, broker_epoch, end, .. }) => {
                write!(f, "Fetch after {} in epoch {leader_epoch}", end.offset)?;
                match broker_epoch {
                    None => write!(f, ", unregistered"),
                    Some(0) => Ok(()),
                    Some(epoch) => write!(f, ", registered in #{epoch}"),
                }
            }
            Self::Records(
                Reply { leader_epoch, after },
                Records { records, high_watermark, .. },
            ) => {
                let mut values: Vec<_> = records.iter().map(|it| it.value.to_string()).collect();
                if values.len() > LISTED_MAX {
                    values.splice(1..values.len() - 1, ["…".into()]);
                }
                let values = values.join(", ");
                let after = after.offset;
                write!(
                    f,
                    "Records [{values}] after {after}, HW {high_watermark}, epoch {leader_epoch}"
                )
            }
            Self::Diverged(Reply { leader_epoch, .. }, keep) => {
                write!(f, "Diverged after {keep} in epoch {leader_epoch}")
            }
            Self::Snapshot(Reply { leader_epoch, .. }, snapshot) => {
                write!(f, "Snapshot up to {} in epoch {leader_epoch}", snapshot.end.offset)
            }
        }
    }
}

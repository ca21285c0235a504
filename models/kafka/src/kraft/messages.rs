//! Messages, and sets of them.

use crate::kraft::ids::{BROKERS_MAX, BrokerId, Brokers};
use crate::kraft::records::Record;
use smallvec::SmallVec;

/// A proposed ISR; `source` is the leader that proposes it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(super) struct AlterPartition {
    /// The first field, because requests are sorted by it.
    pub(super) partition_epoch: u8,
    pub(super) leader_epoch: u8,
    pub(super) broker_epoch: u8,
    pub(super) source: BrokerId,
    pub(super) isr: Brokers,
    /// The broker epoch that each member had when it last fetched; 0 for members that are not new.
    pub(super) broker_epochs: [u8; BROKERS_MAX],
}

/// The controller's decision on a proposed ISR.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(super) enum Decision {
    Accepted {
        replicas: Brokers,
        isr: Brokers,
        leader: Option<BrokerId>,
        leader_epoch: u8,
        partition_epoch: u8,
    },
    FencedLeaderEpoch,
    IneligibleReplica,
}

/// A message between a broker and the controller. Messages that nobody will handle stay in flight.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(super) enum Message {
    Register {
        broker: BrokerId,
        incarnation: u8,
        broker_epoch: u8,
    },
    Registered {
        broker: BrokerId,
        incarnation: u8,
        broker_epoch: u8,
        metadata_offset: u8,
    },
    Alter(AlterPartition),
    Altered {
        request: AlterPartition,
        decision: Decision,
    },
    /// Used for handled messages only: fetches in flight are stored separately.
    Fetch {
        follower: BrokerId,
        leader: BrokerId,
        fetch: Fetch,
    },
}

/// The request or the response of a fetch in flight. Each follower has at most one with each leader.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(super) enum Fetch {
    Request { broker_epoch: u8, leader_epoch: u8, offset: u8, last_fetched_epoch: u8 },
    Response { leader_epoch: u8, offset: u8, high_watermark: u8, outcome: Fetched },
}

/// The result of a fetch.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(super) enum Fetched {
    /// The next record, if there is one.
    Records(Option<Record>),
    /// The logs differ. `epoch` is the highest epoch in the leader's log up to the follower's last epoch, and `end` is
    /// where it ends.
    Diverging {
        epoch: u8,
        end: u8,
    },
    UnknownLeaderEpoch,
    FencedLeaderEpoch,
    NotLeaderOrFollower,
}

/// A set of messages, in order.
#[derive(PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Messages(SmallVec<Message, 8>);

impl Clone for Messages {
    #[inline]
    fn clone(&self) -> Self {
        Self(self.0.clone())
    }

    #[inline]
    fn clone_from(&mut self, other: &Self) {
        self.0.clear();
        self.0.extend_from_slice_copy(&other.0);
    }
}

impl Messages {
    pub(super) fn insert(&mut self, message: Message) {
        if let Err(place) = self.0.binary_search(&message) {
            self.0.insert(place, message);
        }
    }

    pub(super) fn remove(&mut self, message: Message) {
        if let Ok(place) = self.0.binary_search(&message) {
            self.0.remove(place);
        }
    }

    pub(super) fn contains(&self, message: Message) -> bool {
        self.0.binary_search(&message).is_ok()
    }

    #[inline]
    pub(super) fn iter(&self) -> impl Iterator<Item = Message> + Clone + '_ {
        self.0.iter().copied()
    }

    #[inline]
    pub(super) fn len(&self) -> usize {
        self.0.len()
    }
}

impl AlterPartition {
    /// Encodes the request in the lowest nine bytes of a number, which is never 0.
    #[inline]
    pub(super) fn word(self) -> u128 {
        let Self { partition_epoch, leader_epoch, broker_epoch, source, isr, broker_epochs } = self;
        let source = source.index() as u8 + 1;
        let mut bytes = [0; 16];
        bytes[..5].copy_from_slice(&[
            partition_epoch,
            leader_epoch,
            broker_epoch,
            source,
            isr.bits(),
        ]);
        bytes[5..9].copy_from_slice(&broker_epochs);
        u128::from_le_bytes(bytes)
    }
}

impl Message {
    /// Encodes the message as a number that no other message has.
    #[inline]
    pub(super) fn word(self) -> u128 {
        let bytes = |beside: [u8; 5]| {
            let mut bytes = [0; 16];
            bytes[10..15].copy_from_slice(&beside);
            u128::from_le_bytes(bytes)
        };
        let id = |broker: BrokerId| broker.index() as u8 + 1;
        let (kind, word) = match self {
            Self::Register { broker, incarnation, broker_epoch } => {
                (1, bytes([id(broker), incarnation, broker_epoch, 0, 0]))
            }
            Self::Registered { broker, incarnation, broker_epoch, metadata_offset } => {
                (2, bytes([id(broker), incarnation, broker_epoch, metadata_offset, 0]))
            }
            Self::Alter(request) => (3, request.word()),
            Self::Altered { request, decision } => match decision {
                Decision::FencedLeaderEpoch => (4, request.word()),
                Decision::IneligibleReplica => (5, request.word()),
                Decision::Accepted { replicas, isr, leader, leader_epoch, partition_epoch } => {
                    let leader = leader.map_or(0, id);
                    let set = replicas.bits() << 4 | isr.bits();
                    (6, request.word() | bytes([set, leader, leader_epoch, partition_epoch, 0]))
                }
            },
            Self::Fetch { follower, leader, fetch } => {
                (7, u128::from(fetch.word()) | bytes([id(follower), id(leader), 0, 0, 0]))
            }
        };
        word | kind << 120
    }
}

impl Fetch {
    /// Encodes the fetch as a number that no other fetch has, and that is never 0.
    #[inline]
    pub(super) fn word(self) -> u64 {
        u64::from_le_bytes(match self {
            Self::Request { broker_epoch, leader_epoch, offset, last_fetched_epoch } => {
                [1, broker_epoch, leader_epoch, offset, last_fetched_epoch, 0, 0, 0]
            }
            Self::Response { leader_epoch, offset, high_watermark, outcome } => {
                let (kind, one, other) = match outcome {
                    Fetched::Records(None) => (2, 0, 0),
                    Fetched::Records(Some(record)) => (3, record.epoch, record.value),
                    Fetched::Diverging { epoch, end } => (4, epoch, end),
                    Fetched::UnknownLeaderEpoch => (5, 0, 0),
                    Fetched::FencedLeaderEpoch => (6, 0, 0),
                    Fetched::NotLeaderOrFollower => (7, 0, 0),
                };
                [kind, leader_epoch, offset, high_watermark, one, other, 0, 0]
            }
        })
    }
}

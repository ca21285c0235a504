//! The lasting faults of a liveness test.

use crate::{Fault, Id};
use highwater_engine::collections::Set;
use std::fmt;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Target {
    Leader,
    Follower,
    /// The next after the one that `Follower` would hit.
    OtherFollower,
    Controller,
}

/// After each but a restart, the node is no longer healthy.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum NodeFault {
    Down,
    Restarts,
    Paused,
    CutOff,
    SendsOnly,
    ReceivesOnly,
    /// Its messages take over twice the longest timeout, in both directions.
    Slow,

    // The gray failures. Such a node may lead, but must then serve.
    /// The links of `SendsOnly`, at a leader.
    Deaf,
    ReachesOnlyController,
    /// Its timers of 0 ticks do not fire.
    HungDisk,
    /// Its link with this peer is broken.
    BrokenLink(Id, Direction),
}

/// The broken directions of a link, as the faulty node sees them.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Direction {
    Both,
    Outgoing,
    Incoming,
}

/// A broken link, by the roles of its ends. The cluster must be able to do without `victim`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Link {
    pub victim: Target,
    pub peer: Target,
    pub direction: Direction,
}

impl NodeFault {
    /// The fault that a model must allow. A hung disk needs none, because any timer may be late.
    pub(crate) const fn kind(self) -> Option<Fault> {
        match self {
            Self::Down | Self::Restarts => Some(Fault::Crash),
            Self::Paused => Some(Fault::Pause),
            Self::HungDisk => None,
            _ => Some(Fault::Cut),
        }
    }

    pub(crate) const fn is_one_way(self) -> bool {
        matches!(self, Self::SendsOnly | Self::ReceivesOnly)
    }

    pub(crate) const fn is_gray(self) -> bool {
        self.hears_no_replica() || matches!(self, Self::HungDisk | Self::BrokenLink(..))
    }

    /// Whether it is a gray failure that puts every replica at a broken link.
    pub(crate) const fn hears_no_replica(self) -> bool {
        matches!(self, Self::Deaf | Self::ReachesOnlyController)
    }

    /// Whether a leader with this fault is what a model excepts by `deaf-leaders`.
    pub(crate) fn deafens(self) -> bool {
        self.hears_no_replica() || self == Self::BrokenLink(Id::CONTROLLER, Direction::Incoming)
    }

    /// The links that it cuts at `node`, each as its sender and its receiver. `CutOff` is a partition instead.
    pub(crate) fn cuts(self, node: Id, all: Set<Id>) -> Vec<[Id; 2]> {
        let others = all - [node].into();
        let (peers, direction) = match self {
            Self::SendsOnly | Self::Deaf => (others, Direction::Incoming),
            Self::ReceivesOnly => (others, Direction::Outgoing),
            Self::ReachesOnlyController => (others - [Id::CONTROLLER].into(), Direction::Both),
            Self::BrokenLink(peer, direction) => ([peer].into(), direction),
            _ => return Vec::new(),
        };
        let outgoing = peers.iter().filter(|_| direction != Direction::Incoming);
        let incoming = peers.iter().filter(|_| direction != Direction::Outgoing);
        outgoing.map(|to| [node, to]).chain(incoming.map(|from| [from, node])).collect()
    }

    /// Shrinking prefers the lower ones.
    pub(crate) const fn complexity(self) -> u64 {
        match self {
            Self::Down => 0,
            Self::Restarts => 1,
            Self::Paused => 2,
            Self::CutOff => 3,
            Self::SendsOnly => 4,
            Self::ReceivesOnly => 5,
            Self::Slow => 6,
            Self::Deaf | Self::ReachesOnlyController | Self::HungDisk | Self::BrokenLink(..) => 7,
        }
    }
}

/// What follows the node's name in a sentence.
impl fmt::Display for NodeFault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Self::Down | Self::Restarts => write!(f, "is down"),
            Self::Paused => write!(f, "is paused"),
            Self::CutOff => write!(f, "is cut off"),
            Self::Slow => write!(f, "is slow"),
            Self::SendsOnly | Self::Deaf => write!(f, "can only send"),
            Self::ReceivesOnly => write!(f, "can only receive"),
            Self::ReachesOnlyController => write!(f, "reaches only the controller"),
            Self::HungDisk => write!(f, "has a hung disk"),
            Self::BrokenLink(peer, direction) => {
                let verb = match direction {
                    Direction::Both => "has no link with",
                    Direction::Outgoing => "cannot send to",
                    Direction::Incoming => "does not hear",
                };
                let article = if peer == Id::CONTROLLER { "the " } else { "" };
                write!(f, "{verb} {article}{peer}")
            }
        }
    }
}

impl Link {
    /// All, by their names in a plan.
    pub(crate) const NAMED: [(&'static str, Self); 11] = {
        use Direction::{Both, Incoming, Outgoing};
        use Target::{Controller, Follower, Leader};
        [
            ("cut-leader-and-follower", Self::new(Follower, Leader, Both)),
            ("cut-controller-to-leader", Self::new(Leader, Controller, Incoming)),
            ("cut-leader-to-follower", Self::new(Follower, Leader, Incoming)),
            ("cut-follower-to-leader", Self::new(Follower, Leader, Outgoing)),
            ("cut-leader-to-controller", Self::new(Leader, Controller, Outgoing)),
            ("cut-controller-to-follower", Self::new(Follower, Controller, Incoming)),
            ("cut-follower-to-controller", Self::new(Follower, Controller, Outgoing)),
            ("cut-controller-and-leader", Self::new(Leader, Controller, Both)),
            ("cut-controller-and-follower", Self::new(Follower, Controller, Both)),
            ("cut-follower-to-follower", Self::new(Follower, Follower, Outgoing)),
            ("cut-follower-and-follower", Self::new(Follower, Follower, Both)),
        ]
    };

    const fn new(victim: Target, peer: Target, direction: Direction) -> Self {
        Self { victim, peer, direction }
    }

    /// As [`NodeFault::deafens`].
    pub(crate) fn deafens_leader(self) -> bool {
        self == Self::new(Target::Leader, Target::Controller, Direction::Incoming)
    }
}

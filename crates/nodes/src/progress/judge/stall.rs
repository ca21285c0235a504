//! The failures of what a model claims beyond the usual recovery, and who waits for whom in them.

use super::{Bounds, Disagreement, Failure};
use crate::claims::stress::{Latency, Workload};
use crate::progress::driver::{Outage, slow_delay};
use crate::world::{Simulator, World};
use crate::{Id, Request, Value};
use highwater_base::text::counted;
use highwater_engine::collections::Set;
use std::fmt;

#[derive(Clone, Copy, Debug)]
pub(crate) enum Stall {
    /// Clients are not served while these nodes are down.
    WhileDown(Set<Id>),
    /// Without new writes, these nodes lack entries that the other one knows to be committed.
    WhileIdle(Set<Id>, Id),
    /// They have the entries, but do not know that these are committed.
    HwNotLearned(Set<Id>, Id),
    /// It has outlasted the time for a recovery, in a cluster that would serve clients.
    AtRest(Disagreement),
    /// Under load, nodes leave the ISR, at most this number of entries behind.
    LeftIsr {
        left: Set<Id>,
        leader: Id,
        behind: usize,
    },
    /// Under load, a write at this node is refused or fails.
    FailedWrite(Value, Id),
    /// Under load, a write gets no answer.
    OpenWrite(Value, Wait),
    /// No write is answered while the load lasts, which is for these ticks.
    SilentLoad(u64),
    Unresponsive {
        failure: Failure,
        outage: Outage,
        latency: Latency,
        workload: Workload,
        bounds: Bounds,
        wait: Wait,
    },
    NoFailover {
        dead: Id,
        of_leader: bool,
        wait: Wait,
    },
}

impl Stall {
    /// The request that has no answer.
    pub(crate) const fn request(self) -> Option<Request> {
        match self {
            Self::OpenWrite(value, _) => Some(Request::Write(value)),
            Self::Unresponsive { failure, .. } => failure.request(),
            _ => None,
        }
    }

    /// The replica that is left behind.
    pub(crate) fn node(self) -> Option<Id> {
        match self {
            Self::WhileIdle(nodes, _)
            | Self::HwNotLearned(nodes, _)
            | Self::LeftIsr { left: nodes, .. } => nodes.first(),
            Self::AtRest(disagreement) => Some(disagreement.node()),
            Self::Unresponsive { failure, .. } => {
                failure.node().filter(|_| self.request().is_none())
            }
            _ => None,
        }
    }

    /// The replicas that should have stayed in the ISR.
    pub(crate) fn dropped(self) -> Set<Id> {
        match self {
            Self::LeftIsr { left, .. } => left,
            Self::Unresponsive { failure: Failure::LeavesIsr(node), .. } => [node].into(),
            _ => Set::new(),
        }
    }

    /// Whether a replica has the entries, and lacks only the HW.
    pub(crate) const fn is_of_hw(self) -> bool {
        matches!(
            self,
            Self::HwNotLearned(..)
                | Self::AtRest(Disagreement::Uncommitted(..))
                | Self::Unresponsive { failure: Failure::HwNotLearned(_), .. }
        )
    }

    /// The ticks that a client may wait beside a slow follower, if one has waited longer.
    pub(crate) const fn allowed_wait(self) -> Option<u64> {
        match self {
            Self::Unresponsive { failure: Failure::Delayed(delay), .. } => Some(delay.bound),
            _ => None,
        }
    }

    pub(crate) fn faulty_nodes(self) -> Set<Id> {
        if let Self::Unresponsive { outage, .. } = self { outage.nodes() } else { Set::new() }
    }

    /// The kind and the sentence of its violation. `request` completes "no …".
    pub(crate) fn evidence(self, ticks: u64, request: &str) -> (&'static str, String) {
        let ticks = if let Self::SilentLoad(length) = self { length } else { ticks };
        let idle = format!("after {ticks} ticks without faults and without new writes");
        let load =
            format!("after {} of sustained writes without any fault", counted(ticks, "tick"));
        match self {
            Self::WhileDown(down) => (
                "not-served-while-down",
                format!("with only {down:?} down, no {request} in {ticks} ticks"),
            ),
            Self::WhileIdle(lagging, other) => (
                "no-catch-up-without-writes",
                format!("{idle}, {lagging:?} lacks committed entries that {other} has"),
            ),
            Self::HwNotLearned(without_hw, other) => (
                "no-hw-without-writes",
                format!(
                    "{idle}, the readers at {without_hw:?} wait for the HW of {other}: they cannot see a committed write"
                ),
            ),
            Self::AtRest(disagreement) => {
                let (kind, words) = disagreement.in_words();
                (kind, format!("{idle}, {words}"))
            }
            Self::LeftIsr { left, leader, behind } => (
                "isr-shrinks-under-load",
                format!(
                    "{load}, the leader {leader} stops waiting for {left:?}, which leaves the ISR with a lag of {}",
                    counted(behind as u64, "record")
                ),
            ),
            Self::FailedWrite(value, node) => (
                "write-fails-under-load",
                format!("{load}, {node} refuses or fails the write {value}"),
            ),
            Self::OpenWrite(value, wait) => (
                "write-hangs-under-load",
                format!(
                    "{ticks} ticks after sustained writes began, without any fault, {value} has no answer: {wait}"
                ),
            ),
            Self::SilentLoad(_) => ("no-answer-under-load", format!("{load}, none has an answer")),
            Self::Unresponsive { failure, outage, latency, workload, bounds, wait } => {
                let (kind, words) = failure.in_words();
                let clients = match workload {
                    Workload::NoClients
                    | Workload::SequentialWrites
                    | Workload::SequentialReads => "no other client sends",
                    Workload::Idle => "no client sends",
                    Workload::SustainedWrites => "clients keep writing",
                    Workload::SustainedReads => "clients keep reading",
                    Workload::Sustained | Workload::Busy => "clients keep sending",
                };
                // Under load, some follower always lags.
                let is_cause = match wait {
                    Wait::ForFollowers(_, nodes, _) => nodes.is_subset(&outage.nodes()),
                    _ => matches!(wait, Wait::ForLeader(_) | Wait::ForSuccessor(_)),
                };
                let is_shown = is_cause
                    && matches!(
                        failure,
                        Failure::Unanswered(_) | Failure::Refused(_) | Failure::Delayed(_)
                    );
                let wait = if is_shown { format!(": {wait}") } else { String::new() };
                let latency = match latency.ticks {
                    1 => String::new(),
                    _ => format!(", {},", latency.in_words()),
                };
                let bounds = bounds_in_words(failure, outage, bounds);
                (kind, format!("{words}, while {outage}{latency} and {clients}{wait}.\n{bounds}"))
            }
            Self::NoFailover { dead, of_leader, wait } => (
                if of_leader {
                    "not-served-after-leader-dies"
                } else {
                    "not-served-after-follower-dies"
                },
                format!("{ticks} ticks after {dead} died in a whole cluster, no {request}: {wait}"),
            ),
        }
    }
}

fn bounds_in_words(failure: Failure, outage: Outage, bounds: Bounds) -> String {
    let limit = match failure {
        Failure::Delayed(delay) => format!(
            "With {:?} cut off, a {} takes at most {}",
            outage.slow(),
            delay.kind,
            counted(delay.usual, "tick")
        ),
        _ => format!("The bounds are {bounds}"),
    };
    if outage.has_slow_node() {
        format!("{limit}. A slow node's messages take {} ticks", slow_delay(bounds.timeout))
    } else {
        limit
    }
}

/// Who keeps the clients waiting, as far as the views show it.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Wait {
    /// There are no views.
    Unknown,
    /// No running node leads. The controller may name this one.
    ForLeader(Option<Id>),
    /// A node with a gray failure leads, and no controller shows whom it has elected.
    ForSuccessor(Id),
    /// The leader, the nodes that it waits for, and the reason.
    ForFollowers(Id, Set<Id>, &'static str),
    ForAnswer(Id),
}

impl Wait {
    pub(crate) fn in_outage(simulator: Simulator<'_>, world: &World, outage: Outage) -> Self {
        let leader = world.leader(simulator).map(|(leader, _)| leader);
        match (Self::of(simulator, world, outage.nodes()), leader) {
            (Self::ForLeader(None), Some(leader))
                if outage.gray().contains(&leader) && world.assignment(simulator).is_none() =>
            {
                Self::ForSuccessor(leader)
            }
            (wait, _) => wait,
        }
    }

    /// `out` are the nodes with lasting faults.
    pub(crate) fn of(simulator: Simulator<'_>, world: &World, out: Set<Id>) -> Self {
        let Some((leader, log)) = world.leader(simulator).filter(|it| !out.contains(&it.0)) else {
            let named =
                world.assignment(simulator).and_then(|it| Some(Id::new(it.leader?.index())));
            return if simulator.log.is_some() { Self::ForLeader(named) } else { Self::Unknown };
        };
        let isr = log.in_sync();
        let down = world.shared.down;
        let up = Id::all(simulator.nodes).collect::<Set<_>>() - down - out;
        let is_small = !isr.is_empty() && Some(isr.len()) < log.quorum;
        let lags = |&node: &Id| {
            world
                .log(simulator, node)
                .is_some_and(|it| !it.is_absent && it.entries.len() < log.entries.len())
        };
        let reasons = [
            (isr & down, "is down, but stays in the ISR"),
            (isr & out, "is faulty, but stays in the ISR"),
            (if is_small { up - isr } else { Set::new() }, "is up, but does not join the ISR"),
            (up.iter().filter(lags).collect(), "is up, but lacks entries"),
        ];
        let reason = reasons.into_iter().find(|(nodes, _)| !nodes.is_empty());
        reason
            .map_or(Self::ForAnswer(leader), |(nodes, why)| Self::ForFollowers(leader, nodes, why))
    }
}

impl fmt::Display for Wait {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Unknown => write!(f, "clients wait for the running nodes"),
            Self::ForLeader(None) => write!(f, "all wait for a leader, but no running node leads"),
            Self::ForLeader(Some(named)) => {
                write!(f, "all wait for the controller, which still names {named} as the leader")
            }
            Self::ForSuccessor(leader) => write!(f, "no other node replaces the leader {leader}"),
            Self::ForFollowers(leader, nodes, why) => {
                write!(f, "the leader {leader} waits for {nodes:?}, which {why}")
            }
            Self::ForAnswer(leader) => {
                write!(f, "clients wait for the leader {leader}, although no running node lags")
            }
        }
    }
}

//! Judges the claim `responsive`: once the healthy nodes have had time to settle, they answer, serve and replicate.
//!
//! The time to settle is generous, and most runs need little of it. So a liveness test holds as soon as service has
//! been good for a while. A [`Failure`] counts only if it also happens after that whole time, and has no [`exemption`].
//!
//! This module reads observations, and takes no steps.

mod agreement;
mod bounds;
mod convergence;
mod failure;
mod healthy;
mod quorum;
mod recovered;
mod settling;
mod stall;
#[cfg(test)]
mod tests;
mod window;

pub(crate) use agreement::Disagreement;
pub(crate) use bounds::{Bounds, wait_beside_slow_follower};
pub(super) use convergence::{Replicas, Role, changes_voters, given_up, roles, stuck};
pub(crate) use failure::{Delay, Failure};
pub(super) use healthy::{Attempts, HealthyNodes};
pub(super) use quorum::Voters;
pub(crate) use recovered::Recovered;
pub(super) use settling::Settling;
pub(crate) use stall::Stall;
pub(super) use stall::Wait;
pub(super) use window::Window;

use crate::Id;
use crate::claims::Reason;
use highwater_engine::collections::Set;

/// The result of a stress. Only `Held` counts as a test of its claim.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Verdict<V = Stall> {
    Held,
    Violated(V),
    NotJudged(Reason),
}

impl Verdict<Failure> {
    /// The verdict on a liveness test that has left something open on its way.
    pub(super) fn despite(self, inconclusive: Option<Reason>) -> Self {
        match (self, inconclusive) {
            (Self::Held, Some(inconclusive)) => Self::NotJudged(inconclusive),
            (Self::NotJudged(reason), Some(inconclusive)) => {
                Self::NotJudged(reason.max(inconclusive))
            }
            _ => self,
        }
    }
}

/// How the clients of a liveness test have fared.
pub(super) enum Observation {
    Served,
    Failed(Failure, Circumstances),
    Incomplete(Reason),
}

/// All that may exempt the healthy nodes.
#[derive(Clone, Copy)]
pub(super) struct Circumstances {
    pub has_quorum: bool,
    pub candidate: Candidate,
    /// Whether the only fault has hit a whole, calm cluster.
    pub has_lost_one_of_whole: bool,
    /// Whether the model claims answers even from too few nodes.
    pub answers_below_minimum: bool,
    pub damaged: Set<Id>,
    /// The nodes with lasting faults, and those that have stopped over damaged data.
    pub absent: Set<Id>,
}

/// Who leads or may be elected, by the protocol's own account.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Candidate {
    Healthy,
    OneWay,
    Slow,
    Nobody,
}

pub(super) fn verdict(observation: &Observation) -> Verdict<Failure> {
    match *observation {
        Observation::Served => Verdict::Held,
        Observation::Incomplete(reason) => Verdict::NotJudged(reason),
        Observation::Failed(failure, circumstances) => {
            exemption(failure, circumstances).map_or(Verdict::Violated(failure), Verdict::NotJudged)
        }
    }
}

/// Every reason for which settled nodes may fail their clients.
pub(super) fn exemption(failure: Failure, circumstances: Circumstances) -> Option<Reason> {
    let Circumstances { damaged, absent, candidate, .. } = circumstances;
    let is_damaged = failure.node().is_some_and(|node| damaged.contains(&node));
    if is_damaged && !absent.is_empty() {
        return Some(Reason::Damaged);
    }
    let is_silence = matches!(failure, Failure::Unanswered(_) | Failure::Forgotten(..));
    // A leader with a gray failure may never learn that the nodes are too few.
    let is_faulty = is_damaged || failure.node().is_some_and(|node| absent.contains(&node));
    if is_silence && !is_faulty && circumstances.answers_below_minimum {
        return None;
    }
    match candidate {
        _ if !circumstances.has_quorum => Some(Reason::TooFewHealthy),
        Candidate::OneWay => Some(Reason::OneWayLeader),
        Candidate::Slow => Some(Reason::SlowLeader),
        // Earlier faults may have shrunk the ISR. Without any, the protocol has done that to itself.
        Candidate::Nobody if !circumstances.has_lost_one_of_whole => Some(Reason::TooFewHealthy),
        Candidate::Nobody | Candidate::Healthy => None,
    }
}

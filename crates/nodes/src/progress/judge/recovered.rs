//! The result of recovery.

use super::{Failure, Reason, Stall, Verdict};
use crate::claims::stress::Stress;
use crate::progress::driver::{Outage, Timeout};
use crate::{Id, Request};
use highwater_engine::collections::Set;

#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Recovered {
    /// Whether a read was answered, or the protocol has none.
    pub is_read: bool,
    pub is_written: bool,
    pub ticks: u64,
    /// The nodes that have stopped over damaged data.
    pub given_up: Set<Id>,
    /// The nodes that have not come back, although their data is intact.
    pub stuck: Set<Id>,
    /// The number of committed entries that all replicas must get, once clients are served.
    pub target: Option<usize>,
    /// Whether clients are not served, and the faults so far exceed their limits among the present voters.
    pub is_beyond_limits: bool,
    /// Whether a failure of `serving_while_down` was exempt, because further nodes were damaged or recovering.
    pub had_too_few_fit: bool,
    /// Whether a change of the voters goes on beyond it.
    pub has_open_change: bool,
    pub stress: Stress,
    /// The longest timeout that a load has met.
    pub timeout: Option<Timeout>,
    /// The faults under which a case was judged.
    pub outage: Outage,
    /// On the claims beyond the usual recovery; `None` without clients.
    pub verdict: Option<Verdict>,
}

impl Recovered {
    /// The claim that has failed; recovery ends there.
    pub(crate) const fn stall(&self) -> Option<Stall> {
        if let Some(Verdict::Violated(stall)) = self.verdict { Some(stall) } else { None }
    }

    /// Why the stress has shown less than the model claims.
    pub(crate) const fn unjudged(&self) -> Option<Reason> {
        if let Some(Verdict::NotJudged(reason)) = self.verdict { Some(reason) } else { None }
    }

    /// Whether it has failed because no such request succeeds.
    pub(crate) const fn lacks(&self, request: Request) -> bool {
        let is_read = request.value().is_none();
        match self.stall() {
            Some(Stall::Unresponsive { failure: Failure::Refused(kind), .. }) => {
                kind.is_read == is_read
            }
            None | Some(Stall::WhileDown(_) | Stall::NoFailover { .. }) => {
                if is_read {
                    self.is_written && !self.is_read
                } else {
                    !self.is_written
                }
            }
            _ => false,
        }
    }
}

//! The result of recovery.

use super::{Failure, Stall, Verdict};
use crate::Request;
use crate::checks::RecoveryEnd;
use crate::claims::Reason;
use crate::claims::stress::Stress;
use crate::progress::driver::{Outage, Timeout};

#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Recovered {
    pub end: RecoveryEnd,
    pub stress: Stress,
    /// The longest timeout that a load has met.
    pub timeout: Option<Timeout>,
    /// The faults under which a liveness test was judged.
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
                    self.end.is_written && !self.end.is_read
                } else {
                    !self.end.is_written
                }
            }
            _ => false,
        }
    }
}

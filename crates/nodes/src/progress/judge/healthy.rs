//! What must hold among the healthy nodes at one moment.

use super::{Bounds, Failure};
use crate::Id;
use crate::progress::driver::{RequestKind, Requests};
use crate::progress::judge::Replicas;
use highwater_engine::collections::Set;

/// The healthy nodes, as of the last tick.
#[derive(Clone)]
pub(in crate::progress) struct HealthyNodes {
    pub now: u64,
    pub bounds: Bounds,
    pub replicas: Replicas,
    /// The nodes that must answer.
    pub serving: Set<Id>,
    pub must_catch_up: bool,
    pub must_learn_hw_without_writes: bool,
}

/// What a client has achieved with one kind of requests.
#[derive(Clone, Copy)]
pub(in crate::progress) struct Attempts {
    pub kind: RequestKind,
    /// The time of its last success, or else of its start; and the refusals since then.
    pub since: u64,
    pub refusals: usize,
    /// The time at which its latest successful request was sent.
    pub served: Option<u64>,
}

impl HealthyNodes {
    /// Requires that no client has waited for `bound` ticks.
    pub(crate) fn require_answers(&self, requests: &Requests, bound: u64) -> Result<(), Failure> {
        let overdue = requests.awaited().find(|it| self.now >= it.waits_since + bound);
        overdue.map_or(Ok(()), |&it| Err(Failure::Unanswered(it)))
    }

    /// Each refusal may take long, so the client also tries each node twice.
    pub(crate) fn require_success(&self, attempts: Attempts) -> Result<(), Failure> {
        let is_overdue = self.now >= attempts.since + self.bounds.answer
            && attempts.refusals >= 2 * self.serving.len();
        if is_overdue { Err(Failure::Refused(attempts.kind)) } else { Ok(()) }
    }

    /// A replica that should be in its leader's ISR, and is not.
    pub(crate) fn outsider(&self) -> Option<Id> {
        if self.must_catch_up { self.replicas.outside_isr().first() } else { None }
    }

    /// Requires that the replicas have the first `committed` entries, are in the ISR, and know the HW.
    pub(crate) fn require_replicas(
        &self,
        committed: usize,
        has_writes: bool,
    ) -> Result<(), Failure> {
        if !self.must_catch_up {
            return Ok(());
        }
        if let Some(node) = self.replicas.lagging(committed).and_then(|(nodes, _)| nodes.first()) {
            return Err(Failure::Lags(node));
        }
        if let Some(node) = self.outsider() {
            return Err(Failure::StaysOut(node));
        }
        match self.replicas.below_hw(committed) {
            Some(node) if has_writes || self.must_learn_hw_without_writes => {
                Err(Failure::HwNotLearned(node))
            }
            _ => Ok(()),
        }
    }
}

//! Judges a stretch of service under load.

use super::{Attempts, Failure, HealthyNodes};
use crate::progress::driver::Requests;

pub(in crate::progress) struct Window {
    began: u64,
    /// Whether the nodes had settled by then, so that a failure counts.
    pub is_final: bool,
    /// The time since which all healthy replicas are in the ISR.
    in_sync_since: Option<u64>,
    /// Its end, if that is earlier than the bounds say.
    cut_at: Option<u64>,
    /// What replicas must get: the entries that were committed at the window's end.
    committed: Option<usize>,
    /// The fewest of those that were missing, and since when.
    missing: usize,
    missing_since: u64,
}

impl Window {
    pub(crate) const fn new(now: u64, is_final: bool) -> Self {
        Self {
            began: now,
            is_final,
            in_sync_since: None,
            cut_at: None,
            committed: None,
            missing: usize::MAX,
            missing_since: now,
        }
    }

    /// Does not count these ticks, in which the clients have paused.
    pub(crate) const fn postpone(&mut self, ticks: u64) {
        self.began += ticks;
    }

    /// Ends it now, if it has not ended. What has begun in it must still end well.
    pub(crate) const fn cut_short(&mut self, now: u64) {
        if self.in_sync_since.is_some() && self.committed.is_none() {
            self.cut_at = Some(now);
        }
    }

    /// Call it after each tick. Returns whether the service has been good for the whole window, and all that began in it
    /// has ended well.
    pub(crate) fn judge(
        &mut self,
        healthy: &HealthyNodes,
        requests: &Requests,
        mut clients: impl Iterator<Item = Attempts> + Clone,
    ) -> Result<bool, Failure> {
        let HealthyNodes { now, bounds, ref replicas, .. } = *healthy;
        // Before the nodes have settled, a request may be lost for good.
        let patience = if self.is_final { bounds.answer } else { bounds.answer.min(bounds.window) };
        healthy.require_answers(requests, patience)?;
        clients.clone().try_for_each(|attempts| healthy.require_success(attempts))?;
        match healthy.outsider() {
            Some(node) if self.in_sync_since.is_some() => return Err(Failure::LeavesIsr(node)),
            Some(node) if now > self.began + bounds.answer => return Err(Failure::StaysOut(node)),
            Some(_) => return Ok(false),
            None => {}
        }
        let in_sync_since = *self.in_sync_since.get_or_insert(now);
        let end = self.cut_at.unwrap_or(in_sync_since + bounds.window);
        if now < end {
            return Ok(false);
        }
        let committed = *self.committed.get_or_insert_with(|| replicas.committed_values());
        if replicas.missing(committed) < self.missing {
            self.missing = replicas.missing(committed);
            self.missing_since = now;
        }
        let has_writes = clients.clone().any(|it| !it.kind.is_read);
        match healthy.require_replicas(committed, has_writes) {
            Err(failure) if now >= self.missing_since + bounds.answer => Err(failure),
            Err(_) => Ok(false),
            Ok(()) => Ok(requests.awaited().all(|it| it.at >= end)
                && clients.all(|it| it.served >= Some(end))),
        }
    }
}

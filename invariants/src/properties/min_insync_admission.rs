//! `min-insync-admission`: an `ALL_ISR` write is appended only with `min.insync.replicas` in-sync replicas (the ISR),
//! and acknowledged only when all of them have it. A refused write leaves the log as it was.
//!
//! ```text
//! a leads, and min.insync.replicas is 2    ISR a b
//! b lags, and leaves the ISR               ISR a
//! a appends an ALL_ISR write: violated
//! ```

pub(crate) mod distributed;
mod excuses;
pub(crate) mod files;
mod submissions;
mod words;

use crate::invariant::{Finding, Invariant};
use crate::{AckLevel, Event, InvariantId, Ledger, NodeId, NodeSet, Offset, View};
use submissions::Submissions;

/// An `ALL_ISR` write is appended, and later accepted, only while the ISR has at least `min.insync.replicas` members.
/// When it is accepted, all of them are alive and have this entry, and the high watermark includes it. A write refused
/// at admission does not change the log.
///
/// Among nodes and in traces an answer takes time, and may come from any node. So the ISR and the copies are those at
/// the commit of the entry, or those of the latest leader since. A member may be down, and may have lost the entry in a
/// crash. Without an ISR, a quorum must have had the entry.
#[derive(Debug)]
pub struct MinInsyncAdmission;

impl Invariant for MinInsyncAdmission {
    type Ghost = Submissions;
    const NAME: &'static str = InvariantId::MinInsyncAdmission.name();
    const STATEMENT: &'static str = InvariantId::MinInsyncAdmission.statement();

    #[inline]
    fn check<V: View>(
        open: &mut Submissions,
        ledger: &Ledger,
        event: Event,
        view: &V,
        tested: &mut u64,
    ) -> Result<(), Finding> {
        match event {
            Event::WriteSubmitted { write, ack, .. } => open.submit(write, ack, view),
            Event::WriteRefused { write } => {
                let Some(log) = open.refuse(write) else { return Ok(()) };
                *tested += 1;
                if !excuses::is_change_of_others(log, view) && log.has_changed(view) {
                    return Err(words::refusal_changed_log(log.leader, log.lengths(view)).into());
                }
            }
            Event::WriteAppended { write, offset, entry } => {
                let waits_for_all = open.append(write);
                if waits_for_all && !admits(view.isr(), view.min_insync_replicas()) {
                    *tested += 1;
                    return Err(words::appended(offset, entry, view).into());
                }
            }
            Event::WriteAnswered {
                ack: AckLevel::AllIsr, accepted: true, offset, entry, ..
            } => {
                *tested += 1;
                if let Some(verdict) = distributed::verdict_of_commit(offset, entry, ledger, view) {
                    return verdict;
                }
                let copies = excuses::counted_copies(offset, entry, view);
                if let Some(shortfall) = shortfall(view.isr(), view.min_insync_replicas(), copies) {
                    return Err(words::accepted(shortfall, offset, entry, view).into());
                }
                if !is_committed(offset, view.high_watermark()) {
                    return Err(words::accepted_above_hw(offset, entry, view).into());
                }
            }
            _ => {}
        }
        Ok(())
    }
}

/// A write needs an ISR of at least `minimum` members.
#[inline]
pub(crate) fn admits(isr: NodeSet, minimum: usize) -> bool {
    isr.len() >= minimum
}

/// Why an entry must not be acknowledged.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Shortfall {
    SmallIsr,
    MissingAt(NodeId),
    NoQuorum,
}

/// An acknowledgement needs a copy at each member of such an ISR. In a protocol without an ISR, any `minimum` copies do.
#[inline]
pub(crate) fn shortfall(isr: NodeSet, minimum: usize, copies: NodeSet) -> Option<Shortfall> {
    if isr.is_empty() {
        (copies.len() < minimum).then_some(Shortfall::NoQuorum)
    } else if admits(isr, minimum) {
        isr.without(copies).iter().next().map(Shortfall::MissingAt)
    } else {
        Some(Shortfall::SmallIsr)
    }
}

/// An acknowledgement also needs a high watermark that has reached its entry.
#[inline]
fn is_committed(offset: Offset, high_watermark: Offset) -> bool {
    offset <= high_watermark
}

#[cfg(test)]
mod tests;

//! `committed-prefix-agreement`: replicas have the same entries up to the high watermark (HW), and the leader has all
//! of them.
//!
//! ```text
//! a and b commit x at offset 1    a [x]  b [x]  c []
//! a crashes
//! c is elected without x: violated
//! ```

mod cache;
pub(crate) mod distributed;
pub(crate) mod files;
mod words;

use crate::invariant::{Finding, Invariant};
use crate::{Entry, Event, InvariantId, Ledger, NodeId, NodeSet, Offset, View, first_difference};
use cache::Compared;

/// Up to the high watermark, any two live ISR members have the same entry at every offset that both logs reach. Any two
/// live replicas agree on the entries that both have applied. The live leader's log contains the whole committed
/// history.
///
/// A live, isolated, deposed leader can legitimately have uncommitted entries below the group's high watermark. So
/// replicas outside the ISR must agree only on applied entries.
///
/// Among nodes and in traces, an entry stays committed when all that knew so have crashed, and no node claims a HW that
/// none has reached. Among nodes, a snapshot has only committed entries, and each member of the ISR has all of them,
/// unless it has lost them in a crash; for traces, `hw-within-isr` checks the members.
#[derive(Debug)]
pub struct CommittedPrefixAgreement;

impl Invariant for CommittedPrefixAgreement {
    type Ghost = Compared;
    const NAME: &'static str = InvariantId::CommittedPrefixAgreement.name();
    const STATEMENT: &'static str = InvariantId::CommittedPrefixAgreement.statement();
    const CHECKS_STATES: bool = true;

    #[inline]
    fn check<V: View>(
        cache: &mut Compared,
        ledger: &Ledger,
        _event: Event,
        view: &V,
        tested: &mut u64,
    ) -> Result<(), Finding> {
        distributed::check_claims(ledger, view)?;
        // Most states need only a look at their new entries.
        if let Some(checks) = cache.all_have_history(ledger, view) {
            *tested += checks;
            return Ok(());
        }
        compare_logs(ledger.history(), view, tested)?;
        distributed::compare_with_history(ledger, view)
    }
}

/// `history` has each entry as it was first committed.
#[inline(never)]
fn compare_logs<V: View>(history: &[Entry], view: &V, tested: &mut u64) -> Result<(), Finding> {
    if let Some(leader) = view.live_leader().filter(|_| !history.is_empty()) {
        *tested += 1;
        if let Some(offset) = first_lacking(view.log(leader), history) {
            return Err(words::leader_lacks(leader, view.log(leader), history, offset).into());
        }
    }
    let (hw, isr, alive) = (view.high_watermark(), view.live_isr(), view.alive());
    let committed = |node| through(hw, view.log(node));
    if !agree(isr, committed, tested) {
        return Err(words::isr_members_disagree(isr, committed, hw).into());
    }
    let applied = |node| through(view.applied_high_watermark(node), view.log(node));
    let is_compared = alive == isr && alive.iter().all(|it| view.applied_high_watermark(it) <= hw);
    if !is_compared && !agree(alive, applied, tested) {
        return Err(words::replicas_disagree(alive, applied, hw).into());
    }
    Ok(())
}

/// The first offset at which a log does not have the committed entry.
#[inline]
fn first_lacking(log: &[Entry], history: &[Entry]) -> Option<Offset> {
    let after_end = (log.len() < history.len()).then_some(Offset(log.len() as u32 + 1));
    first_difference(log, history).or(after_end)
}

/// Whether any two of `nodes` have the same entries, up to the end of the shorter log.
///
/// It suffices to compare each log with the longest one so far, because all earlier logs are prefixes of that one.
#[inline]
fn agree<'v>(nodes: NodeSet, held: impl Fn(NodeId) -> &'v [Entry], tested: &mut u64) -> bool {
    let (mut longest, mut holders): (&[Entry], u64) = (&[], 0);
    for node in nodes.iter() {
        let entries = held(node);
        if first_difference(longest, entries).is_some() {
            *tested += 1;
            return false;
        }
        *tested += if entries.is_empty() { 0 } else { holders };
        holders += u64::from(!entries.is_empty());
        if entries.len() > longest.len() {
            longest = entries;
        }
    }
    true
}

/// The entries of `log` up to `offset`, or up to its end.
#[inline]
fn through(offset: Offset, log: &[Entry]) -> &[Entry] {
    &log[..offset.entries().min(log.len())]
}

#[cfg(test)]
mod tests;

//! The check of nodes and traces, whose appends, commits and answers are separate steps.

use super::words::{
    appended_below_minimum, refusal_changed_log, refused_but_committed, weakly_committed,
};
use crate::distributed::{Seen, Voters};
use crate::invariant::Finding;
use crate::vocabulary::commit::{Demand, copies};
use crate::vocabulary::entry_at;
use crate::{Entry, Evidence, Fact, Ledger, NodeId, NodeSet, Offset, View};

/// If answers can be late, and this entry is committed: the verdict on the ISR and the copies at its commit.
#[inline]
pub(super) fn verdict_of_commit<V: View>(
    offset: Offset,
    entry: Entry,
    ledger: &Ledger,
    view: &V,
) -> Option<Result<(), Finding>> {
    let weak = view.weak_commits()?;
    if entry_at(ledger.history(), offset) != Some(entry) {
        return None;
    }
    Some(weak.0.get(&offset).map_or(Ok(()), |&it| Err(weakly_committed(offset, it).into())))
}

/// Checks an append, a refusal or a commit of nodes or of a trace.
#[inline]
pub(crate) fn check_seen<V: View>(seen: Seen, view: &V) -> Option<Evidence> {
    match seen {
        // The step may change the ISR and append in either order.
        Seen::Append { node, offset, entry, demands } => {
            let is_below = demands.into_iter().all(Demand::has_small_isr);
            is_below.then(|| appended_below_minimum(node, offset, entry, demands[1]))
        }
        Seen::RefusedEntry { node, lengths } => Some(refusal_changed_log(node, lengths)),
        Seen::Votes { node, from, voters } => without_quorum(node, from, voters, view),
        Seen::Outcomes => {
            let (offset, entry) = view.commits()?.refused()?;
            Some(refused_but_committed(offset, entry))
        }
        Seen::Snapshot(_) | Seen::Isr => None,
    }
}

/// The first commit after `from` whose entry has never had a quorum of any leader's voters.
fn without_quorum<V: View>(
    node: NodeId,
    from: Offset,
    voters: Voters,
    view: &V,
) -> Option<Evidence> {
    let commits = view.commits()?;
    let offsets = (from.0 + 1..=view.high_watermark().0).map(Offset);
    let mut entries = offsets.filter_map(|offset| Some((offset, view.entry(node, offset)?)));
    let (offset, entry) = entries.find(|&new| commits.voted(from).all(|it| it != new))?;
    let holders = copies(view, offset, entry);
    let all = || voters.sets.into_iter().flat_map(NodeSet::iter).collect();
    let sentence = "{node} has committed {entry} at offset {@offset} while only {holders} had it, no quorum of the voters {voters}";
    let evidence = Evidence::new("committed-without-quorum", sentence)
        .with("node", Fact::Node(node))
        .with("entry", Fact::Entry(Some(entry)))
        .with("offset", Fact::Offset(offset))
        .with("holders", Fact::Nodes(holders));
    Some(
        evidence
            .with("voters", Fact::Nodes(voters.set_without_quorum(holders).unwrap_or_else(all))),
    )
}

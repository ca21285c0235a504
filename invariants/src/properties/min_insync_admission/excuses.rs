//! What may happen while an answer travels among nodes, or in a trace.

use super::submissions::LogBefore;
use crate::distributed::Sight;
use crate::vocabulary::commit::copies;
use crate::{Entry, NodeSet, Offset, View};

/// Before a refusal arrives, the leader may append other writes, or be deposed.
#[inline]
pub(super) fn is_change_of_others<V: View>(log: LogBefore, view: &V) -> bool {
    if view.sight() != Sight::Trace {
        return false;
    }
    let [before, _] = log.lengths(view);
    let mut new = view.log(log.leader).iter().skip(before);
    new.all(|it| it.write() != Some(log.write))
}

/// The copies that count for an acknowledgement. Where the leader knows of each crash, only those of live members do.
#[inline]
pub(super) fn counted_copies<V: View>(offset: Offset, entry: Entry, view: &V) -> NodeSet {
    if view.sight() == Sight::Whole {
        view.live_isr().iter().filter(|&it| view.has_had(it, offset, entry)).collect()
    } else {
        copies(view, offset, entry)
    }
}

//! The reads that may return an earlier value than the last committed one.

use super::Read;
use crate::distributed::Sight;
use crate::{Entry, KeyId, ValueId, View};

/// Whether the value was the last committed one, before commits that may have come while the read took its time.
#[inline]
pub(super) fn is_overtaken<V: View>(read: Read, history: &[Entry], view: &V) -> bool {
    let values = |entries| latest_values(entries, read.key);
    match view.sight() {
        Sight::Whole => false,
        // Nodes do not say how far they have read.
        Sight::Nodes => read.returns(None) || values(history).any(|it| read.returns(Some(it))),
        Sight::Trace => {
            history.get(..read.end.entries()).is_some_and(|it| read.returns(values(it).next()))
        }
    }
}

/// The values of a key, the latest first.
fn latest_values(entries: &[Entry], key: KeyId) -> impl Iterator<Item = ValueId> {
    entries.iter().rev().filter(move |it| it.key() == key).map(|it| it.value())
}

//! The quorum that the driver remembers, for times without a leader.

use crate::{Id, LogView};
use highwater_engine::collections::Set;

/// What a write needs, as the last leader has shown it.
#[derive(Clone, Copy, Default)]
pub(in crate::progress) struct Quorum {
    /// Empty in a protocol of majorities.
    pub isr: Set<Id>,
    /// `None` for a majority.
    pub size: Option<usize>,
}

impl Quorum {
    pub(crate) fn of(leader: &LogView) -> Self {
        Self { isr: leader.in_sync(), size: leader.quorum }
    }
}

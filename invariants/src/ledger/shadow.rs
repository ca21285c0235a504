//! Stores the last observation of a replica, so that only changes are checked again.

use crate::vocabulary::{Log, NodeId, Offset, Table, View, first_difference};
use highwater_types::canonical::{Canonical, Sink};

/// How a replica's log has changed since the previous state check.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) enum LogChange {
    /// The log has not changed.
    #[default]
    Unchanged,
    /// Entries were added after the first `from`.
    Appended {
        /// Length of the old log.
        from: usize,
    },
    /// Entries after the first `from` were removed or replaced.
    Rewritten {
        /// Length of the unchanged prefix.
        from: usize,
    },
}

impl LogChange {
    /// The length of the unchanged prefix; `None` if the log is unchanged.
    pub(crate) fn first_changed(self) -> Option<usize> {
        match self {
            Self::Unchanged => None,
            Self::Appended { from } | Self::Rewritten { from } => Some(from),
        }
    }
}

/// A replica at the last state check, with the data derived from its log.
#[derive(Debug, Default)]
pub struct Shadow {
    log: Log,
    data: Table,
    committed_data: Table,
    applied_high_watermark: Offset,
    applied_before: Offset,
    /// The number of excused falls of its HW.
    falls: u8,
    change: LogChange,
    changed: bool,
    revision: Option<u64>,
    rewrites: Option<u64>,
}

highwater_types::clone_in_place!(Shadow:
    copied { log }
    cloned { data, committed_data, applied_high_watermark, applied_before, falls, change, changed, revision, rewrites });

impl Shadow {
    /// Whether the replica may have changed since the previous state check.
    pub fn changed(&self) -> bool {
        self.changed
    }

    /// How the log has changed since the previous state check.
    pub(crate) fn log_change(&self) -> LogChange {
        self.change
    }

    /// The applied high watermark at the previous state check, or after a later fall that has an excuse.
    pub(crate) fn applied_before(&self) -> Offset {
        self.applied_before
    }

    /// The key-value data after the whole log, computed by the ledger.
    pub(crate) fn expected_data(&self) -> &Table {
        &self.data
    }

    /// The key-value data at the applied high watermark, computed by the ledger.
    pub(crate) fn expected_committed_data(&self) -> &Table {
        &self.committed_data
    }

    /// A replica that was not observed yet, so its whole log is new.
    pub(super) fn unseen<V: View>(view: &V, node: NodeId) -> Self {
        Self { applied_before: view.applied_high_watermark(node), ..Self::default() }
    }

    pub(super) fn note_loss<V: View>(&mut self, view: &V, node: NodeId) {
        self.applied_before = self.applied_before.min(view.applied_high_watermark(node));
    }

    /// Whether [`Shadow::end_check`] would change anything.
    #[inline]
    pub(super) fn has_changes(&self) -> bool {
        self.changed || self.applied_before != self.applied_high_watermark
    }

    #[inline]
    pub(super) fn end_check(&mut self) {
        self.change = LogChange::Unchanged;
        self.changed = false;
        self.applied_before = self.applied_high_watermark;
    }

    /// Whether the replica may have changed since the last observation.
    #[inline]
    pub(super) fn may_have_changed<V: View>(&self, view: &V, node: NodeId) -> bool {
        let revision = view.node_revision(node);
        revision.is_none() || revision != self.revision
    }

    pub(super) fn observe<V: View>(&mut self, view: &V, node: NodeId) {
        self.revision = view.node_revision(node);
        self.changed = true;
        if let Some(falls) = view.commits().map(|it| it.excuses.falls(node))
            && std::mem::replace(&mut self.falls, falls) != falls
        {
            self.note_loss(view, node);
        }
        self.compare_with_view(view, node);
    }

    fn compare_with_view<V: View>(&mut self, view: &V, node: NodeId) {
        let now = view.log(node);
        let rewrites = view.log_rewrites(node);
        let has_only_grown = rewrites.is_some() && rewrites == self.rewrites;
        self.rewrites = rewrites;
        let kept = if has_only_grown {
            self.log.len()
        } else {
            let shorter = self.log.len().min(now.len());
            first_difference(&self.log, now).map_or(shorter, |offset| offset.entries() - 1)
        };
        let rewritten = kept < self.log.len();
        if rewritten {
            self.change = LogChange::Rewritten { from: kept };
            self.log.truncate(kept);
            self.data = Table::replay(&self.log);
        } else if kept < now.len() {
            self.change = LogChange::Appended { from: kept };
        }
        for &entry in &now[kept..] {
            self.log.push(entry);
            self.data.apply(entry);
        }

        let applied_now = view.applied_high_watermark(node);
        let applied_was = self.applied_high_watermark.entries();
        let end = applied_now.entries().min(now.len());
        if applied_was > end || applied_was > kept {
            self.committed_data = Table::replay(&now[..end]);
        } else {
            self.committed_data.apply_all(&now[applied_was..end]);
        }
        self.applied_high_watermark = applied_now;
    }
}

impl Canonical for Shadow {
    /// Encodes only data that a later check needs; the rest follows from the state itself.
    fn encode(&self, sink: &mut impl Sink) {
        sink.word(u64::from(self.applied_before.0));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{Dice, Look, Partition, entry, node};

    #[test]
    fn changes_of_a_log_and_its_data_are_reported() {
        for seed in 0..500 {
            let mut dice = Dice(seed);
            let mut partition = Partition::of(2);
            let mut shadow = Shadow::default();
            for _ in 0..20 {
                let before = partition.replicas[1].log.clone();
                let mut now = before.clone();
                now.truncate(dice.below(10));
                for _ in 0..dice.below(4) {
                    now.push(entry(dice.below(2) as u32, dice.below(3) as u16, dice.below(2)));
                }
                if dice.one_in(3) {
                    now.clone_from(&before);
                }
                partition.set_log(1, &now);
                partition.apply(1, dice.below(now.len() + 1) as u32);
                let has_revisions = dice.one_in(2);
                shadow.observe(&Look { partition: &partition, has_revisions }, node(1));

                let kept = before.iter().zip(&now).take_while(|(a, b)| a == b).count();
                let expected = match (kept < before.len(), kept < now.len()) {
                    (false, false) => LogChange::Unchanged,
                    (false, true) => LogChange::Appended { from: kept },
                    (true, _) => LogChange::Rewritten { from: kept },
                };
                assert_eq!(shadow.log_change(), expected);
                assert!(shadow.changed());
                assert_eq!(*shadow.expected_data(), partition.replicas[1].data);
                assert_eq!(*shadow.expected_committed_data(), partition.replicas[1].committed_data);
                shadow.end_check();
                assert_eq!(shadow.applied_before(), partition.replicas[1].applied);
                assert_eq!((shadow.changed(), shadow.log_change()), (false, LogChange::Unchanged));
            }
        }
    }

    #[test]
    fn equal_revisions_are_skipped() {
        let mut partition = Partition::of(2);
        partition.append(1, entry(1, 0, 0));
        let mut shadow = Shadow::default();
        shadow.observe(&Look { partition: &partition, has_revisions: true }, node(1));
        shadow.end_check();
        let may_have_changed = |shadow: &Shadow, has_revisions| {
            shadow.may_have_changed(&Look { partition: &partition, has_revisions }, node(1))
        };
        assert!(!may_have_changed(&shadow, true));
        assert!(may_have_changed(&shadow, false));
    }

    #[test]
    fn existing_entries_are_skipped() {
        assert_eq!(LogChange::Unchanged.first_changed(), None);
        assert_eq!(LogChange::Appended { from: 3 }.first_changed(), Some(3));
        assert_eq!(LogChange::Rewritten { from: 2 }.first_changed(), Some(2));
    }
}

//! A node's own description of its log.

use crate::interface::members::Members;
use crate::interface::state_machine::Applied;
use crate::{Id, Value};
use highwater_engine::collections::Set;
use highwater_invariants::{
    Entry, KeyId, LeaderEpoch, NodeId, NodeSet, Offset, ValueId, clone_in_place,
};
use std::fmt::Debug;
use std::panic::RefUnwindSafe;

/// Maximum number of entries in a snapshot. The checks take memory for each.
const COMPACTED_MAX: usize = 1 << 20;

/// A node's log, and what the node knows about it. The invariants and the pictures see nothing else of a replica.
///
/// The leader of epoch 2 has a client's value of epoch 1, which is committed, and a blank entry of its own:
///
/// ```
/// use highwater::nodes::{Id, LogView, Value};
///
/// let entries = [(1, Some(Value::new(0))), (2, None)];
/// let leader = LogView::new(2, entries, 1).leading(true).with_isr([Id::new(0), Id::new(1)], 2);
/// assert_ne!(leader, LogView::new(2, entries, 1));
/// ```
#[derive(PartialEq, Eq, Debug, Default)]
pub struct LogView {
    /// The entries from offset 1. Blank entries are placeholders for those in a snapshot.
    pub(crate) entries: Vec<Entry>,
    pub(crate) epoch: LeaderEpoch,
    pub(crate) committed: Offset,
    /// The HW as the node has given it; it may lie beyond the entries.
    pub(crate) claimed: Offset,
    /// Whether the node keeps no log.
    pub(crate) is_absent: bool,
    pub(crate) leads: bool,
    /// Empty in a protocol of majorities.
    pub(crate) isr: NodeSet,
    /// `None` for a majority.
    pub(crate) quorum: Option<usize>,
    pub(crate) extras: Option<Box<Extras>>,
}

/// The parts that most views lack.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(crate) struct Extras {
    pub compacted: usize,
    pub applied: Option<Applied>,
    pub members: Option<Members>,
    pub lacks_epochs: bool,
}

clone_in_place!(LogView: copied { entries } cloned { epoch, committed, claimed, is_absent, leads, isr, quorum, extras });

/// The key of all clients' values.
pub(crate) const KEY: KeyId = KeyId(0);
/// The key of entries without a value.
const BLANK: KeyId = KeyId(1);

impl LogView {
    /// A follower's log in a protocol of majorities.
    ///
    /// * `epoch` is the latest epoch (term, view, ballot) that the node knows of. Each new leader has a greater one.
    /// * Each of the `entries` has the epoch in which it was first written, and a client's [`Value`]. Give `None` for
    ///   an entry without one, such as a new leader's blank entry.
    /// * `committed` is the number of entries that the node knows to be committed: its commit index, or HW. It may
    ///   exceed the log only if another node has committed that many entries.
    ///
    /// # Panics
    /// If an epoch is negative, or 2³² or more.
    #[inline]
    pub fn new<E: TryInto<u32>, V: Into<Option<Value>>>(
        epoch: impl TryInto<u32>,
        entries: impl IntoIterator<Item = (E, V)>,
        committed: usize,
    ) -> Self {
        let entries =
            entries.into_iter().map(|(epoch, value)| entry(epoch_of(epoch), value.into()));
        let entries: Vec<_> = entries.collect();
        let claimed = Offset(committed.try_into().unwrap_or(u32::MAX));
        let committed = Offset(committed.min(entries.len()) as u32);
        Self { entries, epoch: epoch_of(epoch), committed, claimed, ..Self::default() }
    }

    /// Like [`LogView::new`], for a log whose entries have no epochs. They are compared by their values, and
    /// `epoch-order` is not tested. Reports show each with the epoch 0, which is also that of a snapshot.
    ///
    /// # Panics
    /// If the node's epoch is negative, or 2³² or more.
    pub fn without_epochs<V: Into<Option<Value>>>(
        epoch: impl TryInto<u32>,
        entries: impl IntoIterator<Item = V>,
        committed: usize,
    ) -> Self {
        let mut log = Self::new(epoch, entries.into_iter().map(|value| (0, value)), committed);
        log.extras.get_or_insert_default().lacks_epochs = true;
        log
    }

    /// The view of a node that keeps no log, such as a proxy, a witness or a client. It need not catch up, and does not
    /// count for majorities.
    pub fn none() -> Self {
        Self { is_absent: true, ..Self::default() }
    }

    /// States whether the node acts as the leader of its epoch. A leader must have every committed entry, so a node
    /// that is still collecting them does not lead yet.
    #[must_use]
    #[inline]
    pub fn leading(self, leads: bool) -> Self {
        Self { leads, ..self }
    }

    /// In a protocol with an ISR: the replicas that this node waits for before it acknowledges a write, itself
    /// included, and `min.insync.replicas`. Needed for leaders, and for nodes that acknowledge writes. Each member
    /// must have every committed entry, so leave out a replica that is still catching up.
    #[must_use]
    #[inline]
    pub fn with_isr(self, isr: impl IntoIterator<Item = Id>, min_insync: usize) -> Self {
        let isr = isr.into_iter().map(NodeId::from).collect();
        Self { isr, quorum: Some(min_insync), ..self }
    }

    /// The number of replicas that must have an acknowledged write, if it is not a majority.
    #[must_use]
    #[inline]
    pub fn with_quorum(self, quorum: usize) -> Self {
        Self { quorum: Some(quorum), ..self }
    }

    /// States that the log begins with a snapshot of `entries` entries, the last of which has this `epoch`. The
    /// `committed` of [`LogView::new`] includes them.
    ///
    /// # Panics
    /// If there are more than 2²⁰, the view has a snapshot already, or it is without epochs and this one is not 0.
    #[must_use]
    pub fn after_snapshot(mut self, epoch: impl TryInto<u32>, entries: usize) -> Self {
        assert!(
            entries <= COMPACTED_MAX,
            "a snapshot of {entries} entries exceeds the limit of 2^20"
        );
        assert!(self.compacted() == 0, "a view has only one snapshot");
        if entries > 0 {
            let epoch = epoch_of(epoch);
            assert!(
                epoch.0 == 0 || !self.lacks_epochs(),
                "in a log without epochs, a snapshot has the epoch 0"
            );
            self.entries.splice(..0, std::iter::repeat_n(entry(epoch, None), entries));
            self.committed = self.claimed.min(Offset(self.entries.len() as u32));
            self.extras.get_or_insert_default().compacted = entries;
        }
        self
    }

    /// States that the node has applied this number of entries, and the resulting state or its digest. It needs
    /// [`Nodes::with_state_machine`](crate::Nodes::with_state_machine) for the same type.
    #[must_use]
    pub fn with_applied<S>(mut self, entries: usize, state: S) -> Self
    where
        S: Eq + Debug + Send + Sync + RefUnwindSafe + 'static,
    {
        self.extras.get_or_insert_default().applied = Some(Applied::new(entries, state));
        self
    }

    /// The voters by which this node counts majorities. During a joint change, call it for each of the two sets. An empty
    /// set counts as none.
    ///
    /// # Panics
    /// If there are more than two sets.
    #[must_use]
    pub fn with_voters(mut self, voters: impl IntoIterator<Item = Id>) -> Self {
        self.members_mut().add_voters(voters.into_iter().collect());
        self
    }

    /// The members that get the log, but do not vote.
    #[must_use]
    pub fn with_learners(mut self, learners: impl IntoIterator<Item = Id>) -> Self {
        self.members_mut().learners.extend(learners);
        self
    }

    fn members_mut(&mut self) -> &mut Members {
        self.extras.get_or_insert_default().members.get_or_insert_default()
    }

    /// Number of entries in the snapshot.
    #[inline]
    pub(crate) fn compacted(&self) -> usize {
        self.extras.as_ref().map_or(0, |it| it.compacted)
    }

    pub(crate) fn lacks_epochs(&self) -> bool {
        self.extras.as_ref().is_some_and(|it| it.lacks_epochs)
    }

    #[inline]
    pub(crate) fn applied(&self) -> Option<&Applied> {
        self.extras.as_ref()?.applied.as_ref()
    }

    #[inline]
    pub(crate) fn members(&self) -> Option<Members> {
        self.extras.as_ref()?.members
    }

    /// Whether the node knows of committed entries that it has not applied, among the first `entries`.
    #[inline]
    pub(crate) fn has_unapplied(&self, entries: usize) -> bool {
        self.applied()
            .is_some_and(|applied| applied.entries < self.committed.entries().min(entries))
    }

    /// Whether it has the first `entries` of another log, as far as no snapshot hides them.
    #[inline]
    pub(crate) fn has_prefix_of(&self, other: &Self, entries: usize) -> bool {
        let shown = self.compacted().max(other.compacted()).min(entries)..entries;
        self.entries.get(shown.clone()) == Some(&other.entries[shown])
    }

    /// Whether both have the same entries, as far as no snapshot hides them.
    pub(crate) fn has_same_entries(&self, other: &Self) -> bool {
        self.entries.len() == other.entries.len() && self.has_prefix_of(other, self.entries.len())
    }

    /// The first index below `end` at which both logs show an entry, and these differ.
    pub(crate) fn first_difference(&self, other: &Self, end: usize) -> Option<usize> {
        let end = end.min(self.entries.len()).min(other.entries.len());
        let mut shown = self.compacted().max(other.compacted())..end;
        shown.find(|&index| self.entries[index] != other.entries[index])
    }

    pub(crate) fn in_sync(&self) -> Set<Id> {
        self.isr.iter().map(|it| Id::new(it.index())).collect()
    }
}

/// The members after recovery: those of the node that knows of the last commit.
pub(crate) fn final_members<'l>(logs: impl Iterator<Item = &'l LogView>) -> Members {
    let knowing = logs.filter(|log| log.members().is_some());
    let best = knowing.max_by_key(|log| (log.committed, log.epoch, log.leads, log.entries.len()));
    best.and_then(LogView::members).unwrap_or_default()
}

#[inline]
pub(crate) fn epoch_of(epoch: impl TryInto<u32>) -> LeaderEpoch {
    LeaderEpoch(epoch.try_into().unwrap_or_else(|_| panic!("an epoch is from 0 to 2^32 - 1")))
}

#[inline]
pub(crate) fn value_id(value: Value) -> ValueId {
    ValueId::from_index(value.index()).expect("there are more ids than values")
}

#[inline]
pub(crate) fn entry(epoch: LeaderEpoch, value: Option<Value>) -> Entry {
    let key = if value.is_some() { KEY } else { BLANK };
    Entry::new(epoch, key, value_id(value.unwrap_or(Value::new(0))))
}

#[inline]
pub(crate) fn value_in(entry: Entry) -> Option<Value> {
    (entry.key() == KEY).then(|| Value::new(entry.value().index()))
}

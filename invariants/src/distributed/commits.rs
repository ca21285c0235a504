//! The tracker of commits for nodes and traces: what is committed, by whom, and with which copies.
//!
//! An entry is committed once any node takes it for committed. An answer can be late, and come from any node, so the
//! circumstances of each commit are kept until then.

use crate::distributed::Excuses;
use crate::vocabulary::commit::{Demand, WeakCommits, copies};
use crate::vocabulary::{Entry, KeyId, NodeId, NodeSet, Offset, ValueId, View, WriteId, entry_at};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeBounds;

/// What the nodes of a partition have taken for committed, and what they have lost since.
#[derive(Clone, Debug, Default)]
pub struct Commits {
    /// The nodes that may lower their HW.
    pub excuses: Excuses,
    high_watermark: Offset,
    /// The node that knew this HW first.
    witness: Option<NodeId>,
    /// The last offset whose commit is judged. In a trace, an entry may follow the HW that commits it.
    judged: Offset,
    weak: WeakCommits,
    /// The entries that nodes have lost in crashes, and not got again. Each may have been confirmed before.
    lost: BTreeMap<(NodeId, Offset, u64), Entry>,
    /// The entries that a quorum of some leader's voters has had.
    voted: Vec<(Offset, Entry)>,
    /// `None` unless entries name their writes.
    outcomes: Option<Box<Outcomes>>,
}

/// The outcomes of writes that a later line could contradict.
#[derive(Clone, Debug, Default)]
struct Outcomes {
    refused: BTreeSet<WriteId>,
    committed: BTreeMap<WriteId, (Offset, Entry)>,
    /// The first write that has had both outcomes, in either order.
    both: Option<(Offset, Entry)>,
}

/// The nodes among which a leader counts votes.
#[derive(Clone, Copy, Debug)]
pub struct Voters {
    /// The second set is empty, except in a joint change.
    pub sets: [NodeSet; 2],
    /// `None` for a majority.
    pub quorum: Option<usize>,
}

impl Voters {
    /// A set of voters in which `nodes` are no quorum.
    pub(crate) fn set_without_quorum(self, nodes: NodeSet) -> Option<NodeSet> {
        let mut sets = self.sets.into_iter().filter(|set| !set.is_empty());
        sets.find(|set| {
            let minimum = self.quorum.unwrap_or(set.len() / 2 + 1);
            !Demand { isr: NodeSet::EMPTY, minimum }.is_met_by(set.and(nodes))
        })
    }
}

impl Commits {
    /// The greatest HW that any node has known.
    #[inline]
    pub const fn high_watermark(&self) -> Offset {
        self.high_watermark
    }

    /// The node that knew that HW first.
    #[inline]
    pub const fn witness(&self) -> Option<NodeId> {
        self.witness
    }

    /// The commits with too few copies.
    #[inline]
    pub const fn weak(&self) -> &WeakCommits {
        &self.weak
    }

    /// Notes that a running node takes the entries up to `end` for committed. Returns whether any of them is new.
    #[inline]
    pub fn claim(&mut self, node: NodeId, end: Offset) -> bool {
        let is_new = end > self.high_watermark;
        if is_new {
            self.high_watermark = end;
            self.witness = Some(node);
        }
        is_new
    }

    /// Sets the HW, for an input that knows it by itself.
    pub const fn declare(&mut self, end: Offset) {
        self.high_watermark = end;
        self.witness = None;
    }

    /// Notes that a node has lost the entries of `log` after its first `kept` in a crash.
    pub fn lose(&mut self, node: NodeId, log: &[Entry], kept: usize) {
        let entries = (1..).map(Offset).zip(log).skip(kept);
        self.lost.extend(entries.map(|(offset, &entry)| ((node, offset, entry.content()), entry)));
    }

    /// Notes that a node has an entry, which it may have lost before.
    pub fn regain(&mut self, node: NodeId, offset: Offset, entry: Entry) {
        self.lost.remove(&(node, offset, entry.content()));
    }

    /// Like [`Commits::regain`], for each entry of a log.
    #[inline]
    pub fn regain_all(&mut self, node: NodeId, log: &[Entry]) {
        if !self.lost.is_empty() {
            self.lost.retain(|&(loser, offset, _), entry| {
                loser != node || entry_at(log, offset) != Some(*entry)
            });
        }
    }

    /// Whether a node has lost this entry in a crash, and not got it again.
    #[inline]
    pub fn has_lost(&self, node: NodeId, offset: Offset, entry: Entry) -> bool {
        self.lost.get(&(node, offset, entry.content())) == Some(&entry)
    }

    /// All such entries.
    #[inline]
    pub fn lost(&self) -> impl ExactSizeIterator<Item = (NodeId, Offset, Entry)> {
        self.lost.iter().map(|(&(node, offset, _), &entry)| (node, offset, entry))
    }

    /// The entries after `from` that have had a quorum of voters.
    pub fn voted(&self, from: Offset) -> impl Iterator<Item = (Offset, Entry)> {
        self.voted.iter().copied().filter(move |&(offset, _)| offset > from)
    }

    /// Notes a new request. It may use the number of a write that was answered.
    pub fn ask(&mut self, write: WriteId, record: (KeyId, ValueId)) {
        let outcomes = self.outcomes.get_or_insert_default();
        outcomes.refused.remove(&write);
        if outcomes.committed.get(&write).is_some_and(|(_, it)| (it.key(), it.value()) != record) {
            outcomes.committed.remove(&write);
        }
    }

    /// Notes that a write is refused.
    pub fn refuse(&mut self, write: WriteId) {
        let outcomes = self.outcomes.get_or_insert_default();
        outcomes.refused.insert(write);
        outcomes.both = outcomes.both.or(outcomes.committed.get(&write).copied());
    }

    /// Notes that a write is acknowledged, which frees its number.
    pub fn accept(&mut self, write: WriteId) {
        self.outcomes.get_or_insert_default().committed.remove(&write);
    }

    /// The committed entry of a write that is not acknowledged yet.
    pub fn entry_of(&self, write: WriteId) -> Option<(Offset, Entry)> {
        self.outcomes.as_ref()?.committed.get(&write).copied()
    }

    /// The first committed entry whose write was refused.
    pub(crate) fn refused(&self) -> Option<(Offset, Entry)> {
        self.outcomes.as_ref()?.both
    }

    #[cold]
    fn commit_write(&mut self, write: WriteId, committed: (Offset, Entry)) {
        let outcomes = self.outcomes.get_or_insert_default();
        outcomes.committed.insert(write, committed);
        outcomes.both = outcomes.both.or(outcomes.refused.contains(&write).then_some(committed));
    }
}

/// A view with a tracker of commits.
pub trait Tracking: View + Sized {
    /// The tracker.
    fn tracker(&mut self) -> &mut Commits;

    /// Records the circumstances of the new commits. `demands` are those of the committing node before and after its
    /// step.
    #[inline]
    fn judge_commits(&mut self, demands: [Demand; 2]) {
        let from = self.tracker().judged;
        let end = self.high_watermark();
        let Some(node) = self.witness() else { return };
        if from >= end {
            return;
        }
        let mut weak = std::mem::take(&mut self.tracker().weak);
        weak.0.extend(WeakCommits::among(self, node, from, demands));
        self.tracker().weak = weak;
        for offset in (from.0 + 1..=end.0).map(Offset) {
            let Some(entry) = self.entry(node, offset) else { break };
            self.tracker().judged = offset;
            if let Some(write) = entry.write() {
                self.tracker().commit_write(write, (offset, entry));
            }
        }
    }

    /// Judges the weak commits at these offsets again, by what the latest leader demands.
    #[inline]
    fn review_commits(&mut self, offsets: impl RangeBounds<Offset>, demand: Demand) {
        if !self.tracker().weak.0.is_empty() {
            let mut weak = std::mem::take(&mut self.tracker().weak);
            weak.review(self, offsets, demand);
            self.tracker().weak = weak;
        }
    }

    /// Records which entries of `leader` after `from` and up to `end` have a quorum of `voters`. A node may show a
    /// commit late, when the voters have changed again.
    fn count_votes(&mut self, leader: NodeId, voters: Voters, [from, end]: [Offset; 2]) {
        self.tracker().voted.retain(|&(offset, _)| offset > from);
        for offset in (from.0 + 1..=end.0).map(Offset) {
            let Some(entry) = self.entry(leader, offset) else { break };
            if voters.set_without_quorum(copies(self, offset, entry)).is_none()
                && !self.tracker().voted.contains(&(offset, entry))
            {
                self.tracker().voted.push((offset, entry));
            }
        }
    }

    /// Whether an entry has the copies that `demand` asks for.
    fn is_replicated(&self, offset: Offset, entry: Entry, demand: Demand) -> bool {
        demand.is_met_by(copies(self, offset, entry))
    }
}

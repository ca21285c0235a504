//! Tells the tracker of commits what the lines show.

use super::Mirror;
use crate::line::Line;
use crate::terms::{FOLLOWER_HW, Terms};
use highwater_invariants::distributed::{Commits, Tracking};
use highwater_invariants::vocabulary::commit::Demand;
use highwater_invariants::{Entry, Event, NodeId, NodeSet, Offset, View};
use std::ops::RangeBounds;

impl Tracking for Mirror {
    fn tracker(&mut self) -> &mut Commits {
        &mut self.commits
    }
}

impl Mirror {
    /// Handles a node's new HW.
    pub(super) fn take_high_watermark(
        &mut self,
        node: NodeId,
        end: Offset,
        terms: &Terms,
    ) -> Option<Event> {
        let (is_up, leads) = (self.alive.contains(node), self.leader == Some(node));
        let (replica, excuses) = (&mut self.replicas[node.index()], &mut self.commits.excuses);
        // Without `fetch` lines, a trace does not show when a follower meets its new leader.
        let may_be_behind = replica.epoch < self.epoch && replica.followed_in.is_none();
        if (replica.epoch > replica.epoch_of_hw || may_be_behind) && terms.waives(FOLLOWER_HW) {
            excuses.enter_epoch(node);
        }
        let before = std::mem::replace(&mut replica.high_watermark, end);
        excuses.allow(node, [before, end], is_up, || !leads && !replica.has_cut_committed);
        (replica.epoch_of_hw, replica.revision) = (replica.epoch, replica.revision + 1);
        replica.has_cut_committed &= before == end;
        // A follower may learn of a commit before it has the entry.
        let end = if leads { end } else { end.min(self.log_end_offset(node)) };
        let from = self.high_watermark();
        if self.tells_commits || !is_up || !self.commits.claim(node, end) {
            return None;
        }
        self.judge();
        let is_deposed = !leads && self.replicas[node.index()].led_with.is_some();
        (!is_deposed && self.has_isr()).then_some(Event::HighWatermarkAdvanced { from })
    }

    pub(super) fn take_commit(&mut self, end: Offset) -> Option<Event> {
        let from = self.high_watermark();
        self.commits.declare(end);
        self.judge();
        (end > from && self.has_isr()).then_some(Event::HighWatermarkAdvanced { from })
    }

    /// In a trace without a HW: takes an entry for committed, since it is acknowledged.
    pub(super) fn commit_answered(&mut self, offset: Offset, entry: Entry) {
        let mut nodes = self.leader.into_iter().chain(self.nodes().iter());
        if let Some(node) = nodes.find(|&node| self.entry(node, offset) == Some(entry))
            && self.commits.claim(node, offset)
        {
            // The answer may come after the ISR has shrunk, or from a deposed leader.
            let earlier = self.deposed_isr_with(offset, entry).unwrap_or(self.large_isr);
            self.judge_commits([earlier, self.isr].map(|isr| self.demand(isr)));
        }
    }

    /// The ISR of a deposed leader that knows of no successor, if that ISR has the entry.
    fn deposed_isr_with(&self, offset: Offset, entry: Entry) -> Option<NodeSet> {
        let others = self.nodes().iter().filter(|&node| self.leader != Some(node));
        let mut isrs = others.filter_map(|node| self.replicas[node.index()].led_with);
        isrs.find(|&isr| !isr.is_empty() && self.is_replicated(offset, entry, self.demand(isr)))
    }

    /// In a trace without a HW: takes the entries that a node has read for committed, if they have their copies.
    pub(super) fn commit_read(&mut self, node: NodeId, end: Offset) {
        if let Some(entry) = self.entry(node, end)
            && self.is_replicated(end, entry, self.demand(self.large_isr))
        {
            self.commit_answered(end, entry);
        }
    }

    fn judge(&mut self) {
        let Some(node) = self.witness().filter(|_| !self.is_simulated) else { return };
        let former = self.replicas[node.index()].led_with.filter(|_| self.leader != Some(node));
        let isrs = [former.unwrap_or(self.earlier_isr), self.isr];
        self.judge_commits(isrs.map(|isr| self.demand(isr)));
    }

    /// Judges the commits at these offsets again, after a change of their copies or of the ISR.
    pub(super) fn review(&mut self, offsets: impl RangeBounds<Offset>) {
        self.judge();
        self.review_commits(offsets, self.demand(self.isr));
    }

    /// Remembers the ISR after a line, for commits later in its step and by a leader that is deposed later.
    pub(super) fn note_demand(&mut self, line: &Line) {
        if !self.tells_steps || matches!(line, Line::Step { .. } | Line::Tick {}) {
            self.earlier_isr = self.isr;
        }
        if self.isr.len() >= self.min_insync_replicas {
            self.large_isr = self.isr;
        }
        if let Some(leader) = self.leader.filter(|&it| self.isr.is_empty() || self.isr.contains(it))
        {
            self.replicas[leader.index()].led_with = Some(self.isr);
        }
    }

    /// Whether `min.insync.replicas` limits an ISR. In a protocol that has never had one, it is the size of a quorum.
    pub(super) fn has_isr(&self) -> bool {
        self.is_simulated
            || self.min_insync_replicas == 0
            || !self.isr.is_empty()
            || !self.large_isr.is_empty()
    }

    fn demand(&self, isr: NodeSet) -> Demand {
        let is_majority = isr.is_empty() && self.min_insync_replicas == 0;
        let majority = self.replicas.len() / 2 + 1;
        Demand { isr, minimum: if is_majority { majority } else { self.min_insync_replicas } }
    }
}

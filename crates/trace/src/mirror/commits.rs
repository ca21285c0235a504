//! What is committed, and with which copies. As for nodes, it is all that any node has taken for committed.

use super::{Events, Mirror};
use crate::line::Line;
use highwater_invariants::vocabulary::commit::{Demand, WeakCommits};
use highwater_invariants::{Event, NodeId, NodeSet, Offset, View};
use std::ops::RangeBounds;

#[derive(Clone, Debug)]
pub(super) struct Commits {
    /// The node that knew the greatest HW first.
    pub node: Option<NodeId>,
    pub weak: WeakCommits,
    /// The last offset whose commit is judged. In a step, an entry may follow the HW that commits it.
    judged: Offset,
    /// The ISR at the beginning of this step.
    earlier_isr: NodeSet,
}

impl Commits {
    pub fn new(earlier_isr: NodeSet) -> Self {
        Self { node: None, weak: WeakCommits::default(), judged: Offset::ZERO, earlier_isr }
    }
}

impl Mirror {
    /// Handles a node's new HW.
    pub(super) fn take_high_watermark(&mut self, node: NodeId, end: Offset) -> Events {
        let (mut events, is_up) = (Events::new(), self.alive.contains(node));
        let is_forgotten =
            self.forgetting.contains(node) && end < self.applied_high_watermark(node);
        self.change(node, |replica| replica.high_watermark = end);
        if is_forgotten {
            events.push(Event::Crashed { node, lost_unfsynced: true });
        } else {
            events.extend(self.repeat_crash(node));
        }
        if is_up {
            self.forgetting.remove(node);
        }
        // A follower may learn of a commit before it has the entry.
        let leads = self.leader == Some(node);
        let end = if leads { end } else { end.min(self.log_end_offset(node)) };
        if !self.tells_commits && is_up && end > self.committed {
            let is_deposed = !leads && self.replicas[node.index()].led_with.is_some();
            events.extend(self.commit(Some(node), end).filter(|_| !is_deposed));
        }
        events
    }

    pub(super) fn commit(&mut self, node: Option<NodeId>, end: Offset) -> Option<Event> {
        let from = std::mem::replace(&mut self.committed, end);
        self.commits.node = node;
        self.judge_commits();
        (end > from).then_some(Event::HighWatermarkAdvanced { from })
    }

    fn judge_commits(&mut self) {
        let from = self.commits.judged;
        let Some(node) = self.witness().filter(|_| !self.is_simulated && from < self.committed)
        else {
            return;
        };
        let former = self.replicas[node.index()].led_with.filter(|_| self.leader != Some(node));
        let demands =
            [former.unwrap_or(self.commits.earlier_isr), self.isr].map(|isr| self.demand(isr));
        let weak: Vec<_> = WeakCommits::among(self, node, from, demands).collect();
        self.commits.weak.0.extend(weak);
        let entries = self.replicas[node.index()].log.iter().take(self.committed.entries());
        for (offset, &entry) in (from.0 + 1..).map(Offset).zip(entries.skip(from.entries())) {
            self.commits.judged = offset;
            let Some(write) = entry.write() else { continue };
            self.committed_writes.insert(write, (offset, entry));
            if self.refused.contains(&write) {
                self.refused_commit = Some((offset, entry));
            }
        }
    }

    /// Judges the commits at these offsets again, after a change of their copies or of the ISR.
    pub(super) fn review_commits(&mut self, offsets: impl RangeBounds<Offset>) {
        self.judge_commits();
        let mut weak = std::mem::take(&mut self.commits.weak);
        weak.review(self, offsets, self.demand(self.isr));
        self.commits.weak = weak;
    }

    /// Remembers the ISR after a line, for commits later in its step and by a leader that is deposed later.
    pub(super) fn note_demand(&mut self, line: &Line) {
        if !self.tells_steps || matches!(line, Line::Step { .. } | Line::Tick {}) {
            self.commits.earlier_isr = self.isr;
        }
        if let Some(leader) = self.leader.filter(|&it| self.isr.is_empty() || self.isr.contains(it))
        {
            self.replicas[leader.index()].led_with = Some(self.isr);
        }
    }

    fn demand(&self, isr: NodeSet) -> Demand {
        let is_majority = isr.is_empty() && self.min_insync_replicas == 0;
        Demand {
            isr,
            minimum: if is_majority {
                self.replicas.len() / 2 + 1
            } else {
                self.min_insync_replicas
            },
        }
    }
}

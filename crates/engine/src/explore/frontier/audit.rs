//! Schedules the [audit](crate::audit) of an exploration, and divides it among workers.

use crate::audit::Sample;
use crate::explore::edges::TreeEdge;
use crate::explore::error::Result;
use crate::explore::explored::Extent;
use crate::explore::frontier::Frontier;
use highwater_base::{parallel, stop};
use std::convert::Infallible;
use std::ops::Range;

/// A long exploration is audited once when it passes this number of encoded states, so that it fails early.
const EARLY_STATES: u64 = 1 << 24;

impl Frontier<'_> {
    /// Audits the exploration if the level that was just expanded has made it a long one.
    pub(super) fn audit_early(&mut self) -> Result<()> {
        let early = EARLY_STATES / self.plan.renamings as u64;
        let before = self.distinct - self.tree.len_of(self.level + 1) as u64;
        if before < early && early <= self.distinct {
            self.audit(self.level + 1)?;
        }
        Ok(())
    }

    /// Audits an exploration that has ended with `extent`. Returns its extent afterwards.
    pub(super) fn audit_at_the_end(&mut self, extent: Extent) -> Result<Extent> {
        if extent == Extent::Interrupted || self.unsound.is_some() {
            return Ok(extent);
        }
        // A level that a limit has left unexpanded may have far more steps than all before it.
        let is_expanded = self.level < self.plan.limits.depth_max
            && self.expanded == self.tree.len_of(self.level);
        let has_ended = self.audit(self.level + usize::from(is_expanded))?;
        Ok(if self.workers.agree(has_ended && !stop::is_requested())? {
            extent
        } else {
            Extent::Interrupted
        })
    }

    /// Audits this number of levels. Workers and threads share the batches. Returns false if time has run out.
    fn audit(&mut self, levels: usize) -> Result<bool> {
        let mut has_ended = true;
        let expander = self.plan.expander;
        let renamings = self.plan.renamings;
        let widths: Vec<_> = (0..levels).map(|level| self.tree.len_of(level) as u64).collect();
        let sample = Sample::of(&widths, self.counts.generated);
        for first in (0..sample.batches()).step_by(self.pieces) {
            let share = self.workers.share_of(self.pieces.min(sample.batches() - first));
            let batches = first + share.start..first + share.end;
            let edges = self.edges_in(&sample, levels, &batches)?;
            let origins = |level: usize, states: &[usize]| {
                let edges: &[TreeEdge] = &edges[level];
                let edge = |&state| edges[edges.partition_point(|edge| edge.state < state)];
                let origins = states.iter().map(edge).map(|it| (it.parent, it.choice.into()));
                Ok::<_, Infallible>(origins.collect())
            };
            let flaws = parallel::map(batches.len(), |number| {
                let Ok(batch) = sample.batch(batches.start + number, renamings, origins);
                stop::attempt_with_overtime(|| expander.audit(&batch))
            });
            has_ended &= flaws.iter().all(Option::is_some);
            self.unsound =
                self.workers.first_of_all(flaws.into_iter().flatten().flatten().next())?;
            if self.unsound.is_some() {
                break;
            }
        }
        Ok(has_ended)
    }

    /// For each level, the edges to the states in some batches and on the paths to them.
    fn edges_in(
        &self,
        sample: &Sample<'_>,
        levels: usize,
        batches: &Range<usize>,
    ) -> Result<Vec<Vec<TreeEdge>>> {
        let (mut edges, mut states) = (vec![Vec::new(); levels], Vec::new());
        for level in (0..levels).rev() {
            states.extend(batches.clone().flat_map(|batch| sample.window(level, batch)));
            states.sort_unstable();
            states.dedup();
            edges[level] = self.edges_to(level, &states)?;
            assert_eq!(edges[level].len(), states.len(), "each state has one edge to it");
            states = edges[level].iter().map(|edge| edge.parent).collect();
        }
        Ok(edges)
    }
}

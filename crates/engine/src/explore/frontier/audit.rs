//! Schedules the [audit](crate::audit) of an exploration, and divides it among workers.

use crate::audit::Sample;
use crate::explore::checkpoint;
use crate::explore::error::Result;
use crate::explore::explored::Extent;
use crate::explore::frontier::{Frontier, share_of};
use highwater_base::{parallel, stop};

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
    pub(in crate::explore) fn audit_at_the_end(&mut self, extent: Extent) -> Result<Extent> {
        self.agree_on_soundness()?;
        if extent == Extent::Interrupted || self.unsound.is_some() {
            return Ok(extent);
        }
        // A level that a limit has left unexpanded may have far more steps than all before it.
        let is_expanded = self.level < self.plan.limits.depth_max
            && self.expanded == self.tree.len_of(self.level);
        self.audit(self.level + usize::from(is_expanded))?;
        Ok(if self.agree(!stop::is_requested())? { extent } else { Extent::Interrupted })
    }

    /// Audits this number of levels. Workers and threads share the strands.
    fn audit(&mut self, levels: usize) -> Result<()> {
        let (tree, expander, renamings) = (&self.tree, self.plan.expander, self.plan.renamings);
        let widths: Vec<_> = (0..levels).map(|level| tree.len_of(level) as u64).collect();
        let sample = Sample::of(&widths, self.counts.generated);
        let share = share_of(&self.workers, sample.strands());
        let flaws = parallel::map(share.len(), |number| {
            let origins = |level, states: &[usize]| tree.origins(level, states);
            let strand = sample.strand(share.start + number, renamings, origins)?;
            checkpoint::Result::Ok(expander.audit(&strand))
        });
        for flaw in flaws {
            self.unsound = self.unsound.take().or(flaw?);
        }
        self.agree_on_soundness()
    }
}

//! Runs an exploration to its end, and puts its result together.

use crate::explore::collisions::Collisions;
use crate::explore::erased::{CounterexampleId, TypedModel};
use crate::explore::error::Result;
use crate::explore::explored::{Explored, Extent, Progress};
use crate::explore::frontier::Frontier;
use crate::model::Checked;
use highwater_base::sort;

impl Frontier<'_> {
    /// Expands level after level, and audits them. Returns the extent.
    pub(in crate::explore) fn run(
        &mut self,
        proceed: &dyn Fn() -> bool,
        on_progress: &mut dyn FnMut(Progress),
    ) -> Result<Extent> {
        self.unsound = self.workers.first_of_all(self.plan.erased.obstacle())?;
        if self.unsound.is_some() {
            return Ok(Extent::Interrupted);
        }
        loop {
            if let Some(extent) = self.expand_level(proceed, on_progress)? {
                sort::by_key(&mut self.counterexamples, CounterexampleId::rank);
                return self.audit_at_the_end(extent);
            }
        }
    }

    /// The result of an exploration of `model` that has ended with `extent`.
    pub(in crate::explore) fn conclude<M: Checked>(
        self,
        extent: Extent,
        model: &TypedModel<'_, M>,
    ) -> Result<Explored<M>> {
        let levels = (0..self.tree.levels()).map(|level| self.tree.len_of(level) as u64);
        assert_eq!(levels.clone().sum::<u64>(), self.distinct, "each state is in one level");
        let nearest = self.visited.nearest(&self.workers)?;
        let bits = self.plan.fingerprint_bits;
        Ok(Explored {
            extent,
            is_reduced: model.exploration.reduction.is_some(),
            counterexamples: self
                .counterexamples
                .iter()
                .map(|it| model.counterexample(it))
                .collect(),
            checked: self.plan.selection,
            levels: levels.take_while(|&states| states > 0).collect(),
            unexpanded: self.unexpanded(extent) as u64,
            collisions: Collisions::of(&nearest, bits, self.distinct, self.counts.generated),
            bytes: self.bytes_with(None),
            bytes_on_disk: self.bytes_on_disk(),
            load: self.visited.table.load(),
            counts: self.counts,
            unsound: self.unsound,
        })
    }

    /// States that were visited and not expanded.
    fn unexpanded(&self, extent: Extent) -> usize {
        let states = self.tree.len_of(self.level);
        match extent {
            Extent::Exhausted => 0,
            Extent::Depth => states,
            Extent::AtViolation | Extent::States | Extent::Memory | Extent::Interrupted => {
                states - self.expanded + self.tree.len_of(self.level + 1)
            }
        }
    }
}

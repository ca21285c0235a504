//! The end of an exploration.

use crate::explore::collisions::Collisions;
use crate::explore::counts::Counts;
use crate::explore::erased::CounterexampleId;
use crate::explore::error::Result;
use crate::explore::explored::Extent;
use crate::explore::frontier::Frontier;

/// The result of an exploration without its model; see [`Explored`](crate::explore::Explored).
pub(in crate::explore) struct Conclusion {
    pub extent: Extent,
    pub counterexamples: Vec<CounterexampleId>,
    pub levels: Vec<u64>,
    pub unexpanded: u64,
    pub counts: Counts,
    pub unsound: Option<String>,
    pub collisions: Collisions,
    pub bytes: usize,
    pub bytes_on_disk: u64,
    pub load: f64,
}

impl Frontier<'_> {
    /// Ends before anything is visited.
    pub(in crate::explore) fn give_up(mut self, why: String) -> Result<Conclusion> {
        self.unsound = Some(why);
        self.conclude(Extent::Interrupted)
    }

    /// The result.
    pub(in crate::explore) fn conclude(mut self, extent: Extent) -> Result<Conclusion> {
        let levels = (0..self.tree.levels()).map(|level| self.tree.len_of(level) as u64);
        let mut levels: Vec<_> = levels.collect();
        while levels.last() == Some(&0) {
            levels.pop();
        }
        self.counterexamples.sort_by_key(CounterexampleId::rank);
        self.agree_on_soundness()?;
        let (nearest, bits) = (self.visited.nearest(&self.crew)?, self.plan.fingerprint_bits);
        Ok(Conclusion {
            extent,
            collisions: Collisions::of(&nearest, bits, self.distinct, self.counts.generated),
            bytes: self.bytes_with(None),
            bytes_on_disk: self.bytes_on_disk(),
            load: self.visited.table.load(),
            unexpanded: self.unexpanded(extent),
            counterexamples: self.counterexamples,
            levels,
            counts: self.counts,
            unsound: self.unsound,
        })
    }

    /// States that were visited and not expanded.
    fn unexpanded(&self, extent: Extent) -> u64 {
        let states = self.tree.len_of(self.level);
        let left = match extent {
            Extent::Exhausted => 0,
            Extent::Depth => states,
            Extent::AtViolation | Extent::States | Extent::Memory | Extent::Interrupted => {
                states - self.expanded + self.tree.len_of(self.level + 1)
            }
        };
        left as u64
    }
}

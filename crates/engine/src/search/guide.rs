//! Sequences that are drawn while they are checked.

use crate::model::{Checked, Model};
use crate::run::{Scenario, caught};
use crate::search::batch::Runner;
use crate::search::{Batch, Job, Source};
use highwater_base::stop;
use std::ops::Range;

/// Draws each operation from the state before it. So a search can check a sequence while it is drawn, and executes it
/// only once. [`Guided`] makes it a [`Source`].
pub trait Guide<M: Model>: Sync {
    /// The model.
    fn model(&self) -> &M;

    /// Begins sequence `index` of `seed`. Returns the number of its initial state, and a function that draws the next
    /// operation, or `None` at the end.
    fn begin(
        &self,
        seed: u64,
        index: u64,
    ) -> (usize, impl FnMut(&M::State) -> Option<M::Operation>);
}

/// The sequences of a [`Guide`].
#[derive(Debug)]
pub struct Guided<G>(pub G);

impl<M: Model, G: Guide<M>> Source<M> for Guided<G> {
    fn draw(&self, seed: u64, index: u64, mut operations: Vec<M::Operation>) -> Scenario<M> {
        let (model, (start, mut next)) = (self.0.model(), self.0.begin(seed, index));
        operations.clear();
        // After a panic, the last operation is the one that causes it. Running the scenario reports it.
        let _ = caught(|| {
            let mut state = model.start(start)?;
            loop {
                operations.push(next(&state)?);
                if model.apply(&mut state, operations.last()?).is_halted() {
                    return Some(());
                }
            }
        });
        Scenario { model: model.clone(), start, operations }
    }

    fn run(&self, job: &Job, range: Range<u64>) -> Batch
    where
        M: Checked,
    {
        if job.check_determinism {
            return job.run(self, range);
        }
        let mut runner = Runner::new(job);
        for sequence in range.take_while(|_| !stop::is_requested()) {
            runner.check(sequence, self.0.model(), false, || self.0.begin(job.seed, sequence));
        }
        runner.finish()
    }
}

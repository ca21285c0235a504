//! Sequences that are drawn while they are checked.

use crate::model::{Aftermath, Checked, Model};
use crate::run::{Scenario, caught};
use crate::search::batch::{Runner, drawn};
use crate::search::{Batch, Job, Source};
use crate::watch;
use highwater_base::dice::Dice;
use highwater_base::panics::held;
use highwater_types::Selection;
use std::borrow::Cow;
use std::ops::Range;

/// Draws each operation from the state before it. So a search can check a sequence while it is drawn, and executes it
/// only once. [`Guided`] makes it a [`Source`].
pub trait Guide<M: Model>: Sync {
    /// The model of a sequence; it may have drawn parameters.
    fn model(&self, dice: &mut Dice) -> Cow<'_, M>;

    /// [`Guide::model`] for sequence `index`. It may add what depends on that number, such as a load.
    #[doc(hidden)]
    fn model_of_sequence(&self, dice: &mut Dice, _index: u64) -> Cow<'_, M> {
        self.model(dice)
    }

    /// Begins a sequence of that model. Returns the number of its initial state, and a function that draws the next
    /// operation, or `None` at the end.
    fn begin<'m>(
        &'m self,
        model: &'m M,
        dice: Dice,
    ) -> (usize, impl FnMut(&M::State) -> Option<M::Operation>);

    /// If a sequence depends on what earlier ones have reached: the one with which it shares its model and its
    /// beginning. Statistical bounds do not count such sequences.
    fn ancestor(&self, seed: u64, index: u64) -> Option<u64> {
        let _ = (seed, index);
        None
    }

    /// [`Source::is_slow`].
    fn is_slow(&self) -> bool {
        false
    }

    /// Whether a search ends this sequence after its last operation, without quiescence and recovery.
    #[doc(hidden)]
    fn skips_later_phases(&self, _index: u64, _selection: Selection) -> bool {
        false
    }

    /// [`Source::generation_end`].
    fn generation_end(&self, index: u64) -> u64 {
        let _ = index;
        u64::MAX
    }

    /// [`Guide::begin`] for sequence `index` of `seed`. `dice` are those of its ancestor, if it has one.
    fn begin_sequence<'m>(
        &'m self,
        model: &'m M,
        dice: Dice,
        (seed, index): (u64, u64),
    ) -> (usize, impl FnMut(&M::State) -> Option<M::Operation>) {
        let _ = (seed, index);
        self.begin(model, dice)
    }
}

/// Number of first sequences in which real code is tested for determinism, even if nobody asks for it.
const REPEATED: u64 = 8;

/// The sequences of a [`Guide`].
#[derive(Debug)]
pub struct Guided<G>(pub G);

impl<M: Model, G: Guide<M>> Source<M> for Guided<G> {
    fn draw(&self, seed: u64, index: u64, _buffer: Vec<M::Operation>) -> Scenario<M> {
        self.draw_beginning(seed, index, usize::MAX)
    }

    fn draw_beginning(&self, seed: u64, index: u64, length: usize) -> Scenario<M> {
        let mut dice = Dice::new(seed, self.0.ancestor(seed, index).unwrap_or(index));
        let model = &*self.0.model_of_sequence(&mut dice, index);
        let (start, mut next) = self.0.begin_sequence(model, dice, (seed, index));
        let mut operations = Vec::new();
        // After a panic, the last operation is the one that causes it. Running the scenario reports it.
        let _ = caught(|| {
            let mut state = model.start(start)?;
            while operations.len() < length {
                operations.push(next(&state)?);
                if model.apply(&mut state, operations.last()?).is_halted() {
                    break;
                }
            }
            Some(())
        });
        Scenario { model: model.clone(), start, operations }
    }

    fn is_slow(&self) -> bool {
        self.0.is_slow()
    }

    fn generation_end(&self, index: u64) -> u64 {
        self.0.generation_end(index)
    }

    fn run(&self, job: &Job, range: Range<u64>) -> Batch
    where
        M: Checked,
    {
        let any = self.0.model(&mut Dice::new(0, 0));
        let is_real = !any.facts().identity_is_complete;
        let counted = any.run_facts().counted.len();
        let new_runner = || {
            let mut runner = Runner::new(&Job { check_determinism: true, ..job.clone() });
            runner.aftermath = Aftermath::BrieflyAfterAny;
            runner.batch.tally.counted.resize(counted, 0);
            runner
        };
        let check = |runner: &mut Runner<M>, sequence| {
            let ancestor = self.0.ancestor(job.seed, sequence);
            runner.recorder.is_dependent = ancestor.is_some();
            runner.skips_later_phases = self.0.skips_later_phases(sequence, job.selection);
            let mut dice = Dice::new(job.seed, ancestor.unwrap_or(sequence));
            let model = &*self.0.model_of_sequence(&mut dice, sequence);
            let begin = || self.0.begin_sequence(model, dice.clone(), (job.seed, sequence));
            runner.check(sequence, model, false, begin);
        };
        let mut runner = new_runner();
        for sequence in watch::sequences(range) {
            let is_repeated = job.check_determinism || is_real && sequence < REPEATED;
            if !is_repeated {
                check(&mut runner, sequence);
                continue;
            }
            // The checked run comes first, so that its violations are seen. It counts only if it repeats.
            let mut first = new_runner();
            let checked = held(|| check(&mut first, sequence));
            // Shrinking repeats a violation, and without its long recovery.
            let is_shrunk = self.0.is_slow() && !first.batch.groups.is_empty();
            if job.check_determinism || !is_shrunk {
                let drawn = drawn(self, job.seed, sequence, Vec::new());
                if runner.require_sound(sequence, drawn).is_none() {
                    return runner.batch;
                }
            }
            if let Err(panic) = checked {
                panic.raise();
            }
            runner.batch.add(first.finish());
        }
        runner.finish()
    }
}

//! Chooses the lengths of sequences for a model that states none.
//!
//! A protocol with messages needs hundreds of steps before anything can go wrong, and a small model has shown
//! everything after twenty. So some long runs are tried first. Their seed is fixed: the lengths depend only on the
//! model and its options, and are the same for all seeds, shards and machines.

use crate::model::{Checked, Model};
use crate::run::Scenario;
use crate::search::{Batch, Job, SequenceOptions, Sequences, Source};
use crate::watch::Progress;
use highwater_base::parallel;
use std::collections::HashMap;
use std::ops::{Range, RangeInclusive};

/// The length and the number of trial runs, in stages. A stage is run only if the one before has reached new states in
/// its last three quarters. The last length is the maximum.
const TRIALS: [(u32, usize); 3] = [(160, 64), (640, 32), (2560, 8)];

/// Number of consecutive sequences with one range of lengths.
const GROUP: u64 = 16;
/// Sequences of twice the length are this many times rarer. So all together take about twice as long as short ones.
const RARER: u64 = 3;

impl<M: Checked> Sequences<M> {
    /// Like [`Sequences::source`], with the [usual length](crate::model::Facts::usual_length) of the model in place of
    /// the one in `options`. Also returns the lengths.
    pub fn source_of_usual_length(
        &self,
        model: &M,
        options: &SequenceOptions,
    ) -> (Box<dyn Source<M> + Send>, RangeInclusive<u32>) {
        let source =
            |operations| self.source(model, &SequenceOptions { operations, ..options.clone() });
        if let Some(lengths) = model.facts().usual_length {
            return (source(lengths.clone()), lengths);
        }
        let short = SequenceOptions::default().operations;
        let (shortest, mut longest) = (*short.start(), *short.end());
        let needed = steps_needed(&source, longest);
        let mut tiers = vec![source(short)];
        while longest < needed {
            tiers.push(source(longest + 1..=2 * longest));
            longest *= 2;
        }
        (
            if tiers.len() == 1 { tiers.remove(0) } else { Box::new(Tiers(tiers)) },
            shortest..=longest,
        )
    }
}

/// The number of steps within which the trial runs reach all their states.
fn steps_needed<M: Checked>(
    source: &dyn Fn(RangeInclusive<u32>) -> Box<dyn Source<M> + Send>,
    mut shorter: u32,
) -> u32 {
    // The earliest step at which each state was reached.
    let mut earliest = HashMap::new();
    let mut needed = 0;
    for (length, runs) in TRIALS {
        let source = source(length..=length);
        let trials = Progress::watch(u64::MAX, None, &|run| drop(source.trial(run)), |progress| {
            parallel::map(runs, |run| progress.batch(run as u64, || source.trial(run as u64)))
        });
        for states in trials.into_iter().flatten() {
            for (state, step) in states.into_iter().zip(0..=length) {
                earliest
                    .entry(state)
                    .and_modify(|it: &mut u32| *it = step.min(*it))
                    .or_insert(step);
            }
        }
        needed = earliest.values().copied().max().unwrap_or(0);
        if needed <= shorter {
            break;
        }
        shorter = length;
    }
    needed
}

/// Sources whose lengths double from one to the next.
struct Tiers<M: Model>(Vec<Box<dyn Source<M> + Send>>);

impl<M: Model> Tiers<M> {
    /// The first sequences are of the longest kind, so that even the shortest search has tried it.
    fn of(&self, index: u64) -> &dyn Source<M> {
        let mut group = index / GROUP;
        let mut tier = 0;
        while group.is_multiple_of(RARER) && tier + 1 < self.0.len() {
            group /= RARER;
            tier += 1;
        }
        &*self.0[tier]
    }
}

impl<M: Model> Source<M> for Tiers<M> {
    fn draw(&self, seed: u64, index: u64, buffer: Vec<M::Operation>) -> Scenario<M> {
        self.of(index).draw(seed, index, buffer)
    }

    fn draw_carefully(&self, seed: u64, index: u64) -> Scenario<M> {
        self.of(index).draw_carefully(seed, index)
    }

    fn draw_beginning(&self, seed: u64, index: u64, length: usize) -> Scenario<M> {
        self.of(index).draw_beginning(seed, index, length)
    }

    fn run(&self, job: &Job, range: Range<u64>) -> Batch
    where
        M: Checked,
    {
        let mut all = Batch::default();
        let mut start = range.start;
        while start < range.end {
            let end = range.end.min(start.saturating_add(GROUP - start % GROUP));
            let batch = self.of(start).run(job, start..end);
            let is_complete = batch.tally.sequences == end - start && batch.unsound.is_none();
            all.add(batch);
            if !is_complete {
                break;
            }
            start = end;
        }
        all
    }
}

//! Sources of sequences, and a batch of sequences on one thread.

use crate::model::{Checked, Model, Operation};
use crate::run::{
    Breach, Room, Run, Scenario, Verdict, careful_if_it_panics, caught, first_breach,
};
use crate::search::groups::Groups;
use crate::search::unseen::Recorder;
use crate::search::{Answered, Tally, trial};
use highwater_base::stop;
use highwater_types::Selection;
use serde::{Deserialize, Serialize};
use std::borrow::Borrow;
use std::fmt;
use std::ops::Range;

/// Draws scenarios of a model.
pub trait Source<M: Model>: Sync {
    /// Sequence `index` of `seed`, the same on every machine and thread. `buffer` is a buffer to reuse; its content is
    /// ignored.
    fn draw(&self, seed: u64, index: u64, buffer: Vec<M::Operation>) -> Scenario<M>;

    /// Like [`Source::draw`], but ends the sequence where the model panics.
    fn draw_carefully(&self, seed: u64, index: u64) -> Scenario<M> {
        self.draw(seed, index, Vec::new())
    }

    /// Runs the sequences of `range`, in order: the hot loop of a search.
    #[doc(hidden)]
    fn run(&self, job: &Job, range: Range<u64>) -> Batch
    where
        M: Checked,
    {
        job.run(self, range)
    }

    /// Runs a sequence of a fixed seed. Returns the fingerprints of its states, as long as they are within the model's
    /// bounds.
    #[doc(hidden)]
    fn trial(&self, index: u64) -> Vec<u64>
    where
        M: Checked,
    {
        let drawn = drawn(self, u64::MAX, index, Vec::new());
        drawn.map_or(Vec::new(), |(scenario, _)| trial::states_of(&scenario))
    }
}

/// Draws a scenario, and returns whether the model panicked. If so, the scenario ends at the panic.
///
/// # Errors
/// The panic, if no scenario could be drawn.
pub(super) fn drawn<M: Model>(
    source: &(impl Source<M> + ?Sized),
    seed: u64,
    index: u64,
    buffer: Vec<M::Operation>,
) -> Result<(Scenario<M>, bool), String> {
    match caught(|| source.draw(seed, index, buffer)) {
        Ok(scenario) => Ok((scenario, false)),
        Err(why) => match caught(|| source.draw_carefully(seed, index)) {
            Ok(scenario) => Ok((scenario, true)),
            Err(_) => Err(why),
        },
    }
}

/// [`drawn`], for a certain source and seed.
type Draw<'d, M> =
    dyn Fn(u64, Vec<<M as Model>::Operation>) -> Result<(Scenario<M>, bool), String> + 'd;

/// A sequence without a valid result, because the model breaks its contract.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Unsound {
    /// The number of the sequence, from 0.
    pub sequence: u64,
    /// The error.
    pub flaw: Flaw,
}

/// An error in a sequence.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Flaw {
    /// The model breaks a requirement.
    Breach(Breach),
    /// Drawing the sequence failed: the model panicked while listing its operations. Contains the message.
    Panic(String),
}

impl fmt::Display for Flaw {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Breach(breach) => write!(f, "{breach}"),
            Self::Panic(why) => {
                write!(f, "the model panics when it is asked what can be done: {why}")
            }
        }
    }
}

/// The result of a batch of sequences.
#[derive(Clone, Debug)]
pub struct Batch {
    pub(super) tally: Tally,
    pub(super) groups: Groups,
    pub(super) unsound: Option<Unsound>,
}

/// The combined result of the sequences of a round.
#[derive(Debug)]
pub(super) struct Round {
    pub(super) batch: Batch,
    /// Whether every sequence was run, up to the end of the round or until the model broke its contract.
    pub(super) is_complete: bool,
}

impl Batch {
    pub(super) fn new<M: Checked>() -> Self {
        Self { tally: Tally::new::<M>(), groups: Groups::default(), unsound: None }
    }

    /// Adds the batch of the next sequences.
    pub(super) fn add(&mut self, next: Self) {
        self.tally.add(&next.tally);
        self.groups.add(&next.groups);
        self.unsound = next.unsound;
    }
}

/// How to run sequences.
#[derive(Clone, Copy, Debug)]
pub struct Job {
    pub(super) seed: u64,
    pub(super) selection: Selection,
    /// Whether to test the requirements on the model: see [`first_breach`].
    pub(super) check_determinism: bool,
}

impl Job {
    /// Runs the sequences of `range`, in order. A request to stop the process ends it early.
    pub(super) fn run<M: Checked>(
        &self,
        source: &(impl Source<M> + ?Sized),
        range: Range<u64>,
    ) -> Batch {
        self.run_drawn(&|sequence, buffer| drawn(source, self.seed, sequence, buffer), range)
    }

    /// Compiled once for all sources of a model.
    #[inline(never)]
    fn run_drawn<M: Checked>(&self, draw: &Draw<'_, M>, range: Range<u64>) -> Batch {
        let (mut runner, mut operations) = (Runner::new(self), Vec::new());
        for sequence in range.take_while(|_| !stop::is_requested()) {
            let unsound = |flaw| Some(Unsound { sequence, flaw });
            let (scenario, panics) = match draw(sequence, operations) {
                Ok(drawn) => drawn,
                Err(why) => return Batch { unsound: unsound(Flaw::Panic(why)), ..runner.batch },
            };
            if self.check_determinism
                // The run below reports a panic.
                && let Ok(Some(breach)) = caught(|| first_breach(&scenario, self.selection))
            {
                return Batch { unsound: unsound(Flaw::Breach(breach)), ..runner.batch };
            }
            // Careful mode lists the operations in each state, as drawing did, so that the same panic occurs.
            runner.check(sequence, &scenario.model, panics, || {
                let mut operations = scenario.operations.iter();
                (scenario.start, move |_: &M::State| operations.next())
            });
            operations = scenario.operations;
        }
        runner.finish()
    }
}

/// Checks the sequences of a batch.
pub(super) struct Runner<M: Checked> {
    selection: Selection,
    batch: Batch,
    buffer: Room<M>,
    recorder: Recorder,
}

impl<M: Checked> Runner<M> {
    pub(super) fn new(job: &Job) -> Self {
        let (buffer, recorder) = Default::default();
        Self { selection: job.selection, batch: Batch::new::<M>(), buffer, recorder }
    }

    /// `begin` returns the number of the initial state, and the operations. After a panic it is called again.
    #[inline]
    pub(super) fn check<O: Borrow<M::Operation>, N: FnMut(&M::State) -> Option<O>>(
        &mut self,
        sequence: u64,
        model: &M,
        is_careful: bool,
        begin: impl Fn() -> (usize, N),
    ) {
        let verdict = careful_if_it_panics(|is_repeated| {
            self.recorder.begin(sequence, self.selection);
            self.run(model, begin(), is_careful || is_repeated, is_repeated)
        });
        self.recorder.end(&mut self.batch.tally.seen);
        self.batch.groups.count(sequence, &verdict.failures);
    }

    #[inline(never)]
    fn run<O: Borrow<M::Operation>>(
        &mut self,
        model: &M,
        (start, mut next): (usize, impl FnMut(&M::State) -> Option<O>),
        is_careful: bool,
        is_repeated: bool,
    ) -> Verdict {
        let Self { batch: Batch { tally, .. }, buffer, recorder, .. } = self;
        let mut run = Run::new(model, start, self.selection).within(buffer);
        run.watch_for_panics(is_careful);
        let kinds = M::Operation::kinds().len();
        while let Some(operation) = next(run.state()) {
            let operation = operation.borrow();
            let outcome = run.apply(operation);
            // A run repeated after a panic does not count its operations again.
            if !is_repeated {
                tally.count_outcome::<M>(operation.kind(), &outcome);
            }
            if M::branches().is_empty() {
                let answer = tally.answers.mark(Answered::of::<M>(&outcome), kinds);
                recorder.step(operation.kind(), answer);
            } else {
                recorder.reach(M::reached(run.state()), run.tested());
            }
            if run.is_halted() {
                break;
            }
        }
        let branches = M::reached(run.state());
        run.finish();
        run.count(&mut tally.counted);
        let verdict = run.leave(buffer);
        tally.count_sequence(&verdict, branches);
        verdict
    }

    pub(super) fn finish(mut self) -> Batch {
        self.recorder.end_all(&mut self.batch.tally.seen);
        self.batch
    }
}

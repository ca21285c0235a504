//! Sources of sequences, and a batch of sequences on one thread.

use crate::model::{Aftermath, Checked, Kind, Model, Operation, Outcome};
use crate::run::{
    Breach, Failure, Phase, Run, RunBuffers, Scenario, careful_if_it_panics, caught, first_breach,
};
use crate::search::groups::Groups;
use crate::search::unseen::Recorder;
use crate::search::{Answered, Tally, trial};
use crate::vocabulary::STORM;
use crate::watch::{self, Sightings};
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

    /// The beginning of a sequence, with at most `length` operations. A later step may fail or never end, so a source
    /// that checks a sequence while it draws it must take none.
    #[doc(hidden)]
    fn draw_beginning(&self, seed: u64, index: u64, length: usize) -> Scenario<M> {
        let mut scenario = self.draw_carefully(seed, index);
        scenario.operations.truncate(length);
        scenario
    }

    /// Whether a sequence takes milliseconds. A search then looks more often whether it should stop.
    fn is_slow(&self) -> bool {
        false
    }

    /// The first sequence that may depend on sequence `index`. A search starts it only after that one has ended.
    #[doc(hidden)]
    fn generation_end(&self, index: u64) -> u64 {
        let _ = index;
        u64::MAX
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
#[derive(Clone, Debug, Default)]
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
    /// Whether a run has had a storm of messages, and so has taken a hundred times as long as others.
    pub(super) fn has_storm(&self) -> bool {
        self.groups.iter().any(|(it, _)| it.kind == STORM)
    }

    /// Adds the batch of the next sequences.
    pub(super) fn add(&mut self, next: Self) {
        self.tally.add(&next.tally);
        self.groups.add(&next.groups);
        self.unsound = next.unsound;
    }
}

/// How to run sequences.
#[derive(Clone, Debug)]
pub struct Job {
    pub(super) seed: u64,
    pub(super) selection: Selection,
    /// Whether to test the requirements on the model: see [`first_breach`].
    pub(super) check_determinism: bool,
    /// Receives violations before their batch has ended.
    pub(super) sightings: Option<Sightings>,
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
        let mut runner = Runner::new(self);
        let mut operations = Vec::new();
        for sequence in watch::sequences(range) {
            match runner.check_drawn(sequence, draw(sequence, operations)) {
                Some(buffer) => operations = buffer,
                None => return runner.batch,
            }
        }
        runner.finish()
    }
}

/// Checks the sequences of a batch.
pub(super) struct Runner<M: Checked> {
    job: Job,
    pub(super) batch: Batch,
    buffer: RunBuffers<M>,
    pub(super) recorder: Recorder,
    /// Number of operations of this sequence that the tally has. A run that is repeated after a panic skips them.
    counted: usize,
    pub(super) skips_later_phases: bool,
    pub(super) aftermath: Aftermath,
}

impl<M: Checked> Runner<M> {
    pub(super) fn new(job: &Job) -> Self {
        let (buffer, recorder) = Default::default();
        Self {
            job: job.clone(),
            batch: Batch::default(),
            buffer,
            recorder,
            counted: 0,
            skips_later_phases: false,
            aftermath: Aftermath::Whole,
        }
    }

    /// Checks the result of [`drawn`]. Returns its operations, or `None` if the model breaks its contract.
    pub(super) fn check_drawn(
        &mut self,
        sequence: u64,
        drawn: Result<(Scenario<M>, bool), String>,
    ) -> Option<Vec<M::Operation>> {
        let (scenario, panics) = self.require_sound(sequence, drawn)?;
        // Careful mode lists the operations in each state, as drawing did, so that the same panic occurs.
        self.check(sequence, &scenario.model, panics, || {
            let mut operations = scenario.operations.iter();
            (scenario.start, move |_: &M::State| operations.next())
        });
        Some(scenario.operations)
    }

    /// Returns the result of [`drawn`], or notes how the model breaks its contract.
    pub(super) fn require_sound(
        &mut self,
        sequence: u64,
        drawn: Result<(Scenario<M>, bool), String>,
    ) -> Option<(Scenario<M>, bool)> {
        let drawn = drawn.map_err(Flaw::Panic).and_then(|drawn| {
            let breach = || caught(|| first_breach(&drawn.0, self.job.selection)).ok()?;
            // The checked run reports a panic.
            let breach = self.job.check_determinism.then(breach).flatten();
            breach.map_or(Ok(drawn), |breach| Err(Flaw::Breach(breach)))
        });
        drawn.map_err(|flaw| self.batch.unsound = Some(Unsound { sequence, flaw })).ok()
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
        careful_if_it_panics(|is_repeated| {
            let (start, mut next) = begin();
            self.run(sequence, (model, start), is_careful || is_repeated, |run| {
                let operation = next(run.state())?;
                Some((operation.borrow().kind(), run.apply(operation.borrow())))
            });
        });
    }

    /// Runs a sequence of a model from an initial state. `step` applies the next operation.
    #[inline(never)]
    pub(super) fn run(
        &mut self,
        sequence: u64,
        (model, start): (&M, usize),
        is_careful: bool,
        mut step: impl FnMut(&mut Run<'_, M>) -> Option<(Kind, Outcome<M::Answer>)>,
    ) {
        let Self { job, batch: Batch { tally, groups, .. }, buffer, recorder, counted, .. } = self;
        recorder.begin(sequence, job.selection);
        let mut run = Run::new(model, start, job.selection).within(buffer);
        run.set_aftermath(self.aftermath);
        run.watch_for_panics(is_careful);
        let kinds = M::Operation::kinds().len();
        let has_branches = !model.facts().branches.is_empty();
        let mut operations = 0;
        // Any step may be the last, so a violation is noted before the next.
        let mut noted = 0;
        let mut note_new = |failures: &[Failure]| {
            if failures.len() > noted {
                noted = failures.len();
                job.sightings.iter().for_each(|it| it.add(sequence, failures));
            }
        };
        note_new(run.failures());
        while let Some((kind, outcome)) = step(&mut run) {
            note_new(run.failures());
            operations += 1;
            if operations > *counted {
                *counted = operations;
                tally.count_outcome::<M>(kind, &outcome);
            }
            if let Some(state) = model.abstract_state(run.state(), run.ghost()) {
                recorder.state(state);
            } else if !has_branches {
                let answer = tally.answers.mark(Answered::of::<M>(&outcome), kinds);
                recorder.step(kind, answer);
            } else {
                recorder.reach(M::reached(run.state()), run.tested());
            }
            if run.is_halted() {
                break;
            }
        }
        let branches = M::reached(run.state());
        if !self.skips_later_phases {
            for phase in [Phase::Quiescence, Phase::Recovery] {
                let mut listener = (job.sightings.as_ref())
                    .map(|it| it.listener(sequence, (phase, operations), run.failures()));
                run.pass(phase, listener.as_mut().map(|it| it as _));
                note_new(run.failures());
            }
        }
        if tally.counted.is_empty() {
            tally.counted.resize(model.run_facts().counted.len(), 0);
        }
        run.count(&mut tally.counted);
        let verdict = run.leave(buffer);
        tally.count_sequence(&verdict, branches);
        recorder.end(&mut tally.seen);
        if !verdict.failures.is_empty() {
            groups.count(sequence, &verdict.failures);
        }
        if let Some(sightings) = &job.sightings
            && (!verdict.undecided.is_empty() || verdict.halted.is_some())
        {
            sightings.note_undecided(sequence, verdict.halted);
        }
        *counted = 0;
    }

    pub(super) fn finish(mut self) -> Batch {
        self.recorder.end_all(&mut self.batch.tally.seen);
        self.batch
    }
}

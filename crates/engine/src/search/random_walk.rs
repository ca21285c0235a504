//! Random walks: sequences of operations that are enabled when they are drawn.

use crate::model::{Checked, Kind, Model, Operation, Outcome};
use crate::run::{NO_PANIC, Scenario, caught};
use crate::search::batch::{Runner, drawn};
use crate::search::operation_index::OperationIndex;
use crate::search::priorities::Priorities;
use crate::search::{Batch, Job, SequenceOptions, Source};
use crate::watch::{self, Trail};
use highwater_base::dice::Dice;
use std::mem;
use std::ops::{Range, RangeInclusive};
use std::sync::{Mutex, PoisonError};

/// How a walk chooses among the enabled operations.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub enum Choice {
    /// Independently at each step.
    Anew,
    /// By priorities that the walk draws once and changes a few times (PCT).
    #[default]
    ByPriority,
}

/// Draws random walks through a model.
///
/// This suits models in which few operations are enabled in each state. Each walk also contains the first refused
/// operation, to test that the refusal changes nothing.
#[derive(Clone, Debug)]
pub struct Walk<M: Model> {
    /// The model.
    pub model: M,
    /// The relative frequency of each kind of operation, if several are enabled.
    pub weights: Vec<u32>,
    /// Number of operations in a walk, unless nothing is enabled earlier.
    pub operations: RangeInclusive<u32>,
    /// How it chooses operations.
    pub choice: Choice,
}

impl<M: Model> Walk<M> {
    /// A walk with the weights of the model.
    pub fn new(model: M, operations: RangeInclusive<u32>) -> Self {
        let weights =
            (0..M::Operation::kinds().len()).map(Kind).map(model.facts().weight).collect();
        Self { model, weights, operations, choice: Choice::default() }
    }

    /// A walk with the lengths and weights of `options`.
    pub(crate) fn with(model: &M, options: &SequenceOptions) -> Self {
        let mut walk = Self::new(model.clone(), options.operations.clone());
        for (name, weight) in options.profile.map_or(&[][..], |profile| profile.weights) {
            if let Some(kind) = M::Operation::kinds().iter().position(|kind| kind == name) {
                walk.weights[kind] = *weight;
            }
        }
        for &(kind, weight) in &options.weights {
            walk.weights[kind.0] = weight;
        }
        walk
    }

    /// One walk, as a function that picks the next among operations that are all possible.
    pub(crate) fn among_possible(
        &self,
        mut dice: Dice,
    ) -> impl FnMut(&[M::Operation]) -> Option<M::Operation> {
        let mut known = OperationIndex::default();
        let mut priorities = Priorities::default();
        let mut steps = 0..dice.within(&self.operations);
        priorities.draw(steps.end, &mut dice);
        move |possible| {
            let weight = |operation: &M::Operation| self.weights[operation.kind().0];
            priorities.begin(steps.next()?, possible, &mut known, false, weight, &mut dice);
            let index = priorities.find(&mut dice, Some)?;
            priorities.note_taken(index, &mut dice);
            Some(possible[index].clone())
        }
    }
}

/// A walk in progress.
struct Walker<'w, M: Model> {
    walk: &'w Walk<M>,
    buffers: &'w mut Buffers<M>,
    dice: Dice,
    /// The index of its initial state.
    start: usize,
    /// The steps that are not begun.
    steps: Range<u32>,
    /// Whether a step is begun, and has not yet found an enabled operation.
    is_in_step: bool,
    has_refused: bool,
    /// The index of the offered operation that was tried last.
    tried: usize,
    trail: Option<Trail<M>>,
}

impl<'w, M: Model> Walker<'w, M> {
    fn new(walk: &'w Walk<M>, seed: u64, index: u64, buffers: &'w mut Buffers<M>) -> Self {
        let mut dice = Dice::new(seed, index);
        let initial = buffers.initial.len();
        // No random number is needed to choose a single initial state.
        let start = if initial > 1 { dice.below(initial as u32) as usize } else { 0 };
        let length = dice.within(&walk.operations);
        if buffers.priorities.is_overfull() {
            (buffers.known, buffers.priorities) = Default::default();
        }
        match walk.choice {
            Choice::Anew => buffers.priorities.renew(None),
            Choice::ByPriority => buffers.priorities.draw(length, &mut dice),
        }
        let steps = 0..length;
        let is_in_step = false;
        let has_refused = false;
        Self { walk, buffers, dice, start, steps, is_in_step, has_refused, tried: 0, trail: None }
    }

    /// Begins the next step, unless the last one has not ended. `None` at the end of the walk.
    fn offer(&mut self, state: &M::State) -> Option<()> {
        if !mem::replace(&mut self.is_in_step, true) {
            let step = self.steps.next()?;
            let Buffers { offered, offered_before, known, priorities, .. } = self.buffers;
            mem::swap(offered, offered_before);
            offered.clear();
            self.walk.model.offer(state, offered);
            let weight = |operation: &M::Operation| self.walk.weights[operation.kind().0];
            let are_the_same = are_equal(offered, offered_before);
            priorities.begin(step, offered, known, are_the_same, weight, &mut self.dice);
        }
        Some(())
    }

    /// Applies the next operation of the walk: an enabled one, or the first that is refused. `None` if no enabled
    /// operation has a weight.
    fn take(&mut self, state: &mut M::State) -> Option<(M::Operation, Outcome<M::Answer>)> {
        let Self { walk: Walk { model, .. }, dice, has_refused, tried, trail, .. } = self;
        let Buffers { offered, priorities, .. } = self.buffers;
        let before = M::REFUSAL_CHANGES_STATE.then(|| state.clone());
        let offered = offered.as_slice();
        let skips_refusals = *has_refused;
        let outcome = priorities.find(dice, |index| {
            *tried = index;
            let outcome = match trail {
                None => model.apply(state, &offered[index]),
                Some(trail) => apply_with_trail(model, state, &offered[index], trail),
            };
            if let (true, Some(before)) = (outcome.is_refused(), &before) {
                state.clone_from(before);
            }
            (!(skips_refusals && outcome.is_refused())).then_some(outcome)
        })?;
        if outcome.is_refused() {
            *has_refused = true;
        } else {
            priorities.note_taken(*tried, dice);
            self.is_in_step = false;
        }
        Some((offered[*tried].clone(), outcome))
    }
}

/// Applies an operation under watch. A refused one leaves no trace in the trail.
#[cold]
fn apply_with_trail<M: Model>(
    model: &M,
    state: &mut M::State,
    operation: &M::Operation,
    trail: &mut Trail<M>,
) -> Outcome<M::Answer> {
    let mut longer = trail.clone();
    longer.push(operation);
    let outcome = longer.watch(|| model.apply(state, operation));
    if !outcome.is_refused() {
        *trail = longer;
    }
    outcome
}

/// Whether two lists are equal. Branches once per 32 operations instead of at each, which is faster.
fn are_equal<O: PartialEq>(one: &[O], other: &[O]) -> bool {
    let ((parts, rest), (others, other_rest)) = (one.as_chunks::<32>(), other.as_chunks::<32>());
    let are_equal = |(one, other): (&[O; 32], &[O; 32])| {
        let mut are_equal = true;
        for (index, operation) in one.iter().enumerate() {
            are_equal &= *operation == other[index];
        }
        are_equal
    };
    one.len() == other.len() && rest == other_rest && parts.iter().zip(others).all(are_equal)
}

/// Buffers that successive walks reuse. They do not affect the drawn operations.
struct Buffers<M: Model> {
    initial: Vec<M::State>,
    offered: Vec<M::Operation>,
    /// The operations that were offered at the last step.
    offered_before: Vec<M::Operation>,
    known: OperationIndex<M::Operation>,
    priorities: Priorities,
}

impl<M: Model> Buffers<M> {
    fn new(model: &M) -> Self {
        Self {
            initial: model.initial().into_iter().collect(),
            offered: Vec::new(),
            offered_before: Vec::new(),
            known: OperationIndex::default(),
            priorities: Priorities::default(),
        }
    }
}

/// Draws many walks, one after the other.
struct Walks<'w, M: Model> {
    walk: &'w Walk<M>,
    buffers: Mutex<Option<Buffers<M>>>,
}

impl<M: Model> Source<M> for Walks<'_, M> {
    fn draw(&self, seed: u64, index: u64, operations: Vec<M::Operation>) -> Scenario<M> {
        let last = || self.buffers.lock().unwrap_or_else(PoisonError::into_inner);
        // After a panic of the model, the next walk has new buffers.
        let buffers = last().take();
        let mut buffers = buffers.unwrap_or_else(|| Buffers::new(&self.walk.model));
        let scenario = self.walk.walk(seed, index, operations, &mut buffers, false, usize::MAX);
        *last() = Some(buffers);
        scenario
    }

    fn draw_carefully(&self, seed: u64, index: u64) -> Scenario<M> {
        self.walk.draw_carefully(seed, index)
    }
}

impl<M: Model> Source<M> for Walk<M> {
    fn draw(&self, seed: u64, index: u64, operations: Vec<M::Operation>) -> Scenario<M> {
        self.walk(seed, index, operations, &mut Buffers::new(&self.model), false, usize::MAX)
    }

    fn draw_carefully(&self, seed: u64, index: u64) -> Scenario<M> {
        self.draw_beginning(seed, index, usize::MAX)
    }

    fn draw_beginning(&self, seed: u64, index: u64, length: usize) -> Scenario<M> {
        self.walk(seed, index, Vec::new(), &mut Buffers::new(&self.model), true, length)
    }

    fn run(&self, job: &Job, range: Range<u64>) -> Batch
    where
        M: Checked,
    {
        let is_careful = job.check_determinism || job.selection.contains(NO_PANIC);
        if is_careful || M::CHECKS_AFTERWARDS.is_none() || watch::is_trailed() {
            return job.run(&Walks { walk: self, buffers: Mutex::default() }, range);
        }
        // Each operation is applied once: the walk is checked while it is drawn.
        let mut runner = Runner::new(job);
        let mut buffers = None;
        for sequence in watch::sequences(range) {
            let walked = caught(|| {
                let buffers = buffers.get_or_insert_with(|| Buffers::new(&self.model));
                let mut walker = Walker::new(self, job.seed, sequence, buffers);
                runner.run(sequence, (&self.model, walker.start), false, |run| {
                    walker.offer(run.state())?;
                    let (operation, outcome) = run.apply_drawn(|state| walker.take(state))?;
                    Some((operation.kind(), outcome))
                });
            });
            if walked.is_err() {
                buffers = None;
                let drawn = drawn(self, job.seed, sequence, Vec::new());
                if runner.check_drawn(sequence, drawn).is_none() {
                    return runner.batch;
                }
            }
        }
        runner.finish()
    }
}

impl<M: Model> Walk<M> {
    /// Draws a walk. In careful mode it ends where the model panics while listing operations.
    fn walk(
        &self,
        seed: u64,
        index: u64,
        mut operations: Vec<M::Operation>,
        buffers: &mut Buffers<M>,
        is_careful: bool,
        length_max: usize,
    ) -> Scenario<M> {
        let mut walker = Walker::new(self, seed, index, buffers);
        walker.trail = watch::is_trailed().then(|| Trail::new(&self.model, walker.start));
        let mut state = walker.buffers.initial[walker.start].clone();
        operations.clear();
        let mut next = || {
            if is_careful { caught(|| walker.offer(&state)).ok()? } else { walker.offer(&state) }?;
            // The panic of an operation ends the walk, and is reported when the sequence is run.
            let Ok(taken) = caught(|| walker.take(&mut state)) else {
                return Some((walker.buffers.offered[walker.tried].clone(), true));
            };
            taken.map(|(operation, outcome)| (operation, outcome.is_halted()))
        };
        while operations.len() < length_max
            && let Some((operation, is_last)) = next()
        {
            operations.push(operation);
            if is_last {
                break;
            }
        }
        Scenario { model: self.model.clone(), start: walker.start, operations }
    }
}

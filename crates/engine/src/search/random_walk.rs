//! Random walks: sequences of operations that are enabled when they are drawn.

use crate::model::{Checked, Kind, Model, Operation, Outcome};
use crate::run::{Scenario, caught};
use crate::search::operation_index::OperationIndex;
use crate::search::priorities::Priorities;
use crate::search::{Batch, Job, SequenceOptions, Source};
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
        let weights = (0..M::Operation::kinds().len()).map(|kind| M::weight(Kind(kind))).collect();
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
        let (mut known, mut priorities) = (OperationIndex::default(), Priorities::default());
        let mut steps = 0..dice.within(&self.operations);
        priorities.draw(steps.end, &mut dice);
        move |possible| {
            let weight = |operation: &M::Operation| self.weights[operation.kind().0];
            priorities.begin(steps.next()?, possible, &mut known, false, weight, &mut dice);
            priorities.find(&mut dice, |place| Some(possible[place].clone()))
        }
    }

    /// Takes an enabled operation, and returns whether the walk can continue. `None` if no enabled operation has a
    /// weight. The first refused operation is stored in `refused`.
    fn take(
        &self,
        step: u32,
        state: &mut M::State,
        buffers: &mut Buffers<M>,
        refused: &mut Option<M::Operation>,
        dice: &mut Dice,
    ) -> Option<(M::Operation, bool)> {
        let weight = |operation: &M::Operation| self.weights[operation.kind().0];
        let Buffers { offered, known, priorities, .. } = buffers;
        let are_the_same = are_equal(offered, &buffers.offered_before);
        priorities.begin(step, offered, known, are_the_same, weight, dice);
        let before = M::REFUSAL_CHANGES_STATE.then(|| state.clone());
        let (mut place, offered) = (0, offered.as_slice());
        // `caught` surrounds the whole loop, not each operation, because many operations are refused.
        let applied = caught(|| {
            priorities.find(dice, |next| {
                place = next;
                match self.model.apply(state, &offered[next]) {
                    Outcome::Applied(_) => return Some(true),
                    Outcome::Halted(_) => return Some(false),
                    Outcome::Refused(_) => {}
                }
                if M::REFUSAL_CHANGES_STATE
                    && let Some(before) = &before
                {
                    state.clone_from(before);
                }
                if refused.is_none() {
                    *refused = Some(offered[next].clone());
                }
                None
            })
        });
        // A panic is reported when the sequence is run.
        let continues = applied.unwrap_or(Some(false))?;
        Some((offered[place].clone(), continues))
    }

    /// Lists the operations in `state`. `None` if the model panics in careful mode.
    fn offer(&self, state: &M::State, buffers: &mut Buffers<M>, is_careful: bool) -> Option<()> {
        mem::swap(&mut buffers.offered, &mut buffers.offered_before);
        let offered = &mut buffers.offered;
        offered.clear();
        if is_careful {
            return caught(|| self.model.offer(state, offered)).ok();
        }
        self.model.offer(state, offered);
        Some(())
    }
}

/// Whether two lists are equal. Branches once per 32 operations instead of at each, which is faster.
fn are_equal<O: PartialEq>(one: &[O], other: &[O]) -> bool {
    let ((parts, rest), (others, other_rest)) = (one.as_chunks::<32>(), other.as_chunks::<32>());
    let are_equal = |(one, other): (&[O; 32], &[O; 32])| {
        let mut are_equal = true;
        for (place, operation) in one.iter().enumerate() {
            are_equal &= *operation == other[place];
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
        let scenario = self.walk.walk(seed, index, operations, &mut buffers, false);
        *last() = Some(buffers);
        scenario
    }

    fn draw_carefully(&self, seed: u64, index: u64) -> Scenario<M> {
        self.walk.draw_carefully(seed, index)
    }
}

impl<M: Model> Source<M> for Walk<M> {
    fn draw(&self, seed: u64, index: u64, operations: Vec<M::Operation>) -> Scenario<M> {
        self.walk(seed, index, operations, &mut Buffers::new(&self.model), false)
    }

    fn draw_carefully(&self, seed: u64, index: u64) -> Scenario<M> {
        self.walk(seed, index, Vec::new(), &mut Buffers::new(&self.model), true)
    }

    fn run(&self, job: &Job, range: Range<u64>) -> Batch
    where
        M: Checked,
    {
        job.run(&Walks { walk: self, buffers: Mutex::default() }, range)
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
    ) -> Scenario<M> {
        let mut dice = Dice::new(seed, index);
        let initial = buffers.initial.len();
        // No random number is needed to choose a single initial state.
        let start = if initial > 1 { dice.below(initial as u32) as usize } else { 0 };
        let mut state = buffers.initial[start].clone();
        let mut refused = None;
        operations.clear();
        let length = dice.within(&self.operations);
        if buffers.priorities.is_overfull() {
            (buffers.known, buffers.priorities) = Default::default();
        }
        match self.choice {
            Choice::Anew => buffers.priorities.renew(None),
            Choice::ByPriority => buffers.priorities.draw(length, &mut dice),
        }
        for step in 0..length {
            let had_refused = refused.is_some();
            let taken = self
                .offer(&state, buffers, is_careful)
                .and_then(|()| self.take(step, &mut state, buffers, &mut refused, &mut dice));
            if !had_refused {
                operations.extend(refused.clone());
            }
            let Some((operation, continues)) = taken else { break };
            operations.push(operation);
            if !continues {
                break;
            }
        }
        Scenario { model: self.model.clone(), start, operations }
    }
}

//! Runs that resemble a given one. After a fix, they show whether the bug has only moved.

use highwater_base::dice::Dice;
use highwater_base::panics::caught;
use highwater_base::stop;
use highwater_engine::model::{Capability, Kind, Model, Operation};
use std::iter::repeat_n;

/// Number of operations by which a continuation may be longer than the given run.
const LONGER_MAX: u32 = 24;
/// Maximum number of new operations between two given ones.
const INSERTED_MAX: u32 = 4;
/// Greater weights of kinds are reduced to this.
const WEIGHT_MAX: u32 = 64;

/// An initial state by its number, and the operations after it.
type Given<'g, M> = (usize, &'g [<M as Model>::Operation]);

/// Draws runs that resemble a given one, each by its number.
#[derive(Debug)]
#[expect(clippy::type_complexity, reason = "names would hide the signatures")]
pub struct SimilarRuns<M: Model> {
    /// A run that begins like the given one: see [`run_near`].
    pub near: fn(&M, Given<'_, M>, u64) -> Vec<M::Operation>,
    /// A run that follows the given one through a changed model, and the number of given operations for which it has no
    /// counterpart. `None` if the model cannot fill in operations.
    pub followed: fn(&M, Given<'_, M>, u64) -> Option<(Vec<M::Operation>, usize)>,
}

impl<M: Model> Capability<M> for SimilarRuns<M> {}

impl<M: Model> SimilarRuns<M> {
    /// Those of `model`, or else runs whose new operations are drawn by their weights.
    pub fn usual(model: &M) -> Self {
        Self::of(model).unwrap_or(Self { near: near_by_weights, followed: |_, _, _| None })
    }
}

fn near_by_weights<M: Model>(model: &M, given: Given<'_, M>, index: u64) -> Vec<M::Operation> {
    let offering = model.offering_like(given.1);
    let mut dice = Dice::new(1, index);
    let next = &mut |state: &M::State| any_possible(&offering, state, &mut dice);
    run_near(model, given, &mut Dice::new(0, index), next)
}

/// Draws a run that begins with a prefix of `given`. Then it goes its own way, or takes the other given operations with
/// some new ones between them. `next` draws a new operation.
pub fn run_near<M: Model>(
    model: &M,
    (start, given): Given<'_, M>,
    dice: &mut Dice,
    next: &mut dyn FnMut(&M::State) -> Option<M::Operation>,
) -> Vec<M::Operation> {
    let length = given.len() as u32;
    let (prefix, rest) = given.split_at(dice.below(length + 1) as usize);
    // `None` stands for a new operation.
    let mut plan: Vec<_> = prefix.iter().map(Some).collect();
    let mut longer = rest.len() as u32 + LONGER_MAX;
    if dice.chance(2, 3) {
        let one_in = dice.pick(&[2, 4, 16]);
        for (number, operation) in rest.iter().enumerate() {
            if number == 0 || dice.chance(1, one_in) {
                plan.extend((0..=dice.below(INSERTED_MAX)).map(|_| None));
            }
            plan.push(Some(operation));
        }
        longer = LONGER_MAX;
    }
    plan.extend((0..dice.below(longer + 1)).map(|_| None));
    let mut operations = Vec::new();
    // After a panic, the last operation is the one that causes it.
    let _ = caught(|| {
        let mut state = model.start(start)?;
        for planned in plan {
            stop::check();
            let Some(operation) = planned.cloned().or_else(|| next(&state)) else { continue };
            operations.push(operation);
            let outcome = model.apply(&mut state, operations.last()?);
            if outcome.is_halted() || !model.is_within_bounds(&state) {
                break;
            }
        }
        Some(())
    });
    operations
}

/// Draws one of the offered operations that is not refused: first its kind, by weight, so that a kind with many
/// operations does not crowd out the others.
fn any_possible<M: Model>(model: &M, state: &M::State, dice: &mut Dice) -> Option<M::Operation> {
    let weight = model.facts().weight;
    let mut offered = Vec::new();
    model.offer(state, &mut offered);
    offered.retain(|operation| weight(operation.kind()) > 0);
    while !offered.is_empty() {
        let is_offered = |kind: &Kind| offered.iter().any(|operation| operation.kind() == *kind);
        let kinds = (0..M::Operation::kinds().len()).map(Kind).filter(is_offered);
        let lots = kinds.flat_map(|kind| repeat_n(kind, weight(kind).min(WEIGHT_MAX) as usize));
        let kind = dice.pick(&lots.collect::<Vec<_>>());
        let places = (0..offered.len()).filter(|&place| offered[place].kind() == kind);
        let operation = offered.swap_remove(dice.pick(&places.collect::<Vec<_>>()));
        if caught(|| model.apply(&mut state.clone(), &operation).is_refused()) != Ok(true) {
            return Some(operation);
        }
    }
    None
}

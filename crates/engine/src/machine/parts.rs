//! Optional abilities of a [`StateMachine`], each with its own trait.
//!
//! [`model!`](crate::declare_model!) detects which of these traits its type implements. For each trait, the macro reads
//! a constant of [`Probe`]. That constant exists only if the type implements the trait. If not, the compiler falls back
//! to the constant of the same name in [`Without`], which is `None`.

use crate::machine::StateMachine;
use crate::model::{Footprint, Words};
use crate::panel::{Legend, Panel, Story};
use std::marker::PhantomData;

/// A state machine with pictures of its own: a lane for each node, with its log and marks.
pub trait Drawn: StateMachine {
    /// The names of the symbols in its pictures.
    fn legend() -> Legend {
        Legend::default()
    }

    /// Draws a state. On entry, `panel` is empty or contains the picture of an earlier state.
    fn draw(&self, state: &Self::State, panel: &mut Panel);

    /// Reports the effects of `operation`, such as messages between nodes. `state` is the state before it.
    fn tell(&self, state: &Self::State, operation: &Self::Operation, story: &mut Story) {
        let _ = (state, operation, story);
    }
}

/// A state machine whose operations can be made simpler, so that counterexamples are easier to read.
pub trait Shrinkable: StateMachine {
    /// Adds simpler operations that may replace `operation`, the simplest first.
    fn simpler_operations(operation: &Self::Operation, simpler: &mut Vec<Self::Operation>);

    /// A single operation that may replace these two successive ones.
    fn merged(first: &Self::Operation, second: &Self::Operation) -> Option<Self::Operation> {
        let _ = (first, second);
        None
    }
}

/// A state machine that declares what its operations read and write, for partial-order reduction (`explore --por`).
pub trait Reducible: StateMachine {
    /// All operations that can ever be offered.
    fn operations_ever(&self) -> Vec<Self::Operation>;

    /// The places that `operation` reads and writes when applied in `state` or any later state: see
    /// [`Model::footprint`](crate::model::Model::footprint).
    fn footprint(&self, state: &Self::State, operation: &Self::Operation) -> Footprint;
}

/// A state machine with data that grows forever, such as a log. Only a part of that data affects what the machine can
/// do next.
pub trait Recurring: StateMachine {
    /// Writes the identity of `state` for liveness checks: see
    /// [`Model::identify_future`](crate::model::Model::identify_future).
    fn identify_future(&self, state: &Self::State, words: &mut Words);
}

type State<M> = <M as StateMachine>::State;
type Operation<M> = <M as StateMachine>::Operation;

/// The functions of [`Drawn`].
#[derive(Debug)]
pub struct Drawing<M: StateMachine> {
    pub(super) legend: fn() -> Legend,
    pub(super) draw: fn(&M, &State<M>, &mut Panel),
    pub(super) tell: fn(&M, &State<M>, &Operation<M>, &mut Story),
}

type Reduction<M> = (fn(&M) -> Vec<Operation<M>>, fn(&M, &State<M>, &Operation<M>) -> Footprint);
type Shrinking<M> = (
    fn(&M, &Operation<M>, &mut Vec<Operation<M>>),
    fn(&M, &Operation<M>, &Operation<M>) -> Option<Operation<M>>,
);
type Future<M> = fn(&M, &State<M>, &mut Words);

/// The optional traits that a type implements, as values.
#[derive(Debug)]
#[allow(missing_docs, reason = "each field is named after its trait")]
pub struct Parts<M: StateMachine> {
    pub drawing: Option<Drawing<M>>,
    pub shrinking: Option<Shrinking<M>>,
    pub reduction: Option<Reduction<M>>,
    pub future: Option<Future<M>>,
}

/// Has a constant for each optional trait that `M` implements.
#[derive(Debug)]
pub struct Probe<M>(PhantomData<M>);

impl<M: Drawn> Probe<M> {
    /// [`Drawn`].
    pub const DRAWING: Option<Drawing<M>> = Some(Drawing {
        legend: <M as Drawn>::legend,
        draw: <M as Drawn>::draw,
        tell: <M as Drawn>::tell,
    });
}

impl<M: Shrinkable> Probe<M> {
    /// [`Shrinkable`].
    pub const SHRINKING: Option<Shrinking<M>> = Some((
        |_, operation, simpler| M::simpler_operations(operation, simpler),
        |_, first, second| M::merged(first, second),
    ));
}

impl<M: Reducible> Probe<M> {
    /// [`Reducible`].
    pub const REDUCTION: Option<Reduction<M>> =
        Some((<M as Reducible>::operations_ever, <M as Reducible>::footprint));
}

impl<M: Recurring> Probe<M> {
    /// [`Recurring`].
    pub const FUTURE: Option<Future<M>> = Some(<M as Recurring>::identify_future);
}

/// Provides fallback constants for every type. A constant of [`Probe`] shadows the fallback of the same name.
pub trait Without<M: StateMachine> {
    /// [`Drawn`].
    const DRAWING: Option<Drawing<M>> = None;
    /// [`Shrinkable`].
    const SHRINKING: Option<Shrinking<M>> = None;
    /// [`Reducible`].
    const REDUCTION: Option<Reduction<M>> = None;
    /// [`Recurring`].
    const FUTURE: Option<Future<M>> = None;
}

impl<M: StateMachine> Without<M> for Probe<M> {}

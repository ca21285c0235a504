//! Properties of a model, and their checks.

mod ghost;
mod monitor;

#[doc(hidden)]
pub use ghost::Listed;
pub use ghost::PropertyGhost;
pub use monitor::{Judgement, Monitor};

use crate::model::{Model, Places};
use crate::property::monitor::DynMonitor;
use highwater_types::PropertyId;

/// A model with properties to check.
pub trait Properties: Model {
    /// The properties, fewer than [`PROPERTIES_MAX`](highwater_types::PROPERTIES_MAX).
    const PROPERTIES: &'static [Property<Self>];

    /// Whether a property is checked by default. Others are checked only if named.
    fn is_usual(&self, property: &str) -> bool {
        let _ = property;
        true
    }
}

/// An applied operation, with the states before and after it.
#[derive(Debug)]
#[non_exhaustive]
pub struct Transition<'s, M: Model> {
    /// The state before.
    pub before: &'s M::State,
    /// The operation.
    pub operation: &'s M::Operation,
    /// Its answer.
    pub answer: &'s M::Answer,
    /// The state after.
    pub after: &'s M::State,
}

/// A condition on a state.
type Condition<M> = fn(&M, &<M as Model>::State) -> bool;

/// Maximum number of [`Property::when`] premises of one property.
const PREMISES_MAX: usize = 4;

/// A property. Made by [`always`], [`no_deadlock`], [`step`], [`monitor`] or [`reachable`].
#[derive(Debug)]
pub struct Property<M: Model> {
    name: &'static str,
    statement: &'static str,
    check: Check<M>,
    /// The premises of [`Property::when`], then `None`.
    premises: [Option<Condition<M>>; PREMISES_MAX],
    past: Option<Past<M>>,
    words: Option<fn(&M, &M::State) -> String>,
    until: Option<fn(&M, &M::State) -> Places>,
}

#[derive(Debug)]
enum Check<M: Model> {
    Always(fn(&M, &M::State) -> bool),
    Transition(fn(&M, &Transition<'_, M>) -> bool),
    Monitor(fn(&M, &M::State) -> Box<dyn DynMonitor<M>>),
    Reachable(fn(&M, &M::State) -> bool),
}

/// A premise about the run so far.
#[derive(Debug)]
enum Past<M: Model> {
    /// It has held in some state of the run.
    Once(fn(&M, &M::State) -> bool),
    /// It held in the initial state.
    AtFirst(fn(&M, &M::State) -> bool),
}

/// The condition holds in every state.
pub const fn always<M: Model>(name: &'static str, holds: fn(&M, &M::State) -> bool) -> Property<M> {
    Property::new(name, Check::Always(holds))
}

/// The condition holds for every applied operation.
pub const fn step<M: Model>(
    name: &'static str,
    holds: fn(&M, &Transition<'_, M>) -> bool,
) -> Property<M> {
    Property::new(name, Check::Transition(holds))
}

/// A [`Monitor`] watches the run and finds violations.
pub const fn monitor<M: Model, W: Monitor<M>>(name: &'static str) -> Property<M> {
    Property::new(name, Check::Monitor(|model, state| Box::new(W::start(model, state))))
}

/// The condition holds in at least one state; it is reported if no such state is found.
pub const fn reachable<M: Model>(
    name: &'static str,
    condition: fn(&M, &M::State) -> bool,
) -> Property<M> {
    Property::new(name, Check::Reachable(condition))
}

/// Every state allows at least one operation. If the model may end, exclude its final states with
/// [`when`](Property::when): `no_deadlock("no-deadlock").when(|_, state| !state.is_done())`.
pub const fn no_deadlock<M: Model>(name: &'static str) -> Property<M> {
    always(name, has_enabled_operation)
        .showing(|_, state| format!("nothing can be done in {}", ghost::state_in_short(state).0))
}

/// Whether some operation is possible in this state.
fn has_enabled_operation<M: Model>(model: &M, state: &M::State) -> bool {
    let operations: Vec<_> = model.operations(state).into_iter().collect();
    // In such a model, even a refused operation can change the state.
    if M::REFUSAL_CHANGES_STATE {
        return !operations.is_empty();
    }
    let is_possible = |operation| !model.apply(&mut state.clone(), operation).is_refused();
    // A refused operation leaves the state as it was, so one copy serves for many. In case the model breaks this rule,
    // the result is confirmed with a new copy for each operation.
    let mut copy = state.clone();
    let first = operations.iter().position(|it| !model.apply(&mut copy, it).is_refused());
    first.is_some_and(|first| first == 0 || is_possible(&operations[first]))
        || operations.iter().any(is_possible)
}

impl<M: Model> Property<M> {
    const fn new(name: &'static str, check: Check<M>) -> Self {
        let premises = [None; PREMISES_MAX];
        Self { name, statement: "", check, premises, past: None, words: None, until: None }
    }

    /// Describes the property, in one sentence.
    #[must_use]
    pub const fn says(self, statement: &'static str) -> Self {
        Self { statement, ..self }
    }

    /// Adds a premise: the property is checked only in states in which `premise` holds (for an operation, in the
    /// state after it). If there is no such state, the property is reported as not tested. A [`monitor`] watches every
    /// operation, but its judgement counts only if all premises hold.
    ///
    /// # Panics
    /// The property has four such premises already.
    #[must_use]
    pub const fn when(mut self, premise: fn(&M, &M::State) -> bool) -> Self {
        let mut free = 0;
        while self.premises[free].is_some() {
            free += 1;
            assert!(
                free < PREMISES_MAX,
                "a property can have `when` four times; join them with &&"
            );
        }
        self.premises[free] = Some(premise);
        self
    }

    /// Adds a premise about the past: the property is checked from the first state in which `premise` holds, and for
    /// the operations after that state. In TLA+, `always("q", q).once(p)` is `[](P => []Q)`.
    ///
    /// # Panics
    /// The property has a premise about the past already.
    #[must_use]
    pub const fn once(self, premise: fn(&M, &M::State) -> bool) -> Self {
        self.after(Past::Once(premise))
    }

    /// Adds a premise about the initial state: the property is checked only in runs that begin in a state in which
    /// `premise` holds. In TLA+, `always("q", q).if_at_first(p)` is `P => []Q`.
    ///
    /// # Panics
    /// As [`Property::once`].
    #[must_use]
    pub const fn if_at_first(self, premise: fn(&M, &M::State) -> bool) -> Self {
        self.after(Past::AtFirst(premise))
    }

    const fn after(self, past: Past<M>) -> Self {
        assert!(self.past.is_none(), "a property can have only one premise about the past");
        Self { past: Some(past), ..self }
    }

    /// Describes a state that violates the property. Without it, the report shows the state, or the beginning of a long
    /// one. For a [`step`] or a [`monitor`], it describes the state after the operation, and follows their own text.
    #[must_use]
    pub const fn showing(self, words: fn(&M, &M::State) -> String) -> Self {
        Self { words: Some(words), ..self }
    }

    /// Declares the places that the property and its premises depend on: until one of them changes, it cannot become
    /// violated (or, for [`reachable`], satisfied). The default is all places. For partial-order reduction, see
    /// [`Model::footprint`].
    ///
    /// A [`step`], a [`monitor`], and a property with a premise about the past depend on the order of operations. For
    /// them, the reduction leaves out no operation, whatever is declared.
    #[must_use]
    pub const fn until(self, until: fn(&M, &M::State) -> Places) -> Self {
        Self { until: Some(until), ..self }
    }

    /// Whether all premises of [`Property::when`] hold.
    #[inline]
    fn applies(&self, model: &M, state: &M::State) -> bool {
        self.premises.iter().map_while(|premise| *premise).all(|premise| premise(model, state))
    }

    /// The places that the property depends on in `state`.
    fn places(&self, model: &M, state: &M::State) -> Places {
        let is_of_states = matches!(self.check, Check::Always(_) | Check::Reachable(_));
        let until = self.until.filter(|_| is_of_states && self.past.is_none());
        until.map_or(Places::ALL, |until| until(model, state))
    }

    const fn id(&self, number: usize) -> PropertyId {
        PropertyId::new(number, self.name, self.statement)
    }

    /// Whether some state must satisfy the property, rather than all.
    const fn is_reachable(&self) -> bool {
        matches!(self.check, Check::Reachable(_))
    }
}

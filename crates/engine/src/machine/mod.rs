//! The trait [`StateMachine`]: the small trait to begin with. Every state machine is also a [`Model`], so all engines
//! and commands work on it.

mod declared;
mod field;
mod parts;

pub use declared::Declared;
#[doc(hidden)]
pub use field::Field;
pub use parts::{Drawn, Recurring, Reducible, Shrinkable};
#[doc(hidden)]
pub use parts::{Parts, Probe, Without};

use crate::model::{
    self, Capabilities, Facts, Footprint, Identity, Model, Outcome, Parameter, Places, Rule, Words,
};
use crate::panel::{Legend, Panel, Story};
use crate::property::{Properties, Property};
use crate::search::shrink::Shrinking;
use crate::symmetry::{self, Symmetry};
use highwater_types::Renaming;
use std::fmt::Debug;
use std::ops::RangeInclusive;

/// A protocol, or any other system with states and operations, and the properties that it must have.
///
/// ```
/// use highwater::prelude::*;
///
/// model! {
///     /// Counts up and down.
///     struct Counter {
///         /// The highest allowed count.
///         limit: u8 = 1..=100,
///     }
/// }
///
/// impl StateMachine for Counter {
///     type State = u8;
///     type Operation = i8;
///
///     const PROPERTIES: &'static [Property<Self>] =
///         &[always("within-the-limit", |counter, &count| count <= counter.limit)];
///
///     fn initial_states(&self) -> impl IntoIterator<Item = u8> {
///         [0]
///     }
///
///     fn next_operations(&self, _count: &u8, next: &mut Vec<i8>) {
///         next.extend([1, -1]);
///     }
///
///     fn step(&self, count: &mut u8, &by: &i8) -> Result<(), &'static str> {
///         *count = count.checked_add_signed(by).ok_or("it is 0")?;
///         Ok(())
///     }
/// }
///
/// highwater::strategy::check(&Counter { limit: 100 }, 1..=20);
/// ```
///
/// The struct is declared with [`model!`](crate::declare_model!), which turns its fields into options. Further
/// abilities are separate traits; implement those that you need: [`Liveness`](crate::live::Liveness), [`Drawn`],
/// [`Shrinkable`], [`Reducible`], [`Recurring`]. The larger trait [`Model`] has all of these abilities and more, such
/// as answers of operations.
pub trait StateMachine: Declared {
    /// The whole state; cloning it should be cheap.
    type State: Clone + Debug + Identity + Send + Sync;
    /// An event, such as the arrival of a message, a client's request or a fault.
    type Operation: model::Operation;

    /// The properties that must hold, fewer than [`PROPERTIES_MAX`](highwater_types::PROPERTIES_MAX).
    const PROPERTIES: &'static [Property<Self>];

    /// The possible initial states, in a fixed order.
    fn initial_states(&self) -> impl IntoIterator<Item = Self::State>;

    /// Adds the operations to try in `state`, in a fixed order: all that are possible, and maybe others, which
    /// [`step`](StateMachine::step) refuses. Each refusal costs time.
    fn next_operations(&self, state: &Self::State, next: &mut Vec<Self::Operation>);

    /// Applies an operation. The same operation in equal states has the same effect, on every machine.
    ///
    /// # Errors
    /// Why the operation is impossible in this state, in a few words. The state is unchanged then.
    fn step(
        &self,
        state: &mut Self::State,
        operation: &Self::Operation,
    ) -> Result<(), &'static str>;

    /// Whether an exploration continues from `state`; bounds a model with infinitely many states. States out of bounds
    /// are checked and counted, but not expanded.
    fn in_bounds(&self, state: &Self::State) -> bool {
        let _ = state;
        true
    }

    /// The number of operations in a random run, as in `Some(100..=300)`. By default, a search tries 5 to 40, and
    /// longer runs as long as they reach states that shorter ones do not.
    fn run_length(&self) -> Option<RangeInclusive<u32>> {
        None
    }

    /// The symmetry for `explore --symmetry`, as in `Symmetry::nodes(3)`: see [`symmetry`].
    fn symmetry(&self) -> Symmetry {
        Symmetry::NONE
    }
}

type State<M> = <M as StateMachine>::State;
type Operation<M> = <M as StateMachine>::Operation;

impl<M: StateMachine> Model for M {
    type State = <M as StateMachine>::State;
    type Operation = <M as StateMachine>::Operation;
    type Answer = ();

    #[inline]
    fn initial(&self) -> impl IntoIterator<Item = State<M>> {
        self.initial_states()
    }

    fn operations(&self, state: &State<M>) -> impl IntoIterator<Item = Operation<M>> {
        // Enough for most states: growing the list again and again takes longer than some steps.
        let mut next = Vec::with_capacity(32);
        self.next_operations(state, &mut next);
        next
    }

    #[inline]
    fn offer(&self, state: &State<M>, offered: &mut Vec<Operation<M>>) {
        self.next_operations(state, offered);
    }

    #[inline]
    fn apply(&self, state: &mut State<M>, operation: &Operation<M>) -> Outcome {
        match self.step(state, operation) {
            Ok(()) => Outcome::Applied(()),
            Err(why) => Outcome::Refused(why),
        }
    }

    fn name(&self) -> &'static str {
        M::declared_name()
    }

    fn facts(&self) -> Facts {
        let legend = M::parts().drawing.map_or_else(Legend::default, |drawing| (drawing.legend)());
        Facts { usual_length: self.run_length(), legend, ..Facts::of::<M>() }
    }

    fn capabilities(&self) -> Capabilities<M> {
        let Some((simpler_operations, merged)) = M::parts().shrinking else {
            return Capabilities::new();
        };
        Capabilities::new().with(Shrinking { simpler_operations, merged, ..Shrinking::default() })
    }

    fn parameters(&self) -> Vec<Parameter<M>> {
        M::declared_parameters()
    }

    fn rules(&self) -> Vec<Rule<M>> {
        M::declared_rules()
    }

    #[inline]
    fn is_within_bounds(&self, state: &State<M>) -> bool {
        self.in_bounds(state)
    }

    #[inline]
    fn identify_future(&self, state: &State<M>, words: &mut Words) {
        match M::parts().future {
            Some(identify) => identify(self, state, words),
            None => state.identify(words),
        }
    }

    fn symmetries(&self) -> Result<Vec<Renaming>, String> {
        self.symmetry().renamings(self.name())
    }

    #[inline]
    fn identify_renamed(&self, state: &State<M>, renaming: &Renaming, words: &mut Words) {
        symmetry::renamed(renaming, || state.identify(words));
    }

    fn operations_ever(&self) -> Vec<Operation<M>> {
        M::parts().reduction.map_or_else(Vec::new, |(operations, _)| operations(self))
    }

    #[inline]
    fn footprint(&self, state: &State<M>, operation: &Operation<M>) -> Footprint {
        let all = Footprint::new(Places::ALL, Places::ALL);
        M::parts().reduction.map_or(all, |(_, footprint)| footprint(self, state, operation))
    }

    fn draw(&self, state: &State<M>, panel: &mut Panel) {
        match M::parts().drawing {
            Some(drawing) => (drawing.draw)(self, state, panel),
            None => panel.tell(state),
        }
    }

    fn tell(&self, state: &mut State<M>, operation: &Operation<M>, story: &mut Story) -> Outcome {
        let before = M::parts().drawing.map(|drawing| (drawing.tell, state.clone()));
        let outcome = Model::apply(self, state, operation);
        if let (Some((tell, before)), false) = (before, outcome.is_refused()) {
            tell(self, &before, operation, story);
        }
        outcome
    }
}

impl<M: StateMachine> Properties for M {
    const PROPERTIES: &'static [Property<M>] = <M as StateMachine>::PROPERTIES;
}

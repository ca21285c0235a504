//! The trait [`Model`]: a protocol as a state machine, for all engines.

mod capabilities;
mod checked;
mod configure;
mod facts;
mod fixed;
mod flaw;
mod footprint;
mod identity;
mod later_phase;
mod name;
mod operation;
mod outcome;
mod parameter;
mod recoveries;
mod rule;
mod starts;

pub use capabilities::{Capabilities, Capability};
pub use checked::Checked;
pub use configure::without;
#[doc(hidden)]
pub use configure::{ablated, check_parameters, choice_for, rules_off, rules_on, with_rule};
pub use facts::{Facts, RunFacts};
pub use fixed::Fixed;
pub use flaw::BRANCHES_MAX;
#[doc(hidden)]
pub use flaw::flaw;
pub use footprint::{Footprint, Places};
pub use identity::{Identity, Words};
pub(crate) use later_phase::Listener;
pub use later_phase::{Aftermath, ENDED, LaterPhase};
pub(crate) use name::name_of;
pub use operation::{BadOperation, Class, Kind, Operation, rows};
pub use outcome::Outcome;
#[doc(hidden)]
pub use outcome::notable_answer;
pub use parameter::{BadParameter, Parameter, Scope};
pub(crate) use recoveries::Recoveries;
pub use rule::{KNOWN_BUGS, Rule};
#[doc(hidden)]
pub use starts::starts_of;

use crate::panel::{Panel, Story};
use highwater_types::Renaming;
use serde_json::Value;
use std::fmt::Debug;

/// A protocol, with its configuration.
///
/// Implement the first six items: three types, the initial states, the operations, and their effect. All other
/// methods have correct defaults; override them for options, speed or output. Every
/// [`StateMachine`](crate::machine::StateMachine) is a model automatically.
///
/// # Contract
/// [`Model::apply`] is total and deterministic: the same operation in equal states gives equal states and equal
/// outcomes, on every machine. An operation that is impossible in a state is refused; it never panics.
pub trait Model: Clone + Debug + Send + Sync + 'static {
    /// The whole state; cloning it should be cheap.
    type State: Clone + Debug + Identity + Send + Sync;
    /// An event, such as the arrival of a message, a client's request or a fault.
    type Operation: Operation;
    /// The answer that an operation gives to its caller; `()` if none.
    type Answer: Clone + PartialEq + Debug;

    /// The possible initial states, in a fixed order.
    fn initial(&self) -> impl IntoIterator<Item = Self::State>;

    /// The operations to try in `state`, in a fixed order. The list must contain every possible operation, and may
    /// contain others, which [`Model::apply`] refuses.
    fn operations(&self, state: &Self::State) -> impl IntoIterator<Item = Self::Operation>;

    /// Applies an operation. A refused operation leaves the state unchanged, unless
    /// [`Model::REFUSAL_CHANGES_STATE`] is true.
    fn apply(&self, state: &mut Self::State, operation: &Self::Operation) -> Outcome<Self::Answer>;

    // ---- describing ----

    /// The model's name on the command line and in files. By default it comes from the type: `two-phase-commit`
    /// for `TwoPhaseCommit`. If you rename the type, return the old name here, so that existing files stay valid.
    fn name(&self) -> &'static str {
        name_of::<Self>()
    }

    /// The model's name and its disabled rules.
    fn title(&self) -> String {
        format!("{}{}", self.name(), configure::unusual_rules(self))
    }

    /// Plain facts about the model, such as its default bounds. Change some by `Facts { .., ..Facts::of::<Self>() }`.
    fn facts(&self) -> Facts {
        Facts::of::<Self>()
    }

    /// What else the model can do, such as simplifying its counterexamples. See [`Capability`].
    fn capabilities(&self) -> Capabilities<Self> {
        Capabilities::new()
    }

    // ---- configuring ----

    /// The parameters: options of commands, and fields of scenario files.
    fn parameters(&self) -> Vec<Parameter<Self>> {
        Vec::new()
    }

    /// Called when all parameters are set. Checks that each is in its range and that they fit together, and
    /// computes values that depend on several.
    ///
    /// # Errors
    /// The parameter that is wrong, and the reason.
    fn complete(&mut self) -> Result<(), BadParameter> {
        check_parameters(self)
    }

    /// The parameters that the user has given. Only `AnyModel` stores them, so that all its sequences and all its
    /// simpler configurations keep them.
    #[doc(hidden)]
    fn fixed_parameters(&self) -> Fixed {
        Fixed::NONE
    }

    /// Sets [`Model::fixed_parameters`]. `AnyModel` also tells its model, which may name the others in a report.
    #[doc(hidden)]
    fn fix_parameters(&mut self, fixed: Fixed) {
        drop(fixed);
    }

    /// The default configuration for explorations: small, so that there are few states.
    #[must_use]
    fn for_exploration(&self) -> Self {
        self.clone()
    }

    /// The model, changed to offer every operation of these classes.
    #[must_use]
    fn offering_classes(&self, is_offered: &dyn Fn(Class) -> bool) -> Self {
        let _ = is_offered;
        self.clone()
    }

    /// The model, changed to offer every operation similar to `operations`. Used to search for other sequences of such
    /// operations.
    #[must_use]
    fn offering_like(&self, operations: &[Self::Operation]) -> Self {
        let _ = operations;
        self.clone()
    }

    // ---- rules ----

    /// The rules that can be disabled, one by one, to see which failure each prevents.
    fn rules(&self) -> Vec<Rule<Self>> {
        Vec::new()
    }

    /// Corrected variants of this model, closest first, with the same states and operations. They show which rules
    /// would have prevented a violation. The default is the model with all rules made by [`Rule::new`] enabled; other
    /// rules cannot be enabled automatically.
    fn corrected_variants(&self) -> Vec<Self> {
        let mut corrected = self.clone();
        for rule in self.rules() {
            if rule.is_on(self) == Some(false) {
                corrected = rule.enabled_in(corrected);
            }
        }
        vec![corrected]
    }

    /// This configuration with the rules of `other`. Other parameters are kept.
    #[must_use]
    fn under_rules_of(&self, other: &Self) -> Self {
        let mut model = self.clone();
        for rule in self.rules() {
            model = match rule.is_on(other) {
                Some(true) => rule.enabled_in(model),
                Some(false) => rule.taken_from(&model),
                None => model,
            };
        }
        model
    }

    /// Adapts a state that was reached under other rules. Needed only if states contain rules.
    fn take_over(&self, state: &mut Self::State) {
        let _ = state;
    }

    // ---- stepping ----

    /// State number `start` of [`Model::initial`]. Override it if states are large, to avoid creating
    /// the others.
    #[inline]
    fn start(&self, start: usize) -> Option<Self::State> {
        self.initial().into_iter().nth(start)
    }

    /// Adds [`Model::operations`] to `offered`. Override it to avoid creating a list.
    #[inline]
    fn offer(&self, state: &Self::State, offered: &mut Vec<Self::Operation>) {
        offered.extend(self.operations(state));
    }

    /// Whether a refused operation may change the state.
    const REFUSAL_CHANGES_STATE: bool = false;

    /// Whether `operation` is sure to be refused without any change of `state`. An exploration then does not copy the
    /// state to try it. Called only if [`Model::REFUSAL_CHANGES_STATE`] is true.
    #[doc(hidden)]
    #[inline]
    fn refuses_at_once(&self, state: &Self::State, operation: &Self::Operation) -> bool {
        let _ = (state, operation);
        false
    }

    /// Whether an exploration continues from `state`; bounds a model with infinitely many states. States out of bounds
    /// are checked and counted, but not expanded.
    fn is_within_bounds(&self, state: &Self::State) -> bool {
        let _ = state;
        true
    }

    /// The number of an operation's class in [`Facts::classes`].
    #[inline]
    fn class(operation: &Self::Operation) -> Class {
        Class(operation.kind().0)
    }

    /// The [`Facts::branches`] that the run to `state` has reached, as a bit mask.
    fn reached(state: &Self::State) -> u64 {
        let _ = state;
        0
    }

    // ---- merging states ----

    /// Writes the identity of `state`. Override it if the identity depends on the model's configuration.
    #[inline]
    fn identify(&self, state: &Self::State, words: &mut Words) {
        state.identify(words);
    }

    /// Writes the identity of `state` for liveness checks: only what future behaviour depends on. Omit data that only
    /// grows and is never read again, such as the start of a log: otherwise no state repeats while it grows, and
    /// endless runs are not found.
    ///
    /// States with the same identity must behave alike: they offer equally many operations, operations at the same
    /// index lead to the same identity, and every promise's conditions have the same values. One of the states may
    /// reach a limit earlier than the others.
    #[inline]
    fn identify_future(&self, state: &Self::State, words: &mut Words) {
        self.identify(state, words);
    }

    /// All renamings, such as permutations of nodes, under which the model behaves the same. The first one changes
    /// nothing.
    ///
    /// # Errors
    /// The model has no symmetry besides the identity permutation; the message says why.
    fn symmetries(&self) -> Result<Vec<Renaming>, String> {
        Err(format!("the model {} names nothing that could be renamed", self.name()))
    }

    /// Writes the identity of `state` after a renaming from [`Model::symmetries`]. Normalize irrelevant details, such
    /// as the order of messages to different nodes.
    fn identify_renamed(&self, state: &Self::State, renaming: &Renaming, words: &mut Words) {
        let _ = renaming;
        self.identify(state, words);
    }

    /// All operations that can ever be offered, for partial-order reduction; none if the model does not declare
    /// what they read and write. See [`Model::footprint`].
    fn operations_ever(&self) -> Vec<Self::Operation> {
        Vec::new()
    }

    /// The places that `operation` reads and writes when applied in `state` or any later state. In a later state
    /// it may touch fewer, never more. If a limit ends the operation, include what it would do without the limit.
    ///
    /// An undeclared write can hide a violation. Explorations with partial-order reduction therefore test the
    /// declarations first, on random walks.
    fn footprint(&self, state: &Self::State, operation: &Self::Operation) -> Footprint {
        let _ = (state, operation);
        Footprint::new(Places::ALL, Places::ALL)
    }

    // ---- files and words ----

    /// The JSON of an operation in files.
    fn write_operation(&self, operation: &Self::Operation) -> Value {
        operation.to_json()
    }

    /// Reads an operation from a file. The model may learn names from it.
    ///
    /// # Errors
    /// The JSON is not an operation of this model; the error names the field and the reason.
    fn read_operation(&mut self, json: &Value) -> Result<Self::Operation, BadOperation> {
        Self::Operation::from_json(json)
    }

    /// An operation as text, on one line.
    fn operation_in_words(&self, operation: &Self::Operation) -> String {
        operation.in_words()
    }

    /// The kind of an answer in a few words, for statistics.
    fn answer_in_short(answer: &Self::Answer) -> &'static str {
        let _ = answer;
        outcome::DONE
    }

    /// An answer as text, on one line.
    fn answer_in_words(&self, answer: &Self::Answer) -> String {
        let is_unit = (answer as &dyn std::any::Any).is::<()>();
        if is_unit { Self::answer_in_short(answer).into() } else { format!("{answer:?}") }
    }

    /// A Rust expression for the registered model, for generated tests.
    fn in_rust(&self) -> String {
        format!("{}::default()", std::any::type_name::<Self>())
    }

    // ---- drawing ----

    /// Draws a state. On entry, `panel` is empty or contains the picture of an earlier state.
    fn draw(&self, state: &Self::State, panel: &mut Panel) {
        panel.tell(state);
    }

    /// Creates the initial state number `start`, like [`Model::start`], and reports its events.
    fn tell_start(&self, start: usize, story: &mut Story) -> Option<Self::State> {
        let _ = story;
        self.start(start)
    }

    /// Applies an operation, like [`Model::apply`], and reports the events and messages.
    fn tell(
        &self,
        state: &mut Self::State,
        operation: &Self::Operation,
        story: &mut Story,
    ) -> Outcome<Self::Answer> {
        let _ = story;
        self.apply(state, operation)
    }
}

//! The trait [`Model`]: a protocol as a state machine, for all engines.

mod checked;
mod configure;
mod continuation;
mod facts;
mod fixed;
mod flaw;
mod footprint;
mod identity;
mod later_phase;
mod name;
mod nearby;
mod operation;
mod outcome;
mod parameter;
mod recoveries;
mod rule;
mod starts;

pub use checked::Checked;
pub use configure::without;
#[doc(hidden)]
pub use configure::{ablated, check_parameters, choice_for, rules_off, rules_on, with_rule};
#[doc(hidden)]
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
#[doc(hidden)]
pub use nearby::run_near;
pub use operation::{BadOperation, Class, Kind, Operation, rows};
pub use outcome::Outcome;
#[doc(hidden)]
pub use outcome::notable_answer;
pub use parameter::{BadParameter, Parameter, Scope};
pub(crate) use recoveries::Recoveries;
pub use rule::{KNOWN_BUGS, Rule};
#[doc(hidden)]
pub use starts::starts_of;

use crate::panel::{Legend, Panel, Story};
use highwater_base::panics::caught;
use highwater_types::{PropertyId, Renaming};
use serde_json::Value;
use std::fmt::Debug;
use std::hint::black_box;
use std::ops::{Add, RangeInclusive};

/// A protocol, with its configuration.
///
/// Implement six items: three types, the initial states, the operations, and their effect. All other methods have
/// correct defaults; override them for options, speed or output. Every [`StateMachine`](crate::machine::StateMachine)
/// is a model automatically.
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

    /// The model's name on the command line and in files. By default it comes from the type: `two-phase-commit`
    /// for `TwoPhaseCommit`. If you rename the type, return the old name here, so that existing files stay valid.
    fn name(&self) -> &'static str {
        name_of::<Self>()
    }

    /// The relative frequency with which random searches draw operations of a kind.
    fn weight(kind: Kind) -> u32 {
        let _ = kind;
        1
    }

    /// The number of operations in a random run. By default, a search tries 5 to 40, and longer runs as long as they
    /// reach states that shorter ones do not.
    fn usual_length(&self) -> Option<RangeInclusive<u32>> {
        None
    }

    // ---- configuration ----

    /// The parameters: options of commands, and fields of scenario files.
    fn parameters() -> Vec<Parameter<Self>> {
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

    /// The rules that can be disabled, one by one, to see which failure each prevents.
    fn rules() -> Vec<Rule<Self>> {
        Vec::new()
    }

    /// Corrected variants of this model, closest first, with the same states and operations. They show which rules
    /// would have prevented a violation. The default is the model with all rules made by [`Rule::new`] enabled; other
    /// rules cannot be enabled automatically.
    fn corrected_variants(&self) -> Vec<Self> {
        let mut corrected = self.clone();
        for rule in Self::rules() {
            if rule.is_on(self) == Some(false) {
                corrected = rule.enabled_in(corrected);
            }
        }
        vec![corrected]
    }

    /// Adapts a state that was reached under other rules. Needed only if states contain rules.
    fn take_over(&self, state: &mut Self::State) {
        let _ = state;
    }

    /// The model's name and its disabled rules.
    fn title(&self) -> String {
        format!("{}{}", self.name(), configure::unusual_rules(self))
    }

    /// This configuration with the rules of `other`. Other parameters are kept.
    #[must_use]
    fn under_rules_of(&self, other: &Self) -> Self {
        let mut model = self.clone();
        for rule in Self::rules() {
            model = match rule.is_on(other) {
                Some(true) => rule.enabled_in(model),
                Some(false) => rule.taken_from(&model),
                None => model,
            };
        }
        model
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

    /// The default bounds of an exploration, as in `write=2,tick`; empty for all operations, without bounds.
    fn usual_bounds() -> &'static str {
        ""
    }

    /// Why this configuration never offers operations of a class, if so. A bound that names the class is then an error.
    fn excludes(&self, class: Class) -> Option<String> {
        let _ = class;
        None
    }

    /// The default configuration and bounds for liveness checks, if they are not those for explorations.
    fn for_liveness(&self) -> Option<(Self, &'static str)> {
        None
    }

    // ---- exploration ----

    /// State number `start` of [`Model::initial`]. Override it if states are large, to avoid creating
    /// the others.
    #[inline]
    fn start(&self, start: usize) -> Option<Self::State> {
        self.initial().into_iter().nth(start)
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

    /// Adds [`Model::operations`] to `offered`. Override it to avoid creating a list.
    #[inline]
    fn offer(&self, state: &Self::State, offered: &mut Vec<Self::Operation>) {
        offered.extend(self.operations(state));
    }

    /// Whether an exploration continues from `state`; bounds a model with infinitely many states. States out of bounds
    /// are checked and counted, but not expanded.
    fn is_within_bounds(&self, state: &Self::State) -> bool {
        let _ = state;
        true
    }

    /// The classes of operations that bounds of an exploration can name, by number. By default these are the kinds
    /// of operations.
    fn classes() -> &'static [&'static str] {
        Self::Operation::kinds()
    }

    /// A description, in one sentence, of a class that is not a kind of operations.
    fn describe_class(class: Class) -> &'static str {
        let _ = class;
        ""
    }

    /// The number of an operation's class in [`Model::classes`].
    #[inline]
    fn class(operation: &Self::Operation) -> Class {
        Class(operation.kind().0)
    }

    /// Names the part of the state that [`Model::identify`] omits although behaviour depends on it. Explorations of
    /// such a model may miss states and are never clean. Use this to reproduce a specification that makes the same
    /// omission.
    fn overlooks(&self) -> Option<&'static str> {
        None
    }

    /// Branches of the protocol that a good search should reach, by number.
    fn branches() -> &'static [&'static str] {
        &[]
    }

    /// The [`Model::branches`] that the run to `state` has reached, as a bit mask.
    fn reached(state: &Self::State) -> u64 {
        let _ = state;
        0
    }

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

    // ---- shrinking ----

    /// The complexity of a run, besides its length. Shrinking accepts a change from the methods below only if the run
    /// becomes shorter, or less complex at the same length. So shrinking always ends. Any measure is correct: each
    /// simpler run is executed to see whether it still fails.
    fn complexity(&self, operations: &[Self::Operation]) -> u64 {
        let _ = operations;
        Self::parameters().iter().fold(0, |all, one| all.saturating_add(one.excess(self)))
    }

    /// Adds simpler operations that may replace `operation`, the simplest first.
    fn simpler_operations(operation: &Self::Operation, simpler: &mut Vec<Self::Operation>) {
        let _ = (operation, simpler);
    }

    /// A single operation that may replace these two successive ones.
    fn merged(first: &Self::Operation, second: &Self::Operation) -> Option<Self::Operation> {
        let _ = (first, second);
        None
    }

    /// Adds simpler configurations for the same operations. By default these have smaller numbers.
    fn simpler(&self, simpler: &mut Vec<Self>) {
        for parameter in Self::parameters() {
            parameter.with_less(self, simpler);
        }
        simpler.retain_mut(|model| model.complete().is_ok());
    }

    /// Removes part number `part`, such as a node. The number is less than [`Model::parts`]. Returns the smaller model
    /// and the remaining operations, or `None` if the part is needed.
    fn without_part(
        &self,
        operations: &[Self::Operation],
        part: usize,
    ) -> Option<(Self, Vec<Self::Operation>)> {
        let _ = (operations, part);
        None
    }

    /// The number of parts that can be removed from a run.
    fn parts(&self) -> usize {
        0
    }

    /// The same run, with nodes, keys and similar ids renumbered in the order of their first use.
    fn renamed(&self, operations: &[Self::Operation]) -> (Self, Vec<Self::Operation>) {
        (self.clone(), operations.to_vec())
    }

    /// The recovery phase of a run as ordinary operations: faults stop, then some writes. With them a scenario can
    /// show a violation that otherwise appears only in that phase.
    fn written_out_recovery(&self) -> Vec<Self::Operation> {
        Vec::new()
    }

    /// Like [`Model::written_out_recovery`], for a recovery that depends on the run.
    fn written_out_recovery_after(
        &self,
        start: usize,
        operations: &[Self::Operation],
        awaited: Option<PropertyId>,
    ) -> Vec<Self::Operation> {
        let _ = (start, operations, awaited);
        self.written_out_recovery()
    }

    // ---- files and words ----

    /// The JSON of an operation in files.
    fn write_operation(&self, operation: &Self::Operation) -> Value {
        operation.to_json()
    }

    /// The operation that `operation` stands for in `state`, if operations can be named inexactly, as messages of nodes
    /// can.
    #[doc(hidden)]
    fn resolved(
        &self,
        state: &Self::State,
        operation: &Self::Operation,
    ) -> Option<Self::Operation> {
        let _ = (state, operation);
        None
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

    // ---- pictures ----

    /// The names of the symbols in its pictures.
    fn legend() -> Legend {
        Legend::default()
    }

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

    // ---- for `AnyModel`, which hides the type of the model ----

    /// Facts about the type of the model.
    #[doc(hidden)]
    fn facts(&self) -> Facts {
        Facts::of::<Self>()
    }

    /// Whether arithmetic overflow panics in the model's crate, instead of wrapping around.
    #[doc(hidden)]
    fn checks_overflow(&self) -> bool {
        // This method is compiled in the crate that registers the model. Unlike `+`, `Add::add` follows the setting of
        // that crate. If a panic cannot be caught, the test would end the program.
        cfg!(panic = "unwind") && caught(|| Add::add(black_box(u8::MAX), black_box(1))).is_err()
    }

    /// [`Model::parameters`].
    #[doc(hidden)]
    fn own_parameters(&self) -> Vec<Parameter<Self>> {
        Self::parameters()
    }

    /// [`Model::rules`].
    #[doc(hidden)]
    fn own_rules(&self) -> Vec<Rule<Self>> {
        Self::rules()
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
}

//! Models with the checks of their runs.

use crate::any_network::{Ladder, Task};
use crate::bytes::{Choices, Codec};
use crate::explore::{Expand, Expander, Exploration};
use crate::model::{
    Fixed, LaterPhase, Model, Outcome, Places, RunFacts, Words, continuation, nearby,
};
use crate::panel::{Notices, Story};
use crate::search::Sequences;
use crate::search::shrink::Target;
use crate::test_scope::{Method, Remarks, TestScope};
use highwater_base::dice::Dice;
use highwater_types::{Evidence, Findings, Numbered, PropertyId, Renaming, Selection};
use std::fmt::Debug;

/// A model with its checks: the interface of every engine.
///
/// A [`Model`] with a list of [`Properties`](crate::property::Properties) implements this automatically. Implement it
/// by hand if there are many checks after every operation, or checks in the middle of an operation.
pub trait Checked: Model {
    /// Ghost state: data that checkers keep between states, outside the model. The part that later checks depend on
    /// belongs to a state's identity.
    type Ghost: Clone + Debug + Send + Sync;

    /// All properties of this model.
    fn properties(&self) -> Vec<PropertyId>;

    /// The properties that are checked by default.
    fn usual(&self) -> Selection {
        Selection::of(&self.properties())
    }

    /// The properties that an exploration checks by default. Properties with ghost state increase the number of states.
    fn usual_of_states(&self) -> Selection {
        self.usual()
    }

    /// What this way of checking covers, and what it leaves out whatever happens.
    #[doc(hidden)]
    fn test_scope(&self, _method: Method) -> TestScope {
        TestScope::default()
    }

    /// What there is to say about a run that has ended with this ghost state.
    #[doc(hidden)]
    fn remarks(&self, _ghost: &Self::Ghost) -> Remarks {
        Remarks::default()
    }

    /// The generator for searches, unless the model's registration names another.
    fn usual_sequences() -> Sequences<Self> {
        Sequences::default()
    }

    /// The encoding of fuzz inputs, unless the model's registration names another.
    fn usual_codec() -> Box<dyn Codec<Self>> {
        Box::new(Choices)
    }

    /// Reachability properties: reported if no state satisfies them.
    fn must_be_seen(&self) -> Selection {
        Selection::NONE
    }

    /// The places that the properties in `selection` depend on: until one of them changes, no property becomes violated
    /// (or satisfied, for reachability). Return all places if they are unknown, or if a property depends on the path to
    /// the state. Properties that are already violated or satisfied need no places.
    fn holds_until(&self, state: &Self::State, selection: Selection) -> Places {
        let _ = (state, selection);
        Places::ALL
    }

    /// Starts checking a run, in its initial state.
    fn watch(
        &self,
        state: &Self::State,
        selection: Selection,
        findings: &mut Findings,
    ) -> Self::Ghost;

    /// Applies an operation like [`Model::apply`], and checks the properties.
    fn apply_watched(
        &self,
        state: &mut Self::State,
        operation: &Self::Operation,
        ghost: &mut Self::Ghost,
        findings: &mut Findings,
    ) -> Outcome<Self::Answer>;

    /// Like [`Checked::apply_watched`], for an operation that [`Model::offer`] has offered in this state. Override it
    /// to skip the guard.
    #[inline]
    fn apply_offered(
        &self,
        state: &mut Self::State,
        operation: &Self::Operation,
        ghost: &mut Self::Ghost,
        findings: &mut Findings,
    ) -> Outcome<Self::Answer> {
        self.apply_watched(state, operation, ghost, findings)
    }

    /// Applies an operation to a copy of the state `before`.
    #[doc(hidden)]
    #[inline]
    fn apply_after(
        &self,
        before: &Self::State,
        state: &mut Self::State,
        operation: &Self::Operation,
        ghost: &mut Self::Ghost,
        findings: &mut Findings,
    ) -> Outcome<Self::Answer> {
        let _ = before;
        self.apply_offered(state, operation, ghost, findings)
    }

    /// Whether [`Checked::apply_watched`] is [`Model::apply`] and then, unless the operation is refused,
    /// [`Checked::check_applied`]. If so, whether that needs the state before the operation.
    #[doc(hidden)]
    const CHECKS_AFTERWARDS: Option<bool> = None;

    /// Checks an operation that was applied; see [`Checked::CHECKS_AFTERWARDS`].
    #[doc(hidden)]
    fn check_applied(
        &self,
        states: (Option<&Self::State>, &Self::State),
        applied: (&Self::Operation, &Outcome<Self::Answer>),
        ghost: &mut Self::Ghost,
        findings: &mut Findings,
    ) {
        let _ = (states, applied, ghost, findings);
        unreachable!("the checks of this model are not separate from its operations")
    }

    /// Whether a run has a second phase: [`Checked::settle`], then [`Checked::recover`].
    const HAS_SECOND_PHASE: bool = false;

    /// Quiescence: runs the model without new operations until it is idle, and checks the result. Returns the limit
    /// that ended it, if any.
    fn settle(
        &self,
        state: &mut Self::State,
        ghost: &mut Self::Ghost,
        findings: &mut Findings,
        phase: &mut LaterPhase<'_>,
    ) -> Option<&'static str> {
        let _ = (state, ghost, findings, phase);
        None
    }

    /// Recovery: stops all faults until the model has recovered or time is up, and checks the result. Returns the limit
    /// that ended it, if any.
    fn recover(
        &self,
        state: &mut Self::State,
        ghost: &mut Self::Ghost,
        findings: &mut Findings,
        phase: &mut LaterPhase<'_>,
    ) -> Option<&'static str> {
        let _ = (state, ghost, findings, phase);
        None
    }

    /// Runs quiescence like [`Checked::settle`], and reports its events.
    fn tell_settling(&self, state: &mut Self::State, story: &mut Story) -> Option<&'static str> {
        let _ = (state, story);
        None
    }

    /// Stops all faults like [`Checked::recover`], and reports the events.
    fn tell_recovery(&self, state: &mut Self::State, story: &mut Story) -> Option<&'static str> {
        let _ = (state, story);
        None
    }

    /// Names of the two phases.
    fn phases_in_words() -> [&'static str; 2] {
        [
            "the model runs without new operations until it is idle",
            "faults stop, until the model has recovered or time is up",
        ]
    }

    /// Explains a violation in words.
    fn explain(&self, evidence: &Evidence) -> String {
        evidence.in_words(&Numbered)
    }

    /// Adds notable facts of this moment besides the checked properties.
    fn take_notice(&self, state: &Self::State, ghost: &Self::Ghost, notices: &mut Notices) {
        let _ = (state, ghost, notices);
    }

    /// Encodes the part of the ghost state that later checks depend on.
    fn identify_ghost(&self, ghost: &Self::Ghost, words: &mut Words);

    /// Whether the ghost state has no part in a state's identity.
    #[doc(hidden)]
    #[inline]
    fn forgets(ghost: &Self::Ghost) -> bool {
        let _ = ghost;
        false
    }

    /// Encodes the ghost state after a renaming from [`Model::symmetries`].
    fn identify_ghost_renamed(&self, ghost: &Self::Ghost, renaming: &Renaming, words: &mut Words) {
        let _ = renaming;
        self.identify_ghost(ghost, words);
    }

    /// The reason why the ghost state of these properties cannot be renamed, if there is one.
    #[doc(hidden)]
    fn asymmetry(&self, selection: Selection, renaming: &Renaming) -> Option<String> {
        let _ = (selection, renaming);
        None
    }

    /// Adds further statistics at the end of a run, in the order of [`Checked::counted`].
    fn count(&self, state: &Self::State, ghost: &Self::Ghost, counts: &mut [u64]) {
        let _ = (state, ghost, counts);
    }

    /// The names of the statistics of [`Checked::count`], as paths: `gone.LEADER.writes`.
    fn counted() -> &'static [&'static str] {
        &[]
    }

    /// A coarse digest of a state, if a search should count these as the model's behaviours.
    #[doc(hidden)]
    #[inline]
    fn abstract_state(&self, state: &Self::State, ghost: &Self::Ghost) -> Option<u64> {
        let _ = (state, ghost);
        None
    }

    /// A shorter run with the same violation, and another order of operations. Asked when no operation can be removed
    /// from the given run any more. Gives up once `proceed` returns false.
    #[doc(hidden)]
    fn rescheduled(
        &self,
        start: usize,
        operations: &[Self::Operation],
        target: &Target,
        proceed: &mut dyn FnMut() -> bool,
    ) -> Option<Vec<Self::Operation>> {
        let _ = (start, operations, target, proceed);
        None
    }

    // ---- for `AnyModel`, which hides the type of the model ----

    /// Facts about the model's runs.
    #[doc(hidden)]
    fn run_facts(&self) -> RunFacts {
        RunFacts {
            has_second_phase: Self::HAS_SECOND_PHASE,
            phases: Self::phases_in_words(),
            counted: Self::counted(),
        }
    }

    /// Whether a bounded search from this point of a run violates `property`; for `None`, whether it finds a panic.
    #[doc(hidden)]
    fn can_violate(
        &self,
        state: &Self::State,
        ghost: &Self::Ghost,
        property: Option<PropertyId>,
    ) -> bool {
        self.searches_continuations()
            && continuation::can_violate(self, &(state.clone(), ghost.clone()), property)
    }

    /// Whether a rule takes effect if it is enabled in the middle of a run.
    #[doc(hidden)]
    fn switches_rules(&self) -> bool {
        true
    }

    /// Whether [`Checked::can_violate`] searches at all.
    #[doc(hidden)]
    fn searches_continuations(&self) -> bool {
        true
    }

    /// Run number `index` among those that resemble the given one: see [`run_near`](crate::model::run_near).
    #[doc(hidden)]
    fn near(
        &self,
        start: usize,
        operations: &[Self::Operation],
        index: u64,
    ) -> Vec<Self::Operation> {
        let model = self.offering_like(operations);
        let mut dice = Dice::new(1, index);
        let next = &mut |state: &Self::State| nearby::any_possible(&model, state, &mut dice);
        nearby::run_near(self, (start, operations), &mut Dice::new(0, index), next)
    }

    /// Run number `index` among those that follow the given one through a changed model, and the number of given
    /// operations for which it has no counterpart. `None` if the model cannot fill in operations.
    #[doc(hidden)]
    fn followed(
        &self,
        _start: usize,
        _operations: &[Self::Operation],
        _index: u64,
    ) -> Option<(Vec<Self::Operation>, usize)> {
        None
    }

    /// The reason why a part of this parameter's value has no effect, if so. Commands refuse it; stored files keep it.
    #[doc(hidden)]
    fn ignores_option(&self, _parameter: &str) -> Option<&'static str> {
        None
    }

    /// The parameters that some sequences change, although they are not [drawn](crate::model::Scope::Drawn) in all.
    #[doc(hidden)]
    fn varied(&self, _fixed: &Fixed) -> Vec<&'static str> {
        Vec::new()
    }

    /// Whether its actors are nodes, each of whose steps takes at most one message.
    #[doc(hidden)]
    fn has_nodes(&self) -> bool {
        false
    }

    /// Tells what explains the failed recovery of a settled state, in place of all its events. Only nodes do.
    #[doc(hidden)]
    fn tell_stall(&self, _state: &Self::State, _story: &mut Story) {}

    /// How to declare that a violation is intended. [`Checked::explain`] ends with it.
    #[doc(hidden)]
    fn advice(&self, _evidence: &Evidence) -> Option<String> {
        None
    }

    /// The headings of the parameters that a finding need not show.
    #[doc(hidden)]
    fn headings_at_defaults(&self) -> Vec<String> {
        Vec::new()
    }

    /// Whether reports count the offsets of logs from 0.
    #[doc(hidden)]
    fn counts_from_zero(&self) -> bool {
        false
    }

    /// The kinds of operations that this model never offers.
    #[doc(hidden)]
    fn absent_kinds(&self) -> Vec<&'static str> {
        Vec::new()
    }

    /// The `Debug` text of each node, which [`NodeText`](crate::vocabulary::NodeText) reads.
    #[doc(hidden)]
    fn actor_states(&self, _state: &Self::State) -> Vec<String> {
        Vec::new()
    }

    /// The model with clocks that stand still, and with clocks that race. Empty if that cannot show whether time matters
    /// for these operations.
    #[doc(hidden)]
    fn with_wrong_clocks(&self, _operations: &[Self::Operation]) -> Vec<Self> {
        Vec::new()
    }

    /// Runs `explore --any-network` on the current rayon pool, or says why it cannot.
    #[doc(hidden)]
    fn explore_any_network(&self, _task: &Task<'_>) -> Result<Ladder<Self>, String> {
        Err(format!(
            "--any-network: {} is one state machine, not nodes that exchange messages; choose another --model, or \
             leave the option out",
            self.name()
        ))
    }

    /// Whether `nightly` runs [`Checked::explore_any_network`].
    #[doc(hidden)]
    fn is_proved_nightly(&self) -> bool {
        false
    }

    /// Creates the expander, the only part of an exploration that depends on the type of the model.
    #[doc(hidden)]
    fn expander<'e>(&'e self, exploration: &'e Exploration<'e, Self>) -> Box<dyn Expand + 'e> {
        Box::new(Expander::of(exploration))
    }
}

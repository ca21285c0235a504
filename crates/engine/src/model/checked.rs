//! The trait [`Checked`]: a model with the checks of its runs.

use crate::model::{LaterPhase, Model, Outcome, Places, RunFacts, Words};
use crate::panel::{Notices, Story};
use crate::test_scope::{Method, TestScope};
use highwater_types::{Evidence, Findings, Numbered, PropertyId, Renaming, Selection};
use std::fmt::Debug;

/// A model with its checks: the interface of every engine.
///
/// A [`Model`] with a list of [`Properties`](crate::property::Properties) implements this automatically. Implement it
/// by hand if there are many checks after every operation, or checks in the middle of an operation. Only the first five
/// items are required.
pub trait Checked: Model {
    /// Ghost state: data that checkers keep between states, outside the model. The part that later checks depend on
    /// belongs to a state's identity.
    type Ghost: Clone + Debug + Send + Sync;

    /// All properties of this model.
    fn properties(&self) -> Vec<PropertyId>;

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

    /// Encodes the part of the ghost state that later checks depend on.
    fn identify_ghost(&self, ghost: &Self::Ghost, words: &mut Words);

    // ---- what is checked ----

    /// The properties that are checked by default.
    fn usual(&self) -> Selection {
        Selection::of(&self.properties())
    }

    /// The properties that an exploration checks by default. Properties with ghost state increase the number of states.
    fn usual_of_states(&self) -> Selection {
        self.usual()
    }

    /// Reachability properties: reported if no state satisfies them.
    fn must_be_seen(&self) -> Selection {
        Selection::NONE
    }

    /// What this way of checking covers, and what it leaves out whatever happens.
    #[doc(hidden)]
    fn test_scope(&self, _method: Method) -> TestScope {
        TestScope::default()
    }

    /// Facts about the model's runs.
    fn run_facts(&self) -> RunFacts {
        RunFacts::default()
    }

    // ---- faster checks ----

    /// Like [`Checked::apply_watched`], for an operation that [`Model::offer`] has offered in this state. `before` is a
    /// copy of the state, if the caller has one. Override it to skip the guard, or a copy.
    #[inline]
    fn apply_offered(
        &self,
        before: Option<&Self::State>,
        state: &mut Self::State,
        operation: &Self::Operation,
        ghost: &mut Self::Ghost,
        findings: &mut Findings,
    ) -> Outcome<Self::Answer> {
        let _ = before;
        self.apply_watched(state, operation, ghost, findings)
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

    // ---- merging states ----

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

    /// The places that the properties in `selection` depend on: until one of them changes, no property becomes violated
    /// (or satisfied, for reachability). Return all places if they are unknown, or if a property depends on the path to
    /// the state. Properties that are already violated or satisfied need no places.
    fn holds_until(&self, state: &Self::State, selection: Selection) -> Places {
        let _ = (state, selection);
        Places::ALL
    }

    // ---- later phases, if `run_facts` names them ----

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

    // ---- reporting ----

    /// Explains a violation in words.
    fn explain(&self, evidence: &Evidence) -> String {
        evidence.in_words(&Numbered)
    }

    /// Adds notable facts of this moment besides the checked properties.
    fn take_notice(&self, state: &Self::State, ghost: &Self::Ghost, notices: &mut Notices) {
        let _ = (state, ghost, notices);
    }

    /// Adds further statistics at the end of a run, in the order of [`RunFacts::counted`].
    fn count(&self, state: &Self::State, ghost: &Self::Ghost, counts: &mut [u64]) {
        let _ = (state, ghost, counts);
    }

    /// A coarse digest of a state, if a search should count these as the model's behaviours.
    #[doc(hidden)]
    #[inline]
    fn abstract_state(&self, state: &Self::State, ghost: &Self::Ghost) -> Option<u64> {
        let _ = (state, ghost);
        None
    }
}

//! [`Checked`] for [`AnyModel`].

use crate::any::AnyModel;
use crate::any::values::{AnyAnswer, AnyGhost, AnyOperation, AnyState, answered};
use highwater_engine::model::{Checked, LaterPhase, Outcome, Places, RunFacts, Words};
use highwater_engine::panel::{Notices, Story};
use highwater_engine::test_scope::{Method, TestScope};
use highwater_types::{Evidence, Findings, PropertyId, Renaming, Selection};

use crate::any::forward::forward;

forward! {
    impl Checked for AnyModel {
        type Ghost = AnyGhost;

        // These three only save time in hot loops, which have the concrete type.
        fn apply_offered(
            &self,
            _before: Option<&AnyState>,
            state: &mut AnyState,
            operation: &AnyOperation,
            ghost: &mut AnyGhost,
            findings: &mut Findings,
        ) -> Outcome<AnyAnswer> {
            self.0.apply_watched(state, operation, ghost, findings)
        }

        fn check_applied(
            &self,
            _states: (Option<&AnyState>, &AnyState),
            _applied: (&AnyOperation, &Outcome<AnyAnswer>),
            _ghost: &mut AnyGhost,
            _findings: &mut Findings,
        ) {
            unreachable!("`CHECKS_AFTERWARDS` is `None`")
        }

        fn forgets(_ghost: &AnyGhost) -> bool {
            false
        }
    }

    trait DynChecked {
        fn properties(&self) -> Vec<PropertyId> {
            Checked::properties(self)
        }

        fn usual(&self) -> Selection {
            Checked::usual(self)
        }

        fn usual_of_states(&self) -> Selection {
            Checked::usual_of_states(self)
        }

        fn test_scope(&self, method: Method) -> TestScope {
            Checked::test_scope(self, method)
        }

        fn must_be_seen(&self) -> Selection {
            Checked::must_be_seen(self)
        }

        fn holds_until(&self, state: &AnyState, selection: Selection) -> Places {
            Checked::holds_until(self, state.of::<M>(), selection)
        }

        fn watch(&self, state: &AnyState, selection: Selection, findings: &mut Findings) -> AnyGhost {
            AnyGhost::new::<M>(Checked::watch(self, state.of::<M>(), selection, findings))
        }

        fn apply_watched(
            &self,
            state: &mut AnyState,
            operation: &AnyOperation,
            ghost: &mut AnyGhost,
            findings: &mut Findings,
        ) -> Outcome<AnyAnswer> {
            let (state, operation, ghost) =
                (state.of_mut::<M>(), operation.of::<M>(), ghost.of_mut::<M>());
            answered::<M>(Checked::apply_watched(self, state, operation, ghost, findings))
        }

        fn settle(
            &self,
            state: &mut AnyState,
            ghost: &mut AnyGhost,
            findings: &mut Findings,
        phase: &mut LaterPhase<'_>,
        ) -> Option<&'static str> {
            Checked::settle(self, state.of_mut::<M>(), ghost.of_mut::<M>(), findings, phase)
        }

        fn recover(
            &self,
            state: &mut AnyState,
            ghost: &mut AnyGhost,
            findings: &mut Findings,
        phase: &mut LaterPhase<'_>,
        ) -> Option<&'static str> {
            Checked::recover(self, state.of_mut::<M>(), ghost.of_mut::<M>(), findings, phase)
        }

        fn tell_settling(&self, state: &mut AnyState, story: &mut Story) -> Option<&'static str> {
            Checked::tell_settling(self, state.of_mut::<M>(), story)
        }

        fn tell_recovery(&self, state: &mut AnyState, story: &mut Story) -> Option<&'static str> {
            Checked::tell_recovery(self, state.of_mut::<M>(), story)
        }

        fn explain(&self, evidence: &Evidence) -> String {
            Checked::explain(self, evidence)
        }

        fn take_notice(&self, state: &AnyState, ghost: &AnyGhost, notices: &mut Notices) {
            Checked::take_notice(self, state.of::<M>(), ghost.of::<M>(), notices);
        }

        fn identify_ghost(&self, ghost: &AnyGhost, words: &mut Words) {
            Checked::identify_ghost(self, ghost.of::<M>(), words);
        }

        fn identify_ghost_renamed(&self, ghost: &AnyGhost, renaming: &Renaming, words: &mut Words) {
            Checked::identify_ghost_renamed(self, ghost.of::<M>(), renaming, words);
        }

        fn asymmetry(&self, selection: Selection, renaming: &Renaming) -> Option<String> {
            Checked::asymmetry(self, selection, renaming)
        }

        fn count(&self, state: &AnyState, ghost: &AnyGhost, counts: &mut [u64]) {
            Checked::count(self, state.of::<M>(), ghost.of::<M>(), counts);
        }

        fn abstract_state(&self, state: &AnyState, ghost: &AnyGhost) -> Option<u64> {
            Checked::abstract_state(self, state.of::<M>(), ghost.of::<M>())
        }

        fn run_facts(&self) -> RunFacts {
            Checked::run_facts(self)
        }
    }
}

//! [`Checked`] for [`AnyModel`].

use crate::any::AnyModel;
use crate::any::values::{AnyAnswer, AnyGhost, AnyOperation, AnyState, answered, typed, untyped};
use highwater_engine::any_network::{Ladder, Task};
use highwater_engine::explore::{Expand, Exploration};
use highwater_engine::model::{Checked, Fixed, LaterPhase, Outcome, Places, RunFacts, Words};
use highwater_engine::panel::{Notices, Story};
use highwater_engine::search::shrink::{Case, Target};
use highwater_engine::test_scope::{Method, Remarks, TestScope};
use highwater_types::{Evidence, Findings, PropertyId, Renaming, Selection};

use crate::any::forward::forward;

forward! {
    impl Checked for AnyModel {
        type Ghost = AnyGhost;

        fn expander<'e>(&'e self, exploration: &'e Exploration<'e, Self>) -> Box<dyn Expand + 'e> {
            self.0.expander(exploration)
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

        fn remarks(&self, ghost: &AnyGhost) -> Remarks {
            Checked::remarks(self, ghost.of::<M>())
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

        fn can_violate(
            &self,
            state: &AnyState,
            ghost: &AnyGhost,
            property: Option<PropertyId>,
        ) -> bool {
            Checked::can_violate(self, state.of::<M>(), ghost.of::<M>(), property)
        }

        fn near(&self, start: usize, operations: &[AnyOperation], index: u64) -> Vec<AnyOperation> {
            untyped::<M>(Checked::near(self, start, &typed::<M>(operations), index))
        }

        fn followed(&self, start: usize, operations: &[AnyOperation], index: u64) -> Option<(Vec<AnyOperation>, usize)> {
            Checked::followed(self, start, &typed::<M>(operations), index).map(|(all, missed)| (untyped::<M>(all), missed))
        }

        fn explore_any_network(&self, task: &Task<'_>) -> Result<Ladder<AnyModel>, String> {
            let (own, mut any) = (Checked::explore_any_network(self, task)?, Ladder::default());
            (any.rungs, any.terms, any.left_out) = (own.rungs, own.terms, own.left_out);
            (any.situations, any.only_assertions) = (own.situations, own.only_assertions);
            any.counterexample = own.counterexample.map(|Case { scenario, failure }| {
                let mut scenario = AnyModel::scenario(scenario);
                scenario.model.1 = task.fixed.clone();
                Case { scenario, failure }
            });
            Ok(any)
        }

        fn varied(&self, fixed: &Fixed) -> Vec<&'static str> {
            Checked::varied(self, fixed)
        }

        fn has_nodes(&self) -> bool {
            Checked::has_nodes(self)
        }

        fn actor_states(&self, state: &AnyState) -> Vec<String> {
            Checked::actor_states(self, state.of::<M>())
        }

        fn tell_stall(&self, state: &AnyState, story: &mut Story) {
            Checked::tell_stall(self, state.of::<M>(), story);
        }

        fn advice(&self, evidence: &Evidence) -> Option<String> {
            Checked::advice(self, evidence)
        }

        fn headings_at_defaults(&self) -> Vec<String> {
            Checked::headings_at_defaults(self)
        }

        fn counts_from_zero(&self) -> bool {
            Checked::counts_from_zero(self)
        }

        fn absent_kinds(&self) -> Vec<&'static str> {
            Checked::absent_kinds(self)
        }

        fn with_wrong_clocks(&self, operations: &[AnyOperation]) -> Vec<AnyModel> {
            Checked::with_wrong_clocks(self, &typed::<M>(operations)).into_iter().map(AnyModel::new).collect()
        }

        fn is_proved_nightly(&self) -> bool {
            Checked::is_proved_nightly(self)
        }

        fn switches_rules(&self) -> bool {
            Checked::switches_rules(self)
        }

        fn ignores_option(&self, parameter: &str) -> Option<&'static str> {
            Checked::ignores_option(self, parameter)
        }

        fn rescheduled(
            &self,
            start: usize,
            operations: &[AnyOperation],
            target: &Target,
            proceed: &mut dyn FnMut() -> bool,
        ) -> Option<Vec<AnyOperation>> {
            Checked::rescheduled(self, start, &typed::<M>(operations), target, proceed).map(untyped::<M>)
        }

        fn count(&self, state: &AnyState, ghost: &AnyGhost, counts: &mut [u64]) {
            Checked::count(self, state.of::<M>(), ghost.of::<M>(), counts);
        }

        fn run_facts(&self) -> RunFacts {
            Checked::run_facts(self)
        }
    }
}

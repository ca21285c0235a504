//! One type for all models, so that code for it is compiled once instead of once per model.
//!
//! The hot loops keep the concrete type: [`Expand`] explores some hundred states in one call, and
//! [`Source::run`](highwater_engine::search::Source::run) runs a batch of sequences. All other calls are dispatched at run time.

mod codec;
mod expander;
mod object;
mod source;
mod values;

#[doc(hidden)]
pub use codec::AnyCodec;
#[doc(hidden)]
pub use source::sequences;
pub use values::{AnyAnswer, AnyGhost, AnyOperation, AnyState};

use crate::object::ModelObject;
use crate::values::{known, typed, untyped};
use highwater_engine::explore::{Expand, Exploration, Explored};
use highwater_engine::model::{
    BadOperation, BadParameter, Checked, Class, Facts, Footprint, Model, Outcome, Parameter,
    Places, Rule, RunFacts, Words,
};
use highwater_engine::panel::{Notices, Panel, Story};
use highwater_engine::run::Scenario;
use highwater_types::{Evidence, Findings, PropertyId, Renaming, Selection};
use serde_json::Value;
use std::any::Any;
use std::fmt;
use std::ops::RangeInclusive;
use std::sync::Arc;

/// A model of any type.
#[derive(Clone)]
pub struct AnyModel(Arc<dyn ModelObject>);

impl AnyModel {
    /// Wraps a model.
    pub fn new<M: Checked>(model: M) -> Self {
        // An `AnyModel` is not wrapped again.
        match (&model as &dyn Any).downcast_ref::<Self>() {
            Some(any) => any.clone(),
            None => Self(Arc::new(model)),
        }
    }

    /// The model with its concrete type.
    ///
    /// # Panics
    /// If it has another type.
    pub fn of<M: Checked>(&self) -> &M {
        known(&*self.0)
    }

    pub(crate) fn of_mut<M: Checked>(&mut self) -> &mut M {
        let model: &mut dyn Any = self.object();
        model.downcast_mut().expect("a parameter or rule is one of its own model")
    }

    /// Mutable access to the model. Clones that share it keep the old value.
    fn object(&mut self) -> &mut dyn ModelObject {
        if Arc::get_mut(&mut self.0).is_none() {
            self.0 = Arc::from(self.0.copied());
        }
        Arc::get_mut(&mut self.0).unwrap_or_else(|| unreachable!("nobody else has the copy"))
    }

    /// Explores all states within the default bounds, on the current rayon pool, as long as `go_on` returns true.
    pub fn explore(&self, selection: Selection, go_on: &dyn Fn() -> bool) -> Explored<Self> {
        Exploration { selection, ..Exploration::of(self) }.run(go_on, |_| ())
    }

    /// Wraps a scenario.
    pub fn scenario<M: Checked>(scenario: Scenario<M>) -> Scenario<Self> {
        // As in `new`: the operations must not be wrapped again either.
        if let Some(any) = (&scenario as &dyn Any).downcast_ref::<Scenario<Self>>() {
            return any.clone();
        }
        let Scenario { model, start, operations } = scenario;
        Scenario { model: Self::new(model), start, operations: untyped::<M>(operations) }
    }

    /// A scenario with its concrete type.
    ///
    /// # Panics
    /// If it has another type.
    pub fn scenario_of<M: Checked>(scenario: &Scenario<Self>) -> Scenario<M> {
        let Scenario { model, start, operations } = scenario;
        Scenario {
            model: model.of::<M>().clone(),
            start: *start,
            operations: typed::<M>(operations),
        }
    }
}

impl fmt::Debug for AnyModel {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(&*self.0, f)
    }
}

/// Constants about the model cannot be given here, because they depend on its concrete type. [`Model::facts`] returns
/// them.
impl Model for AnyModel {
    type State = AnyState;
    type Operation = AnyOperation;
    type Answer = AnyAnswer;

    fn initial(&self) -> impl IntoIterator<Item = AnyState> {
        self.0.initial()
    }

    fn operations(&self, state: &AnyState) -> impl IntoIterator<Item = AnyOperation> {
        let mut offered = Vec::new();
        self.0.offer(state, &mut offered);
        offered
    }

    fn apply(&self, state: &mut AnyState, operation: &AnyOperation) -> Outcome<AnyAnswer> {
        self.0.apply(state, operation)
    }

    fn name(&self) -> &'static str {
        self.0.name()
    }

    fn complete(&mut self) -> Result<(), BadParameter> {
        self.object().complete()
    }

    fn mended(&self) -> Vec<Self> {
        self.0.mended()
    }

    fn take_over(&self, state: &mut AnyState) {
        self.0.take_over(state);
    }

    fn title(&self) -> String {
        self.0.title()
    }

    fn under_rules_of(&self, other: &Self) -> Self {
        self.0.under_rules_of(other)
    }

    fn for_exploration(&self) -> Self {
        self.0.for_exploration()
    }

    fn offering_classes(&self, is_offered: &dyn Fn(Class) -> bool) -> Self {
        self.0.offering_classes(is_offered)
    }

    fn offering_like(&self, operations: &[AnyOperation]) -> Self {
        self.0.offering_like(operations)
    }

    fn start(&self, start: usize) -> Option<AnyState> {
        self.0.start(start)
    }

    fn offer(&self, state: &AnyState, offered: &mut Vec<AnyOperation>) {
        self.0.offer(state, offered);
    }

    fn is_within_bounds(&self, state: &AnyState) -> bool {
        self.0.is_within_bounds(state)
    }

    fn class(operation: &AnyOperation) -> Class {
        operation.class()
    }

    fn usual_length(&self) -> Option<RangeInclusive<u32>> {
        self.0.usual_length()
    }

    fn checks_overflow(&self) -> bool {
        self.0.checks_overflow()
    }

    fn overlooks(&self) -> Option<&'static str> {
        self.0.overlooks()
    }

    fn reached(state: &AnyState) -> u64 {
        state.reached()
    }

    fn identify(&self, state: &AnyState, words: &mut Words) {
        self.0.identify(state, words);
    }

    fn identify_future(&self, state: &AnyState, words: &mut Words) {
        self.0.identify_future(state, words);
    }

    fn symmetries(&self) -> Result<Vec<Renaming>, String> {
        self.0.symmetries()
    }

    fn identify_renamed(&self, state: &AnyState, renaming: &Renaming, words: &mut Words) {
        self.0.identify_renamed(state, renaming, words);
    }

    fn operations_ever(&self) -> Vec<AnyOperation> {
        self.0.operations_ever()
    }

    fn footprint(&self, state: &AnyState, operation: &AnyOperation) -> Footprint {
        self.0.footprint(state, operation)
    }

    fn complexity(&self, operations: &[AnyOperation]) -> u64 {
        self.0.complexity(operations)
    }

    fn simpler_operations(operation: &AnyOperation, simpler: &mut Vec<AnyOperation>) {
        simpler.extend(operation.simpler());
    }

    fn merged(first: &AnyOperation, second: &AnyOperation) -> Option<AnyOperation> {
        first.merged(second)
    }

    fn simpler(&self, simpler: &mut Vec<Self>) {
        simpler.extend(self.0.simpler());
    }

    fn without_part(
        &self,
        operations: &[AnyOperation],
        part: usize,
    ) -> Option<(Self, Vec<AnyOperation>)> {
        self.0.without_part(operations, part)
    }

    fn parts(&self) -> usize {
        self.0.parts()
    }

    fn renamed(&self, operations: &[AnyOperation]) -> (Self, Vec<AnyOperation>) {
        self.0.renamed(operations)
    }

    fn written_out_recovery(&self) -> Vec<AnyOperation> {
        self.0.written_out_recovery()
    }

    fn write_operation(&self, operation: &AnyOperation) -> Value {
        self.0.write_operation(operation)
    }

    fn read_operation(&mut self, json: &Value) -> Result<AnyOperation, BadOperation> {
        self.object().read_operation(json)
    }

    fn operation_in_words(&self, operation: &AnyOperation) -> String {
        self.0.operation_in_words(operation)
    }

    fn answer_in_short(answer: &AnyAnswer) -> &'static str {
        answer.in_short()
    }

    fn answer_in_words(&self, answer: &AnyAnswer) -> String {
        self.0.answer_in_words(answer)
    }

    fn in_rust(&self) -> String {
        self.0.in_rust()
    }

    fn draw(&self, state: &AnyState, panel: &mut Panel) {
        self.0.draw(state, panel);
    }

    fn tell_start(&self, start: usize, story: &mut Story) -> Option<AnyState> {
        self.0.tell_start(start, story)
    }

    fn tell(
        &self,
        state: &mut AnyState,
        operation: &AnyOperation,
        story: &mut Story,
    ) -> Outcome<AnyAnswer> {
        self.0.tell(state, operation, story)
    }

    fn facts(&self) -> Facts {
        self.0.facts()
    }

    fn own_parameters(&self) -> Vec<Parameter<Self>> {
        self.0.parameters()
    }

    fn own_rules(&self) -> Vec<Rule<Self>> {
        self.0.rules()
    }
}

impl Checked for AnyModel {
    type Ghost = AnyGhost;

    fn properties(&self) -> Vec<PropertyId> {
        self.0.properties()
    }

    fn usual(&self) -> Selection {
        self.0.usual()
    }

    fn usual_of_states(&self) -> Selection {
        self.0.usual_of_states()
    }

    fn must_be_seen(&self) -> Selection {
        self.0.must_be_seen()
    }

    fn holds_until(&self, state: &AnyState, selection: Selection) -> Places {
        self.0.holds_until(state, selection)
    }

    fn watch(&self, state: &AnyState, selection: Selection, findings: &mut Findings) -> AnyGhost {
        self.0.watch(state, selection, findings)
    }

    fn apply_watched(
        &self,
        state: &mut AnyState,
        operation: &AnyOperation,
        ghost: &mut AnyGhost,
        findings: &mut Findings,
    ) -> Outcome<AnyAnswer> {
        self.0.apply_watched(state, operation, ghost, findings)
    }

    fn settle(
        &self,
        state: &mut AnyState,
        ghost: &mut AnyGhost,
        findings: &mut Findings,
    ) -> Option<&'static str> {
        self.0.settle(state, ghost, findings)
    }

    fn recover(
        &self,
        state: &mut AnyState,
        ghost: &mut AnyGhost,
        findings: &mut Findings,
    ) -> Option<&'static str> {
        self.0.recover(state, ghost, findings)
    }

    fn tell_settling(&self, state: &mut AnyState, story: &mut Story) -> Option<&'static str> {
        self.0.tell_settling(state, story)
    }

    fn tell_recovery(&self, state: &mut AnyState, story: &mut Story) -> Option<&'static str> {
        self.0.tell_recovery(state, story)
    }

    fn explain(&self, evidence: &Evidence) -> String {
        self.0.explain(evidence)
    }

    fn take_notice(&self, state: &AnyState, ghost: &AnyGhost, notices: &mut Notices) {
        self.0.take_notice(state, ghost, notices);
    }

    fn identify_ghost(&self, ghost: &AnyGhost, words: &mut Words) {
        self.0.identify_ghost(ghost, words);
    }

    fn identify_ghost_renamed(&self, ghost: &AnyGhost, renaming: &Renaming, words: &mut Words) {
        self.0.identify_ghost_renamed(ghost, renaming, words);
    }

    fn asymmetry(&self, selection: Selection, renaming: &Renaming) -> Option<String> {
        self.0.asymmetry(selection, renaming)
    }

    fn can_violate(
        &self,
        state: &AnyState,
        ghost: &AnyGhost,
        property: Option<PropertyId>,
    ) -> bool {
        self.0.can_violate(state, ghost, property)
    }

    fn count(&self, state: &AnyState, ghost: &AnyGhost, counts: &mut [u64]) {
        self.0.count(state, ghost, counts);
    }

    fn run_facts(&self) -> RunFacts {
        self.0.run_facts()
    }

    fn expander<'e>(&'e self, exploration: &'e Exploration<'e, Self>) -> Box<dyn Expand + 'e> {
        self.0.expander(exploration)
    }
}

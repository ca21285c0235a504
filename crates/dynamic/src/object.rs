//! The object-safe form of [`Model`] and [`Checked`], with values that carry their type.

use crate::AnyModel;
use crate::expander::expander;
use crate::values::{AnyAnswer, AnyGhost, AnyOperation, AnyState, each, typed, untyped};
use highwater_engine::explore::{Expand, Exploration};
use highwater_engine::model::{
    BadOperation, BadParameter, Checked, Class, Facts, Footprint, Model, Outcome, Parameter,
    Places, Rule, RunFacts, Words,
};
use highwater_engine::panel::{Notices, Panel, Story};
use highwater_types::{Evidence, Findings, PropertyId, Renaming, Selection};
use serde_json::Value;
use std::any::Any;
use std::fmt::Debug;
use std::ops::RangeInclusive;

/// A model of any type.
pub(super) trait ModelObject: Any + Debug + Send + Sync {
    fn copied(&self) -> Box<dyn ModelObject>;
    fn facts(&self) -> Facts;
    fn run_facts(&self) -> RunFacts;
    fn parameters(&self) -> Vec<Parameter<AnyModel>>;
    fn rules(&self) -> Vec<Rule<AnyModel>>;
    fn initial(&self) -> Vec<AnyState>;
    fn start(&self, start: usize) -> Option<AnyState>;
    fn offer(&self, state: &AnyState, offered: &mut Vec<AnyOperation>);
    fn apply(&self, state: &mut AnyState, operation: &AnyOperation) -> Outcome<AnyAnswer>;
    fn name(&self) -> &'static str;
    fn complete(&mut self) -> Result<(), BadParameter>;
    fn mended(&self) -> Vec<AnyModel>;
    fn take_over(&self, state: &mut AnyState);
    fn title(&self) -> String;
    fn under_rules_of(&self, other: &AnyModel) -> AnyModel;
    fn for_exploration(&self) -> AnyModel;
    fn offering_classes(&self, is_offered: &dyn Fn(Class) -> bool) -> AnyModel;
    fn offering_like(&self, operations: &[AnyOperation]) -> AnyModel;
    fn is_within_bounds(&self, state: &AnyState) -> bool;
    fn usual_length(&self) -> Option<RangeInclusive<u32>>;
    fn checks_overflow(&self) -> bool;
    fn overlooks(&self) -> Option<&'static str>;
    fn identify(&self, state: &AnyState, words: &mut Words);
    fn identify_future(&self, state: &AnyState, words: &mut Words);
    fn symmetries(&self) -> Result<Vec<Renaming>, String>;
    fn identify_renamed(&self, state: &AnyState, renaming: &Renaming, words: &mut Words);
    fn operations_ever(&self) -> Vec<AnyOperation>;
    fn footprint(&self, state: &AnyState, operation: &AnyOperation) -> Footprint;
    fn complexity(&self, operations: &[AnyOperation]) -> u64;
    fn simpler(&self) -> Vec<AnyModel>;
    fn without_part(&self, operations: &[AnyOperation], part: usize) -> Option<Run>;
    fn parts(&self) -> usize;
    fn renamed(&self, operations: &[AnyOperation]) -> Run;
    fn written_out_recovery(&self) -> Vec<AnyOperation>;
    fn write_operation(&self, operation: &AnyOperation) -> Value;
    fn read_operation(&mut self, json: &Value) -> Result<AnyOperation, BadOperation>;
    fn operation_in_words(&self, operation: &AnyOperation) -> String;
    fn answer_in_words(&self, answer: &AnyAnswer) -> String;
    fn in_rust(&self) -> String;
    fn draw(&self, state: &AnyState, panel: &mut Panel);
    fn tell_start(&self, start: usize, story: &mut Story) -> Option<AnyState>;
    fn tell(
        &self,
        state: &mut AnyState,
        operation: &AnyOperation,
        story: &mut Story,
    ) -> Outcome<AnyAnswer>;

    fn properties(&self) -> Vec<PropertyId>;
    fn usual(&self) -> Selection;
    fn usual_of_states(&self) -> Selection;
    fn must_be_seen(&self) -> Selection;
    fn holds_until(&self, state: &AnyState, selection: Selection) -> Places;
    fn watch(&self, state: &AnyState, selection: Selection, findings: &mut Findings) -> AnyGhost;
    fn apply_watched(
        &self,
        state: &mut AnyState,
        operation: &AnyOperation,
        ghost: &mut AnyGhost,
        findings: &mut Findings,
    ) -> Outcome<AnyAnswer>;
    fn settle(
        &self,
        state: &mut AnyState,
        ghost: &mut AnyGhost,
        findings: &mut Findings,
    ) -> Option<&'static str>;
    fn recover(
        &self,
        state: &mut AnyState,
        ghost: &mut AnyGhost,
        findings: &mut Findings,
    ) -> Option<&'static str>;
    fn tell_settling(&self, state: &mut AnyState, story: &mut Story) -> Option<&'static str>;
    fn tell_recovery(&self, state: &mut AnyState, story: &mut Story) -> Option<&'static str>;
    fn explain(&self, evidence: &Evidence) -> String;
    fn take_notice(&self, state: &AnyState, ghost: &AnyGhost, notices: &mut Notices);
    fn identify_ghost(&self, ghost: &AnyGhost, words: &mut Words);
    fn identify_ghost_renamed(&self, ghost: &AnyGhost, renaming: &Renaming, words: &mut Words);
    fn asymmetry(&self, selection: Selection, renaming: &Renaming) -> Option<String>;
    fn can_violate(&self, state: &AnyState, ghost: &AnyGhost, property: Option<PropertyId>)
    -> bool;
    fn count(&self, state: &AnyState, ghost: &AnyGhost, counts: &mut [u64]);
    fn expander<'e>(&'e self, exploration: &'e Exploration<'e, AnyModel>) -> Box<dyn Expand + 'e>;
}

/// A model with a sequence of operations.
type Run = (AnyModel, Vec<AnyOperation>);

fn answered<M: Model>(outcome: Outcome<M::Answer>) -> Outcome<AnyAnswer> {
    match outcome {
        Outcome::Applied(answer) => Outcome::Applied(AnyAnswer::new::<M>(answer)),
        Outcome::Refused(why) => Outcome::Refused(why),
        Outcome::Halted(limit) => Outcome::Halted(limit),
    }
}

impl<M: Checked> ModelObject for M {
    fn copied(&self) -> Box<dyn ModelObject> {
        Box::new(self.clone())
    }

    fn facts(&self) -> Facts {
        Model::facts(self)
    }

    fn run_facts(&self) -> RunFacts {
        Checked::run_facts(self)
    }

    fn parameters(&self) -> Vec<Parameter<AnyModel>> {
        each(self.own_parameters(), |one| {
            one.seen_through(AnyModel::of::<M>, AnyModel::of_mut::<M>)
        })
    }

    fn rules(&self) -> Vec<Rule<AnyModel>> {
        each(self.own_rules(), |one| one.seen_through(AnyModel::of::<M>, AnyModel::of_mut::<M>))
    }

    fn initial(&self) -> Vec<AnyState> {
        each(Model::initial(self), AnyState::new::<M>)
    }

    fn start(&self, start: usize) -> Option<AnyState> {
        Model::start(self, start).map(AnyState::new::<M>)
    }

    fn offer(&self, state: &AnyState, offered: &mut Vec<AnyOperation>) {
        let mut own = Vec::new();
        Model::offer(self, state.of::<M>(), &mut own);
        offered.append(&mut untyped::<M>(own));
    }

    fn apply(&self, state: &mut AnyState, operation: &AnyOperation) -> Outcome<AnyAnswer> {
        answered::<M>(Model::apply(self, state.of_mut::<M>(), operation.of::<M>()))
    }

    fn name(&self) -> &'static str {
        Model::name(self)
    }

    fn complete(&mut self) -> Result<(), BadParameter> {
        Model::complete(self)
    }

    fn mended(&self) -> Vec<AnyModel> {
        each(Model::mended(self), AnyModel::new)
    }

    fn take_over(&self, state: &mut AnyState) {
        Model::take_over(self, state.of_mut::<M>());
    }

    fn title(&self) -> String {
        Model::title(self)
    }

    fn under_rules_of(&self, other: &AnyModel) -> AnyModel {
        AnyModel::new(Model::under_rules_of(self, other.of::<M>()))
    }

    fn for_exploration(&self) -> AnyModel {
        AnyModel::new(Model::for_exploration(self))
    }

    fn offering_classes(&self, is_offered: &dyn Fn(Class) -> bool) -> AnyModel {
        AnyModel::new(Model::offering_classes(self, is_offered))
    }

    fn offering_like(&self, operations: &[AnyOperation]) -> AnyModel {
        AnyModel::new(Model::offering_like(self, &typed::<M>(operations)))
    }

    fn is_within_bounds(&self, state: &AnyState) -> bool {
        Model::is_within_bounds(self, state.of::<M>())
    }

    fn usual_length(&self) -> Option<RangeInclusive<u32>> {
        Model::usual_length(self)
    }

    fn checks_overflow(&self) -> bool {
        Model::checks_overflow(self)
    }

    fn overlooks(&self) -> Option<&'static str> {
        Model::overlooks(self)
    }

    fn identify(&self, state: &AnyState, words: &mut Words) {
        Model::identify(self, state.of::<M>(), words);
    }

    fn identify_future(&self, state: &AnyState, words: &mut Words) {
        Model::identify_future(self, state.of::<M>(), words);
    }

    fn symmetries(&self) -> Result<Vec<Renaming>, String> {
        Model::symmetries(self)
    }

    fn identify_renamed(&self, state: &AnyState, renaming: &Renaming, words: &mut Words) {
        Model::identify_renamed(self, state.of::<M>(), renaming, words);
    }

    fn operations_ever(&self) -> Vec<AnyOperation> {
        untyped::<M>(Model::operations_ever(self))
    }

    fn footprint(&self, state: &AnyState, operation: &AnyOperation) -> Footprint {
        Model::footprint(self, state.of::<M>(), operation.of::<M>())
    }

    fn complexity(&self, operations: &[AnyOperation]) -> u64 {
        Model::complexity(self, &typed::<M>(operations))
    }

    fn simpler(&self) -> Vec<AnyModel> {
        let mut simpler = Vec::new();
        Model::simpler(self, &mut simpler);
        each(simpler, AnyModel::new)
    }

    fn without_part(&self, operations: &[AnyOperation], part: usize) -> Option<Run> {
        let (model, left) = Model::without_part(self, &typed::<M>(operations), part)?;
        Some((AnyModel::new(model), untyped::<M>(left)))
    }

    fn parts(&self) -> usize {
        Model::parts(self)
    }

    fn renamed(&self, operations: &[AnyOperation]) -> Run {
        let (model, renamed) = Model::renamed(self, &typed::<M>(operations));
        (AnyModel::new(model), untyped::<M>(renamed))
    }

    fn written_out_recovery(&self) -> Vec<AnyOperation> {
        untyped::<M>(Model::written_out_recovery(self))
    }

    fn write_operation(&self, operation: &AnyOperation) -> Value {
        Model::write_operation(self, operation.of::<M>())
    }

    fn read_operation(&mut self, json: &Value) -> Result<AnyOperation, BadOperation> {
        Model::read_operation(self, json).map(AnyOperation::new::<M>)
    }

    fn operation_in_words(&self, operation: &AnyOperation) -> String {
        Model::operation_in_words(self, operation.of::<M>())
    }

    fn answer_in_words(&self, answer: &AnyAnswer) -> String {
        Model::answer_in_words(self, answer.of::<M>())
    }

    fn in_rust(&self) -> String {
        Model::in_rust(self)
    }

    fn draw(&self, state: &AnyState, panel: &mut Panel) {
        Model::draw(self, state.of::<M>(), panel);
    }

    fn tell_start(&self, start: usize, story: &mut Story) -> Option<AnyState> {
        Model::tell_start(self, start, story).map(AnyState::new::<M>)
    }

    fn tell(
        &self,
        state: &mut AnyState,
        operation: &AnyOperation,
        story: &mut Story,
    ) -> Outcome<AnyAnswer> {
        answered::<M>(Model::tell(self, state.of_mut::<M>(), operation.of::<M>(), story))
    }

    fn properties(&self) -> Vec<PropertyId> {
        Checked::properties(self)
    }

    fn usual(&self) -> Selection {
        Checked::usual(self)
    }

    fn usual_of_states(&self) -> Selection {
        Checked::usual_of_states(self)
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
    ) -> Option<&'static str> {
        Checked::settle(self, state.of_mut::<M>(), ghost.of_mut::<M>(), findings)
    }

    fn recover(
        &self,
        state: &mut AnyState,
        ghost: &mut AnyGhost,
        findings: &mut Findings,
    ) -> Option<&'static str> {
        Checked::recover(self, state.of_mut::<M>(), ghost.of_mut::<M>(), findings)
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

    fn count(&self, state: &AnyState, ghost: &AnyGhost, counts: &mut [u64]) {
        Checked::count(self, state.of::<M>(), ghost.of::<M>(), counts);
    }

    fn expander<'e>(&'e self, exploration: &'e Exploration<'e, AnyModel>) -> Box<dyn Expand + 'e> {
        expander(self, exploration)
    }
}

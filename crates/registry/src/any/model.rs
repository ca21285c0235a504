//! [`Model`] for [`AnyModel`].

use crate::any::AnyModel;
use crate::any::values::{AnyAnswer, AnyOperation, AnyState, answered, typed, untyped};
use highwater_engine::model::{
    BadOperation, BadParameter, Checked, Class, Facts, Fixed, Footprint, Model, Outcome, Parameter,
    Rule, Words,
};
use highwater_engine::panel::{Panel, Story};
use highwater_types::{PropertyId, Renaming};
use serde_json::Value;
use std::ops::RangeInclusive;

use crate::any::forward::forward;

forward! {
    /// Constants about the model cannot be given here, because they depend on its concrete type. [`Model::facts`]
    /// returns them.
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

        fn complete(&mut self) -> Result<(), BadParameter> {
            self.object().complete()
        }

        fn class(operation: &AnyOperation) -> Class {
            operation.class()
        }

        fn reached(state: &AnyState) -> u64 {
            state.reached()
        }

        fn simpler_operations(operation: &AnyOperation, simpler: &mut Vec<AnyOperation>) {
            simpler.extend(operation.simpler());
        }

        fn merged(first: &AnyOperation, second: &AnyOperation) -> Option<AnyOperation> {
            first.merged(second)
        }

        fn simpler(&self, simpler: &mut Vec<Self>) {
            simpler.extend(self.0.simpler().into_iter().filter_map(|it| self.keeping_fixed(it)));
        }

        fn without_part(&self, operations: &[AnyOperation], part: usize) -> Option<(Self, Vec<AnyOperation>)> {
            let (model, left) = self.0.without_part(operations, part)?;
            Some((self.keeping_fixed(model)?, left))
        }

        fn renamed(&self, operations: &[AnyOperation]) -> (Self, Vec<AnyOperation>) {
            let (model, renamed) = self.0.renamed(operations);
            match self.keeping_fixed(model) {
                Some(model) => (model, renamed),
                None => (self.clone(), operations.to_vec()),
            }
        }

        fn read_operation(&mut self, json: &Value) -> Result<AnyOperation, BadOperation> {
            self.object().read_operation(json)
        }

        fn answer_in_short(answer: &AnyAnswer) -> &'static str {
            answer.in_short()
        }

        fn own_parameters(&self) -> Vec<Parameter<Self>> {
            self.0.parameters()
        }

        fn own_rules(&self) -> Vec<Rule<Self>> {
            self.0.rules()
        }

        fn fixed_parameters(&self) -> Fixed {
            self.1.clone()
        }

        fn fix_parameters(&mut self, fixed: Fixed) {
            self.object().fix_parameters(fixed.clone());
            self.1 = fixed;
        }
    }

    trait DynModel {
        fn apply(&self, state: &mut AnyState, operation: &AnyOperation) -> Outcome<AnyAnswer> {
            answered::<M>(Model::apply(self, state.of_mut::<M>(), operation.of::<M>()))
        }

        fn name(&self) -> &'static str {
            Model::name(self)
        }

        fn corrected_variants(&self) -> Vec<AnyModel> {
            Model::corrected_variants(self).into_iter().map(AnyModel::new).collect()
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

        fn start(&self, start: usize) -> Option<AnyState> {
            Model::start(self, start).map(AnyState::new::<M>)
        }

        fn offer(&self, state: &AnyState, offered: &mut Vec<AnyOperation>) {
            let mut own = Vec::new();
            Model::offer(self, state.of::<M>(), &mut own);
            offered.append(&mut untyped::<M>(own));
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

        fn excludes(&self, class: Class) -> Option<String> {
            Model::excludes(self, class)
        }

        fn for_liveness(&self) -> Option<(AnyModel, &'static str)> {
            Model::for_liveness(self).map(|(model, bounds)| (AnyModel::new(model), bounds))
        }

        fn parts(&self) -> usize {
            Model::parts(self)
        }

        fn written_out_recovery(&self) -> Vec<AnyOperation> {
            untyped::<M>(Model::written_out_recovery(self))
        }

        fn written_out_recovery_after(&self, start: usize, operations: &[AnyOperation], awaited: Option<PropertyId>) -> Vec<AnyOperation> {
            untyped::<M>(Model::written_out_recovery_after(self, start, &typed::<M>(operations), awaited))
        }

        fn write_operation(&self, operation: &AnyOperation) -> Value {
            Model::write_operation(self, operation.of::<M>())
        }

        fn resolved(&self, state: &AnyState, operation: &AnyOperation) -> Option<AnyOperation> {
            let resolved = Model::resolved(self, state.of::<M>(), operation.of::<M>())?;
            untyped::<M>(vec![resolved]).pop()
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

        fn facts(&self) -> Facts {
            Model::facts(self)
        }
    }
}

//! [`Model`] for [`AnyModel`].

use crate::any::values::{AnyAnswer, AnyOperation, AnyState, answered, typed, untyped};
use crate::any::{AnyModel, capabilities};
use highwater_engine::model::{
    BadOperation, BadParameter, Capabilities, Checked, Class, Facts, Fixed, Footprint, Model,
    Outcome, Parameter, Rule, Words,
};
use highwater_engine::panel::{Panel, Story};
use highwater_types::Renaming;
use serde_json::Value;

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

        fn read_operation(&mut self, json: &Value) -> Result<AnyOperation, BadOperation> {
            self.object().read_operation(json)
        }

        fn answer_in_short(answer: &AnyAnswer) -> &'static str {
            answer.in_short()
        }

        fn parameters(&self) -> Vec<Parameter<Self>> {
            self.0.parameters()
        }

        fn rules(&self) -> Vec<Rule<Self>> {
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

        fn write_operation(&self, operation: &AnyOperation) -> Value {
            Model::write_operation(self, operation.of::<M>())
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

        fn refuses_at_once(&self, state: &AnyState, operation: &AnyOperation) -> bool {
            Model::refuses_at_once(self, state.of::<M>(), operation.of::<M>())
        }

        fn capabilities(&self) -> Capabilities<AnyModel> {
            capabilities::erased(Model::capabilities(self))
        }

        fn facts(&self) -> Facts {
            Model::facts(self)
        }
    }
}

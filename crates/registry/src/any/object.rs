//! The object-safe form of a model.

use crate::any::AnyModel;
use crate::any::values::{AnyOperation, AnyState, typed, untyped};
use highwater_engine::explore::{Expand, Expander, Exploration};
use highwater_engine::model::{BadOperation, BadParameter, Checked, Fixed, Model, Parameter, Rule};
use serde_json::Value;
use std::any::Any;
use std::fmt::Debug;

use crate::any::checked::DynChecked;
use crate::any::model::DynModel;

/// A model and its operations.
type Simplified = (AnyModel, Vec<AnyOperation>);

/// A model of any type. These methods have another signature than in [`Model`], or are not in it.
pub(super) trait ModelObject: DynModel + DynChecked + Any + Debug + Send + Sync {
    fn copied(&self) -> Box<dyn ModelObject>;
    fn parameters(&self) -> Vec<Parameter<AnyModel>>;
    fn rules(&self) -> Vec<Rule<AnyModel>>;
    fn initial(&self) -> Vec<AnyState>;
    fn complete(&mut self) -> Result<(), BadParameter>;
    fn fix_parameters(&mut self, fixed: Fixed);
    fn simpler(&self) -> Vec<AnyModel>;
    fn without_part(&self, operations: &[AnyOperation], part: usize) -> Option<Simplified>;
    fn renamed(&self, operations: &[AnyOperation]) -> Simplified;
    fn read_operation(&mut self, json: &Value) -> Result<AnyOperation, BadOperation>;
    fn expander<'e>(&'e self, exploration: &'e Exploration<'e, AnyModel>) -> Box<dyn Expand + 'e>;
}

impl<M: Checked> ModelObject for M {
    fn copied(&self) -> Box<dyn ModelObject> {
        Box::new(self.clone())
    }

    fn parameters(&self) -> Vec<Parameter<AnyModel>> {
        let own = self.own_parameters().into_iter();
        own.map(|one| one.seen_through(AnyModel::of::<M>, AnyModel::of_mut::<M>)).collect()
    }

    fn rules(&self) -> Vec<Rule<AnyModel>> {
        let own = self.own_rules().into_iter();
        own.map(|one| one.seen_through(AnyModel::of::<M>, AnyModel::of_mut::<M>)).collect()
    }

    fn initial(&self) -> Vec<AnyState> {
        Model::initial(self).into_iter().map(AnyState::new::<M>).collect()
    }

    fn complete(&mut self) -> Result<(), BadParameter> {
        Model::complete(self)
    }

    fn fix_parameters(&mut self, fixed: Fixed) {
        Model::fix_parameters(self, fixed);
    }

    fn simpler(&self) -> Vec<AnyModel> {
        let mut simpler = Vec::new();
        Model::simpler(self, &mut simpler);
        simpler.into_iter().map(AnyModel::new).collect()
    }

    fn without_part(&self, operations: &[AnyOperation], part: usize) -> Option<Simplified> {
        let (model, left) = Model::without_part(self, &typed::<M>(operations), part)?;
        Some((AnyModel::new(model), untyped::<M>(left)))
    }

    fn renamed(&self, operations: &[AnyOperation]) -> Simplified {
        let (model, renamed) = Model::renamed(self, &typed::<M>(operations));
        (AnyModel::new(model), untyped::<M>(renamed))
    }

    fn read_operation(&mut self, json: &Value) -> Result<AnyOperation, BadOperation> {
        Model::read_operation(self, json).map(AnyOperation::new::<M>)
    }

    fn expander<'e>(&'e self, exploration: &'e Exploration<'e, AnyModel>) -> Box<dyn Expand + 'e> {
        let reduction = exploration.reduction.as_ref();
        let reduction = reduction.map(|one| one.with_operations(typed::<M>));
        Box::new(Expander::new(self, exploration, reduction))
    }
}

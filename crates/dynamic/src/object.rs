//! The object-safe form of a model.

use crate::AnyModel;
use crate::expander::expander;
use crate::values::{AnyOperation, AnyState, each};
use highwater_engine::explore::{Expand, Exploration};
use highwater_engine::model::{BadOperation, BadParameter, Checked, Model, Parameter, Rule};
use serde_json::Value;
use std::any::Any;
use std::fmt::Debug;

use crate::checked::DynChecked;
use crate::model::DynModel;

/// A model of any type. These methods have another signature than in [`Model`], or are not in it.
pub(crate) trait ModelObject: DynModel + DynChecked + Any + Debug + Send + Sync {
    fn copied(&self) -> Box<dyn ModelObject>;
    fn parameters(&self) -> Vec<Parameter<AnyModel>>;
    fn rules(&self) -> Vec<Rule<AnyModel>>;
    fn initial(&self) -> Vec<AnyState>;
    fn complete(&mut self) -> Result<(), BadParameter>;
    fn simpler(&self) -> Vec<AnyModel>;
    fn read_operation(&mut self, json: &Value) -> Result<AnyOperation, BadOperation>;
    fn expander<'e>(&'e self, exploration: &'e Exploration<'e, AnyModel>) -> Box<dyn Expand + 'e>;
}

impl<M: Checked> ModelObject for M {
    fn copied(&self) -> Box<dyn ModelObject> {
        Box::new(self.clone())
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

    fn complete(&mut self) -> Result<(), BadParameter> {
        Model::complete(self)
    }

    fn simpler(&self) -> Vec<AnyModel> {
        let mut simpler = Vec::new();
        Model::simpler(self, &mut simpler);
        each(simpler, AnyModel::new)
    }

    fn read_operation(&mut self, json: &Value) -> Result<AnyOperation, BadOperation> {
        Model::read_operation(self, json).map(AnyOperation::new::<M>)
    }

    fn expander<'e>(&'e self, exploration: &'e Exploration<'e, AnyModel>) -> Box<dyn Expand + 'e> {
        expander(self, exploration)
    }
}

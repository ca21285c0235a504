//! The object-safe form of a model.

use crate::any::AnyModel;
use crate::any::values::{AnyOperation, AnyState};
use highwater_engine::model::{BadOperation, BadParameter, Checked, Fixed, Model, Parameter, Rule};
use serde_json::Value;
use std::any::Any;
use std::fmt::Debug;

use crate::any::checked::DynChecked;
use crate::any::model::DynModel;

/// A model of any type. These methods have another signature than in [`Model`], or are not in it.
pub(super) trait ModelObject: DynModel + DynChecked + Any + Debug + Send + Sync {
    fn copied(&self) -> Box<dyn ModelObject>;
    fn parameters(&self) -> Vec<Parameter<AnyModel>>;
    fn rules(&self) -> Vec<Rule<AnyModel>>;
    fn initial(&self) -> Vec<AnyState>;
    fn complete(&mut self) -> Result<(), BadParameter>;
    fn fix_parameters(&mut self, fixed: Fixed);
    fn read_operation(&mut self, json: &Value) -> Result<AnyOperation, BadOperation>;
}

impl<M: Checked> ModelObject for M {
    fn copied(&self) -> Box<dyn ModelObject> {
        Box::new(self.clone())
    }

    fn parameters(&self) -> Vec<Parameter<AnyModel>> {
        let own = Model::parameters(self).into_iter();
        own.map(|one| one.seen_through(AnyModel::of::<M>, AnyModel::of_mut::<M>)).collect()
    }

    fn rules(&self) -> Vec<Rule<AnyModel>> {
        let own = Model::rules(self).into_iter();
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

    fn read_operation(&mut self, json: &Value) -> Result<AnyOperation, BadOperation> {
        Model::read_operation(self, json).map(AnyOperation::new::<M>)
    }
}

//! Encodes scenarios of any model as bytes.

use crate::any::AnyModel;
use highwater_engine::model::Checked;
use highwater_engine::run::Scenario;
use highwater_fuzzing::Codec;

/// The codec of a concrete model, for its scenarios as `AnyModel`.
pub(crate) struct AnyCodec<M: Checked>(pub Box<dyn Codec<M>>);

impl<M: Checked> Codec<AnyModel> for AnyCodec<M> {
    fn decode(&self, model: &AnyModel, bytes: &[u8]) -> Result<Scenario<AnyModel>, String> {
        self.0.decode(model.of::<M>(), bytes).map(AnyModel::scenario)
    }

    fn encode(&self, scenario: &Scenario<AnyModel>) -> Result<Vec<u8>, String> {
        self.0.encode(&AnyModel::scenario_of::<M>(scenario))
    }
}

//! Encodes scenarios of any model as bytes.

use crate::any::AnyModel;
use crate::fuzz::Codec;
use crate::model::Checked;
use crate::run::Scenario;

/// The codec of a concrete model, for its scenarios as `AnyModel`.
pub(crate) struct AnyCodec<M: Checked>(pub(crate) Box<dyn Codec<M>>);

impl<M: Checked> Codec<AnyModel> for AnyCodec<M> {
    fn decode(&self, model: &AnyModel, bytes: &[u8]) -> Result<Scenario<AnyModel>, String> {
        self.0.decode(model.of::<M>(), bytes).map(AnyModel::scenario)
    }

    fn encode(&self, scenario: &Scenario<AnyModel>) -> Result<Vec<u8>, String> {
        self.0.encode(&AnyModel::scenario_of::<M>(scenario))
    }
}

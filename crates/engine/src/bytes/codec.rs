//! Scenarios as the bytes that a fuzzer mutates.

use crate::model::Model;
use crate::run::Scenario;

/// Encodes scenarios of a model as bytes. Most bytes should decode to a likely scenario, and a small change of the
/// bytes should change the scenario slightly.
pub trait Codec<M: Model>: Send + Sync {
    /// Decodes a scenario.
    ///
    /// # Errors
    /// The bytes do not encode a scenario; the error gives the reason.
    fn decode(&self, model: &M, bytes: &[u8]) -> Result<Scenario<M>, String>;

    /// Encodes a scenario. Decoding the bytes gives a scenario with the same behaviour.
    ///
    /// # Errors
    /// The scenario has no encoding; the error gives the reason.
    fn encode(&self, scenario: &Scenario<M>) -> Result<Vec<u8>, String>;
}

//! Converts scenarios to fuzz inputs. An input may hold less than its scenario, so only the decoded run counts.

use crate::Codec;
use highwater_engine::model::Checked;
use highwater_engine::run::{Scenario, caught};
use highwater_engine::search::shrink::Shrinking;

/// The bytes of `scenario`, and the scenario that a fuzz target of `model` makes of them.
///
/// # Errors
/// The reason why the scenario has no encoding.
pub fn as_input<M: Checked>(
    scenario: &Scenario<M>,
    model: &M,
    codec: &(impl Codec<M> + ?Sized),
) -> Result<(Vec<u8>, Scenario<M>), String> {
    let converted = caught(|| {
        let bytes = codec.encode(scenario).or_else(|reason| {
            // Models offer values in order, and removing an operation leaves a gap.
            let (model, operations) =
                (Shrinking::usual(&scenario.model).renamed)(&scenario.model, &scenario.operations);
            codec.encode(&Scenario { model, start: scenario.start, operations }).map_err(|_| reason)
        })?;
        let decoded = codec.decode(model, &bytes)?;
        Ok((bytes, decoded))
    });
    converted.unwrap_or_else(|_| Err("the model panics while it lists its operations".into()))
}

//! Operations that can follow.

use crate::interactive::{offering_all, run_operations};
use crate::model::{Checked, Operation, Outcome};
use crate::run::{Scenario, caught};
use highwater_types::Selection;
use serde::Serialize;

/// An offered operation and its effect.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
pub struct Offer {
    /// Its kind.
    pub kind: &'static str,
    /// The operation in words.
    pub words: String,
    /// The answer of the model, or the reason for its refusal.
    pub answer: String,
    /// Whether it would be refused.
    pub is_refused: bool,
    /// Whether it would change the state, end the run or violate a property.
    pub changes: bool,
    /// Properties that the operation would newly violate.
    pub violates: Vec<&'static str>,
}

/// The operations offered after a scenario, in the model's order; an offer is identified by its index.
///
/// # Errors
/// The reason why the run has ended: a limit of the model, or a panic.
pub fn offers<M: Checked>(
    scenario: &Scenario<M>,
    selection: Selection,
) -> Result<Vec<Offer>, String> {
    let run = run_operations(scenario, selection);
    if let Some(why) = run.clone().verdict().halted {
        return Err(why.into());
    }
    let model = &offering_all(&scenario.model);
    let known = run.failures().len();
    let before = run.fingerprint();
    let offered: Vec<_> = caught(|| model.operations(run.state()).into_iter().collect())?;
    let offer = |operation: &M::Operation| {
        let mut next = run.clone();
        let outcome = next.apply(operation);
        let new = next.failures()[known..].iter();
        let violates: Vec<_> = new.map(|one| one.property().name()).collect();
        Offer {
            kind: operation.kind_name(),
            words: model.operation_in_words(operation),
            answer: match &outcome {
                Outcome::Applied(answer) => model.answer_in_words(answer),
                Outcome::Refused(why) | Outcome::Halted(why) => (*why).into(),
            },
            is_refused: outcome.is_refused(),
            changes: outcome.is_halted() || !violates.is_empty() || next.fingerprint() != before,
            violates,
        }
    };
    Ok(offered.iter().map(offer).collect())
}

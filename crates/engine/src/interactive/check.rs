//! Status of each property so far.

use crate::interactive::run_operations;
use crate::model::Checked;
use crate::run::{NO_PANIC, Scenario};
use highwater_types::{PropertyId, Selection};
use serde::Serialize;

/// Status of one property after the operations of a scenario.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
pub struct Check {
    /// Its name.
    pub name: &'static str,
    /// The statement of the property.
    pub statement: &'static str,
    /// `violated`, `holds`, `not tested`, `undecided` or `not checked`.
    pub verdict: &'static str,
    /// How often its premise held.
    pub tested: u64,
    /// The explanation of the violation; empty if there is none.
    pub evidence: String,
    /// The operation that violates it, from 1; 0 for the initial state.
    pub operation: Option<usize>,
}

/// The status of all properties of the model, in order.
pub fn checks<M: Checked>(scenario: &Scenario<M>, selection: Selection) -> Vec<Check> {
    let model = &scenario.model;
    let verdict = run_operations(scenario, selection).verdict();
    let check = |property: PropertyId| {
        let failure = verdict.failure_of(property);
        let tested = verdict.tested[property.index()];
        Check {
            name: property.name(),
            statement: property.statement(),
            verdict: match failure {
                Some(_) => "violated",
                None if !verdict.checked.contains(property) => "not checked",
                None if verdict.undecided.contains(property) => "undecided",
                None if tested == 0 => "not tested",
                None => "holds",
            },
            tested,
            evidence: failure.map_or(String::new(), |it| model.explain(&it.violation.evidence)),
            operation: failure.map(|failure| failure.operation),
        }
    };
    // The absence of panics is listed only if it is violated.
    let panics = verdict.failure_of(NO_PANIC).map(|_| NO_PANIC);
    model.properties().into_iter().chain(panics).map(check).collect()
}

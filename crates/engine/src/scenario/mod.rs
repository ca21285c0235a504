//! Scenario files: a model, its operations, and the expected result.

mod diagnosis;
mod error;
mod expectation;
mod finding;
mod heading;
mod json;
mod json_error;
mod location;
mod read;
mod write;

pub use error::ScenarioError;
pub use expectation::{Expectation, Found};
#[doc(hidden)]
pub use finding::Finding;
#[doc(hidden)]
pub use heading::Heading;
pub use json::OPERATIONS_MAX;
#[doc(hidden)]
pub use json::{parse_json, text_in, text_of};
pub use location::Location;
pub(crate) use location::Path;
#[doc(hidden)]
pub use read::{error_at, property_named};
#[doc(hidden)]
pub use write::parameters_json;
pub(crate) use write::plain_json;

use crate::model::{Aftermath, Checked, Operation, Words};
use crate::run::{Failure, Scenario, run_with_aftermath};
use highwater_types::Selection;
use serde_json::Value;

/// The format that this build writes. Earlier ones are migrated as they are read.
pub const FORMAT: &str = "highwater-scenario/2";

/// A scenario with the other content of its file.
#[derive(Clone, Debug)]
pub struct ScenarioFile<M: Checked> {
    /// A descriptive name; may be empty.
    pub name: String,
    /// The model and its operations.
    pub scenario: Scenario<M>,
    /// The expected result; `None` if the file does not state one.
    pub expectation: Option<Expectation>,
    /// The search that found the scenario, if one did.
    pub found: Option<Found>,
    /// The number of the first operation of the endless cycle, from 1. If the last state lasts for ever, it is the
    /// number of operations plus one. `None` for a finite run.
    pub cycle_from: Option<usize>,
}

impl<M: Checked> ScenarioFile<M> {
    /// A scenario without further information.
    pub fn new(scenario: Scenario<M>) -> Self {
        Self { name: String::new(), scenario, expectation: None, found: None, cycle_from: None }
    }

    /// Sets the expected result to this failure.
    #[must_use]
    pub fn expecting(self, failure: &Failure) -> Self {
        Self { expectation: Some(Expectation::of(failure)), ..self }
    }

    /// The kinds of its operations, in order.
    pub fn kinds(&self) -> Vec<&'static str> {
        self.scenario.operations.iter().map(Operation::kind_name).collect()
    }

    /// The properties checked by default: the usual ones, and the one whose violation the file expects.
    pub fn usual(&self) -> Selection {
        let usual = self.scenario.model.usual();
        match self.expectation {
            Some(Expectation::Violated { property, .. }) => usual.with(property),
            Some(Expectation::Clean) | None => usual,
        }
    }

    /// Runs the scenario. Returns whether the result is the expected one (clean by default); `None` if the run is
    /// undecided, as when it should be clean and all its operations are refused.
    pub fn judge(&self) -> Option<bool> {
        let aftermath = match self.expectation {
            Some(Expectation::Violated { property, .. }) => Aftermath::Until(property),
            Some(Expectation::Clean) | None => Aftermath::Whole,
        };
        let verdict = run_with_aftermath(&self.scenario, self.usual(), aftermath);
        let expected = self.expectation.unwrap_or(Expectation::Clean);
        let is_met = expected.judge(&verdict)?;
        let is_vacuous = is_met && expected == Expectation::Clean && self.refuses_all();
        (!is_vacuous).then_some(is_met)
    }

    /// Whether it has operations, and each is refused.
    fn refuses_all(&self) -> bool {
        let Scenario { model, start, operations } = &self.scenario;
        let state = model.start(*start).filter(|_| !operations.is_empty());
        state.is_some_and(|mut it| {
            operations.iter().all(|one| model.apply(&mut it, one).is_refused())
        })
    }

    /// Whether the cycle returns to its first state, three times in a row; `None` for a finite run.
    pub fn comes_back(&self) -> Option<bool> {
        let Scenario { model, start, operations } = &self.scenario;
        let (stem, cycle) = operations.split_at_checked(self.cycle_from?.checked_sub(1)?)?;
        let mut state = model.start(*start)?;
        // Only the cycle repeats for ever, so the identity can omit data that its operations never read.
        let for_ever =
            model.offering_classes(&|class| cycle.iter().any(|one| M::class(one) == class));
        let identity = |state: &M::State| {
            let mut words = Words::default();
            for_ever.identify_future(state, &mut words);
            words.words().to_vec()
        };
        for operation in stem {
            let _ = model.apply(&mut state, operation);
        }
        let entry = identity(&state);
        Some((0..3).all(|_| {
            let mut outcomes = cycle.iter().map(|one| model.apply(&mut state, one));
            let is_done =
                outcomes.all(|one| model.facts().refusal_changes_state || !one.is_refused());
            is_done && identity(&state) == entry
        }))
    }

    /// The content of the file, as a value.
    pub fn to_value(&self) -> Value {
        let parsed = self.to_json().parse::<Value>();
        parsed.unwrap_or_else(|error| unreachable!("a scenario is written as JSON: {error}"))
    }
}

//! Replays a golden run with a model that imitates the reference.

use super::compare::{Difference, first_difference};
use super::file::Golden;
use highwater_engine::model::BadOperation;
use highwater_engine::panel::Story;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use std::fmt::Display;

/// A model that imitates a reference, with its state and events in the format of golden runs.
pub trait Reference: Sized {
    /// The format name in the golden runs.
    const FORMAT: &'static str;

    /// Starts a run with the configuration of a golden run.
    ///
    /// # Errors
    /// If a value is invalid, or if the model refuses the configuration. The reference may have refused it too.
    fn start(golden: &Golden) -> Result<Self, NotStarted>;

    /// The state, in the format of golden runs.
    fn state(&self) -> Value;

    /// Applies an operation of a golden run, and returns its outcome in the format of golden runs.
    ///
    /// # Errors
    /// If the operation is invalid.
    fn apply(&mut self, operation: &Value) -> Result<Value, BadOperation>;

    /// The events from index `since` on, in the format of golden runs.
    fn events(&self, since: usize) -> Vec<Value>;

    /// Reports the events from index `since` on for a picture. Returns the total number of events.
    fn tell(&self, since: usize, story: &mut Story) -> usize {
        let _ = story;
        since
    }
}

/// Why a run cannot start.
#[derive(Clone, PartialEq, Debug)]
pub enum NotStarted {
    /// The configuration is refused, with this error in the format of golden runs.
    Refused(Value),
    /// A value is invalid: its field, and the reason.
    Nonsense(BadOperation),
}

impl NotStarted {
    /// Deserializes a part of a golden run.
    ///
    /// # Errors
    /// If the part has another form.
    pub fn read<T: DeserializeOwned>(json: &Value) -> Result<T, Self> {
        serde_path_to_error::deserialize(json).map_err(|error| {
            Self::Nonsense(BadOperation::new(error.path().to_string(), error.inner().to_string()))
        })
    }

    /// A refusal of the configuration, in the words of the reference.
    pub fn refused(why: &impl Display) -> Self {
        Self::Refused(json!({"type": "ValueError", "message": why.to_string()}))
    }
}

/// A number of a configuration. Negative numbers become 0, which every configuration refuses too.
pub fn number(number: i64) -> u64 {
    u64::try_from(number).unwrap_or(0)
}

/// An error in a golden run: the field, and a description.
type Problem = (String, String);

/// The first difference, if there is one. An error if the golden run is invalid.
pub(super) fn replay<R: Reference>(golden: &Golden) -> Result<Option<Difference>, Problem> {
    match R::start(golden) {
        Ok(mut run) => compare(golden, &mut run),
        Err(NotStarted::Refused(error)) => Ok(compare_refusal(golden, &error)),
        Err(NotStarted::Nonsense(bad)) => Err((format!("config.{}", bad.field), bad.reason)),
    }
}

/// The object-safe part of [`Reference`].
#[doc(hidden)]
#[allow(missing_docs, clippy::missing_errors_doc, reason = "as in `Reference`")]
pub trait Running {
    fn format(&self) -> &'static str;
    fn state(&self) -> Value;
    fn apply(&mut self, operation: &Value) -> Result<Value, BadOperation>;
    fn events(&self, since: usize) -> Vec<Value>;
    fn tell(&self, since: usize, story: &mut Story) -> usize;
}

impl<R: Reference> Running for R {
    fn format(&self) -> &'static str {
        R::FORMAT
    }

    fn state(&self) -> Value {
        Reference::state(self)
    }

    fn apply(&mut self, operation: &Value) -> Result<Value, BadOperation> {
        Reference::apply(self, operation)
    }

    fn events(&self, since: usize) -> Vec<Value> {
        Reference::events(self, since)
    }

    fn tell(&self, since: usize, story: &mut Story) -> usize {
        Reference::tell(self, since, story)
    }
}

fn compare(golden: &Golden, run: &mut dyn Running) -> Result<Option<Difference>, Problem> {
    if let Some(expected) = &golden.config_error {
        return Ok(first_difference(0, "config_error", expected, &Value::Null));
    }
    let initial = golden.initial_state.as_ref().unwrap_or(&Value::Null);
    if let Some(difference) = first_difference(0, "initial_state", initial, &run.state()) {
        return Ok(Some(difference));
    }
    let mut compared = 0;
    for (index, (operation, step)) in golden.ops.iter().zip(&golden.steps).enumerate() {
        let number = index + 1;
        let outcome = run
            .apply(operation)
            .map_err(|bad| (format!("ops[{index}].{}", bad.field), bad.reason))?;
        let difference = first_difference(number, "outcome", &step.outcome, &outcome)
            .or_else(|| compare_events(number, &mut compared, golden, run))
            .or_else(|| first_difference(number, "state", &step.state, &run.state()));
        if difference.is_some() {
            return Ok(difference);
        }
    }
    let last = golden.ops.len();
    Ok(compare_events(last, &mut compared, golden, run).or_else(|| {
        let expected = golden.trace.get(compared)?;
        first_difference(last, &format!("trace[{compared}]"), expected, &Value::Null)
    }))
}

fn compare_refusal(golden: &Golden, error: &Value) -> Option<Difference> {
    let expected = golden.config_error.as_ref().unwrap_or(&Value::Null);
    first_difference(0, "config_error", expected, error).or_else(|| {
        // A refused configuration records nothing.
        first_difference(0, "trace", &json!(golden.trace), &json!([]))
    })
}

/// Compares the events recorded since `compared`.
fn compare_events(
    operation: usize,
    compared: &mut usize,
    golden: &Golden,
    run: &dyn Running,
) -> Option<Difference> {
    for got in run.events(*compared) {
        let expected = golden.trace.get(*compared).unwrap_or(&Value::Null);
        let difference = first_difference(operation, &format!("trace[{compared}]"), expected, &got);
        if difference.is_some() {
            return difference;
        }
        *compared += 1;
    }
    None
}

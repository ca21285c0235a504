//! Checks that the answers of a history can support a verdict.

use crate::history::object::Model;
use crate::history::operation::Operation;
use crate::history::read::Problem;
use serde_json::Value;

/// Refuses a result that the model would take for another one.
pub(super) fn check_shape(operation: &Operation, model: Model) -> Result<(), Problem> {
    let Some(output) = &operation.output else { return Ok(()) };
    let expected = match (operation.f.as_str(), model, output) {
        ("read", Model::Append, Value::Array(_) | Value::Null) => return Ok(()),
        ("read", Model::Append, _) => "expected a list",
        ("cas", _, Value::Bool(false)) => "a cas without effect needs the type fail",
        _ => return Ok(()),
    };
    Err((operation.lines.1, format!("{} returns {output}: {expected}", operation.f)))
}

/// The reason why a history tests nothing, if it does not.
pub(super) fn why_untested(operations: &[Operation], model: Model) -> Option<&'static str> {
    let is_answered = |one: &Operation| {
        one.output.is_some()
            || one.is_refused && one.f == "cas" && model == Model::StrictCasRegister
    };
    if !operations.iter().any(is_answered) {
        return Some("no operation succeeded, so nothing was tested");
    }
    let observes = |one: &&Operation| matches!(one.f.as_str(), "read" | "get" | "dequeue" | "cas");
    let reads = || operations.iter().filter(observes);
    (reads().any(|one| one.is_refused) && !reads().any(is_answered))
        .then_some("reads failed and none succeeded, so nothing was tested")
}

//! Checks that the answers of a history can support a verdict.

use crate::elements::{has_elements, removed};
use crate::error::Problem;
use crate::object::{Model, Table};
use crate::operation::Operation;
use crate::values::{name, shown};
use serde_json::Value;

/// Refuses an operation of another workload, even a failed one, and a result that the model would take for another.
pub(super) fn check_shape(operation: &Operation, model: Model) -> Result<(), Problem> {
    let is_write = |step: &Value| name(&step[0]) == Some("w");
    let workload = match operation.f.as_str() {
        "transfer" => Some("bank"),
        "broadcast" => Some("broadcast"),
        "txn" if operation.input.as_array().into_iter().flatten().any(is_write) => {
            Some("rw-register")
        }
        _ => None,
    };
    if let Some(workload) = workload {
        return Err((operation.lines.0, unsupported(workload)));
    }
    if !functions(model).contains(&operation.f.as_str()) {
        return Err((operation.lines.0, format!("the model has no operation {:?}", operation.f)));
    }
    let Some(output) = &operation.output else { return Ok(()) };
    let expected = match (operation.f.as_str(), model, output) {
        ("read" | "drain", _, Value::Array(_) | Value::Null) => return Ok(()),
        ("drain", ..) => "expected a list of the elements, in the order of their removal",
        ("read", Model::Append, _) => "expected a list",
        ("cas", _, Value::Bool(false)) => "a cas without effect needs the type fail",
        _ => return Ok(()),
    };
    Err((operation.lines.1, format!("{} returns {}: {expected}", operation.f, shown(output))))
}

const fn functions(model: Model) -> &'static [&'static str] {
    match model {
        Model::Register => &["read", "write"],
        Model::CasRegister | Model::StrictCasRegister => &["read", "write", "cas"],
        Model::Kv => &["get", "read", "put", "write", "append"],
        Model::Append => &["read", "append", "add"],
        Model::Queue => &["enqueue", "dequeue", "drain"],
        Model::Set | Model::Counter => &["read", "add"],
    }
}

/// The error for an operation of a workload that has no model.
pub(super) fn unsupported(workload: &str) -> String {
    format!("this is an operation of Jepsen's workload {workload}, which no --model checks")
}

/// The reason why a history tests nothing, if it does not. `objects` has the operations of each key.
pub(super) fn why_untested(objects: &[&[Operation]], model: Model) -> Option<&'static str> {
    let all = || objects.iter().copied().flatten();
    if !all().any(|one| is_answered(one, model)) {
        return Some("no operation succeeded, so nothing was tested");
    }
    let reads = || all().filter(|one| is_read(one));
    if reads().any(|one| one.is_refused) && !reads().any(|one| is_answered(one, model)) {
        return Some("reads failed and none succeeded, so nothing was tested");
    }
    if !all().any(is_acknowledged_write) && !objects.iter().any(|it| shows_a_write(it, model)) {
        return Some("no write succeeded, so nothing was tested");
    }
    // Elements are accounted for one by one. Other writes replace each other, so a read of each cannot be required.
    let is_unread = !has_elements(model)
        && all().any(is_acknowledged_write)
        && !objects.iter().any(|operations| is_read_again(operations, model));
    is_unread.then_some("no acknowledged write was read again; to decide, end with a read")
}

/// Whether a read proves that a write of unknown outcome took effect.
fn shows_a_write(operations: &[Operation], model: Model) -> bool {
    let unknown =
        operations.iter().filter(|one| !one.is_refused && (one.f == "cas" || !is_read(one)));
    #[expect(clippy::zero_sized_map_values, reason = "the crate has a fast table, but no such set")]
    let written: Table<&Value, ()> =
        unknown.map(|one| (if one.f == "cas" { &one.input[1] } else { &one.input }, ())).collect();
    if model == Model::Queue {
        return operations.iter().flat_map(removed).any(|found| written.contains_key(found));
    }
    let mut found = operations.iter().filter_map(|one| one.output.as_ref());
    !written.is_empty()
        && found.any(|found| match found {
            _ if model.is_register() => written.contains_key(found),
            Value::Array(elements) => !elements.is_empty(),
            _ => !found.is_null() && *found != "" && *found != 0,
        })
}

fn is_answered(one: &Operation, model: Model) -> bool {
    one.output.is_some() || one.is_refused && one.f == "cas" && model == Model::StrictCasRegister
}

fn is_read(one: &Operation) -> bool {
    matches!(one.f.as_str(), "read" | "get" | "dequeue" | "drain" | "cas")
}

fn is_acknowledged_write(one: &Operation) -> bool {
    one.output.is_some() && (one.f == "cas" || !is_read(one))
}

/// Whether a read began after an acknowledged write, or returned its value.
fn is_read_again(operations: &[Operation], model: Model) -> bool {
    let writes = || operations.iter().filter(|one| is_acknowledged_write(one));
    let reads = || operations.iter().filter(|one| is_read(one) && is_answered(one, model));
    let Some(first) = writes().filter_map(|one| one.returned).min() else { return false };
    if reads().any(|one| one.called > first) {
        return true;
    }
    let mut last_read: Table<&Value, Option<usize>> = Table::default();
    for one in reads().filter(|one| one.f != "cas") {
        let last = last_read.entry(one.output.as_ref().unwrap_or(&Value::Null)).or_default();
        *last = one.returned.max(*last);
    }
    writes().any(|one| {
        let written = if one.f == "cas" { &one.input[1] } else { &one.input };
        last_read.get(written).is_some_and(|last| *last > Some(one.called))
    })
}

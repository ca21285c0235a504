//! Selects the algorithm for an object.

use crate::error::Problem;
use crate::linearizable::search;
use crate::object::Model;
use crate::operation::Operation;
use crate::values::shown;
use crate::verdict::{Limits, Verdict};
use crate::{counter, set, zones};
use serde_json::Value;

/// Checks the history of one object. A register starts with `initial`.
///
/// # Errors
/// If the model lacks an operation: its line, and the reason.
pub(super) fn decide(
    operations: &[Operation],
    model: Model,
    initial: &Value,
    limits: Limits,
    go_on: &(dyn Fn() -> bool + Sync),
) -> Result<Verdict, Problem> {
    let decide = |operations: &[Operation], initial: &Value| {
        let quick = match model {
            Model::Set => return set::decide(operations),
            Model::Counter => counter::decide(operations)?,
            _ if model.is_register() => zones::decide(operations, model, initial)?,
            _ => None,
        };
        match quick {
            Some(verdict) => Ok(verdict),
            None => search(operations, model, initial, limits, go_on),
        }
    };
    let mut verdict = decide(operations, initial)?;
    if let Verdict::Violated { operation, could_be, .. } = &mut verdict
        && let Some(found) = found_in_register(operation, model)
        && let Some(Operation { f, lines: (line, _), .. }) =
            failed_write(operations, operation, found)
    {
        let found = shown(found);
        could_be.push(format!("{found}, if the {f} in line {line} took effect although it failed"));
    } else if let Verdict::Violated { operation, could_be, .. } = &mut verdict
        && let Some(found) = found_in_register(operation, model).filter(|found| *found != initial)
        && let Some(until) = until_first_write(operations, operation)
        && decide(&until, found)? == Verdict::Linearizable
    {
        // The verdict depends on the initial value of the register.
        could_be.push(if found.is_null() {
            "nothing, if the register was initially empty (then leave out --initial)".into()
        } else {
            let found = shown(found);
            format!("{found}, if the register began with it (then give --initial '{found}')")
        });
    }
    Ok(verdict)
}

/// The failed write of `value`, if only failed operations wrote it before `read` returned.
fn failed_write<'h>(
    operations: &'h [Operation],
    read: &Operation,
    value: &Value,
) -> Option<&'h Operation> {
    let writes = |one: &&Operation| match one.f.as_str() {
        _ if Some(one.called) > read.returned => false,
        "write" => one.input == *value,
        "cas" => one.input.get(1) == Some(value),
        _ => false,
    };
    let mut writes = operations.iter().filter(writes);
    writes.clone().all(|one| one.is_refused).then(|| writes.next_back())?
}

/// The history until `last` returned; `None` if a write returned before `last` was called.
fn until_first_write(operations: &[Operation], last: &Operation) -> Option<Vec<Operation>> {
    let is_written = |one: &Operation| {
        one.f != "read" && one.output.is_some() && one.returned < Some(last.called)
    };
    if operations.iter().any(is_written) {
        return None;
    }
    let before = operations.iter().filter(|one| Some(one.called) < last.returned);
    let open = before.cloned().map(|mut one| {
        if one.returned > last.returned && !one.is_refused {
            (one.returned, one.output) = (None, None);
        }
        one
    });
    Some(open.collect())
}

/// The value that an operation found in a register.
fn found_in_register(operation: &Operation, model: Model) -> Option<&Value> {
    match operation.f.as_str() {
        _ if !model.is_register() => None,
        "read" => operation.output.as_ref(),
        "cas" if !operation.is_refused => operation.input.get(0),
        _ => None,
    }
}

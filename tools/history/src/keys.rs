//! Independent keys in Jepsen's form: each value is a pair `[key value]`, without a tag that distinguishes it from a
//! list.

use crate::error::Problem;
use crate::operation::{Operation, other_key};
use crate::values::shown;
use serde_json::Value;

/// Whether values are pairs of key and value.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Keys {
    /// Values are pairs if a read is called with `[key nil]`.
    #[default]
    Seen,
    /// Every value is a pair.
    Pairs,
    /// No value is a pair.
    None,
}

/// Splits values into keys and values, if they are pairs; returns whether they are.
///
/// # Errors
/// If a value should be a pair but is not: its line, and the reason.
pub(super) fn take_apart(operations: &mut [Operation], keys: Keys) -> Result<bool, Problem> {
    let sign = operations.iter().find(|one| is_called_with_key(one));
    let keyed = operations.iter().find(|one| !one.key.is_null());
    if let Some(keyed) = keyed
        && let Some(Operation { f, lines, .. }) = operations.iter().find(|one| one.key.is_null())
    {
        let other = keyed.lines.0;
        let reason = format!("{f} has no key, unlike line {other}; give every operation a key");
        return Err((lines.0, reason));
    }
    let are_pairs = match keys {
        // The file has keys in tags or fields.
        _ if keyed.is_some() => false,
        Keys::Seen => sign.is_some(),
        Keys::Pairs => true,
        Keys::None => false,
    };
    if !are_pairs {
        return Ok(false);
    }
    let stray = operations.iter().find_map(|one| {
        let is_pair = pair(&one.input).is_some() && (!is_read_only(one) || is_called_with_key(one));
        match &one.output {
            _ if !is_pair => Some((one.lines.0, &one.input)),
            // A write may return null.
            Some(Value::Null) if !is_read_only(one) => None,
            Some(output) if pair(output).is_none() => Some((one.lines.1, output)),
            _ => None,
        }
    });
    if let Some((line, value)) = stray {
        let others = match sign.filter(|_| keys == Keys::Seen) {
            Some(sign) => {
                let line = sign.lines.0;
                format!(
                    ", unlike the value in line {line}; if the history has no keys, give --no-keys"
                )
            }
            None => String::new(),
        };
        return Err((line, format!("{} is not a [key value] pair{others}", shown(value))));
    }
    for operation in operations {
        let Some((key, input)) = pair(&operation.input) else { continue };
        if let Some((other, _)) = operation.output.as_ref().and_then(pair)
            && other != key
        {
            return Err((operation.lines.1, other_key(operation, key, other)));
        }
        let (key, input) = (key.clone(), input.clone());
        (operation.key, operation.input) = (key, input);
        if let Some(output) = &mut operation.output {
            *output = pair(output).map_or_default(|(_, value)| value.clone());
        }
    }
    Ok(true)
}

fn pair(value: &Value) -> Option<(&Value, &Value)> {
    let [key, value] = value.as_array()?.as_slice() else { return None };
    Some((key, value))
}

fn is_read_only(operation: &Operation) -> bool {
    matches!(operation.f.as_str(), "read" | "get" | "dequeue" | "drain")
}

/// Whether this is a read called with `[key nil]`. Without keys, reads are called with nil.
fn is_called_with_key(operation: &Operation) -> bool {
    let value = pair(&operation.input).map(|(_, value)| value);
    is_read_only(operation) && value.is_some_and(Value::is_null)
}

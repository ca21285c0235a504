//! Brings the arguments and results of operations into the form that a model expects.

use crate::error::Problem;
use crate::object::Model;
use crate::operation::Operation;
use crate::values::{name, set_to_list, shown, text};
use serde_json::Value;

/// Prepares the operations of a history, after their keys are split off.
pub(super) fn prepare(operations: &mut [Operation], model: Model) -> Result<(), Problem> {
    // Values of other types can only be concatenated as texts.
    let are_texts = model == Model::Kv && operations.iter().any(|one| one.f == "append");
    for Operation { f, input, output, lines, .. } in operations {
        match output {
            Some(found) if model == Model::Set && f == "read" => set_to_list(found),
            Some(returned) if returned != input && is_argument(returned, input, f, model) => {
                // The return may as well be another answer, such as a revision. A guess could give either wrong verdict.
                if !input.is_null() {
                    return Err((lines.1, conflict(f, input, returned)));
                }
                input.clone_from(returned);
            }
            _ => {}
        }
        if are_texts {
            for value in output.iter_mut().chain([input]).filter(|value| !value.is_null()) {
                *value = text(value).into();
            }
        }
    }
    Ok(())
}

fn conflict(f: &str, called: &Value, returned: &Value) -> String {
    let [called, returned] = [called, returned].map(shown);
    format!(
        "this {f} returns {returned}, but was called with {called}. If it wrote {returned}, give its call the value nil; \
         otherwise leave the value out of its return"
    )
}

/// Whether a successful return may have the argument of a write. As in Knossos, that fills in the call, because a
/// client may learn only later what it wrote.
fn is_argument(returned: &Value, called: &Value, f: &str, model: Model) -> bool {
    match f {
        "cas" => returned.as_array().is_some_and(|pair| pair.len() == 2),
        "add" if model == Model::Counter => returned.is_number(),
        "write" | "put" | "append" | "add" | "enqueue" => !is_acknowledgement(returned, called),
        _ => false,
    }
}

fn is_acknowledgement(returned: &Value, called: &Value) -> bool {
    match (returned, called) {
        (Value::Null, _) => true,
        (_, Value::Null) | (Value::Bool(_), Value::Bool(_)) => false,
        _ => *returned == true || name(returned).is_some_and(|it| it.eq_ignore_ascii_case("ok")),
    }
}

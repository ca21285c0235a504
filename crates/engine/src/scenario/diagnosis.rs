//! Finds the likely cause of an error in a scenario file.

use crate::model::{Checked, Parameter, Rule};
use highwater_base::text::printable;
use serde_json::Value;
use std::collections::BTreeSet;

/// Maximum number of unknown names of one kind in a message.
const NAMES_MAX: usize = 3;

/// The reason for a value that has only the wrong JSON type. `accepted` tries the same content in another type, and
/// returns it as a file has it.
pub(super) fn wrong_type(
    value: &Value,
    accepted: &dyn Fn(Value) -> Option<Value>,
) -> Option<String> {
    let text = |value: &Value| value.as_str().map_or_else(|| value.to_string(), str::to_owned);
    let in_a_list = Value::Array(vec![value.clone()]);
    let others = match value {
        Value::Null | Value::Object(_) => Vec::new(),
        Value::Bool(_) | Value::Number(_) => vec![text(value).into(), in_a_list],
        Value::Array(parts) => vec![parts.iter().map(text).collect::<Vec<_>>().join(",").into()],
        Value::String(text) => {
            text.parse().into_iter().chain([text.split(',').map(str::trim).collect()]).collect()
        }
    };
    let right = others.into_iter().find_map(accepted)?;
    let (found, expected) = (type_of(value), type_of(&right));
    Some(printable(&format!("{value} is {found}, but {expected} is expected; write {right}")))
}

const fn type_of(value: &Value) -> &'static str {
    match value {
        Value::Null => "null",
        Value::Bool(_) => "a boolean",
        Value::Number(_) => "a number",
        Value::String(_) => "a string",
        Value::Array(_) => "a list",
        Value::Object(_) => "an object",
    }
}

/// The reason for a file that names `model`, but has more unknown names than a typo or an edit of the model explains.
pub(super) fn of_a_namesake<M: Checked>(model: &M, file: &Value) -> Option<String> {
    if file["model"] != model.name() {
        return None;
    }
    let list = |field: &str| file[field].as_array().map_or(&[][..], Vec::as_slice);
    let known: Vec<_> = model.parameters().iter().map(Parameter::name).collect();
    let parameters = file["parameters"].as_object().into_iter().flat_map(|all| all.keys());
    let parameters = unknown(parameters.map(String::as_str), &known);
    let known: Vec<_> = model.rules().iter().map(Rule::name).collect();
    let rules = unknown(list("without").iter().filter_map(Value::as_str), &known);
    let all = list("operations");
    let mut reader = model.clone();
    let unreadable: Vec<_> = all.iter().filter(|it| reader.read_operation(it).is_err()).collect();
    let operations = unknown(unreadable.iter().filter_map(|it| kind_of(it)), model.facts().kinds);
    let has_other_configuration = !parameters.is_empty() || !rules.is_empty();
    let shares_nothing = unreadable.len() == all.len() && operations.len() > 1;
    if operations.is_empty() || !(has_other_configuration || shares_nothing) {
        return None;
    }
    let kinds = [("parameter", parameters), ("rule", rules), ("operation", operations)];
    let missing = kinds.iter().filter(|(_, names)| !names.is_empty()).map(|(kind, names)| {
        let names: Vec<_> = names.iter().take(NAMES_MAX).map(|name| format!("{name:?}")).collect();
        format!("no {kind} {}", names.join(" or "))
    });
    Some(format!(
        "the file seems to come from another program's model named {:?}: the one in this program has {}; \
         use the program that wrote the file, as in `cargo run --release -- replay FILE` in its project",
        model.name(),
        missing.collect::<Vec<_>>().join(", ")
    ))
}

fn unknown<'n>(names: impl Iterator<Item = &'n str>, known: &[&str]) -> BTreeSet<&'n str> {
    names.filter(|name| !known.contains(name)).collect()
}

/// The name of an operation's kind, as `operations!` or serde writes it.
fn kind_of(operation: &Value) -> Option<&str> {
    match operation {
        Value::Object(fields) if fields.len() == 1 && !fields.contains_key("op") => {
            fields.keys().next().map(String::as_str)
        }
        _ => operation.get("op").unwrap_or(operation).as_str(),
    }
}

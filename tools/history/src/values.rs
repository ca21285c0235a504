//! Represents the values of EDN as JSON values, so that `==` compares them as EDN does.
//!
//! A scalar of a type that JSON lacks is a string: [`MARK`], then its notation, as in `:a`. A set is an object whose
//! only field is [`SET`]. A string that begins with the mark is escaped, so it cannot imitate either.

use serde_json::{Map, Value};
use std::borrow::Cow;

const MARK: char = '\0';

// No notation of a scalar begins like one of these.
const ESCAPED: &str = "\0\"";
const OTHER_KEY: &str = "\0(";
const SET: &str = "\0#{";

/// A keyword, symbol, character or number, from its canonical notation.
pub(super) fn scalar(notation: &str) -> Value {
    ["\0", notation].concat().into()
}

/// The notation of a [`scalar`], given as a string value or as a key.
pub(super) fn notation(text: &str) -> Option<&str> {
    text.strip_prefix(MARK).filter(|it| !it.starts_with(['"', '(']))
}

/// The representation of a string.
pub(super) fn escaped(text: String) -> String {
    if text.starts_with(MARK) { ESCAPED.to_owned() + &text } else { text }
}

/// A set of these elements.
pub(super) fn set(mut elements: Vec<Value>) -> Value {
    elements.sort_by_cached_key(Value::to_string);
    elements.dedup();
    Value::Object(Map::from_iter([(SET.to_owned(), elements.into())]))
}

/// The elements of a set or a list.
pub(super) fn elements(value: &Value) -> Option<&Vec<Value>> {
    value.get(SET).unwrap_or(value).as_array()
}

/// Replaces a set by the list of its elements.
pub(super) fn set_to_list(value: &mut Value) {
    if let Some(elements) = value.get_mut(SET) {
        *value = elements.take();
    }
}

/// The entries of a map.
pub(super) fn entries(value: &Value) -> Option<&Map<String, Value>> {
    value.as_object().filter(|fields| !fields.contains_key(SET))
}

/// A text that identifies a value, for a key of a map.
pub(super) fn key(value: Value) -> String {
    if let Value::String(text) = value { text } else { format!("{OTHER_KEY}{value}") }
}

/// The inverse of [`key`].
pub(super) fn of_key(key: &str) -> Value {
    let other = key.strip_prefix(OTHER_KEY).and_then(|json| serde_json::from_str(json).ok());
    other.unwrap_or_else(|| key.into())
}

/// A key as JSON would have it, where the number `1` becomes `"1"`. A key that JSON cannot express stays as it is.
pub(super) fn json_key(key: &str) -> &str {
    key.strip_prefix(OTHER_KEY).filter(|json| !json.contains("\\u0000")).unwrap_or(key)
}

/// The text of a string value without its type: `a` for `"a"`, `:a`, `a` and `\a`.
fn bare(text: &str) -> &str {
    match notation(text) {
        Some(notation) => notation.strip_prefix([':', '\\']).unwrap_or(notation),
        None => text.strip_prefix(ESCAPED).unwrap_or(text),
    }
}

/// The name in a keyword, a symbol or a string. All three can name a function, for example.
pub(super) fn name(value: &Value) -> Option<&str> {
    value.as_str().map(bare)
}

/// The name of a value, or else its [`plain`] JSON.
pub(super) fn text(value: &Value) -> Cow<'_, str> {
    name(value).map_or_else(|| plain(value).to_string().into(), Cow::from)
}

/// The nearest ordinary JSON, for output: other scalars become strings, and sets become arrays.
pub(super) fn plain(value: &Value) -> Value {
    match value.get(SET).unwrap_or(value) {
        Value::String(text) => bare(text).into(),
        Value::Array(all) => all.iter().map(plain).collect(),
        Value::Object(fields) => {
            fields.iter().map(|(key, it)| (text(&of_key(key)).into_owned(), plain(it))).collect()
        }
        other => other.clone(),
    }
}

/// Formats a value for a report: as JSON if that has its types, and otherwise as EDN.
pub(super) fn shown(value: &Value) -> String {
    if has_mark(value) { to_edn(value) } else { value.to_string() }
}

fn has_mark(value: &Value) -> bool {
    match value {
        Value::String(text) => text.starts_with(MARK),
        Value::Array(all) => all.iter().any(has_mark),
        Value::Object(all) => all.iter().any(|(key, it)| key.starts_with(MARK) || has_mark(it)),
        _ => false,
    }
}

fn to_edn(value: &Value) -> String {
    let joined = |all: &[Value]| all.iter().map(to_edn).collect::<Vec<_>>().join(" ");
    match (value, elements(value)) {
        (Value::Array(_), Some(all)) => format!("[{}]", joined(all)),
        (_, Some(all)) => format!("#{{{}}}", joined(all)),
        (Value::Object(fields), _) => {
            let entry = |(key, it): (&String, _)| to_edn(&of_key(key)) + " " + &to_edn(it);
            format!("{{{}}}", fields.iter().map(entry).collect::<Vec<_>>().join(", "))
        }
        (Value::String(text), _) => {
            notation(text).map_or_else(|| Value::from(bare(text)).to_string(), str::to_owned)
        }
        (Value::Null, _) => "nil".into(),
        (other, _) => other.to_string(),
    }
}

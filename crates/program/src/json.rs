//! Names, node numbers and other scalar types of the protocol.

use highwater_base::text::{lasting, printable};
use highwater_nodes::{Id, Value};
use serde::{Deserialize, Deserializer};
use serde_json::Value as Json;
use serde_json::value::RawValue;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::Arc;
use xxhash_rust::xxh3::xxh3_128;

/// JSON that is only kept, compared and shown.
#[derive(Clone, Eq)]
pub(crate) struct Opaque {
    digest: u128,
    text: Arc<str>,
}

impl Opaque {
    pub(crate) fn new(text: &str) -> Self {
        Self { digest: xxh3_128(text.as_bytes()), text: text.into() }
    }

    pub(crate) fn or_null(it: Option<&Self>) -> &str {
        it.map_or("null", |it| &it.text)
    }
}

impl<'de> Deserialize<'de> for Opaque {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        <&RawValue>::deserialize(deserializer).map(|raw| Self::new(raw.get()))
    }
}

impl PartialEq for Opaque {
    fn eq(&self, other: &Self) -> bool {
        self.digest == other.digest
    }
}

impl Hash for Opaque {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.digest.hash(hasher);
    }
}

impl fmt::Display for Opaque {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

/// Saved runs name messages by this text, so no key has quotes.
impl fmt::Debug for Opaque {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write_as_struct(f, &self.text, |_| true)
    }
}

/// The JSON of a state or a disk, for pictures.
pub(crate) struct Shown(pub String);

impl fmt::Debug for Shown {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let untagged = serde_json::from_str(&self.0).map(|it| without_tags(it).to_string());
        // Other keys would look like several fields.
        let is_bare = |key: &str| {
            !key.is_empty() && key.chars().all(|it| it.is_alphanumeric() || "_-.:/$".contains(it))
        };
        write_as_struct(f, untagged.as_ref().unwrap_or(&self.0), is_bare)
    }
}

/// Writes JSON like a Rust struct, as in `{ term: 1, role: "leader" }`, so that pictures can shorten it.
fn write_as_struct(
    f: &mut fmt::Formatter<'_>,
    json: &str,
    is_bare: fn(&str) -> bool,
) -> fmt::Result {
    let mut rest = json;
    while let Some(first) = rest.chars().next() {
        let (token, after) =
            rest.split_at(if first == '"' { string_length(rest) } else { first.len_utf8() });
        f.write_str(match first {
            '"' if after.trim_start().starts_with(':') => {
                Some(&token[1..token.len() - 1]).filter(|key| is_bare(key)).unwrap_or(token)
            }
            '{' => "{ ",
            '}' => " }",
            ':' => ": ",
            ',' => ", ",
            ' ' => "",
            _ => token,
        })?;
        rest = after;
    }
    Ok(())
}

/// A value without the tags by which a library marks types, as in `{"$tuple": [1, 2]}`.
fn without_tags(value: Json) -> Json {
    match value {
        // Python's library lists the pairs of a map whose keys are not texts.
        Json::Object(fields)
            if fields
                .get("$dict")
                .and_then(Json::as_array)
                .is_some_and(|all| all.iter().all(|it| it[0].is_number())) =>
        {
            let pairs = fields["$dict"].as_array().into_iter().flatten();
            pairs.map(|it| (it[0].to_string(), without_tags(it[1].clone()))).collect()
        }
        Json::Object(fields)
            if fields.len() == 1 && fields.keys().all(|it| it.starts_with('$')) =>
        {
            fields.into_values().map(without_tags).next().unwrap_or_default()
        }
        Json::Object(fields) => {
            let own = fields.into_iter().filter(|(name, _)| name != "$");
            own.map(|(name, it)| (name, without_tags(it))).collect()
        }
        Json::Array(all) => all.into_iter().map(without_tags).collect(),
        other => other,
    }
}

/// Number of bytes of the JSON string with which `text` begins.
fn string_length(text: &str) -> usize {
    let mut end = 1;
    while text.as_bytes()[end] != b'"' {
        end += 1 + usize::from(text.as_bytes()[end] == b'\\');
    }
    end + 1
}

/// The name of a kind of message, a timer, an action, a rule or an option. It needs no escapes.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Deserialize)]
#[serde(try_from = "String")]
pub(crate) struct Name(pub Lasting);

/// An alias, because serde's derive would try to borrow a plain `&'static str` from the input.
type Lasting = &'static str;

impl TryFrom<String> for Name {
    type Error = String;

    fn try_from(name: String) -> Result<Self, String> {
        let is_plain = name.chars().all(|it| it.is_alphanumeric() || "_-:.".contains(it));
        if is_plain && (1..=64).contains(&name.len()) && !name.starts_with('-') {
            return Ok(Self(lasting(name)));
        }
        Err(format!("{name:?} is not a name: use 1 to 64 letters, digits and any of _-:."))
    }
}

/// A text for help and reports.
#[derive(Clone, Copy, Default, Deserialize)]
#[serde(from = "String")]
pub(crate) struct Text(pub Lasting);

impl From<String> for Text {
    fn from(text: String) -> Self {
        Self(lasting(printable(&text)))
    }
}

/// A node: from 1, or 0 for the controller.
#[derive(Clone, Copy, Deserialize)]
#[serde(try_from = "usize")]
pub(crate) struct NodeNumber(pub Id);

impl TryFrom<usize> for NodeNumber {
    type Error = String;

    fn try_from(number: usize) -> Result<Self, String> {
        match number {
            0 => Ok(Self(Id::CONTROLLER)),
            1..=8 => Ok(Self(Id::new(number - 1))),
            _ => {
                Err(format!("there is no node {number}: nodes are 1 to 8, and the controller is 0"))
            }
        }
    }
}

impl fmt::Display for NodeNumber {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        (if self.0 == Id::CONTROLLER { 0 } else { self.0.index() + 1 }).fmt(f)
    }
}

/// A client's value: from 1.
#[derive(Clone, Copy, Deserialize)]
#[serde(try_from = "usize")]
pub(crate) struct ValueNumber(pub Value);

impl TryFrom<usize> for ValueNumber {
    type Error = String;

    fn try_from(number: usize) -> Result<Self, String> {
        let index = number.checked_sub(1).filter(|&index| index < Value::COUNT);
        index
            .map(|index| Self(Value::new(index)))
            .ok_or_else(|| format!("{number} is not a value: clients write 1 to {}", Value::COUNT))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use highwater_base::debug_text::differences;

    #[test]
    fn any_key_of_a_state_stays_one_key() {
        for key in ["127.0.0.1:9092", "a: b", "a, b", "[0, 5)", "}", "\"", "a:", ""] {
            let shown =
                |it| format!("{:?}", Shown(serde_json::json!({key: it, "z": 5}).to_string()));
            let all = differences(&shown(0), &shown(1));
            assert!(matches!(&all[..], [[_, old, new]] if old == "0" && new == "1"), "{all:?}");
        }
    }
}

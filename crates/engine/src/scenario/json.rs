//! Strict JSON parsing: anything ambiguous or unexpected is an error.

use crate::scenario::error::ScenarioError;
use crate::scenario::location::Location;
use highwater_base::input;
use serde::de::{self, Deserialize, DeserializeOwned, Deserializer, MapAccess, SeqAccess, Visitor};
use serde_json::{Map, Number, Value};
use std::fmt;
use std::path::Path;

/// Maximum number of operations in a scenario. A scenario of this length replays in seconds, and a browser can open its
/// page.
pub const OPERATIONS_MAX: usize = 100_000;

/// Reads a file, or standard input for `-`, by [`input::read`].
///
/// # Errors
/// The file cannot be read.
pub fn text_in(file: &Path) -> Result<String, ScenarioError> {
    input::read(file).map_err(|error| ScenarioError::unreadable(file, &error))
}

/// Decodes the content of a file by [`input::decode`].
///
/// # Errors
/// It is not text, or it is empty.
pub fn text_of(file: &Path, bytes: &[u8]) -> Result<String, ScenarioError> {
    let text = input::decode(bytes).map_err(|error| ScenarioError::unreadable(file, &error))?;
    if text.trim().is_empty() {
        return Err(ScenarioError::new(file, Location::of_byte(bytes, 0), "the file is empty"));
    }
    Ok(text)
}

/// Parses a text that is a single JSON value.
pub fn parse_json<T: DeserializeOwned>(file: &Path, text: &str) -> Result<T, ScenarioError> {
    let mut json = serde_json::Deserializer::from_str(text);
    let value = serde_path_to_error::deserialize(&mut json)
        .map_err(|error| ScenarioError::json(file, error))?;
    json.end().map_err(|error| {
        let place =
            Location { line_and_column: (error.line(), error.column()), path: String::new() };
        ScenarioError::new(
            file,
            place,
            "unexpected text follows the end of the JSON value; remove it",
        )
    })?;
    Ok(value)
}

/// A JSON value without duplicate fields, which most parsers silently drop. Lists have at most [`OPERATIONS_MAX`]
/// elements: a longer file is refused before it fills the memory.
pub(super) struct Unambiguous(pub(super) Value);

impl<'de> Deserialize<'de> for Unambiguous {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(Any).map(Self)
    }
}

/// An element beyond the limit; it is refused before it is read.
struct OneTooMany;

impl<'de> Deserialize<'de> for OneTooMany {
    fn deserialize<D: Deserializer<'de>>(_: D) -> Result<Self, D::Error> {
        let reason = format!("a scenario has at most {OPERATIONS_MAX} operations");
        Err(de::Error::custom(reason))
    }
}

struct Any;

/// 2^53: all whole numbers below it are exact in floating point.
const WHOLE_MAX: f64 = 9_007_199_254_740_992.0;

impl<'de> Visitor<'de> for Any {
    type Value = Value;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("any JSON value")
    }

    fn visit_unit<E: de::Error>(self) -> Result<Value, E> {
        Ok(Value::Null)
    }

    fn visit_bool<E: de::Error>(self, flag: bool) -> Result<Value, E> {
        Ok(flag.into())
    }

    fn visit_i64<E: de::Error>(self, number: i64) -> Result<Value, E> {
        Ok(number.into())
    }

    fn visit_u64<E: de::Error>(self, number: u64) -> Result<Value, E> {
        Ok(number.into())
    }

    fn visit_f64<E: de::Error>(self, number: f64) -> Result<Value, E> {
        // Some programs write 2.0 for 2. Larger floating-point numbers are not exact.
        if number.fract() == 0.0 && number.abs() < WHOLE_MAX {
            return Ok((number as i64).into());
        }
        Number::from_f64(number).map(Value::Number).ok_or_else(|| E::custom("no number"))
    }

    fn visit_str<E: de::Error>(self, text: &str) -> Result<Value, E> {
        Ok(text.into())
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut list: A) -> Result<Value, A::Error> {
        let mut elements = Vec::new();
        while elements.len() < OPERATIONS_MAX {
            let Some(Unambiguous(element)) = list.next_element()? else {
                return Ok(Value::Array(elements));
            };
            elements.push(element);
        }
        let _: Option<OneTooMany> = list.next_element()?;
        Ok(Value::Array(elements))
    }

    fn visit_map<A: MapAccess<'de>>(self, mut object: A) -> Result<Value, A::Error> {
        let mut fields = Map::new();
        while let Some(name) = object.next_key::<String>()? {
            let Unambiguous(value) = object.next_value()?;
            if fields.contains_key(&name) {
                return Err(de::Error::custom(format!("duplicate field `{name}`")));
            }
            fields.insert(name, value);
        }
        Ok(Value::Object(fields))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn duplicate_fields_are_an_error() {
        let text = r#"{"a": [null, true, -1, 18446744073709551615, 0.5, "x"], "b": {"a": {}}}"#;
        let Unambiguous(value) = serde_json::from_str(text).unwrap();
        assert_eq!(value, serde_json::from_str::<Value>(text).unwrap());
        let Unambiguous(value) = serde_json::from_str("[2.0, -1e3, 1e99]").unwrap();
        assert_eq!(value, serde_json::json!([2, -1000, 1e99]));
        let error =
            parse_json::<Unambiguous>(Path::new("f"), r#"{"a": {"b": 1, "b": 1}}"#).err().unwrap();
        assert!(error.to_string().contains("at a: duplicate field `b`"), "{error}");
    }
}

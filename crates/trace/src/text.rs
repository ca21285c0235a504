//! Parses the text of a trace: JSON objects, one a line or in an array, each with its line number.

use crate::line::{FORMAT, Header, Line};
use serde::de::DeserializeOwned;
use serde_json::{Map, Value};

type Fields = Map<String, Value>;

/// The part of a text that is still to be read.
pub(super) struct Objects<'t> {
    rest: &'t str,
    /// The line number at which `rest` starts, from 1.
    line: usize,
}

impl<'t> Objects<'t> {
    pub const fn of(text: &'t str) -> Self {
        Self { rest: text, line: 1 }
    }

    fn skip(&mut self, bytes: usize) {
        let (passed, rest) = self.rest.split_at(bytes);
        self.line += passed.bytes().filter(|byte| *byte == b'\n').count();
        self.rest = rest;
    }
}

/// Returns each object with its line number, or the line of an error with its reason.
impl Iterator for Objects<'_> {
    type Item = Result<(usize, Fields), (usize, String)>;

    fn next(&mut self) -> Option<Self::Item> {
        // Brackets and commas of an array can be ignored.
        let is_between = |letter: char| letter.is_whitespace() || "[,]".contains(letter);
        self.skip(self.rest.len() - self.rest.trim_start_matches(is_between).len());
        let mut objects = serde_json::Deserializer::from_str(self.rest).into_iter::<Fields>();
        let read = objects.next()?;
        let (line, end) = (self.line, objects.byte_offset());
        match read {
            Ok(fields) => {
                self.skip(end);
                Some(Ok((line, fields)))
            }
            Err(why) => {
                let is_object = self.rest.starts_with('{');
                self.rest = "";
                let words = why.to_string();
                let words = words.split(" at line ").next().unwrap_or_default();
                let reason = if why.is_eof() && is_object {
                    "the line is truncated: remove it if its writer was stopped mid-line".into()
                } else if is_object {
                    format!("not a JSON object: {words}")
                } else {
                    "a JSON object is expected, as in {\"event\": \"hw\", \"node\": \"a\", \"end\": 1}".into()
                };
                Some(Err((line + why.line().max(1) - 1, reason)))
            }
        }
    }
}

/// The first line.
pub(super) fn header(mut fields: Fields) -> Result<Header, String> {
    match fields.get("format").and_then(Value::as_str) {
        Some(FORMAT) => {}
        Some(other) => {
            return Err(format!("its format is {other:?}, but this version reads {FORMAT:?}"));
        }
        None => {
            return Err(format!(
                "expected {{\"format\": {FORMAT:?}, \"nodes\": [...]}} in the first line; docs/reference/traces.md describes its fields"
            ));
        }
    }
    name_by_numbers(&mut fields, &["nodes", "leader", "isr"]);
    count_by_numbers(&mut fields, &["min_insync_replicas", "epoch"]);
    typed(fields)
}

/// Reads any line but the first.
pub(super) fn line(mut fields: Fields) -> Result<Line, String> {
    // Timestamps are allowed but ignored, because clocks disagree.
    fields.shift_remove("time");
    match fields.get("event") {
        Some(Value::String(_)) => {}
        Some(other) => {
            return Err(format!("`event`: {other} is not an event name such as \"append\""));
        }
        None => {
            return Err(
                "missing field `event`; expected the kind of event, as in \"event\": \"append\""
                    .into(),
            );
        }
    }
    name_by_numbers(&mut fields, &["node", "isr", "from", "leader", "key", "value", "ack"]);
    count_by_numbers(&mut fields, &["offset", "epoch", "end", "write"]);
    typed(fields)
}

/// Accepts whole numbers as text or with a decimal point, as spreadsheets save them.
fn count_by_numbers(fields: &mut Fields, names: &[&str]) {
    for field in names {
        let Some(value) = fields.get_mut(*field) else { continue };
        let whole = match &*value {
            Value::String(text) => text.parse().ok(),
            Value::Number(number) if number.is_f64() => {
                let number =
                    number.as_f64().filter(|number| number.fract() == 0.0 && *number >= 0.0);
                number.map(|number| number as u64)
            }
            _ => None,
        };
        if let Some(whole) = whole {
            *value = whole.into();
        }
    }
}

/// Accepts numbers as names, such as node 1 or value 42.
fn name_by_numbers(fields: &mut Fields, names: &[&str]) {
    let name = |value: &mut Value| {
        if let Value::Number(number) = value {
            *value = number.to_string().into();
        }
    };
    for field in names {
        match fields.get_mut(*field) {
            Some(Value::Array(all)) => all.iter_mut().for_each(name),
            Some(value) => name(value),
            None => {}
        }
    }
}

/// Deserializes fields; an error names the field.
fn typed<T: DeserializeOwned>(fields: Fields) -> Result<T, String> {
    let all = Value::Object(fields);
    let why = match T::deserialize(&all) {
        Ok(read) => return Ok(read),
        Err(why) => why.to_string().replacen("unknown variant", "`event`: unknown event", 1),
    };
    // Serde's error does not name the field. To find it, remove each field in turn until the error changes or
    // disappears.
    let Value::Object(fields) = all else { return Err(why) };
    let is_it = |name: &&String| {
        let mut others = fields.clone();
        others.shift_remove(*name);
        T::deserialize(&Value::Object(others)).err().is_none_or(|other| other.to_string() != why)
    };
    let mut names = fields.keys().filter(|name| *name != "event");
    let field = names.find(is_it).filter(|_| why.starts_with("invalid"));
    let why = why.replace("u32", "a whole number from 0 to 4294967295");
    let why = why.replace("usize", "a whole number");
    Err(field.map_or_else(|| why.clone(), |field| format!("`{field}`: {why}")))
}

//! Parses the text of a trace: JSON objects, one a line or in an array, each with its line number.

use crate::line::{FORMAT, Header, Line};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::{Map, Value};

pub(super) type Fields = Map<String, Value>;

/// The part of a text that is still to be read.
pub(super) struct Objects<'t> {
    rest: &'t str,
    /// The line number at which `rest` starts, from 1.
    line: usize,
    /// The numbers of the lines that were skipped because they are cut off.
    pub torn: Vec<usize>,
}

impl<'t> Objects<'t> {
    pub(crate) fn of(text: &'t str) -> Self {
        // A power loss can leave zeros at the end of a file.
        Self { rest: text.trim_end_matches('\0'), line: 1, torn: Vec::new() }
    }

    /// The length of the next object, if its writer was stopped within it: only the end of the file follows, or the
    /// first line of a new process.
    fn torn_length(&self) -> Option<usize> {
        /// A value may have braces too.
        const BRACES_MAX: usize = 64;
        let first = |text| serde_json::Deserializer::from_str(text).into_iter::<Fields>().next();
        let begins_process = |&start: &usize| {
            let fields = first(&self.rest[start..]).and_then(Result::ok).unwrap_or_default();
            let fields = fields.get("fields").and_then(Value::as_object).unwrap_or(&fields);
            is_header(fields)
                || fields.get("event").is_some_and(|it| it == "restart" || it == "crash")
        };
        let mut starts = self.rest.match_indices('{').map(|it| it.0).skip(1).take(BRACES_MAX);
        let length = starts.find(begins_process).unwrap_or(self.rest.len());
        let is_torn = first(self.rest[..length].trim_end())?.is_err_and(|why| why.is_eof());
        // Further lines can look like a value within it, and must not be lost.
        let is_alone =
            !self.rest[..length].lines().skip(1).any(|it| it.trim_start().starts_with('{'));
        (is_torn && is_alone && self.rest.starts_with('{')).then_some(length)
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
                if let Some(length) = self.torn_length() {
                    self.torn.push(line);
                    self.skip(length);
                    return self.next();
                }
                let is_object = self.rest.starts_with('{');
                self.rest = "";
                let words = why.to_string();
                let words = words.split(" at line ").next().unwrap_or_default();
                let reason = if is_object {
                    format!("not a JSON object: {words}")
                } else {
                    "a JSON object is expected, as in {\"event\": \"hw\", \"node\": \"a\", \"end\": 1}".into()
                };
                Some(Err((line + why.line().max(1) - 1, reason)))
            }
        }
    }
}

/// Blanks each letter of several bytes that is cut off with its line.
pub(super) fn whole_letters(mut bytes: Vec<u8>) -> Vec<u8> {
    let mut from = 0;
    while let Err(why) = str::from_utf8(&bytes[from..]) {
        let start = from + why.valid_up_to();
        from = why.error_len().map_or(bytes.len(), |it| start + it);
        // Before any other byte, it is rather a letter of another encoding.
        if !matches!(bytes[from..], [] | [0 | b'\r' | b'\n', ..] | [b'{', b'"', ..]) {
            break;
        }
        bytes[start..from].fill(b' ');
    }
    bytes
}

/// Whether this is a first line. Some loggers put an `event` or a `format` of their own into each line.
pub(super) fn is_header(fields: &Fields) -> bool {
    fields.contains_key("format") && (fields.contains_key("nodes") || !fields.contains_key("event"))
}

/// The optional fields of an `isr` line: the leader that has logged it, and its epoch.
#[derive(Clone, Debug, Deserialize)]
pub(super) struct Origin {
    pub node: Option<String>,
    pub epoch: Option<u32>,
}

/// Removes the origin from an `isr` line.
pub(super) fn take_origin(fields: &mut Fields) -> Result<Origin, String> {
    let mut origin =
        ["node", "epoch"].into_iter().filter_map(|it| fields.shift_remove_entry(it)).collect();
    name_by_numbers(&mut origin, &["node"]);
    count_by_numbers(&mut origin, &["epoch"]);
    typed(origin)
}

/// Returns the id of a write if a [`Line`] cannot hold it, and leaves 0 in its place.
pub(super) fn take_write_id(fields: &mut Fields) -> Option<String> {
    let write = fields.get_mut("write")?;
    let id = match &*write {
        Value::String(text) if !text.is_empty() && text.parse::<u32>().is_err() => text.clone(),
        Value::Number(number) if number.as_u64() > Some(u32::MAX.into()) => number.to_string(),
        _ => return None,
    };
    *write = 0.into();
    Some(id)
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
    parse_lists(&mut fields, &["nodes", "isr"]);
    name_by_numbers(&mut fields, &["nodes", "leader", "isr"]);
    count_by_numbers(&mut fields, &["min_insync_replicas", "epoch"]);
    typed(fields)
}

/// Reads any line but the first.
pub(super) fn line(mut fields: Fields) -> Result<Line, String> {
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
    parse_lists(&mut fields, &["isr"]);
    name_by_numbers(
        &mut fields,
        &["level", "node", "isr", "from", "leader", "key", "value", "ack"],
    );
    count_by_numbers(&mut fields, &["offset", "epoch", "end", "write"]);
    typed(fields)
}

/// Accepts a list within a text, as loggers without lists write it.
fn parse_lists(fields: &mut Fields, names: &[&str]) {
    for field in names {
        if let Some(value) = fields.get_mut(*field)
            && let Some(Ok(list)) = value.as_str().map(serde_json::from_str)
        {
            *value = Value::Array(list);
        }
    }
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

//! Reads histories as text: Jepsen's EDN, lines of Jepsen's log, JSON lines, and an array of JSON objects.

use crate::history::edn::{self, Invalid};
use crate::history::equal;
use crate::history::error::HistoryError;
use crate::history::operation::{Event, Operation, Pairs, Phase};
use highwater_base::{input, memory};
use serde_json::{Map, Value};
use std::borrow::Cow;
use std::io::ErrorKind;
use std::path::Path;

/// A line number, and the error there.
pub(super) type Problem = (usize, String);

/// Why reading a history ends early.
pub(super) enum Stop {
    Problem(Problem),
    NoMemory,
}

impl From<Problem> for Stop {
    fn from(problem: Problem) -> Self {
        Self::Problem(problem)
    }
}

/// Number of bytes read between two checks of memory.
const MEMORY_STEP: usize = 1 << 20;

/// Reads a file, or standard input. Passes each operation to `take` when it returns. At the end, passes those that
/// never returned. Returns whether memory suffices for the operations and for checking them.
///
/// # Errors
/// If the file cannot be read, a line is invalid, an operation returns without a call, a process has two open calls,
/// the file has no operation, or `take` fails.
pub(super) fn each_operation(
    file: &Path,
    take: &mut dyn FnMut(Operation) -> Result<(), Stop>,
) -> Result<bool, HistoryError> {
    let text = match input::read(file) {
        Ok(text) => text,
        Err(error) if error.kind() == ErrorKind::OutOfMemory => return Ok(false),
        Err(error) => return Err(HistoryError::new(file, 1, error.to_string())),
    };
    match each_of_text(&text, take) {
        Ok(()) => Ok(true),
        Err(Stop::NoMemory) => Ok(false),
        Err(Stop::Problem((line, reason))) => Err(HistoryError::new(file, line, reason)),
    }
}

fn each_of_text(
    text: &str,
    take: &mut dyn FnMut(Operation) -> Result<(), Stop>,
) -> Result<(), Stop> {
    let mut pairs = Pairs::default();
    let mut looked = text.len();
    let mut add = |event: Option<Event>, left: usize| {
        if looked - left >= MEMORY_STEP {
            looked = left;
            if !memory::has_room(2) {
                return Err(Stop::NoMemory);
            }
        }
        let operation = event.map(|event| pairs.add(event)).transpose()?.flatten();
        operation.map_or(Ok(()), &mut *take)
    };
    match Form::of(text) {
        Form::Json => of_json(text, &mut add)?,
        Form::Edn => of_edn(text, &mut add)?,
        Form::Log => {
            let mut left = text.len();
            for (line, number) in text.lines().zip(1..) {
                left -= line.len();
                add(of_log(&without_colours(line), number)?, left)?;
            }
        }
    }
    if pairs.is_empty() {
        return Err(no_operation(text).into());
    }
    pairs.never_returned().try_for_each(take)
}

/// The error for a text without operations.
fn no_operation(text: &str) -> Problem {
    let is_event = |line: &str| line.trim_start().starts_with('{') && line.contains("process");
    if Form::of(text) == Form::Log
        && let Some((_, number)) = text.lines().zip(1..).find(|(line, _)| is_event(line))
    {
        let reason = "operations begin here, after other text; remove the lines before it";
        return (number, reason.into());
    }
    let expected = "expected lines such as `{:process 0, :type :invoke, :f :read}`, the same in JSON, or `0 :invoke \
     :read`";
    (1, format!("no operations found: {expected}"))
}

/// Whether a character separates objects. The brackets of a list that contains all objects count too.
fn is_between(letter: char) -> bool {
    letter.is_whitespace() || ",[]()".contains(letter)
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Form {
    Json,
    Edn,
    Log,
}

impl Form {
    /// Detects the format from the first item.
    fn of(text: &str) -> Self {
        let mut rest = text.trim_start_matches(is_between);
        while rest.starts_with(';') {
            rest = rest.split_once('\n').map_or("", |(_, rest)| rest);
            rest = rest.trim_start_matches(is_between);
        }
        let Some(object) = rest.strip_prefix('{') else {
            return if rest.starts_with('#') { Self::Edn } else { Self::Log };
        };
        // In JSON, a quoted name is followed by a colon. EDN can have quoted names too.
        let name = object.trim_start().strip_prefix('"').and_then(|name| name.split_once('"'));
        let is_json = name.is_some_and(|(_, rest)| rest.trim_start().starts_with(':'));
        if is_json { Self::Json } else { Self::Edn }
    }
}

/// Receives an event, and the number of unread bytes.
type Add<'a> = dyn FnMut(Option<Event>, usize) -> Result<(), Stop> + 'a;

/// The position in a text that is read once.
struct Place<'t> {
    rest: &'t str,
    line: usize,
}

impl<'t> Place<'t> {
    const fn start(text: &'t str) -> Self {
        Self { rest: text, line: 1 }
    }

    /// Advances to `rest`.
    fn go_to(&mut self, rest: &'t str) {
        let passed = &self.rest[..self.rest.len() - rest.len()];
        self.line += passed.bytes().filter(|byte| *byte == b'\n').count();
        self.rest = rest;
    }
}

fn of_json(text: &str, add: &mut Add<'_>) -> Result<(), Stop> {
    let mut place = Place::start(text);
    loop {
        place.go_to(place.rest.trim_start_matches(is_between));
        let mut values = serde_json::Deserializer::from_str(place.rest).into_iter::<Map<_, _>>();
        let Some(fields) = values.next() else { return Ok(()) };
        let fields = fields.map_err(|why| {
            // The parser counts lines from the start of this object.
            let words = why.to_string();
            let words = words.split(" at line ").next().unwrap_or_default();
            (place.line + why.line().max(1) - 1, format!("unexpected JSON: {words}"))
        })?;
        let end = values.byte_offset();
        add(event(fields, place.line, equal::of_json)?, place.rest.len())?;
        place.go_to(&place.rest[end..]);
    }
}

fn of_edn(text: &str, add: &mut Add<'_>) -> Result<(), Stop> {
    let mut place = Place::start(text);
    loop {
        place.go_to(place.rest.trim_start_matches(is_between));
        if place.rest.starts_with(';') {
            place.go_to(&place.rest[place.rest.find('\n').unwrap_or(place.rest.len())..]);
            continue;
        }
        let (value, rest) = match edn::read(place.rest) {
            Ok(Some(read)) => read,
            Ok(None) => return Ok(()),
            Err(Invalid { left, reason }) => {
                place.go_to(&place.rest[place.rest.len() - left..]);
                return Err((place.line, format!("invalid EDN: {reason}")).into());
            }
        };
        let Value::Object(fields) = value else {
            let reason = format!("{value} is not an operation: expected a map");
            return Err((place.line, reason).into());
        };
        add(event(fields, place.line, Ok)?, place.rest.len())?;
        place.go_to(rest);
    }
}

/// Removes a terminal's colour codes.
fn without_colours(line: &str) -> Cow<'_, str> {
    let mut parts = line.split("\u{1b}[");
    let first = parts.next().unwrap_or_default();
    if first.len() == line.len() {
        return line.into();
    }
    // An escape sequence ends with a letter.
    let after = parts.filter_map(|part| part.split_once(|letter: char| letter.is_alphabetic()));
    after.fold(first.to_owned(), |text, (_, rest)| text + rest).into()
}

/// Reads a line of a log: any prefix, then process, type, function and value, as in `INFO  jepsen.util - 3 :invoke
/// :write 4`. An error may follow. Other lines are skipped.
fn of_log(line: &str, number: usize) -> Result<Option<Event>, Problem> {
    let is_type = |word: &str| matches!(word, ":invoke" | ":ok" | ":fail" | ":info");
    let is_client = |word: &str| word.bytes().all(|letter| letter.is_ascii_digit());
    let mut words = line.split_whitespace();
    let mut process = "";
    let kind = loop {
        let Some(word) = words.next() else { return Ok(None) };
        if is_type(word) && !process.is_empty() && is_client(process) {
            break word;
        }
        process = word;
    };
    let Some(f) = words.next().and_then(|f| f.strip_prefix(':')) else { return Ok(None) };
    let after = f.as_ptr() as usize - line.as_ptr() as usize + f.len();
    let value = edn::read(&line[after..])
        .map_err(|why| (number, format!("its value is not valid EDN: {}", why.reason)))?;
    let fields = [("process", process), ("type", &kind[1..]), ("f", f)];
    let mut fields: Map<String, Value> =
        fields.into_iter().map(|(name, value)| (name.to_owned(), value.into())).collect();
    fields.extend(value.map(|(value, _)| ("value".to_owned(), value)));
    event(fields, number, Ok)
}

/// Reads one event. `None` if it does not belong to a client.
fn event(
    mut fields: Map<String, Value>,
    line: usize,
    equal: fn(Value) -> Result<Value, String>,
) -> Result<Option<Event>, Problem> {
    let missing = |name: &str| (line, format!("there is no field {name:?}"));
    let process = fields.remove("process").ok_or_else(|| missing("process"))?;
    let process = equal(process).map_err(|reason| (line, reason))?;
    if process == "nemesis" {
        return Ok(None);
    }
    let mut text = |name: &str| match fields.remove(name) {
        Some(Value::String(text)) => Ok(text),
        _ => Err(missing(name)),
    };
    let phase = match text("type")?.as_str() {
        "invoke" => Phase::Called,
        "ok" => Phase::Returned,
        "fail" => Phase::Failed,
        "info" => Phase::Unknown,
        other => {
            let reason = format!("its type is {other:?}; expected invoke, ok, fail or info");
            return Err((line, reason));
        }
    };
    let f = text("f")?;
    let mut field =
        |name: &str| fields.remove(name).map(equal).transpose().map_err(|reason| (line, reason));
    let (mut key, mut value) = (field("key")?.unwrap_or_default(), field("value")?);
    if let Some(Value::Object(tagged)) = &mut value
        && let Some(Value::Array(pair)) = tagged.get_mut("tuple")
        && let [of, inner] = pair.as_mut_slice()
    {
        (key, value) = (of.take(), Some(inner.take()));
    }
    if value.is_none() && phase == Phase::Called && takes_a_value(&f) {
        return Err((line, format!("{f} is called without a `value` (null is allowed)")));
    }
    if f == "assign" && fields.get("seek-to-beginning?") == Some(&true.into()) {
        // The consumer starts again, so it keeps no position.
        value = None;
    }
    let process = if let Value::String(name) = process { name } else { process.to_string() };
    Ok(Some(Event { line, process, phase, f, key, value: value.unwrap_or_default() }))
}

/// Whether an operation requires a value; reads do not.
fn takes_a_value(f: &str) -> bool {
    matches!(f, "write" | "cas" | "put" | "append" | "add" | "enqueue" | "send" | "txn")
}

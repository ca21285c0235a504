//! Reads histories as text: Jepsen's EDN, lines of Jepsen's log, JSON lines, and an array of JSON objects.

use crate::edn::{self, Invalid};
use crate::error::HistoryError;
use crate::error::Problem;
use crate::event::Fields;
use crate::operation::Workload;
use crate::operation::{Ended, Pairs};
use crate::{canonical, lines};
use highwater_base::{input, memory};
use serde_json::Map;
use std::io::ErrorKind;
use std::path::Path;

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

/// Number of bytes read between two checks of memory, at most.
const MEMORY_STEP: u64 = 1 << 20;

/// Number of bytes read before the first check.
const UNCHECKED: usize = 1 << 13;

/// The most memory that a byte of text can take. If `ulimit -v` leaves no room for a heap, each allocation takes a page.
const GROWTH_MAX: u64 = 1024;

/// Reads a file, or standard input. Passes each operation to `take` when it returns. At the end, passes those that
/// never returned. Returns whether memory suffices for the operations and for checking them.
///
/// # Errors
/// If the file cannot be read, a line is invalid, an operation returns without a call, a process has two open calls,
/// the file has no operation, or `take` fails.
pub(super) fn each_operation(
    file: &Path,
    workload: Workload,
    take: &mut dyn FnMut(Ended) -> Result<(), Stop>,
) -> Result<bool, HistoryError> {
    match text_of(file).and_then(|text| each_of_text(&text, workload, take)) {
        Ok(()) => Ok(true),
        Err(Stop::NoMemory) => Ok(false),
        Err(Stop::Problem((line, reason))) => Err(HistoryError::new(file, line, reason)),
    }
}

fn text_of(file: &Path) -> Result<String, Stop> {
    let stop = |error: std::io::Error| match error.kind() {
        ErrorKind::OutOfMemory => Stop::NoMemory,
        _ => Stop::Problem((1, error.to_string())),
    };
    let mut bytes = match String::from_utf8(input::bytes(file).map_err(stop)?) {
        Ok(text) => return Ok(text),
        Err(error) => error.into_bytes(),
    };
    if Form::of(&String::from_utf8_lossy(&bytes)) == Form::Log {
        lines::replace_foreign_bytes(&mut bytes)?;
    }
    input::text(bytes).map_err(stop)
}

fn each_of_text(
    text: &str,
    workload: Workload,
    take: &mut dyn FnMut(Ended) -> Result<(), Stop>,
) -> Result<(), Stop> {
    let mut pairs = Pairs::new(workload);
    let mut next_check = text.len().saturating_sub(UNCHECKED);
    let mut add = |fields: Option<Fields>, left: usize| {
        if left < next_check {
            if !memory::has_room(2) {
                return Err(Stop::NoMemory);
            }
            let step =
                memory::available().map_or(MEMORY_STEP, |it| MEMORY_STEP.min(it / GROWTH_MAX));
            next_check = left.saturating_sub(step as usize);
        }
        let event = fields.map(|fields| fields.event(workload)).transpose()?.flatten();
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
                add(lines::fields(line, number)?, left)?;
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
        // A tag of EDN follows its # at once.
        let is_comment = |rest: &str| {
            let after = rest.strip_prefix('#');
            after.is_some_and(|it| {
                it.starts_with(|it: char| it.is_whitespace() || "#!".contains(it))
            })
        };
        if is_comment(rest) {
            return Self::Log;
        }
        while rest.starts_with(';') {
            rest = rest.split_once('\n').map_or("", |(_, rest)| rest);
            rest = rest.trim_start_matches(is_between);
        }
        let Some(object) = rest.strip_prefix('{') else {
            return if rest.starts_with('#') && rest.contains('{') { Self::Edn } else { Self::Log };
        };
        // In JSON, a quoted name is followed by a colon. In EDN, that colon would begin a keyword.
        let name = object.trim_start().strip_prefix('"').and_then(|name| name.split_once('"'));
        let value = name.and_then(|(_, rest)| rest.trim_start().strip_prefix(':'));
        let word = value.and_then(|it| it.split(|it: char| !it.is_alphabetic()).next());
        let is_json = matches!(word, Some("" | "true" | "false" | "null"));
        if is_json { Self::Json } else { Self::Edn }
    }
}

/// Receives an event, and the number of unread bytes.
type Add<'a> = dyn FnMut(Option<Fields>, usize) -> Result<(), Stop> + 'a;

/// The position in a text that is read once.
struct Cursor<'t> {
    rest: &'t str,
    line: usize,
}

impl<'t> Cursor<'t> {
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
    let mut place = Cursor::start(text);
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
        let fields = Fields {
            fields,
            line: place.line,
            has_tuple: false,
            is_whole: true,
            equal: canonical::of_json,
        };
        add(Some(fields), place.rest.len())?;
        place.go_to(&place.rest[end..]);
    }
}

fn of_edn(text: &str, add: &mut Add<'_>) -> Result<(), Stop> {
    let mut place = Cursor::start(text);
    loop {
        let edn::Event { fields, has_tuple, start, rest } = match edn::next_event(place.rest) {
            Ok(Some(event)) => event,
            Ok(None) => return Ok(()),
            Err(Invalid { left, reason }) => {
                place.go_to(&place.rest[place.rest.len() - left..]);
                return Err((place.line, format!("invalid EDN: {reason}")).into());
            }
        };
        place.go_to(start);
        let fields = Fields { fields, line: place.line, has_tuple, is_whole: true, equal: Ok };
        add(Some(fields), start.len())?;
        place.go_to(rest);
    }
}

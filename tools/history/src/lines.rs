//! Reads the lines of Jepsen's log, in which operations stand between other text.

use crate::edn;
use crate::error::Problem;
use crate::event::{Fields, is_known};
use serde_json::{Map, Value};
use std::borrow::Cow;

/// Reads a line of a log: any prefix, then process, type, function and value, as in `INFO  jepsen.util - 3 :invoke
/// :write 4`. An error may follow. `None` for other lines.
///
/// # Errors
/// If the line resembles an operation, but is none.
pub(super) fn fields(line: &str, number: usize) -> Result<Option<Fields>, Problem> {
    let line = without_colours(line);
    let Some([process, kind, f]) = operation_in(&line) else { return Ok(None) };
    let process = bare(process);
    if process == "nemesis" {
        return Ok(None);
    }
    if process.is_empty() || !kind.starts_with(':') || !f.starts_with(':') {
        let expected = "expected process, type, function and value, as in `0 :invoke :write 1`";
        return Err((number, format!("this resembles an operation; {expected}")));
    }
    let after = f.as_ptr() as usize - line.as_ptr() as usize + f.len();
    let value = edn::read(&line[after..])
        .map_err(|why| (number, format!("its value is not valid EDN: {}", why.reason)))?;
    let has_tuple = value.as_ref().is_some_and(|read| read.is_tuple);
    let fields = [("process", process), ("type", bare(kind)), ("f", bare(f))];
    let mut fields: Map<String, Value> =
        fields.into_iter().map(|(name, value)| (name.to_owned(), value.into())).collect();
    fields.extend(value.map(|read| ("value".to_owned(), read.value)));
    Ok(Some(Fields { fields, line: number, has_tuple, is_whole: false, equal: Ok }))
}

fn bare(word: &str) -> &str {
    word.strip_prefix(':').unwrap_or(word)
}

/// The first three words that resemble process, type and function. Missing words are empty.
fn operation_in(line: &str) -> Option<[&str; 3]> {
    let mut words = ["", "", ""];
    line.split_whitespace().chain([""]).find_map(|word| {
        words = [words[1], words[2], word];
        resembles_operation(words).then_some(words)
    })
}

fn resembles_operation([process, kind, f]: [&str; 3]) -> bool {
    let is_number = !process.is_empty() && process.bytes().all(|letter| letter.is_ascii_digit());
    let is_type = matches!(bare(kind), "invoke" | "ok" | "fail" | "info");
    match (kind.starts_with(':'), f.starts_with(':')) {
        // Jepsen's analysis repeats operations as maps.
        _ if process.ends_with(":type") => false,
        // Any word can name a client, so the other two must rule out prose.
        (true, true) if is_type => is_number || kind == ":invoke" || is_known(bare(f)),
        (true, false) if is_type => is_known(f) || is_number && (kind == ":invoke" || f.is_empty()),
        (true, true) => is_number && is_known(bare(f)),
        _ => is_type && is_number && is_known(bare(f)),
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

/// Replaces bytes that are not UTF-8 in lines without an operation, because logs quote other programs.
///
/// # Errors
/// If an operation has such bytes.
pub(super) fn replace_foreign_bytes(bytes: &mut [u8]) -> Result<(), Problem> {
    for (line, number) in bytes.split_mut(|byte| *byte == b'\n').zip(1..) {
        let Cow::Owned(text) = String::from_utf8_lossy(line) else { continue };
        if !matches!(fields(&text, number), Ok(None)) {
            let remedy = "convert the file first, as with `iconv -f WINDOWS-1252 -t UTF-8 FILE`";
            return Err((number, format!("this operation is not UTF-8: {remedy}")));
        }
        line.iter_mut().filter(|byte| !byte.is_ascii()).for_each(|byte| *byte = b'?');
    }
    Ok(())
}

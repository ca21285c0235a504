//! Converts the notation of a scalar to its canonical value.

use crate::canonical::{decimal, float, ratio};
use crate::values::{escaped, notation, scalar};
use serde_json::Value;
use std::time::{Duration, UNIX_EPOCH};

/// Seconds from 1970 to the year 10000.
const YEAR_10000: u64 = 253_402_300_800;

/// Whether a word begins like a number.
pub(super) fn is_number(word: &str) -> bool {
    word.trim_start_matches(['+', '-']).starts_with(|it: char| it.is_ascii_digit())
}

/// A constant, a keyword, a symbol or a number.
pub(super) fn atom(word: &str) -> Value {
    match word {
        "nil" => Value::Null,
        "true" => true.into(),
        "false" => false.into(),
        _ => is_number(word).then(|| number(word)).flatten().unwrap_or_else(|| scalar(word)),
    }
}

fn number(word: &str) -> Option<Value> {
    if let Some((one, by)) = word.split_once('/') {
        return ratio(one, by);
    }
    match word.strip_suffix(['N', 'M']) {
        Some(exact) => decimal(exact),
        None if word.contains(['.', 'e', 'E']) => float(word.parse().ok()?),
        None => decimal(word),
    }
}

/// The character with this name, such as `a` or `newline`.
pub(super) fn character(name: &str) -> Value {
    let letter = match name {
        "newline" => Some('\n'),
        "space" => Some(' '),
        "tab" => Some('\t'),
        "return" => Some('\r'),
        "backspace" => Some('\u{8}'),
        "formfeed" => Some('\u{c}'),
        _ => name.strip_prefix('u').and_then(code).and_then(|it| char::from_u32(it.into())),
    };
    scalar(&letter.map_or_else(|| format!("\\{name}"), |letter| format!("\\{letter}")))
}

/// The string with this text between its quotes.
pub(super) fn string(source: &str) -> Value {
    if !source.contains('\\') {
        return escaped(source.to_owned()).into();
    }
    // Escape sequences denote UTF-16, so two of them can form one character.
    let (mut units, mut rest) = (Vec::new(), source);
    while let Some((before, after)) = rest.split_once('\\') {
        units.extend(before.encode_utf16());
        let coded = after.strip_prefix('u').and_then(|it| code(it.get(..4)?));
        let (unit, length) = match (coded, after.bytes().next()) {
            (Some(unit), _) => (Some(unit), 5),
            (_, Some(b'n')) => (Some(0x0a), 1),
            (_, Some(b't')) => (Some(0x09), 1),
            (_, Some(b'r')) => (Some(0x0d), 1),
            (_, Some(b'b')) => (Some(0x08), 1),
            (_, Some(b'f')) => (Some(0x0c), 1),
            (_, Some(b'\\')) => (Some(b'\\'.into()), 1),
            _ => (None, 0),
        };
        units.extend(unit);
        rest = &after[length..];
    }
    units.extend(rest.encode_utf16());
    match String::from_utf16(&units) {
        Ok(text) => escaped(text).into(),
        // Half of a surrogate pair is valid in Java, but not in Rust.
        Err(_) => scalar(&format!("#utf-16 {units:?}")),
    }
}

/// The value of four hexadecimal digits.
fn code(digits: &str) -> Option<u16> {
    u16::from_str_radix(digits, 16).ok().filter(|_| digits.len() == 4)
}

/// A key of a map with this namespace; `None` if the namespace does not affect it.
pub(super) fn qualified(key: &Value, namespace: &str) -> Option<Value> {
    let word =
        notation(key.as_str()?).filter(|it| !is_number(it) && !it.starts_with(['\\', '#']))?;
    let (colon, name) = word.split_at(usize::from(word.starts_with(':')));
    match name.split_once('/') {
        None => Some(scalar(&format!("{colon}{namespace}/{name}"))),
        Some(("_", name)) => Some(scalar(&format!("{colon}{name}"))),
        Some(_) => None,
    }
}

/// Drops a tag. The two tags that EDN defines have several notations for one value, so those are unified.
pub(super) fn untagged(tag: &str, value: Value) -> Value {
    match (tag, value.as_str()) {
        ("uuid", Some(text)) => text.to_ascii_lowercase().into(),
        ("inst", Some(text)) => in_utc(text).map_or(value, Value::from),
        _ => value,
    }
}

/// An RFC 3339 timestamp in UTC. `None` for other texts, and outside the years 1970 to 9999.
fn in_utc(text: &str) -> Option<String> {
    let text = text.to_ascii_uppercase().replace('Z', "+00:00");
    let (local, offset) = text.split_at_checked(text.len().checked_sub(6)?)?;
    let (hours, minutes) = offset.get(1..)?.split_once(':')?;
    let offset_length =
        Duration::from_secs(3600 * hours.parse::<u64>().ok()? + 60 * minutes.parse::<u64>().ok()?);
    let local = humantime::parse_rfc3339(&format!("{local}Z")).ok()?;
    let time = match offset.as_bytes()[0] {
        b'+' => local.checked_sub(offset_length)?,
        b'-' => local.checked_add(offset_length)?,
        _ => return None,
    };
    // Formatting panics outside that range.
    let seconds = time.duration_since(UNIX_EPOCH).ok()?.as_secs();
    (seconds < YEAR_10000).then(|| humantime::format_rfc3339(time).to_string())
}

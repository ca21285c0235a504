//! Splits lines of the form `Key: value  Other: value`, whatever the white space between them.

use highwater_base::text::printable;

/// The trimmed value of each key. The keys must be in the order of the line; any may be missing.
pub(super) fn split<'l, const N: usize>(line: &'l str, keys: [&str; N]) -> [Option<&'l str>; N] {
    let mut values = [None; N];
    let mut open: Option<(usize, usize)> = None;
    for (number, key) in keys.into_iter().enumerate() {
        let from = open.map_or(0, |(_, start)| start);
        let is_key = |&at: &usize| {
            line[at + key.len()..].starts_with(':')
                && line[..at].chars().next_back().is_none_or(char::is_whitespace)
        };
        let mut places = line[from..].match_indices(key).map(|(at, _)| from + at);
        if let Some(at) = places.find(is_key)
            && let Some((before, start)) = open.replace((number, at + key.len() + 1))
        {
            values[before] = Some(line[start..at].trim());
        }
    }
    if let Some((last, start)) = open {
        values[last] = Some(line[start..].trim());
    }
    values
}

/// Reads the value of the field `name` as a number.
pub(super) fn number(name: &str, text: &str) -> Result<u32, String> {
    let wrong =
        || format!("{name} has `{}`, expected a number; is the line cut off?", printable(text));
    text.parse().map_err(|_| wrong())
}

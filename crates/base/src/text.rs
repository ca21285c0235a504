//! Formats text for users.

use serde_json::{Map, Value};
use std::borrow::Cow;
use std::collections::BTreeSet;
use std::sync::{Mutex, OnceLock, PoisonError};
use unicode_width::UnicodeWidthStr;

static PROGRAM: OnceLock<Program> = OnceLock::new();

/// The names of this program.
struct Program {
    name: String,
    typed: String,
    published: String,
    has_foreign_nodes: bool,
}

/// The name of this program.
pub fn program() -> &'static str {
    PROGRAM.get().map_or("highwater", |it| &it.name)
}

/// The program's name as users type it, for commands that are suggested in the terminal. It may contain a secret, so
/// files get [`published`].
pub fn typed() -> &'static str {
    PROGRAM.get().map_or("highwater", |it| &it.typed)
}

/// As [`typed`], for summaries, issues and pages: a placeholder stands for anything that may be secret.
pub fn published() -> &'static str {
    PROGRAM.get().map_or("highwater", |it| &it.published)
}

/// A command that begins with [`published`], as the user would type it.
pub fn for_terminal(command: &str) -> String {
    command.strip_prefix(published()).map_or(command.into(), |rest| format!("{}{rest}", typed()))
}

/// Whether this is a program with commands, and not a test or another user of the library.
pub fn is_program() -> bool {
    PROGRAM.get().is_some()
}

/// Sets the program's name, and how users type it.
pub fn call_program(name: &str, typed: &str) {
    let [name, typed, published] = [name, typed, typed].map(str::to_owned);
    // Only the first call counts.
    let _ = PROGRAM.set(Program { name, typed, published, has_foreign_nodes: false });
}

/// The same for nodes in another process, whose command needs other words in files.
pub fn call_foreign_program(name: &str, typed: &str, published: &str) {
    let [name, typed, published] = [name, typed, published].map(str::to_owned);
    let _ = PROGRAM.set(Program { name, typed, published, has_foreign_nodes: true });
}

/// Whether the nodes run in another process.
pub fn has_foreign_nodes() -> bool {
    PROGRAM.get().is_some_and(|it| it.has_foreign_nodes)
}

/// Makes text `'static`. Equal texts share one allocation, which is never freed, so there must be few.
pub fn lasting(words: String) -> &'static str {
    static KNOWN: Mutex<BTreeSet<&'static str>> = Mutex::new(BTreeSet::new());
    let mut known = KNOWN.lock().unwrap_or_else(PoisonError::into_inner);
    let there = known.get(&*words).copied();
    there.unwrap_or_else(|| {
        let words = words.leak();
        known.insert(words);
        words
    })
}

/// Whether a character would move the cursor, change the writing direction or be invisible.
pub fn is_hidden(letter: char) -> bool {
    letter.is_control()
        || matches!(letter, '\u{200b}'..='\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}' | '\u{feff}')
}

/// Like [`harmless`], for a name: an empty one is shown as `""`.
pub fn printable(text: &str) -> String {
    if text.is_empty() { "\"\"".into() } else { harmless(text).into_owned() }
}

/// Escapes characters that would move the cursor, change the writing direction or be invisible.
pub fn harmless(text: &str) -> Cow<'_, str> {
    if !text.contains(is_hidden) {
        return text.into();
    }
    let escaped = text.chars().map(|letter| {
        if is_hidden(letter) { letter.escape_default().to_string() } else { letter.to_string() }
    });
    escaped.collect()
}

/// Renders a sentence whose parts between backticks are code. A backtick without a partner is text.
pub fn with_code(sentence: &str, code: fn(&str) -> String, text: fn(&str) -> String) -> String {
    let (mut rendered, mut rest) = (String::new(), sentence);
    while let Some((before, after)) = rest.split_once('`')
        && let Some((inside, after)) = after.split_once('`')
    {
        rendered.extend([text(before), code(inside)]);
        rest = after;
    }
    rendered + &text(rest)
}

/// A text of at most `letters` characters; if it was longer, it ends with `…`.
pub fn cut(text: &str, letters: usize) -> String {
    if text.chars().nth(letters).is_none() {
        return text.to_owned();
    }
    text.chars().take(letters.saturating_sub(1)).chain(['…']).collect()
}

/// Formats a number with its noun, such as `1 state` or `2 states`.
pub fn counted(number: impl Into<u64>, noun: &str) -> String {
    match number.into() {
        1 => format!("1 {noun}"),
        number => format!("{number} {noun}s"),
    }
}

/// Suggests alternatives to the unknown `name`: the nearest known one, and the whole list.
pub fn expected<'k>(name: &str, known: impl IntoIterator<Item = &'k str>) -> String {
    expected_among(name, &known.into_iter().collect::<Vec<_>>())
}

fn expected_among(name: &str, known: &[&str]) -> String {
    match known {
        [] => "there are none".into(),
        [one] => format!("expected {one}"),
        all => {
            let near = nearest(name, all).map(|near| format!("did you mean {near}? "));
            format!("{}expected one of {}", near.unwrap_or_default(), all.join(", "))
        }
    }
}

/// The known name that the user probably meant: a word of it begins with the typed text, or it differs from that by at
/// most one edit per three letters, or it contains that.
pub fn nearest<'k>(name: &str, known: &[&'k str]) -> Option<&'k str> {
    let name = name.trim().to_lowercase();
    let letters = name.chars().count();
    let parts = || known.iter().copied().filter(|known| letters > 2 && known.contains(&name));
    let begins_word = |known: &&str| {
        known.match_indices(&name).any(|(at, _)| !known[..at].ends_with(char::is_alphabetic))
    };
    let misspelt = || {
        let distance = |known: &&str| strsim::osa_distance(&name, &known.to_lowercase());
        known.iter().copied().min_by_key(distance).filter(|near| distance(near) <= letters / 3)
    };
    parts().find(begins_word).or_else(misspelt).or_else(|| parts().next())
}

/// A table with a frame. The first row is the heading.
pub fn table(rows: &[Vec<String>]) -> String {
    let Some((heading, others)) = rows.split_first() else { return String::new() };
    let mut widths = vec![0; heading.len()];
    for row in rows {
        for (width, cell) in widths.iter_mut().zip(row) {
            *width = cell.width().max(*width);
        }
    }
    let line = |row: &Vec<String>| {
        let cells = row.iter().zip(&widths);
        let cells = cells.map(|(cell, width)| cell.clone() + &" ".repeat(width - cell.width()));
        format!("│ {} │\n", cells.collect::<Vec<_>>().join("   "))
    };
    let border = |line: &str| line.repeat(widths.iter().map(|width| width + 3).sum::<usize>() - 1);
    format!(
        "┌{}┐\n{}╞{}╡\n{}└{}┘",
        border("─"),
        line(heading),
        border("═"),
        others.iter().map(line).collect::<String>(),
        border("─"),
    )
}

/// Quotes a path for a shell if necessary.
pub fn shell_quoted(path: &str) -> String {
    let is_plain = |letter: char| letter.is_ascii_alphanumeric() || "/._-:,+".contains(letter);
    if !path.is_empty() && path.chars().all(is_plain) {
        path.to_owned()
    } else {
        format!("'{}'", path.replace('\'', r"'\''"))
    }
}

/// Describes the first field in which two values differ.
pub fn difference(name: &str, wanted: &Value, there: &Value) -> Option<String> {
    if let (Value::Object(wanted), Value::Object(there)) = (wanted, there) {
        let names = wanted.keys().chain(there.keys());
        let value =
            |of: &Map<String, Value>, name: &str| of.get(name).cloned().unwrap_or(Value::Null);
        return names
            .into_iter()
            .find_map(|name| difference(name, &value(wanted, name), &value(there, name)));
    }
    let words = |value: &Value| match value {
        Value::String(text) => text.clone(),
        Value::Null => "not given".into(),
        Value::Array(list) if list.is_empty() => "none".into(),
        other => other.to_string(),
    };
    let name = name.replace('_', " ");
    (wanted != there).then(|| format!("{name} is {} there, not {}", words(there), words(wanted)))
}

#[cfg(test)]
mod tests {
    use super::{expected, table};

    #[test]
    fn the_nearest_known_name_is_suggested() {
        let known = ["lamp", "clock:1", "timer:3.5", "timer:beta-966", "acked-durability"];
        let near = |name| {
            let expected = expected(name, known);
            Some(expected.strip_prefix("did you mean ")?.split_once(' ')?.0.to_owned())
        };
        assert_eq!(near("timer"), Some("timer:3.5?".into()));
        assert_eq!(near("TIMER:BETA966"), Some("timer:beta-966?".into()));
        assert_eq!(near("acked_durabilty"), Some("acked-durability?".into()));
        assert_eq!(near("durability"), Some("acked-durability?".into()));
        assert_eq!((near("paxos"), near("x"), near("")), (None, None, None));
        assert_eq!(expected("c", ["a", "b"]), "expected one of a, b");
        assert_eq!(
            (expected("c", ["a"]), expected("c", [])),
            ("expected a".into(), "there are none".into())
        );
    }

    #[test]
    fn a_table_is_as_wide_as_its_widest_cells() {
        let rows = [["node", "log"], ["0", "[a → b]"], ["東京", ""]];
        let rows = rows.map(|row| row.map(str::to_owned).to_vec());
        let expected = "\
┌────────────────┐
│ node   log     │
╞════════════════╡
│ 0      [a → b] │
│ 東京           │
└────────────────┘";
        assert_eq!(table(&rows), expected);
        assert_eq!(table(&[]), "");
    }
}

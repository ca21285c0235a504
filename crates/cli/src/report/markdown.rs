//! Puts any text into Markdown.

use highwater_base::text::harmless;

pub(super) fn folded(summary: &str, content: &str) -> String {
    format!("\n<details><summary>{summary}</summary>\n\n{content}\n</details>\n")
}

/// At least `fewest` backticks, and more than `content` has in a row.
fn backticks(fewest: usize, content: &str) -> String {
    let longest = content.split(|letter| letter != '`').map(str::len).max().unwrap_or(0);
    "`".repeat(fewest.max(longest + 1))
}

pub(super) fn fenced(language: &str, content: &str) -> String {
    let fence = backticks(3, content);
    format!("{fence}{language}\n{content}\n{fence}\n")
}

pub(super) fn code(text: &str) -> String {
    let (ticks, blank) = (backticks(1, text), if text.contains('`') { " " } else { "" });
    format!("{ticks}{blank}{}{blank}{ticks}", harmless(text))
}

/// A text on one line, in which nothing is markup.
pub(super) fn escaped(text: &str) -> String {
    let mut escaped = String::new();
    for letter in harmless(&text.replace('\n', " ")).chars() {
        // Within a word, an underscore begins no emphasis.
        let is_in_word = letter == '_' && escaped.ends_with(char::is_alphanumeric);
        if r"\`*_[]<>|&~$#".contains(letter) && !is_in_word {
            escaped.push('\\');
        }
        escaped.push(letter);
    }
    escaped
}

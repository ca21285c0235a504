//! Recognizes the lines that come with a paste: prompts, commands and log messages.

use std::borrow::Cow;

/// The line without colours, marks of quotation, and white space at its ends.
pub(super) fn plain(line: &str) -> Cow<'_, str> {
    fn trimmed(line: &str) -> &str {
        let is_margin = |letter: char| letter.is_whitespace() || matches!(letter, '>' | '\u{feff}');
        line.trim_start_matches(is_margin).trim_end()
    }
    let Some((first, coloured)) = line.split_once("\u{1b}[") else { return trimmed(line).into() };
    let after_code = |part: &str| part.find(char::is_alphabetic).map_or(part.len(), |end| end + 1);
    let parts = coloured.split("\u{1b}[").filter_map(|part| part.get(after_code(part)..));
    trimmed(&std::iter::once(first).chain(parts).collect::<String>()).to_owned().into()
}

/// Whether the line is empty, or a comment of a properties file.
pub(super) fn is_comment(line: &str) -> bool {
    line.is_empty() || line.starts_with(['#', '!'])
}

/// Whether the line says nothing about a cluster. An error message does: the output may be incomplete.
pub(super) fn is_noise(line: &str) -> bool {
    const BEGINNINGS: [&str; 18] = [
        "```",
        "--",
        "SLF4J",
        "log4j:",
        "Picked up ",
        "NOTE: Picked up ",
        "OpenJDK ",
        "Defaulted container ",
        "Defaulting container ",
        "Unable to use a TTY",
        "If you don't see a command prompt",
        "All commands and output from this session",
        "Session ended, resume using",
        "at ",
        "Caused by: ",
        "Last login: ",
        "➜",
        "❯",
    ];
    let first_words = || line.split_whitespace().take(5);
    let is_level = |word: &str| {
        let word = word.trim_matches(['[', ']', ':']);
        ["TRACE", "DEBUG", "INFO", "WARN", "WARNING"].iter().any(|it| word.eq_ignore_ascii_case(it))
    };
    let is_prompt = |word: &str| word.ends_with(['$', '#', '%', '>']);
    let is_command = line.contains("kafka-") && line.contains(" --");
    let is_farewell = ["exit", "logout"].contains(&line)
        || line.starts_with("pod \"") && line.contains("\" deleted")
        || line.starts_with("Connection to ") && line.ends_with(" closed.");
    BEGINNINGS.iter().any(|beginning| line.starts_with(beginning))
        || first_words().any(is_level)
        || first_words().any(is_prompt)
        || is_command
        || is_farewell
}

/// Whether a value has a variable that a shell, a template or Kafka would replace.
pub(super) fn is_variable(value: &str) -> bool {
    value.contains('$') || value.contains("{{") || value.starts_with('%') && value.ends_with('%')
}

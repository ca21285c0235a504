//! Prints results to stdout, and errors to stderr.

use crate::lab::Failed;
use highwater_base::text::program;
use highwater_engine::model::Model;
use highwater_render::TEXT_WIDTH;
use serde_json::Value;
use std::borrow::Cow;
use std::io::{ErrorKind, Write};

/// Prints a result. A closed pipe is not an error.
///
/// # Errors
/// If stdout cannot be written.
pub fn print(text: &str) -> Result<(), Failed> {
    let mut stdout = anstream::stdout().lock();
    match stdout.write_all(without_controls(text).as_bytes()).and_then(|()| stdout.flush()) {
        Err(error) if error.kind() != ErrorKind::BrokenPipe => {
            Err(Failed::from(format!("cannot write to stdout: {error}")))
        }
        _ => Ok(()),
    }
}

/// The colours that reports use.
const COLOURS: [&str; 6] = ["[0m", "[1m", "[2m", "[1;31m", "[32m", "[33m"];

/// Escapes the control characters that a file or a model has brought into a text. The escapes are those of JSON, so
/// JSON stays valid.
fn without_controls(text: &str) -> Cow<'_, str> {
    let is_control = |letter: char| letter.is_control() && !matches!(letter, '\n' | '\t');
    let (mut escaped, mut end) = (String::new(), 0);
    for (start, control) in text.match_indices(is_control) {
        let after = start + control.len();
        if control != "\u{1b}" || !COLOURS.iter().any(|it| text[after..].starts_with(it)) {
            escaped.push_str(&text[end..start]);
            escaped.extend(control.chars().map(|it| format!("\\u{:04x}", u32::from(it))));
            end = after;
        }
    }
    if end == 0 { text.into() } else { (escaped + &text[end..]).into() }
}

/// Maximum width, above that of any screen.
const WIDTH_MAX: usize = 500;

/// The width of the output.
pub fn width() -> usize {
    let terminal = terminal_size::terminal_size().map(|(width, _)| width.0.into());
    let columns = || std::env::var("COLUMNS").ok()?.parse().ok();
    terminal.or_else(columns).unwrap_or(TEXT_WIDTH).min(WIDTH_MAX)
}

/// Prints a JSON result.
///
/// # Errors
/// As [`print()`].
pub fn print_json(value: &Value) -> Result<(), Failed> {
    print(&format!("{value:#}\n"))
}

/// Qualifies a clean verdict about a model without overflow checks. Beside JSON, the line goes to stderr.
pub(crate) fn warn_of_overflow(model: &impl Model, is_json: bool) -> Result<(), Failed> {
    let line = "overflow checks are off, so a number may have wrapped around unnoticed: set `overflow-checks = true` \
                under [profile.release] in Cargo.toml";
    match ((model.facts().checks_overflow)(), is_json) {
        (true, _) => {}
        (false, true) => error(line),
        (false, false) => print(&format!("{line}\n"))?,
    }
    Ok(())
}

/// Prints an error.
pub(crate) fn error(message: &str) {
    // If stderr fails too, there is no other place for the error.
    let _ = writeln!(anstream::stderr(), "{}: {}", program(), without_controls(message));
}

#[cfg(test)]
mod tests {
    use super::without_controls;

    #[test]
    fn only_colours_and_line_ends_reach_the_terminal() {
        let text = "\u{1b}[1ma\u{1b}[0m\n\u{1b}[2J\u{7}\r\u{9b}b";
        assert_eq!(without_controls(text), "\u{1b}[1ma\u{1b}[0m\n\\u001b[2J\\u0007\\u000d\\u009bb");
    }
}

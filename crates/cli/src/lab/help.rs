//! Help texts with the program's name, and with examples of its own models.
//!
//! The most used options come first, without a heading; the others are grouped.

use crate::lab::Lab;
use clap::Command;
use highwater_base::text::{program, typed};

/// Options that select the model and the checks.
pub(crate) const WHAT: &str = "What to run";
/// Options that limit time, memory and size.
pub(crate) const BOUNDS: &str = "Bounds";
/// Options for printed and written results.
pub(crate) const OUTPUT: &str = "Output";

/// Placeholder for the program's name in help texts.
const PROGRAM: &str = "highwater";

impl Lab {
    /// The command, with the program's name and examples in its help.
    pub(crate) fn with_help(&self, command: Command) -> Command {
        let name = command.get_name().to_owned();
        let own = self.examples.iter().filter(|(command, _)| *command == name);
        let own = own.flat_map(|(_, lines)| lines.lines());
        let own: String = own.map(|line| format!("\n  {}", line.trim_start())).collect();
        // Without styles: the text has none, and looking for them takes a millisecond.
        let after = command.get_after_help().map(|text| text.ansi().to_string());
        let after = after.unwrap_or_default();
        let after = with_program(&(unwrapped(&after) + &own));
        let subcommands: Vec<_> =
            command.get_subcommands().map(|one| one.get_name().to_owned()).collect();
        let command = subcommands.into_iter().fold(command, |command, name| {
            command.mut_subcommand(name, |subcommand| self.with_help(subcommand))
        });
        if after.is_empty() { command } else { command.after_help(after) }
    }
}

/// Replaces the placeholder by the program's name.
fn with_program(text: &str) -> String {
    // `highwater --program` needs that option in each example.
    let name = if program() == PROGRAM { typed() } else { program() };
    text.replace(&format!("{PROGRAM} "), &format!("{name} "))
}

/// Joins the lines of each paragraph, because help is wrapped to the terminal's width.
fn unwrapped(text: &str) -> String {
    let goes_on = |line: &str| !line.is_empty() && !line.starts_with(' ');
    let mut unwrapped = String::new();
    let mut lines = text.lines().peekable();
    while let Some(line) = lines.next() {
        unwrapped += line;
        if let Some(next) = lines.peek() {
            unwrapped.push(if goes_on(line) && goes_on(next) { ' ' } else { '\n' });
        }
    }
    unwrapped
}

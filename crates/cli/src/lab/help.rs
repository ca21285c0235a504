//! Help texts with the program's name, and with examples of its own models.
//!
//! The most used options come first, without a heading; the others are grouped.

use crate::lab::Lab;
use clap::{Arg, Command};
use highwater_base::text::{program, typed};

/// Options that select the model and the checks.
pub(crate) const WHAT: &str = "What to run";
/// Options that limit time, memory and size.
pub(crate) const BOUNDS: &str = "Bounds";
/// Options for printed and written results.
pub(crate) const OUTPUT: &str = "Output";

/// Placeholder for the program's name in help texts.
const PROGRAM: &str = "highwater";

/// The groups of commands in the program's help. All others come last.
const GROUPS: [(&str, &[&str]); 4] = [
    ("Find bugs", &["search", "nightly", "explore", "live"]),
    ("Understand a finding", &["replay", "shrink", "ui", "report"]),
    ("Work on a model", &["list", "ablate", "corpus", "conform"]),
    ("Check a real cluster", &["risk", "validate", "play"]),
];

/// The program's help with its commands in groups, which clap lacks.
pub(crate) fn grouped(command: Command) -> Command {
    let mut others: Vec<_> = command.get_subcommands().filter(|it| !it.is_hide_set()).collect();
    let width = others.iter().map(|it| it.get_name().len()).max().unwrap_or(0);
    let mut take =
        |name: &&str| Some(others.remove(others.iter().position(|it| it.get_name() == *name)?));
    let groups =
        GROUPS.map(|(heading, names)| (heading, names.iter().filter_map(&mut take).collect()));
    let (style, mut list) = (*command.get_styles().get_header(), String::new());
    for (heading, members) in
        groups.into_iter().chain([("Other commands", others)]).filter(|(_, it)| !it.is_empty())
    {
        list += &format!("{style}{heading}:{style:#}\n");
        for one in members {
            let about = one.get_about().map_or_default(ToString::to_string);
            list += &format!("  {:width$}  {about}\n", one.get_name());
        }
        list += "\n";
    }
    let template = format!(
        "{{about}}\n\n{{usage-heading}} {{usage}}\n\n{{before-help}}{style}Options:{style:#}\n{{options}}{{after-help}}"
    );
    command.before_help(list.trim_end().to_owned()).help_template(template)
}

impl Lab {
    /// Lists an option in the help of these commands. The program must take it from the command line itself.
    #[doc(hidden)]
    #[must_use]
    pub fn early_option(
        mut self,
        commands: &[&'static str],
        [name, value, help]: [&'static str; 3],
    ) -> Self {
        let option = Arg::new(format!("early {name}"))
            .long(name)
            .value_name(value)
            .help(help)
            .help_heading(WHAT)
            .display_order(0);
        self.early_options.extend(commands.iter().map(|&it| (it, option.clone())));
        self
    }

    /// The command, with the program's name and examples in its help.
    pub(crate) fn with_help(&self, command: Command) -> Command {
        let name = command.get_name().to_owned();
        let early = self.early_options.iter().filter(|(command, _)| *command == name);
        let command = command.args(early.map(|(_, option)| option));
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

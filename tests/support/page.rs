//! Pages whose commands run, and print what the page shows.

use crate::files::project;
use Ends::{AsShown, Elsewhere, Excerpt, Slow, With};
use highwater_base::test_size::is_full;

/// How a command of a page ends.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Ends {
    /// With this exit code.
    With(i32),
    /// Exits with this code, and prints what the page shows.
    AsShown(i32),
    /// Exits with this code; the page shows parts of the output, with a line `...` for each omission.
    Excerpt(i32),
    /// In this way, after seconds. Below full size, only its options are checked.
    Slow(&'static Self),
    /// This test does not run the command, which takes too long or needs more than the test has. Another test may run
    /// it.
    Elsewhere,
}

/// Runs all commands of a page, which `table` lists in order. A new command needs a new line there. `run` returns the
/// output of a command, and its exit code.
pub fn check(page: &str, table: &[(Ends, &str)], run: impl Fn(&str) -> (String, i32)) {
    let file = project(page);
    let mut page = std::fs::read_to_string(&file).unwrap();
    let commands = commands(&page);
    let of_page: Vec<_> = commands.iter().map(|(command, _)| command.as_str()).collect();
    let of_table: Vec<_> = table.iter().map(|&(_, command)| command).collect();
    assert_eq!(of_page, of_table);
    let mut differing = Vec::new();
    for ((command, shown), (ends, _)) in commands.into_iter().zip(table) {
        let (command, shown, ends) = match *ends {
            Slow(ends) if is_full() => (command, shown, *ends),
            Slow(_) => (format!("{command} --help"), Vec::new(), With(0)),
            ends => (command, shown, ends),
        };
        let (With(expected) | AsShown(expected) | Excerpt(expected)) = ends else { continue };
        let (text, code) = run(&command);
        assert_eq!(code, expected, "the exit code of {command}");
        let is_shown = !matches!(ends, With(_));
        assert_eq!(!shown.is_empty(), is_shown, "whether the page shows what {command} prints");
        let shown = shown.join("\n");
        match ends {
            Excerpt(_) => {
                assert!(
                    is_excerpt(&shown, &text),
                    "not an excerpt of what {command} prints: {text}"
                );
            }
            AsShown(_) => {
                page = page.replace(&shown, text.trim_matches('\n'));
                differing.extend((comparable(&text) != comparable(&shown)).then_some(command));
            }
            With(_) | Slow(_) | Elsewhere => {}
        }
    }
    if std::env::var_os("HIGHWATER_UPDATE").is_some() {
        let trimmed: Vec<_> = page.lines().map(str::trim_end).collect();
        std::fs::write(file, trimmed.join("\n") + "\n").unwrap();
    }
    assert!(
        differing.is_empty(),
        "these print something else (HIGHWATER_UPDATE=1 takes it over): {differing:?}"
    );
}

/// Whether all parts of an excerpt are in the text, in their order.
fn is_excerpt(shown: &str, text: &str) -> bool {
    let (shown, text) = (comparable(shown), comparable(text));
    let mut rest = text.as_slice();
    shown.split(|line| line == "...").filter(|part| !part.is_empty()).all(|part| {
        let place = rest.windows(part.len()).position(|lines| lines == part);
        rest = place.map_or(rest, |place| &rest[place + part.len()..]);
        place.is_some()
    })
}

/// The commands of all `console` blocks, each with the output that the page shows for it.
fn commands(page: &str) -> Vec<(String, Vec<String>)> {
    let mut commands = Vec::new();
    let mut is_console = false;
    for line in page.lines() {
        if line.starts_with("```") {
            is_console = line == "```console";
        } else if is_console && let Some(command) = line.strip_prefix("$ ") {
            let command = command.split(" #").next().unwrap_or_default().trim();
            commands.push((command.to_owned(), Vec::new()));
        } else if is_console {
            let (_, output) = commands.last_mut().expect("output follows a command");
            output.push(line.trim_end().to_owned());
        }
    }
    commands
}

/// Lines for comparison, without figures that depend on the machine's speed.
fn comparable(text: &str) -> Vec<String> {
    let lines = text.lines().map(|line| {
        if let Some((_, counts)) = line.strip_prefix("Tested").and_then(|it| it.split_once(" s: "))
        {
            return format!("Tested {counts}");
        }
        let timed = line.split_once(" operations in ").map(|(before, _)| before);
        let timed = timed.or_else(|| line.starts_with("in ").then_some(""));
        timed.unwrap_or(line).trim_end().to_owned()
    });
    lines.filter(|line| !line.is_empty()).collect()
}

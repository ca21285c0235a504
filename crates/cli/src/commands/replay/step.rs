//! `replay --step`: a run in the terminal, one step at a time.

use crate::lab::output::width;
use anstream::adapter::strip_str;
use console::{Key, Term};
use highwater_render::Picture;
use std::io;

const KEYS: &str = "← → step · Home End · v violation · q quit";

/// Shows a run until the user quits, or the terminal is closed.
///
/// # Errors
/// If there is no terminal.
pub(super) fn walk(picture: &Picture) -> Result<(), &'static str> {
    let term = Term::stdout();
    if !term.is_term() || !console::user_attended() {
        return Err(
            "--step needs a terminal to read keys from; without --step, everything is printed at once",
        );
    }
    let mut index = picture.violations.first().map_or(0, |violation| violation.step);
    while show(&term, picture, index).is_ok() {
        let Some(next) = term.read_key().ok().and_then(|key| after(picture, index, &key)) else {
            break;
        };
        index = next;
    }
    Ok(())
}

fn show(term: &Term, picture: &Picture, index: usize) -> io::Result<()> {
    term.clear_screen()?;
    let last = picture.steps.len() - 1;
    let mut moment = picture.moment_in_lanes(index, width());
    if !console::colors_enabled() {
        moment = strip_str(&moment).to_string();
    }
    term.write_str(&format!("{moment}\nstep {index} of {last} · {KEYS}\n"))
}

/// The step to show after a key press; `None` to quit.
fn after(picture: &Picture, index: usize, key: &Key) -> Option<usize> {
    let last = picture.steps.len() - 1;
    Some(match key {
        Key::ArrowRight | Key::ArrowDown | Key::Enter | Key::Char(' ' | 'l' | 'j' | 'n') => {
            last.min(index + 1)
        }
        Key::ArrowLeft | Key::ArrowUp | Key::Backspace | Key::Char('h' | 'k' | 'p') => {
            index.saturating_sub(1)
        }
        Key::Home | Key::Char('g') => 0,
        Key::End | Key::Char('G') => last,
        Key::Char('v') => {
            // The next violation, wrapping around after the last one.
            let steps = || picture.violations.iter().map(|violation| violation.step);
            steps().filter(|&step| step > index).min().or_else(|| steps().min()).unwrap_or(index)
        }
        Key::Char('q') | Key::Escape | Key::CtrlC => return None,
        _ => index,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use highwater_engine::model::{Model, Outcome};
    use highwater_engine::property::{Properties, Property, always};
    use highwater_engine::run::Scenario;
    use highwater_engine::scenario::ScenarioFile;

    #[derive(Clone, Debug)]
    struct Counter;

    impl Model for Counter {
        type State = u8;
        type Operation = u8;
        type Answer = ();

        fn initial(&self) -> impl IntoIterator<Item = u8> {
            [0]
        }

        fn operations(&self, _: &u8) -> impl IntoIterator<Item = u8> {
            [1]
        }

        fn apply(&self, state: &mut u8, more: &u8) -> Outcome {
            *state += more;
            Outcome::Applied(())
        }
    }

    impl Properties for Counter {
        const PROPERTIES: &'static [Property<Self>] = &[always("small", |_, state| *state < 3)];
    }

    #[test]
    fn keys_go_through_the_whole_run_and_no_further() {
        let scenario = Scenario::new(Counter, vec![1; 5]);
        let picture = Picture::of(&ScenarioFile::new(scenario));
        let press = |index, key| after(&picture, index, &key);
        assert_eq!((press(0, Key::ArrowLeft), press(0, Key::ArrowRight)), (Some(0), Some(1)));
        assert_eq!((press(5, Key::ArrowRight), press(5, Key::ArrowLeft)), (Some(5), Some(4)));
        assert_eq!((press(2, Key::Home), press(2, Key::End)), (Some(0), Some(5)));
        assert_eq!((press(0, Key::Char('v')), press(4, Key::Char('v'))), (Some(3), Some(3)));
        assert_eq!(press(1, Key::Char('q')), None);
        for index in 0..=5 {
            let words = picture.moment_in_lanes(index, 80);
            assert_eq!(words.contains("VIOLATED small"), index == 3, "{words}");
            assert!(words.contains(&index.to_string()), "{words}");
        }
    }
}

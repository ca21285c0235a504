//! Shows the progress of `play` on standard error.

use indicatif::{ProgressBar, ProgressStyle};
use std::cell::Cell;
use std::io::Write as _;
use std::time::Duration;

/// Time between two lines, if standard error is no terminal.
const PAUSE: Duration = Duration::from_secs(30);

/// A spinner on a terminal, and a line now and then in a file.
pub(super) struct Progress {
    bar: ProgressBar,
    next_line: Cell<Duration>,
}

impl Progress {
    pub(super) fn start() -> Self {
        let bar = ProgressBar::new_spinner();
        if let Ok(style) = ProgressStyle::with_template("{spinner} {elapsed} {msg}") {
            bar.set_style(style);
        }
        bar.enable_steady_tick(Duration::from_millis(100));
        bar.set_message("preparing the driver");
        Self { bar, next_line: Cell::new(PAUSE) }
    }

    pub(super) fn tell(&self, words: &str) {
        self.bar.set_message(words.to_owned());
        let elapsed = self.bar.elapsed();
        if self.bar.is_hidden() && self.is_due(elapsed) {
            // A closed pipe must not end the run.
            let _ = writeln!(std::io::stderr(), "{}s {words}", elapsed.as_secs());
        }
    }

    fn is_due(&self, elapsed: Duration) -> bool {
        let is_due = elapsed >= self.next_line.get();
        if is_due {
            self.next_line.set(elapsed + PAUSE);
        }
        is_due
    }

    pub(super) fn finish(&self) {
        self.bar.finish_and_clear();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_gets_a_line_now_and_then() {
        let progress = Progress { bar: ProgressBar::hidden(), next_line: Cell::new(PAUSE) };
        let seconds = [1, 29, 35, 36, 64, 65, 200].into_iter();
        let due: Vec<_> = seconds.filter(|it| progress.is_due(Duration::from_secs(*it))).collect();
        assert_eq!(due, [35, 65, 200]);
    }
}

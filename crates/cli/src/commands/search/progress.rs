//! Progress of a search, on stderr and only on a terminal.

use highwater_engine::search::Results;
use indicatif::{HumanCount, ProgressBar, ProgressStyle};
use std::time::{Duration, Instant};

/// Progress of a search of at most `sequences`, for at most `duration`.
pub(super) fn of_search(sequences: u64, duration: Option<Duration>) -> ProgressBar {
    if duration.is_some() || sequences == u64::MAX {
        styled(ProgressBar::new_spinner(), "{spinner} {elapsed} {human_pos} sequences, {msg}")
    } else {
        let bar = ProgressBar::new(sequences);
        styled(bar, "{bar:30} {human_pos} of {human_len} sequences, {msg}, {eta} left")
    }
}

/// Progress of shrinking this number of findings.
pub(super) fn of_shrinking(findings: u64) -> ProgressBar {
    ticking(styled(
        ProgressBar::new(findings),
        "{spinner} {elapsed} {pos} of {len} findings shrunk",
    ))
}

/// Shows that a finding is being explained, for as long as `work` takes.
pub(crate) fn explaining<T>(work: impl FnOnce() -> T) -> T {
    let _bar = ticking(styled(
        ProgressBar::new_spinner(),
        "{spinner} {elapsed} looking for rules that prevent it",
    ));
    work()
}

fn ticking(bar: ProgressBar) -> ProgressBar {
    if !bar.is_hidden() {
        bar.enable_steady_tick(Duration::from_millis(200));
    }
    bar
}

/// Progress of disabling rules in turn.
pub(crate) fn of_ablation(rules: u64) -> ProgressBar {
    ticking(styled(ProgressBar::new(rules), "{spinner} {elapsed} {pos} of {len} rules, {msg}"))
}

/// Shows the current progress.
pub(super) fn show(progress: &ProgressBar, results: &Results, started: Instant) {
    progress.set_position(results.tally.sequences);
    let rate = results.tally.operations as f64 / started.elapsed().as_secs_f64();
    let kinds = results.groups.len();
    let rate = HumanCount(rate as u64);
    progress.set_message(format!("{rate} operations/s, {kinds} kinds of violations"));
}

fn styled(progress: ProgressBar, template: &str) -> ProgressBar {
    match ProgressStyle::with_template(template) {
        Ok(style) => progress.with_style(style),
        Err(_) => progress,
    }
}

//! Progress of an exploration, on stderr.

use crate::report::UNBOUNDED;
use highwater_engine::explore::{Fingerprint, Progress};
use indicatif::{HumanBytes, HumanCount, HumanDuration, ProgressBar, ProgressStyle};
use std::time::{Duration, Instant};

/// Number of levels needed to estimate the remaining time from their growth.
const LEVELS_MIN: usize = 6;

/// The depth at which an exploration hints that the model may be unbounded.
const SUSPICIOUS_DEPTH: usize = 10_000;

/// A warning appears at this share of the states that the fingerprints suffice for.
const EARLY: f64 = 0.1;

/// The progress line of an exploration, shown only on a terminal.
pub(super) struct Bar {
    bar: ProgressBar,
    started: Instant,
    /// The current level, and the numbers of states in the previous level and in this one.
    level: (usize, usize, usize),
    /// Bits of a fingerprint, until the user was warned that they may be too few.
    bits: Option<u32>,
}

/// A line with the time so far and a message.
pub(super) fn spinner() -> ProgressBar {
    let bar = ProgressBar::new_spinner();
    let bar = match ProgressStyle::with_template("{spinner} {elapsed} {msg}") {
        Ok(style) => bar.with_style(style),
        Err(_) => bar,
    };
    bar.enable_steady_tick(Duration::from_millis(200));
    bar
}

impl Bar {
    pub(super) fn new(started: Instant, bits: u32) -> Self {
        Self { bar: spinner(), started, level: (0, 1, 1), bits: Some(bits) }
    }

    pub(super) fn show(&mut self, done: Progress) {
        let seconds = self.started.elapsed().as_secs_f64();
        let (level, _, frontier) = self.level;
        if level != done.level {
            self.level = (done.level, frontier, done.frontier);
            if done.level == SUSPICIOUS_DEPTH {
                self.bar.suspend(|| eprintln!("depth {SUSPICIOUS_DEPTH}: {UNBOUNDED}"));
            }
        }
        let is_near = |bits: &mut u32| done.distinct as f64 > EARLY * done.conclusive_states(*bits);
        if let Some(bits) = self.bits.take_if(is_near) {
            self.bar.suspend(|| eprintln!("{}", too_short(done, bits)));
        }
        let (_, before, _) = self.level;
        let rate = done.distinct as f64 / seconds;
        let on_disk = match done.bytes_on_disk {
            0 => String::new(),
            bytes => format!(" and {} on disk", HumanBytes(bytes)),
        };
        self.bar.set_message(format!(
            "level {}, {} of {} expanded; {} states, {} generated, {}/s; table {:.0} % full, {}{on_disk}{}",
            done.level,
            HumanCount(done.expanded as u64),
            HumanCount(done.frontier as u64),
            HumanCount(done.distinct),
            HumanCount(done.generated),
            HumanCount(rate as u64),
            done.load * 100.0,
            HumanBytes(done.bytes as u64),
            estimate(done, before, rate)
        ));
    }

    pub(super) fn finish(&self) {
        self.bar.finish_and_clear();
    }
}

/// The warning that fingerprints of this number of bits may be too short.
fn too_short(done: Progress, bits: u32) -> String {
    let millions = (done.conclusive_states(bits) / 1e6).max(1.0);
    let longer = (bits + 16).min(*Fingerprint::BITS.end());
    format!(
        "warning: beyond about {millions:.0} million states, collisions of {bits}-bit fingerprints make a clean result \
         undecided; if you expect so many, start again with --fingerprint-bits {longer}"
    )
}

/// Estimates the remaining time once levels shrink, assuming a constant factor between them.
fn estimate(done: Progress, before: usize, rate: f64) -> String {
    let factor = done.frontier as f64 / before.max(1) as f64;
    if done.level < LEVELS_MIN || factor >= 0.9 {
        return String::new();
    }
    let left = done.frontier as f64 * factor / (1.0 - factor);
    let left = Duration::from_secs_f64(left / rate.max(1.0));
    format!("; about {} left", HumanDuration(left))
}

//! Runs several regression tests: first all saved runs, and then the similar runs, which share a budget.

use super::search::{Effort, SIMILAR};
use super::{Pending, Regression};
use crate::lab::{Exit, Failed, Lab};
use clap::Args;
use highwater_base::text::{counted, printable};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::time::{Duration, Instant};

/// Number of similar runs that the findings of programs share.
const SHARED: u64 = 400;
/// A run that has more steps, with its recovery, counts as several of those.
const STEPS_PER_RUN: u64 = 200;
/// However long they are, a test keeps so many of its runs.
const RUNS_MIN: u64 = 16;

#[derive(Args, Clone, Copy, Debug)]
pub(crate) struct SimilarOption {
    /// Let the regression tests share N similar runs; 0 replays only the saved ones [default: 400 for a program, and
    /// fewer if they are long; else 1000 for each test]
    #[arg(long, value_name = "N", requires = "regression", value_parser = clap::value_parser!(u64).range(0..=1_000_000_000))]
    pub similar: Option<u64>,
}

/// Replays the saved run of a file.
type Replay<'r> = dyn for<'l> Fn(&'l Lab, &Path) -> Replayed<'l> + Sync + 'r;
type Replayed<'l> = Result<(Regression, Option<Pending<'l>>), Failed>;

/// Receives the index of a file and its result. A result that depends on similar runs comes again after them.
type OnResult<'o> = dyn FnMut(usize, Result<Regression, Failed>) -> Result<(), Failed> + 'o;

pub(crate) struct Suite<'s> {
    pub files: &'s [PathBuf],
    pub lab: &'s Lab,
    pub replay: &'s Replay<'s>,
    /// The number of similar runs that all tests share, if the user has given one.
    pub similar: Option<u64>,
    /// The time after which no further similar run begins.
    pub time: Option<Duration>,
    /// Whether to go on at all.
    pub proceed: &'s (dyn Fn() -> bool + Sync),
    /// Receives a line for the user.
    pub say: &'s (dyn Fn(&str) + Sync),
    /// Receives the number of similar runs so far, and that of all.
    pub on_progress: &'s (dyn Fn(u64, u64) + Sync),
}

impl Suite<'_> {
    /// Runs the tests, until `on_result` returns an error.
    pub(crate) fn run(&self, on_result: &mut OnResult<'_>) -> Result<(), Failed> {
        let started = Instant::now();
        let (mut open, mut open_bugs) = (Vec::new(), Vec::new());
        for (index, file) in self.files.iter().enumerate().take_while(|_| (self.proceed)()) {
            let result = (self.replay)(self.lab, file).map(|(test, pending)| {
                let word = match test.exit() {
                    Exit::Violated => "FAILS",
                    Exit::Undecided if pending.is_none() => "is UNDECIDED",
                    _ => "is clean",
                };
                (self.say)(&format!("saved run {word}: {}", printable(test.file())));
                open_bugs.extend(test.open_bugs());
                open.extend(pending.map(|pending| (index, test.clone(), pending)));
                test
            });
            on_result(index, result)?;
        }
        let shares = self.shares(&open.iter().map(|it| &it.2).collect::<Vec<_>>());
        let all = shares.iter().map(|share| share.unwrap_or(SIMILAR)).sum();
        let (done, tests) = (AtomicU64::new(0), open.len());
        let on_run = || (self.on_progress)(done.fetch_add(1, Relaxed) + 1, all);
        for (number, ((index, test, pending), share)) in open.into_iter().zip(shares).enumerate() {
            // Each test gets an equal part of the time that is left.
            let left = self.time.map(|it| it.saturating_sub(started.elapsed()));
            let end = left.map(|it| Instant::now() + it / (tests - number) as u32);
            let is_in_time = || (self.proceed)() && end.is_none_or(|end| Instant::now() < end);
            let on_long_search = &|sequences| {
                let file = printable(&pending.path.to_string_lossy());
                (self.say)(&format!(
                    "searching {sequences} new sequences, because its run no longer fits: {file}"
                ));
            };
            let effort = Effort {
                share,
                open_bugs: &open_bugs,
                is_in_time: &is_in_time,
                on_run: &on_run,
                on_long_search,
            };
            on_result(index, test.finished(&pending, &effort))?;
        }
        Ok(())
    }

    /// The part of the budget that each test gets, if it shares that. Each gets at least one run, unless the user wants
    /// none.
    fn shares(&self, tests: &[&Pending<'_>]) -> Vec<Option<u64>> {
        let is_sharing = tests.iter().map(|it| self.similar.is_some() || it.is_of_program());
        let is_sharing: Vec<_> = is_sharing.collect();
        let sharers = is_sharing.iter().filter(|&&it| it).count() as u64;
        let budget =
            if self.similar == Some(0) { 0 } else { self.similar.unwrap_or(SHARED).max(sharers) };
        let mut equal = (0..sharers).map(|it| budget / sharers + u64::from(it < budget % sharers));
        let share = |(test, is_sharing): (&&Pending<'_>, bool)| {
            let runs = is_sharing.then(|| equal.next())??;
            Some(if self.similar.is_some() { runs } else { within_steps(runs, test.steps()) })
        };
        let shares: Vec<_> = tests.iter().zip(is_sharing).map(share).collect();
        let all: u64 = shares.iter().flatten().sum();
        if all > 0 {
            let (runs, tests) = (counted(all, "similar run"), counted(sharers, "test"));
            (self.say)(&format!("trying {runs} for {tests}; --similar sets their number"));
        }
        shares
    }
}

/// The part of these runs that a test gets whose saved run has so many steps.
fn within_steps(runs: u64, steps: u64) -> u64 {
    (runs * STEPS_PER_RUN / steps.max(1)).max(RUNS_MIN).min(runs)
}

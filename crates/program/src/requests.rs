//! Counts the requests to the program by their causes, for `--show-coverage`.

use highwater_base::text::counted;
use std::fmt::Write;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

/// Why the program gets a request.
#[derive(Clone, Copy)]
pub(crate) enum Cause {
    Operation,
    Driven,
    Restoring,
    Confirming,
    Comparing,
    Rebuilding,
    Other,
}

/// The words for each [`Cause`].
const CAUSES: [&str; 7] = [
    "new steps of drawn or saved runs",
    "new steps of warm starts, recovery and liveness tests",
    "steps repeated to bring a node back to an earlier state",
    "steps repeated to check that the program is deterministic",
    "comparisons of a rebuilt node with a live one",
    "steps of rebuilt nodes, to shrink a stall",
    "checks of options, and damage to disks",
];

#[derive(Default)]
pub(crate) struct Requests([AtomicU64; CAUSES.len()]);

impl Requests {
    pub(crate) fn count(&self, cause: Cause) {
        self.0[cause as usize].fetch_add(1, Relaxed);
    }

    /// A line for each cause that has occurred, the most frequent first. `cached` steps have needed no request.
    pub(crate) fn in_words(&self, cached: u64) -> String {
        let counts = self.0.iter().map(|it| it.load(Relaxed));
        let mut rows: Vec<_> = counts.zip(CAUSES).filter(|it| it.0 > 0).collect();
        rows.sort_by_key(|it| std::cmp::Reverse(it.0));
        let all: u64 = rows.iter().map(|it| it.0).sum();
        let (requests, cached) = (counted(all, "request"), counted(cached, "further step"));
        let mut text =
            format!("\nThe program has had {requests}; the cache has answered {cached}.\n");
        let width = all.to_string().len();
        for (count, cause) in rows {
            let share = 100.0 * count as f64 / all as f64;
            let _ = writeln!(text, "  {count:>width$} {share:>3.0} %  {cause}");
        }
        text
    }
}

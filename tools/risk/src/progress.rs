//! Progress on standard error: a bar on a terminal, and otherwise a line now and then.

use indicatif::{ProgressBar, ProgressStyle};
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

const SECONDS_BETWEEN_LINES: u64 = 5;

pub(crate) struct Progress {
    pub(crate) bar: ProgressBar,
    /// The period in which the last line was printed.
    period: AtomicU64,
}

impl Progress {
    pub(crate) fn new() -> Self {
        let style = ProgressStyle::with_template("{bar:30} {pos} of {len} cases explored");
        let bar = ProgressBar::new(0).with_style(style.expect("the template is valid"));
        Self { bar, period: AtomicU64::new(0) }
    }

    pub(crate) fn expect(&self, cases: usize) {
        self.bar.inc_length(cases as u64);
    }

    pub(crate) fn advance(&self) {
        let Self { bar, period } = self;
        bar.inc(1);
        let now = bar.elapsed().as_secs() / SECONDS_BETWEEN_LINES;
        if bar.is_hidden() && period.fetch_max(now, Relaxed) < now {
            let line =
                format!("{} of {} cases explored\n", bar.position(), bar.length().unwrap_or(0));
            let _ = std::io::Write::write_all(&mut std::io::stderr(), line.as_bytes());
        }
    }
}

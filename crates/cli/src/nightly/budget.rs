//! The time that a nightly run takes beyond its searches.

use std::time::{Duration, Instant};

/// The default for shrinking, and the time of the search for hidden causes, in a nightly run of this duration.
pub(crate) fn quarter_of(night: Duration) -> Duration {
    (night / 4).max(Duration::from_secs(5))
}

/// The part of a budget after which no further work of some kind begins.
#[derive(Clone, Copy)]
pub(super) enum Share {
    /// During the searches, because later ones may find other bugs.
    Half = 2,
    /// Before the search for hidden causes.
    ThreeQuarters = 3,
    All = 4,
}

/// The time for shrinking and explaining runs. It passes while any thread does that.
pub(super) struct Budget {
    pub(super) limit: Duration,
    pub(super) share: Share,
    earlier: Duration,
    since: Instant,
    spenders: usize,
}

impl Budget {
    pub(super) fn new(limit: Duration) -> Self {
        Self {
            limit,
            share: Share::Half,
            earlier: Duration::ZERO,
            since: Instant::now(),
            spenders: 0,
        }
    }

    pub(super) fn spent(&self) -> Duration {
        self.earlier + if self.spenders > 0 { self.since.elapsed() } else { Duration::ZERO }
    }

    pub(super) fn is_open(&self) -> bool {
        self.spent() < self.limit / 4 * self.share as u32
    }

    pub(super) fn left(&self) -> Duration {
        self.limit.saturating_sub(self.spent())
    }

    /// The time for one run, which must not starve all others.
    pub(super) fn for_one(&self) -> Duration {
        self.left() / 2
    }

    pub(super) fn begin(&mut self) {
        (self.earlier, self.since) = (self.spent(), Instant::now());
        self.spenders += 1;
    }

    pub(super) fn end(&mut self) {
        (self.earlier, self.since) = (self.spent(), Instant::now());
        self.spenders -= 1;
    }
}

//! Whether this process was asked to stop. Long loops check this, and must report unfinished work.

use std::sync::OnceLock;
use std::time::{Duration, Instant};

static REQUESTED: OnceLock<Instant> = OnceLock::new();

/// After a request to stop, work that only improves results may continue this long.
const GRACE: Duration = Duration::from_millis(400);

/// Asks all work to stop. Returns whether this was requested before.
pub fn request() -> bool {
    REQUESTED.set(Instant::now()).is_err()
}

/// Whether work was asked to stop.
#[inline]
pub fn is_requested() -> bool {
    REQUESTED.get().is_some()
}

/// Whether even improvements of results, such as shrinking, must end.
pub fn is_overdue() -> bool {
    REQUESTED.get().is_some_and(|since| since.elapsed() > GRACE)
}

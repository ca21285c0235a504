//! Detects that a system has settled after a step, although it may act on its own later.

use highwater_registry::plan::ClusterView;
use std::cell::RefCell;
use std::time::{Duration, Instant};

/// Number of equal observations after which a system counts as idle.
const STILL: u32 = 3;
/// Time without a change after which a system counts as calm, if its driver can report idleness but has not done so.
const QUIET: Duration = Duration::from_secs(2);

/// The last observed state, how often it was observed again, and when it was first observed.
#[derive(Default)]
pub(super) struct IdleDetector(RefCell<Option<(ClusterView, u32, Instant)>>);

impl IdleDetector {
    /// Whether the system has been unchanged for long enough. `try_skip_rest`: whether its driver can report idleness.
    pub(super) fn is_idle(&self, seen: &ClusterView, try_skip_rest: bool) -> bool {
        let mut last = self.0.borrow_mut();
        match &mut *last {
            Some((view, looks, since)) if view == seen => {
                *looks += 1;
                if try_skip_rest { since.elapsed() >= QUIET } else { *looks >= STILL }
            }
            _ => {
                *last = Some((seen.clone(), 0, Instant::now()));
                false
            }
        }
    }
}

//! The result of waiting for a system to become idle.

/// The result of the quiescence phase, which has no new operations.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Settled {
    /// There are no messages in flight, and no activity without a new operation.
    Idle {
        /// Ticks until the partition was idle.
        ticks: u64,
    },
    /// Messages are still in flight after `ticks`, the bound.
    StillBusy {
        /// Ticks waited: the bound.
        ticks: u64,
        /// Messages in flight at the end.
        in_flight: usize,
    },
    /// The partition was idle at times, but messages are still being sent after `ticks`, which is at least the bound.
    WakesAgain {
        /// Ticks waited.
        ticks: u64,
        /// Messages in flight at that time.
        in_flight: usize,
    },
    /// More than `budget` messages were in flight at once. This can happen in any phase, and ends the run.
    OverBudget {
        /// Messages in flight.
        in_flight: usize,
        /// The largest allowed number.
        budget: usize,
    },
}

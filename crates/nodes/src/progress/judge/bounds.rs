//! The times within which a responsive model must settle and answer.

use crate::progress::driver::slow_delay;
use std::fmt;

// The bounds, in multiples of the longest timeout.

/// Leaves time to notice a fault, to elect, and to change the ISR, each by a check that runs once in a timeout.
const SETTLE: u64 = 8;
/// Elections with random timeouts can fail many times in a row.
const SETTLE_WITHOUT_LEADER: u64 = 32;
/// A request may wait for a periodic check, and its repetition for another.
const ANSWER: u64 = 4;
/// A stall often begins when a timer fires, and a periodic check needs two periods to notice it.
const WINDOW: u64 = 3;

/// All are ticks.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Bounds {
    /// The longest timeout.
    pub timeout: u64,
    /// The time to settle, as [`Settling`](super::Settling) counts it.
    pub settle: u64,
    /// The time to settle in any case.
    pub settle_max: u64,
    pub answer: u64,
    /// The time for which service must last.
    pub window: u64,
}

impl Bounds {
    /// A protocol may need a timeout to repair each of the `entries`.
    pub(crate) fn new(stated: Option<[u32; 2]>, timeout: u64, entries: u64) -> Self {
        let (settle, settle_max, answer) = match stated {
            Some([settle, answer]) => (settle.into(), settle.into(), answer.into()),
            None => {
                (SETTLE * timeout, (SETTLE_WITHOUT_LEADER + entries) * timeout, ANSWER * timeout)
            }
        };
        Self { timeout, settle, settle_max, answer, window: Self::window(timeout) }
    }

    pub(crate) const fn window(timeout: u64) -> u64 {
        WINDOW * timeout
    }

    /// The longest timeout whose window has at most these ticks.
    pub(crate) const fn timeout_within(ticks: u64) -> u64 {
        ticks / WINDOW
    }

    /// The time for an answer, unless stated bounds allow more than the timeouts would.
    pub(crate) fn usual_answer(self) -> u64 {
        self.answer.min(ANSWER * self.timeout)
    }

    /// A slow follower may join the ISR in a pause, and again by a fetch that was under way. So each bound gains its
    /// round trip.
    pub(crate) const fn beside_slow_follower(mut self) -> Self {
        let round_trip = 2 * slow_delay(self.timeout);
        self.settle += round_trip;
        self.settle_max += round_trip;
        self.answer += round_trip;
        self
    }
}

/// The longest wait of a client that never pauses. It waits for up to `usual` ticks if the follower is cut off.
pub(crate) const fn wait_beside_slow_follower(usual: u64, round_trip: u64) -> u64 {
    2 * usual + round_trip
}

impl fmt::Display for Bounds {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { settle, settle_max, answer, .. } = self;
        write!(f, "{answer} ticks for an answer, after {settle}")?;
        if settle_max > settle {
            write!(f, " to {settle_max}")?;
        }
        f.write_str(" to settle")
    }
}

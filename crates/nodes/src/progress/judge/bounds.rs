//! The times within which a responsive model must settle and answer.

use crate::progress::driver::slow_delay;
use std::fmt;

/// All are ticks.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Bounds {
    /// The longest timeout.
    pub timeout: u64,
    /// The time to settle, as [`Settling`](super::Settling) counts it.
    pub settle: u64,
    /// The time to settle in any case. Elections with random timeouts can fail many times in a row.
    pub settle_max: u64,
    pub answer: u64,
    /// The time for which service must last.
    pub window: u64,
}

impl Bounds {
    /// A protocol may need a timeout to repair each of the `entries`.
    pub fn new(stated: Option<[u32; 2]>, timeout: u64, entries: u64) -> Self {
        let (settle, settle_max, answer) = match stated {
            Some([settle, answer]) => (settle.into(), settle.into(), answer.into()),
            None => (8 * timeout, (32 + entries) * timeout, 4 * timeout),
        };
        Self { timeout, settle, settle_max, answer, window: 3 * timeout }
    }

    /// A slow follower may join the ISR in a pause, and again by a fetch that was under way. So each bound gains its
    /// round trip.
    pub const fn beside_slow_follower(mut self) -> Self {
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

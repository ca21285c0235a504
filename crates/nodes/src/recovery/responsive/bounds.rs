//! The times within which a responsive model must settle and answer.

use crate::recovery::load;
use crate::setup::Setup;
use std::fmt;

/// Maximum length of a window for real code and programs. The time of a load grows with the square of its length.
const SLOW_WINDOW_MAX: u64 = 192;

/// All are ticks.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Bounds {
    /// The longest timeout.
    pub timeout: u64,
    /// The time to settle. It passes only while the core has a leader, and is not repairing its logs.
    pub settle: u64,
    /// The time to settle in any case. Elections with random timeouts can fail many times in a row.
    pub settle_max: u64,
    pub answer: u64,
    /// The time for which service must last.
    pub window: u64,
}

impl Bounds {
    /// A protocol may need a timeout to repair each of the `entries`.
    pub fn new(setup: &Setup, timeout: u64, entries: u64) -> Self {
        let (settle, settle_max, answer) = match setup.response_bounds {
            Some([settle, answer]) => (settle.into(), settle.into(), answer.into()),
            None => (8 * timeout, (32 + entries) * timeout, 4 * timeout),
        };
        let is_slow = setup.is_hosted || setup.replica.is_replayed;
        let window = (3 * timeout).min(if is_slow { SLOW_WINDOW_MAX } else { load::TICKS_MAX / 2 });
        Self { timeout, settle, settle_max, answer, window }
    }

    /// The longest load. It outlasts the time to settle, unless a timer is very long.
    pub const fn load_max(self) -> u64 {
        if self.window < 3 * self.timeout { load::TICKS_MAX } else { 4 * load::TICKS_MAX }
    }

    /// The time after which unchanged roles are likely to stay.
    pub const fn calm(self) -> u64 {
        2 * self.window / 3
    }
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

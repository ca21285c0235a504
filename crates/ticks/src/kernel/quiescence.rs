//! Decides whether a simulated system has become idle for good.

use highwater_invariants::Settled;

/// Observes a system without new operations, before each tick. It must become idle within a bound.
///
/// One idle moment is not enough, because a resend loop can have pauses. So observation lasts until time alone can
/// cause no message, or for twice the bound.
#[derive(Debug, Default)]
pub struct Rest {
    ticks: u64,
    /// Number of ticks up to and including the last tick that began with messages in flight.
    last_busy: u64,
    has_paused: bool,
}

impl Rest {
    /// The result, once known. `may_wake` says whether time alone can cause new messages; it only lets the observation
    /// end sooner.
    pub fn look(
        &mut self,
        bound: u64,
        in_flight: usize,
        may_wake: impl FnOnce() -> bool,
    ) -> Option<Settled> {
        let ticks = self.ticks;
        self.ticks += 1;
        if in_flight == 0 {
            self.has_paused = true;
            let is_over = ticks >= bound.saturating_mul(2) || !may_wake();
            return is_over.then_some(Settled::Idle { ticks: self.last_busy });
        }
        self.last_busy = self.ticks;
        match (ticks >= bound, self.has_paused) {
            (false, _) => None,
            (true, true) => Some(Settled::WakesAgain { ticks, in_flight }),
            (true, false) => Some(Settled::StillBusy { ticks, in_flight }),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Whether a system has a message in flight at a tick.
    type Sends = fn(u64) -> bool;

    /// Systems that must be idle after 100 ticks.
    #[test]
    fn quiescence_requires_staying_idle() {
        let wakes = |ticks| Settled::WakesAgain { ticks, in_flight: 1 };
        let idle = |ticks| Settled::Idle { ticks };
        let systems: [(Sends, Settled); 10] = [
            (|_| true, Settled::StillBusy { ticks: 100, in_flight: 1 }),
            // Resend loops with pauses.
            (|now| now % 2 == 0, wakes(100)),
            (|now| now % 7 == 3, wakes(101)),
            (|now| now % 99 == 1, wakes(100)),
            (|now| now % 100 == 51, wakes(151)),
            (|now| now == 200, wakes(200)),
            (|_| false, idle(0)),
            (|now| now < 90 && now % 9 == 1, idle(83)),
            (|now| now < 100, idle(100)),
            // Observation ends before this message.
            (|now| now == 201, idle(0)),
        ];
        for (sends, settled) in systems {
            let mut rest = Rest::default();
            let looks = (0..).find_map(|now| rest.look(100, sends(now).into(), || true));
            assert_eq!(looks, Some(settled));
        }
    }
}

//! Spaces the requests of a load that is too long for a request in every tick.
//!
//! Many stalls last only while each request restarts some timer. So a thin load comes before such a timer can fire, for
//! as long as it can afford that.

use crate::claims::effort::{DENSE_TICKS_MAX, Effort};
use crate::progress::Halt;
use crate::progress::driver::Driver;

#[derive(Default)]
pub(in crate::progress) struct Thinning {
    /// The length of the shortest timer that requests have restarted.
    postponed: Option<u64>,
    /// Number of rounds that came early because of that timer.
    early_rounds: u64,
    has_relieved: bool,
}

impl Thinning {
    /// Lets `send` make a round of requests, and notes the timers that they restart.
    pub(crate) fn watch(
        &mut self,
        driver: &mut Driver<'_>,
        send: impl FnOnce(&mut Driver<'_>) -> Result<(), Halt>,
    ) -> Result<(), Halt> {
        let before: Vec<_> = driver.world().hosts.iter().map(|it| it.timers.set.clone()).collect();
        send(driver)?;
        for (host, before) in driver.world().hosts.iter().zip(before) {
            for old in before {
                if let Some(new) =
                    host.timers.get(old.name).filter(|it| it.due > old.due && it.ticks > 1)
                {
                    let ticks = u64::from(new.ticks);
                    self.postponed = Some(self.postponed.map_or(ticks, |it| it.min(ticks)));
                }
            }
        }
        Ok(())
    }

    /// The ticks until the next round. The `bound` gets as many rounds as the longest dense load has, so that a batch of
    /// that size fills in time.
    pub(crate) fn next_interval(&mut self, bound: u64, effort: &Effort) -> u64 {
        let interval = (bound / DENSE_TICKS_MAX).max(1);
        match self.postponed.filter(|&ticks| ticks <= interval) {
            Some(ticks) if self.early_rounds < effort.postponing_rounds => {
                self.early_rounds += 1;
                ticks - 1
            }
            postponed => {
                self.has_relieved |= postponed.is_some();
                interval
            }
        }
    }

    /// Whether it has let a timer fire that a dense load would have postponed. Service then proves nothing.
    pub(crate) const fn has_relieved(&self) -> bool {
        self.has_relieved
    }
}

//! Ends a load early if only idle timers, such as those of housekeeping, ask for more. The time of a load grows with the
//! square of its length.
//!
//! The run ends there, so it is a prefix of the whole one, and a finding replays without this.

use super::stress::roles;
use super::{Halted, ROUNDS, Recovery};
use crate::world::Effects;
use highwater_engine::model::Outcome;

/// The shortest load that may end early. The question comes again whenever the load has doubled.
const TICKS_MIN: u64 = 64;

impl Recovery<'_> {
    /// Whether a load of this `length` may end after these `ticks`.
    pub(super) fn may_end_load(&mut self, ticks: u64, length: u64) -> bool {
        let stated = u64::from(self.simulator.recovery_ticks).div_ceil(ROUNDS);
        self.simulator.skips_idle_timers
            && ticks.is_power_of_two()
            && (TICKS_MIN.max(3 * stated)..length / 3).contains(&ticks)
            && self.dry_run(&mut |it| it.are_idle_beyond(ticks / 3))
            && self.dry_run(&mut |it| it.drains_and_serves(ticks))
    }

    /// Whether all longer timers can fire, more often than in a load, without an effect on others. Meanwhile clients
    /// write and no message arrives, so a timer that watches other nodes acts.
    fn are_idle_beyond(&mut self, ticks: u64) -> Result<bool, Halted> {
        let simulator = self.simulator;
        let shown = |it: &mut Self| {
            let world = &*it.executor.world();
            let timers = world.hosts.iter().flat_map(|host| &host.timers.set);
            let short = timers.filter(|timer| u64::from(timer.ticks) <= ticks).count();
            (
                roles(simulator, world),
                short,
                world.shared.wire.next_id(),
                world.shared.down,
                world.shared.clients.waiting().count(),
            )
        };
        for _ in 0..4 {
            self.write()?;
            let before = shown(self);
            for node in simulator.ids() {
                let world = &*self.executor.world();
                let timers = world.hosts[simulator.host_index(node)].timers.set.iter().enumerate();
                let long = timers.filter(|(_, it)| u64::from(it.ticks) > ticks);
                let steps: Vec<_> =
                    long.map(|(index, _)| world.timeout(&simulator, node, index)).collect();
                for step in steps {
                    if self.executor.apply(&step, &mut Effects::default()) != Outcome::Applied(()) {
                        return Ok(false);
                    }
                }
            }
            if shown(self) != before {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// Whether the open writes succeed within these ticks, and the cluster serves afterwards.
    fn drains_and_serves(&mut self, ticks: u64) -> Result<bool, Halted> {
        (0..ticks).try_for_each(|_| self.timely_tick(false))?;
        if !self.requests.open.is_empty() || self.requests.failed.is_some() {
            return Ok(false);
        }
        self.serve()?;
        Ok(self.is_over())
    }
}

//! Ends a load early if only idle timers, such as those of housekeeping, ask for more. The time of a load grows with the
//! square of its length.
//!
//! The run ends there, so it is a prefix of the whole one, and a finding replays without this.

use super::{Driver, Halt, Recovery, load};
use crate::progress::judge::convergence::roles;
use crate::world::{Effects, World};
use highwater_engine::model::Outcome;

/// The shortest load that may end early. The question comes again whenever the load has doubled.
const TICKS_MIN: u64 = 64;

/// Whether a load of this `length` may end after these `ticks`.
pub(super) fn may_end_load(driver: &mut Driver<'_>, ticks: u64, length: u64) -> bool {
    driver.simulator.skips_idle_timers
        && ticks.is_power_of_two()
        && (TICKS_MIN.max(3 * driver.simulator.stated_timeout())..length / 3).contains(&ticks)
        && driver.dry_run(|copy| fire_timers_beyond(copy, ticks / 3)) == Some(true)
        && driver.dry_run(|copy| drain_and_serve(copy, ticks)) == Some(true)
}

/// Fires all longer timers, more often than a load would, and returns whether that has no effect on others. Meanwhile
/// clients write and no message arrives, so a timer that watches other nodes acts.
fn fire_timers_beyond(driver: &mut Driver<'_>, ticks: u64) -> Result<bool, Halt> {
    let simulator = driver.simulator;
    let shown = |world: &World| {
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
        load::write(driver)?;
        let before = shown(driver.world());
        for node in simulator.ids() {
            let world = &*driver.world();
            let timers = world.hosts[simulator.host_index(node)].timers.set.iter().enumerate();
            let long = timers.filter(|(_, it)| u64::from(it.ticks) > ticks);
            let steps: Vec<_> =
                long.map(|(index, _)| world.timeout(&simulator, node, index)).collect();
            for step in steps {
                if driver.executor.apply(&step, &mut Effects::default()) != Outcome::Applied(()) {
                    return Ok(false);
                }
            }
        }
        if shown(driver.world()) != before {
            return Ok(false);
        }
    }
    Ok(true)
}

/// Returns whether the open writes succeed within these ticks, and the cluster serves afterwards.
fn drain_and_serve(driver: &mut Driver<'_>, ticks: u64) -> Result<bool, Halt> {
    (0..ticks).try_for_each(|_| driver.tick(false))?;
    if !driver.state.requests.open.is_empty() || driver.state.requests.failed.is_some() {
        return Ok(false);
    }
    let mut recovery = Recovery::default();
    recovery.serve(driver)?;
    Ok(recovery.check_end(driver))
}

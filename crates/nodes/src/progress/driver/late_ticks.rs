//! Time in the usual recovery: each message takes a tick, and long timers may be late.

use super::{Driver, Halt};
use crate::Step;

/// Passes ticks up to the first one with a step, or up to `latest`.
pub(in crate::progress) fn tick_until_step(
    driver: &mut Driver<'_>,
    latest: u64,
) -> Result<(), Halt> {
    let steps = driver.state.budget.steps;
    loop {
        tick(driver, latest)?;
        if driver.state.budget.steps != steps || driver.world().shared.now >= latest {
            return Ok(());
        }
    }
}

/// Delivers the messages in flight, and fires the timers that are due. Skips idle time, up to `latest`.
fn tick(driver: &mut Driver<'_>, latest: u64) -> Result<(), Halt> {
    if driver.simulator.factories.simulation.is_some() {
        return driver.take(Step::Tick).map(drop);
    }
    let setup = driver.simulator.setup;
    let in_flight = driver.deliverable();
    let world = driver.world();
    let mut now = world.shared.now + 1;
    if in_flight == 0 {
        let timers = world.hosts.iter().flat_map(|host| &host.timers.set);
        now = now.max(timers.map(|timer| timer.due).fold(latest, u64::min));
    }
    let ticks = (now - world.shared.now).try_into().unwrap_or(u16::MAX);
    world.shared.now = now;
    // Otherwise the timers move the clocks.
    if world.shared.clocks.is_some() && world.hosts.iter().all(|host| host.timers.set.is_empty()) {
        driver.take(Step::Wait { ticks })?;
    }
    driver.deliver(in_flight)?;
    for node in setup.ids() {
        // A long timer is late by a random time, as timers of elections are.
        let world = &*driver.executor.world();
        let fired = world.hosts[setup.host_index(node)].timers.set.iter().position(|timer| {
            timer.due <= now
                && world.can_fire(setup, node, timer)
                && driver.state.dice.chance(1, 1 + u32::from(timer.ticks) / 4)
        });
        if let Some(index) = fired {
            let step = world.timeout(setup, node, index);
            driver.take(step)?;
        }
    }
    Ok(())
}

//! Ends a load early if only idle timers, such as those of housekeeping, ask for more. The time of a load grows with the
//! square of its length.
//!
//! The run ends there, so it is a prefix of the whole one, and a finding replays without this.

use super::load::Writer;
use super::{Driver, Halt, Recovery};
use crate::progress::Bounds;
use crate::progress::judge::roles;
use crate::world::{Timer, World};

/// The shortest load that may end early. The question comes again whenever the load has doubled.
const TICKS_MIN: u64 = 64;

/// Whether a load of this `length` may end after these `ticks`.
pub(super) fn may_end_load(driver: &Driver<'_>, writer: &Writer, ticks: u64, length: u64) -> bool {
    driver.claims.skips_idle_timers
        && ticks.is_power_of_two()
        && (TICKS_MIN.max(Bounds::window(driver.claims.stated_timeout()))..length / 3)
            .contains(&ticks)
        && driver
            .dry_run(|copy| fire_timers_beyond(copy, writer.clone(), Bounds::timeout_within(ticks)))
            == Some(true)
        && driver.dry_run(|copy| drain_and_serve(copy, writer.clone(), ticks)) == Some(true)
}

/// Fires all longer timers, more often than a load would, and returns whether that has no effect on others. Meanwhile
/// clients write and no message arrives, so a timer that watches other nodes acts.
fn fire_timers_beyond(
    driver: &mut Driver<'_>,
    mut writer: Writer,
    ticks: u64,
) -> Result<bool, Halt> {
    let simulator = driver.simulator;
    let shown = |world: &World| {
        let short = world.timers().filter(|timer| u64::from(timer.ticks) <= ticks).count();
        (
            roles(simulator, world),
            short,
            world.shared.wire.next_id(),
            world.shared.down,
            world.shared.clients.waiting().count(),
        )
    };
    let is_long = |timer: &&Timer| u64::from(timer.ticks) > ticks;
    for _ in 0..4 {
        writer.write(driver)?;
        let before = shown(driver.world());
        for node in simulator.ids() {
            let host = simulator.host_index(node);
            // A timer that is set again goes to the end.
            for _ in 0..driver.world().hosts[host].timers.set.iter().filter(is_long).count() {
                let world = driver.world();
                let timers = &world.hosts[host].timers.set;
                let index = timers.iter().position(|it| is_long(&it));
                match index
                    .filter(|&it| world.runs(node) && world.can_fire(&simulator, node, &timers[it]))
                {
                    Some(index) => driver.fire(node, index)?,
                    None => return Ok(false),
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
fn drain_and_serve(driver: &mut Driver<'_>, mut writer: Writer, ticks: u64) -> Result<bool, Halt> {
    (0..ticks).try_for_each(|_| driver.tick(false))?;
    if !writer.is_content(driver) {
        return Ok(false);
    }
    Recovery::would_serve(driver)
}

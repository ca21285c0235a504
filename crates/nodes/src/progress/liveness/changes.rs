//! Waits for a change of the cluster, such as an election.

use crate::progress::driver::Driver;
use crate::progress::{Bounds, Halt};
use crate::world::{Simulator, World};

/// The longest wait for a change, in ticks in which some node acts.
const BUSY_TICKS_MAX: u64 = 1024;

/// Waits for three timeouts, or until `observe` shows something new. Returns whether it has.
pub(in crate::progress) fn await_change<T: PartialEq>(
    driver: &mut Driver<'_>,
    has_jitter: bool,
    observe: fn(Simulator<'_>, &World) -> Option<T>,
) -> Result<bool, Halt> {
    let before = observe(driver.simulator, driver.world());
    let end = driver.now() + Bounds::window(driver.longest_timeout().ticks);
    let mut busy_ticks = 0;
    while driver.now() < end && busy_ticks < BUSY_TICKS_MAX {
        let busy_steps = driver.busy_steps();
        driver.advance(end - driver.now(), has_jitter)?;
        if driver.busy_steps() == busy_steps {
            continue;
        }
        busy_ticks += 1;
        let now = observe(driver.simulator, driver.world());
        if now.is_some() && now != before {
            return Ok(true);
        }
    }
    Ok(false)
}

//! The beginning of a run without faults: a client tries until one write succeeds.

use super::usual::{Client, Patience};
use crate::Id;
use crate::claims::RECOVERY_ROUNDS;
use crate::progress::Halt;
use crate::progress::driver::{Driver, RequestKind};

/// Gives up when a recovery would. The recovery at the end of the run then reports that the cluster does not serve.
pub(in crate::progress) fn play(driver: &mut Driver<'_>) -> Result<(), Halt> {
    driver.begin_phase();
    let end = RECOVERY_ROUNDS * Patience::of(driver).full;
    let mut client = Client::default();
    while !driver.requests().service().is_written && driver.now() < end {
        let now = driver.now();
        driver.supervise()?;
        // Each refused write would use up a value. So if the nodes show who leads, the client waits for that.
        let leader = driver.shown_leader();
        if now >= client.next_attempt && (leader.is_some() || !shows_logs(driver)) {
            match leader {
                Some(leader) => _ = driver.send(RequestKind::WRITE, leader, None)?,
                None => client.ask(driver, RequestKind::WRITE)?,
            }
            client.back_off(now, &Patience::of(driver));
        } else {
            driver.tick_until_step(end.min(now + Patience::of(driver).full))?;
        }
    }
    Ok(())
}

fn shows_logs(driver: &Driver<'_>) -> bool {
    let log = |node| driver.world().log(driver.simulator, node);
    Id::all(driver.simulator.nodes).filter_map(log).any(|it| !it.is_absent)
}

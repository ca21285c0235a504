//! The fixed scripts: the usual recovery, and then load or failover. Saved findings depend on their exact steps.

mod idle_timers;
mod load;
mod usual;
pub(super) mod warm_start;

pub(super) use usual::Recovery;

use super::driver::Driver;
use super::judge::Wait;
use super::victims::draw_victim;
use super::{Halt, Stall, Verdict};
use crate::claims::Reason;
use crate::claims::effort::DENSE_TICKS_MAX;
use crate::claims::stress::{NodeFault, Stress, Target};
use crate::progress::judge::{given_up, roles};

/// Number of times that a cluster may change by itself, as a late effect of its faults.
const UNRESTS_MAX: u32 = 8;

/// Plays the usual recovery. The run's stress follows once the cluster is whole and calm.
pub(super) fn play(driver: &mut Driver<'_>, recovery: &mut Recovery) -> Result<Verdict, Halt> {
    if let Some(stall) = recovery.play(driver)? {
        return Ok(Verdict::Violated(stall));
    }
    if matches!(driver.claims.stress(), Stress::None) {
        return Ok(Verdict::Held);
    }
    if !recovery.check_end(driver) || !given_up(driver.world()).is_empty() {
        return Ok(Verdict::NotJudged(Reason::NotWhole));
    }
    let mut unrests = 0;
    while unrests < UNRESTS_MAX && !rest(driver)? {
        unrests += 1;
        recovery.serve(driver)?;
        if !recovery.check_end(driver) {
            return Ok(Verdict::NotJudged(Reason::NotWhole));
        }
    }
    let verdict = match driver.claims.stress() {
        Stress::Load => {
            let began = driver.now();
            let verdict = load::play(driver, recovery)?;
            recovery.ticks = driver.now() - began;
            verdict
        }
        _ if unrests == UNRESTS_MAX => Verdict::NotJudged(Reason::NotWhole),
        Stress::LeaderDies => fail_over(driver, recovery, Target::Leader)?,
        _ => fail_over(driver, recovery, Target::Follower)?,
    };
    if !matches!(verdict, Verdict::Violated(_) | Verdict::NotJudged(Reason::IdleTimer)) {
        recovery.serve(driver)?;
    }
    Ok(verdict)
}

/// Waits without clients, and returns whether the roles have stayed. A cluster may look whole while a decision is under
/// way.
fn rest(driver: &mut Driver<'_>) -> Result<bool, Halt> {
    driver.end_drift()?;
    let before = roles(driver.simulator, driver.world());
    for _ in 0..(2 * driver.longest_timeout().ticks).min(DENSE_TICKS_MAX) {
        driver.tick(false)?;
    }
    Ok(roles(driver.simulator, driver.world()) == before)
}

fn fail_over(
    driver: &mut Driver<'_>,
    recovery: &mut Recovery,
    target: Target,
) -> Result<Verdict, Halt> {
    let Some(dead) = draw_victim(driver, target, NodeFault::Down) else {
        return Ok(Verdict::NotJudged(Reason::TooFewLeft));
    };
    driver.inject(dead, NodeFault::Down)?;
    recovery.serve(driver)?;
    if driver.requests().service().is_complete() {
        driver.heal()?;
        return Ok(Verdict::Held);
    }
    let wait = Wait::of(driver.simulator, driver.world(), [dead].into());
    Ok(Verdict::Violated(Stall::NoFailover { dead, of_leader: target == Target::Leader, wait }))
}

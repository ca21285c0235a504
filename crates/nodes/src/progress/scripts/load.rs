//! The clients of `serving_under_load`. Unlike those of `responsive`, they accept no back-pressure.

use super::idle_timers::may_end_load;
use crate::progress::driver::{Driver, RequestKind};
use crate::progress::judge::stall::Wait;
use crate::progress::{Halt, Reason, Stall, Verdict};
use crate::{Answer, Id, Request};
use highwater_engine::collections::Set;

/// Maximum length of a load. The checks of a step take time in proportion to the log.
pub(crate) const TICKS_MAX: u64 = 1024;

/// Maximum length of a load in which no write has been answered.
const SILENT_TICKS_MAX: u64 = 4096;

/// Writes in every tick, and then waits for as long as answers come.
pub(super) fn play(driver: &mut Driver<'_>) -> Result<Verdict, Halt> {
    let simulator = driver.simulator;
    let needed = 3 * driver.longest_timeout();
    let client_timeout = u64::from(simulator.recovery_ticks).max(needed);
    let whole = begin(driver);
    let mut length = needed.min(TICKS_MAX);
    let mut ticks = 0;
    let mut last_answer = 0;
    let mut is_served = false;
    while ticks < length || !driver.state.requests.open.is_empty() {
        if is_served && may_end_load(driver, ticks, length) {
            return Ok(Verdict::NotJudged(Reason::IdleTimer));
        }
        if ticks < length {
            write(driver)?;
        }
        let open = driver.state.requests.open.len();
        driver.tick(false)?;
        ticks += 1;
        is_served |= ticks <= length && driver.state.requests.served_at.is_some();
        if ticks == length && !is_served && length < needed.min(SILENT_TICKS_MAX) {
            length += 1;
        }
        if driver.state.requests.open.len() < open {
            last_answer = ticks;
        }
        let is_overdue = ticks > last_answer.max(length) + client_timeout;
        if let Some(stall) = find_stall(driver, whole, is_overdue) {
            return Ok(Verdict::Violated(stall));
        }
    }
    Ok(match (is_served, length == needed) {
        (true, true) => Verdict::Held,
        (true, false) => Verdict::NotJudged(Reason::LongLoad),
        (false, true) => Verdict::Violated(Stall::SilentLoad(length)),
        (false, false) => Verdict::NotJudged(Reason::SuspectedStall),
    })
}

/// Forgets earlier requests. Returns the ISR, if there is one.
fn begin(driver: &mut Driver<'_>) -> Set<Id> {
    let requests = &mut driver.state.requests;
    requests.open.clear();
    requests.failed = None;
    requests.served_at = None;
    let Some((leader, log)) = driver.executor.world().leader(driver.simulator) else {
        return Set::new();
    };
    // Another node may have taken over since the last write, and a former leader need not answer.
    requests.writer = leader;
    log.in_sync()
}

/// `whole` is the ISR before the load.
fn find_stall(driver: &mut Driver<'_>, whole: Set<Id>, is_overdue: bool) -> Option<Stall> {
    let simulator = driver.simulator;
    let world = &*driver.executor.world();
    if !whole.is_empty()
        && let Some((leader, log)) = world.leader(simulator)
    {
        let left = whole - log.in_sync();
        let end = |node| world.log(simulator, node).map_or(0, |it| it.entries.len());
        if let Some(shortest) = left.iter().map(end).min() {
            let behind = log.entries.len().saturating_sub(shortest);
            return Some(Stall::LeftIsr { left, leader, behind });
        }
    }
    if let Some((value, node)) = driver.state.requests.failed {
        return Some(Stall::FailedWrite(value, node));
    }
    let oldest = driver.state.requests.open.first()?.request.value()?;
    is_overdue.then(|| Stall::OpenWrite(oldest, Wait::of(simulator, world, Set::new())))
}

/// Writes at the node that has served the last write. After a refusal, a client tries the others.
pub(super) fn write(driver: &mut Driver<'_>) -> Result<(), Halt> {
    let nodes = driver.simulator.nodes;
    let first = driver.state.requests.writer.index();
    let mut refused = None;
    for node in (first..first + nodes).map(|index| Id::new(index % nodes)) {
        let value = driver.world().shared.clients.next_value().ok_or(Halt::NoNumbers)?;
        let effects = driver.send(RequestKind::WRITE, node, None)?;
        if !effects.answers.contains(&(node, Request::Write(value), Answer::Refused)) {
            return Ok(());
        }
        refused = refused.or(driver.state.requests.failed.take_if(|it| it.0 == value));
    }
    driver.state.requests.failed = driver.state.requests.failed.or(refused);
    Ok(())
}

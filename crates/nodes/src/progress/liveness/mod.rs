//! Plays the plan of a liveness test: its last events, and then the [test](liveness_test) itself, with its clients.

mod baseline;
mod changes;
mod circumstances;
mod events;
mod forecast;
mod gray;
mod liveness_test;
mod load;
mod sequential;
mod sustained;

pub(super) use changes::await_change;
pub(super) use forecast::tick_at_which_wait_ends;

use super::driver::{Driver, Outage};
use super::judge::Wait;
use super::scripts::Recovery;
use super::{Halt, Stall, Verdict};
use crate::claims::Reason;
use crate::claims::stress::{Event, TestPlan, Workload};
use events::Prelude;
use liveness_test::LivenessTest;

/// Plays a liveness test from the end of the run on. The usual recovery follows, with its checks of safety. Returns the
/// verdict, and the faults under which the clients began.
pub(super) fn play(
    driver: &mut Driver<'_>,
    recovery: &mut Recovery,
    plan: TestPlan,
) -> Result<(Verdict, Outage), Halt> {
    driver.require_short_timeout(plan.latency())?;
    let (whole, lacks_victim) = match events::play(driver, recovery, plan)? {
        Prelude::Ready { whole, lacks_victim } => (whole, lacks_victim),
        Prelude::Ended(verdict) => return Ok((verdict, Outage::default())),
    };
    let held = if lacks_victim { Verdict::NotJudged(Reason::NoVictim) } else { Verdict::Held };
    let outage = driver.outage();
    let workload = plan.workload;
    let has_requests =
        workload != Workload::NoClients || driver.world().shared.clients.taken().next().is_some();
    if plan.events().last() == Some(Event::Recover) && !has_requests {
        return Ok((held, outage));
    }
    driver.end_drift()?;
    let mut test = LivenessTest::new(driver, whole.as_deref());
    let verdict = test.judge(|test| match workload {
        Workload::NoClients => Ok(None),
        _ if workload.is_load() => sustained::play(test, workload),
        _ => sequential::play(test, workload),
    })?;
    recovery.timeout = Some(test.longest_timeout);
    let verdict = match verdict {
        Verdict::Held if !outage.hung().is_empty() && !test.driver.has_hung() => {
            Verdict::NotJudged(Reason::IdleDisk)
        }
        Verdict::Held => held,
        Verdict::NotJudged(reason) => Verdict::NotJudged(reason),
        Verdict::Violated(failure) => {
            let bounds = test.healthy.bounds;
            let outage = driver.outage();
            let wait = Wait::in_outage(driver.simulator, driver.world(), outage);
            let latency = plan.latency();
            let stall = Stall::Unresponsive { failure, outage, latency, workload, bounds, wait };
            recovery.ticks = driver.now();
            return Ok((Verdict::Violated(stall), outage));
        }
    };
    driver.heal()?;
    Ok((recovery.play(driver)?.map_or(verdict, Verdict::Violated), outage))
}

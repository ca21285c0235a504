//! Tests the point of an ISR, or of a majority: a slow follower delays clients little more than one that is cut off.
//!
//! The clients never pause. In a pause, the follower may catch up, join the ISR, and rightly delay the next write.

use super::liveness_test::{End, LivenessTest};
use super::load::can_be_dense;
use crate::claims::Reason;
use crate::claims::stress::{NodeFault, Workload};
use crate::progress::clients::TimedClients;
use crate::progress::driver::slow_delay;
use crate::progress::judge::{Delay, Failure, wait_beside_slow_follower};

/// Waits are measured for this number of round trips of the slow follower.
const ROUND_TRIPS: u64 = 2;

/// Compares the waits of clients with those in a *baseline* run: a copy of the cluster whose slow nodes are cut off.
pub(super) fn compare(test: &mut LivenessTest<'_, '_>, workload: Workload) -> Result<(), End> {
    let round_trip = test.driver.latency().round_trip();
    let bound = |usual| wait_beside_slow_follower(usual, round_trip);
    let clients = &mut TimedClients::start(test.driver, workload);
    // The clients before these may have paused.
    test.settle_anew();
    if !can_be_dense(test) {
        // Such a load has ended early, so the follower may have only just left the ISR.
        let end = test.healthy.now + test.healthy.bounds.window;
        run_until(test, clients, &|test, _| test.healthy.now >= end)?;
    }
    measure(test, clients, &|_| false)?;
    // Most runs are so quick and even that they need no baseline run.
    if clients.waits().all(|it| it.longest <= bound(it.shortest.min(round_trip))) {
        return Ok(());
    }
    run_until(test, clients, &|test, _| test.is_settled())?;

    let baseline = test.fork().play(|baseline| measure_baseline(baseline, clients.clone()));
    let baseline = baseline.ok_or(End::Unjudged(Reason::NotCompared))?;
    let find_excess = |clients: &TimedClients| {
        let mut pairs = clients.waits().zip(baseline.waits());
        pairs.find(|(own, usual)| own.longest > bound(usual.longest)).map(|(_, usual)| usual)
    };
    measure(test, clients, &|clients| find_excess(clients).is_some())?;
    let Some(usual) = find_excess(clients) else { return Ok(()) };
    let waiting = test.driver.requests().awaited().filter(|it| it.kind == usual.kind).last();
    Err(End::Failed(Failure::Delayed(Delay {
        kind: usual.kind,
        request: waiting.map(|it| it.request),
        usual: usual.longest,
        bound: bound(usual.longest),
    })))
}

fn measure_baseline(
    baseline: &mut LivenessTest<'_, '_>,
    mut clients: TimedClients,
) -> Result<TimedClients, End> {
    for node in baseline.driver.outage().slow() {
        baseline.driver.inject(node, NodeFault::CutOff)?;
    }
    baseline.settle_anew();
    run_until(baseline, &mut clients, &|baseline, _| baseline.is_settled())?;
    measure(baseline, &mut clients, &|_| false)?;
    // It would allow any wait.
    if clients.waits().any(|it| it.longest >= baseline.healthy.bounds.window) {
        return Err(End::Unjudged(Reason::NotCompared));
    }
    Ok(clients)
}

fn measure(
    test: &mut LivenessTest<'_, '_>,
    clients: &mut TimedClients,
    ends_early: &dyn Fn(&TimedClients) -> bool,
) -> Result<(), End> {
    let end = test.healthy.now + ROUND_TRIPS * 2 * slow_delay(test.healthy.bounds.timeout);
    clients.measure_from(test.healthy.now);
    run_until(test, clients, &|test, clients| test.healthy.now >= end || ends_early(clients))
}

fn run_until(
    test: &mut LivenessTest<'_, '_>,
    clients: &mut TimedClients,
    is_over: &dyn Fn(&LivenessTest<'_, '_>, &TimedClients) -> bool,
) -> Result<(), End> {
    let last_step = test.driver.busy_steps() + test.effort().compared_steps;
    while !is_over(test, clients) {
        if test.has_long_timers() && test.driver.busy_steps() > last_step {
            return Err(End::Unjudged(Reason::NotCompared));
        }
        let interval = test.interval();
        clients.send(test.driver, &test.healthy)?;
        clients.take_answers(test.driver, &test.healthy, interval);
        test.advance(clients.rest(test.healthy.now).unwrap_or(interval))?;
        clients.take_answers(test.driver, &test.healthy, interval);
    }
    Ok(())
}

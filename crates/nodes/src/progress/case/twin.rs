//! Tests the point of an ISR, or of a majority: a slow follower delays clients little more than one that is cut off.
//!
//! The clients never pause. In a pause, the follower may catch up, join the ISR, and rightly delay the next write.

use super::trial::{End, Trial};
use crate::progress::Reason;
use crate::progress::clients::TimedClients;
use crate::progress::driver::slow_delay;
use crate::progress::judge::{Delay, Failure, wait_beside_slow_follower};
use crate::progress::plan::{Harm, Workload};

/// Waits are measured for this number of round trips of the slow follower.
const ROUND_TRIPS: u64 = 2;

/// Compares the waits of clients with those in a *twin*: a copy of the cluster whose slow nodes are cut off.
pub(super) fn compare(trial: &mut Trial<'_, '_>, workload: Workload) -> Result<(), End> {
    let round_trip = trial.driver.state.delays.latency.round_trip();
    let bound = |usual| wait_beside_slow_follower(usual, round_trip);
    let clients = &mut TimedClients::start(trial.driver, workload);
    // The clients before these may have paused.
    trial.settle_anew();
    measure(trial, clients, &|_| false)?;
    // Most runs are so quick and even that they need no twin.
    if clients.waits().all(|it| it.longest <= bound(it.shortest.min(round_trip))) {
        return Ok(());
    }
    run_until(trial, clients, &|trial, _| trial.is_settled())?;

    let twin = trial.fork().play(|twin| measure_twin(twin, clients.clone()));
    let twin = twin.ok_or(End::Unjudged(Reason::NotCompared))?;
    let find_excess = |clients: &TimedClients| {
        let mut pairs = clients.waits().zip(twin.waits());
        pairs.find(|(own, usual)| own.longest > bound(usual.longest)).map(|(_, usual)| usual)
    };
    measure(trial, clients, &|clients| find_excess(clients).is_some())?;
    let Some(usual) = find_excess(clients) else { return Ok(()) };
    let waiting = trial.driver.state.requests.awaited().filter(|it| it.kind == usual.kind).last();
    Err(End::Failed(Failure::Delayed(Delay {
        kind: usual.kind,
        request: waiting.map(|it| it.request),
        usual: usual.longest,
        bound: bound(usual.longest),
    })))
}

fn measure_twin(twin: &mut Trial<'_, '_>, mut clients: TimedClients) -> Result<TimedClients, End> {
    for node in twin.driver.state.outage.slow() {
        twin.driver.harm(node, Harm::CutOff)?;
    }
    twin.settle_anew();
    run_until(twin, &mut clients, &|twin, _| twin.is_settled())?;
    measure(twin, &mut clients, &|_| false)?;
    // It would allow any wait.
    if clients.waits().any(|it| it.longest >= twin.core.bounds.window) {
        return Err(End::Unjudged(Reason::NotCompared));
    }
    Ok(clients)
}

fn measure(
    trial: &mut Trial<'_, '_>,
    clients: &mut TimedClients,
    ends_early: &dyn Fn(&TimedClients) -> bool,
) -> Result<(), End> {
    let end = trial.core.now + ROUND_TRIPS * 2 * slow_delay(trial.core.bounds.timeout);
    clients.measure_from(trial.core.now);
    run_until(trial, clients, &|trial, clients| trial.core.now >= end || ends_early(clients))
}

fn run_until(
    trial: &mut Trial<'_, '_>,
    clients: &mut TimedClients,
    is_over: &dyn Fn(&Trial<'_, '_>, &TimedClients) -> bool,
) -> Result<(), End> {
    let last_step = trial.driver.state.busy_steps + trial.effort().suspect_steps;
    while !is_over(trial, clients) {
        if trial.has_long_timers() && trial.driver.state.busy_steps > last_step {
            return Err(End::Unjudged(Reason::NotCompared));
        }
        let pace = trial.pace();
        clients.send(trial.driver, &trial.core)?;
        clients.take_answers(trial.driver, &trial.core, pace);
        trial.advance(clients.rest(trial.core.now).unwrap_or(pace))?;
        clients.take_answers(trial.driver, &trial.core, pace);
    }
    Ok(())
}

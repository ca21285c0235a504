//! Runs on in a copy of the cluster, to tell a long wait from an endless one.

use super::liveness_test::{End, LivenessTest};
use super::sequential::ask_each_node;
use crate::claims::Spec;
use crate::claims::effort::Effort;
use crate::claims::stress::Workload;
use crate::progress::Stall;
use crate::progress::clients::Streams;
use crate::progress::driver::Snapshot;
use crate::progress::judge::Failure;

/// Number of timeouts for which a report follows a wait.
const TIMEOUTS_MAX: u64 = 256;

/// The further time that a wait may take to end under load, in delays of a message.
const MARGIN: u64 = 8;

/// The tick in which a stall of `responsive` ends by itself, if it does. `end` is its last moment.
pub(in crate::progress) fn tick_at_which_wait_ends(
    spec: Spec<'_>,
    end: &Snapshot,
    stall: Stall,
) -> Option<u64> {
    let Stall::Unresponsive { failure, outage, latency, workload, bounds, .. } = stall else {
        return None;
    };
    // A longer timeout would only make a slow node slower.
    if matches!(failure, Failure::LeavesIsr(_)) || outage.has_slow_node() {
        return None;
    }
    let run_on = |load, ticks| {
        let snapshot = end.clone().with_steps(Effort::of(&spec).watched_steps);
        snapshot.play(spec, |driver| {
            driver.requests_mut().abandon();
            let began = driver.now();
            let test = &mut LivenessTest::new(driver, None);
            await_end(test, failure, load, began + ticks).map(|tick| (tick, tick - began))
        })
    };
    let (tick, ticks) = run_on(None, TIMEOUTS_MAX * bounds.timeout)?;
    if workload.is_load() && ticks <= bounds.answer {
        // It may have ended only because the load has.
        let (tick, _) = run_on(Some(workload), ticks + MARGIN * u64::from(latency.ticks))?;
        return Some(tick);
    }
    Some(tick)
}

/// Returns the time at which a failure has ended.
fn await_end(
    test: &mut LivenessTest<'_, '_>,
    failure: Failure,
    load: Option<Workload>,
    latest: u64,
) -> Result<u64, End> {
    let committed = test.healthy.replicas.committed_values();
    // If no leader is shown, the load must stay at the node that fails it.
    let unanswered = if let Failure::Unanswered(sent) = failure { Some(sent.node) } else { None };
    let first = test.driver.shown_leader().or(unanswered).unwrap_or(test.driver.leader());
    let mut streams = load.map(|workload| Streams::start(test.driver, workload, first));
    while test.healthy.now < latest {
        if let Some(streams) = &mut streams {
            streams.send(test.driver, &test.healthy)?;
            test.advance(1)?;
            streams.take_answers(test.driver, &test.healthy, 1);
        } else {
            test.tick()?;
        }
        let has_ended = match (failure.request(), failure, &streams) {
            (Some(request), ..) => !test.driver.world().shared.clients.is_open(request),
            (_, Failure::Refused(_), Some(streams)) => {
                streams.attempts().all(|it| it.served.is_some())
            }
            (_, Failure::Refused(kind), None) => {
                test.driver.requests_mut().abandon();
                ask_each_node(test, kind, true).is_ok()
            }
            _ => test.healthy.require_replicas(committed, true).is_ok(),
        };
        if has_ended {
            return Ok(test.healthy.now);
        }
    }
    Err(failure.into())
}

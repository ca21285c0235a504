//! A liveness test with at most one request at a time, so that no other request helps it along.

use super::liveness_test::{End, LivenessTest, Played};
use crate::claims::stress::Workload;
use crate::progress::clients::{Client, kinds};
use crate::progress::driver::{RequestKind, Sent};
use crate::progress::judge::Failure;
use std::mem::discriminant;

pub(super) fn play(test: &mut LivenessTest<'_, '_>, workload: Workload) -> Played {
    await_calm(test)?;
    check_exemption(test)?;
    test.await_earlier_requests()?;
    if test.is_settled() {
        return ask_when_settled(test, workload);
    }
    let fork = test.fork();
    let early = match ask(test, workload) {
        Err(End::Failed(failure)) => failure,
        ended => return ended,
    };
    // It may have come too early. A second try could profit from the first, so a copy of the cluster decides.
    match fork.play(|copy| Ok(ask_when_settled(copy, workload))) {
        Some(Err(End::Failed(late))) if discriminant(&late) == discriminant(&early) => {
            Err(early.into())
        }
        _ => ask_when_settled(test, workload),
    }
}

/// Returns the reason why clients need not succeed, if there is one. Ends the test if they need not even get answers.
fn check_exemption(test: &mut LivenessTest<'_, '_>) -> Played {
    match test.find_exemption() {
        Some(reason) if !test.driver.spec().answers_below_minimum() => Err(End::Unjudged(reason)),
        exemption => Ok(exemption),
    }
}

/// Waits until the roles have stayed for two timeouts, so that the nodes seem to have settled.
fn await_calm(test: &mut LivenessTest<'_, '_>) -> Result<(), End> {
    let last_step = test.driver.busy_steps() + test.effort().watched_steps / 4;
    while !test.is_settled()
        && test.healthy.now < test.history.changed_at + 2 * test.healthy.bounds.timeout
    {
        if test.has_long_timers() && test.driver.busy_steps() > last_step {
            break;
        }
        test.tick()?;
    }
    Ok(())
}

fn ask_when_settled(test: &mut LivenessTest<'_, '_>, workload: Workload) -> Played {
    test.await_settling()?;
    let exemption = ask(test, workload)?;
    if let Some(reason) = check_exemption(test)? {
        return Ok(Some(reason));
    }
    // A cluster that never gets calm may drop its replicas again and again.
    let end = test.healthy.now + test.healthy.bounds.window;
    while test.healthy.now < end {
        test.tick()?;
        if let Some(node) = test.healthy.outsider() {
            return Err(Failure::LeavesIsr(node).into());
        }
    }
    Ok(exemption)
}

fn ask(test: &mut LivenessTest<'_, '_>, workload: Workload) -> Played {
    let exemption = check_exemption(test)?;
    let must_serve = exemption.is_none();
    test.driver.requests_mut().abandon();
    if workload == Workload::Idle {
        if must_serve {
            await_replicas(test)?;
        }
        return Ok(exemption);
    }
    for kind in kinds(&test.driver.simulator, workload) {
        ask_each_node(test, kind, must_serve)?;
        if must_serve && kind.level.is_none() {
            await_replicas(test)?;
        }
    }
    Ok(exemption)
}

fn await_replicas(test: &mut LivenessTest<'_, '_>) -> Result<(), End> {
    let committed = test.healthy.replicas.committed_values();
    test.await_that(
        |it| it.healthy.require_replicas(committed, false),
        |it| it.healthy.replicas.missing(committed),
    )
}

/// Asks the nodes in turn, until each has answered and one has served.
pub(super) fn ask_each_node(
    test: &mut LivenessTest<'_, '_>,
    kind: RequestKind,
    mut must_serve: bool,
) -> Result<(), End> {
    let mut unasked = test.healthy.serving;
    let mut client = Client::new(kind, test.driver.leader(), test.healthy.now);
    while must_serve || !(unasked & test.healthy.serving).is_empty() {
        unasked.remove(&client.node);
        if test.healthy.serving.contains(&client.node) {
            test.driver.send(kind, client.node, Some(0))?;
        }
        while test.driver.requests().awaited().next().is_some() {
            test.healthy.require_answers(test.driver.requests(), test.healthy.bounds.answer)?;
            test.tick()?;
        }
        if test.driver.requests_mut().take_answers().iter().any(Sent::is_served) {
            must_serve = false;
        }
        let interval = if must_serve { test.interval() } else { 1 };
        client.back_off(&test.healthy, interval, test.driver.dice());
        if must_serve {
            test.healthy.require_success(client.attempts)?;
        }
        while test.healthy.now < client.resumes_at {
            test.advance(interval.min(client.resumes_at - test.healthy.now))?;
        }
    }
    Ok(())
}

//! A trial with at most one request at a time, so that no other request helps it along.

use super::trial::{End, Played, Trial};
use crate::progress::clients::{Client, kinds};
use crate::progress::driver::RequestKind;
use crate::progress::judge::Failure;
use crate::progress::plan::Workload;
use std::mem::discriminant;

pub(super) fn play(trial: &mut Trial<'_, '_>, workload: Workload) -> Played {
    await_calm(trial)?;
    check_excuse(trial)?;
    trial.await_earlier_requests()?;
    if trial.is_settled() {
        return ask_when_settled(trial, workload);
    }
    let fork = trial.fork();
    let early = match ask(trial, workload) {
        Err(End::Failed(failure)) => failure,
        ended => return ended,
    };
    // It may have come too early. A second try could profit from the first, so a copy of the cluster decides.
    match fork.play(|copy| Ok(ask_when_settled(copy, workload))) {
        Some(Err(End::Failed(late))) if discriminant(&late) == discriminant(&early) => {
            Err(early.into())
        }
        _ => ask_when_settled(trial, workload),
    }
}

/// Returns the reason why clients need not succeed, if there is one. Ends the trial if they need not even get answers.
fn check_excuse(trial: &mut Trial<'_, '_>) -> Played {
    match trial.find_excuse() {
        Some(reason) if !trial.driver.simulator.answers_below_minimum() => {
            Err(End::Unjudged(reason))
        }
        excuse => Ok(excuse),
    }
}

/// Waits until the roles have stayed for two timeouts, so that the core seems to have settled.
fn await_calm(trial: &mut Trial<'_, '_>) -> Result<(), End> {
    let last_step = trial.driver.state.busy_steps + trial.effort().watched_steps / 4;
    while !trial.is_settled()
        && trial.core.now < trial.history.changed_at + 2 * trial.core.bounds.timeout
    {
        if trial.has_long_timers() && trial.driver.state.busy_steps > last_step {
            break;
        }
        trial.tick()?;
    }
    Ok(())
}

fn ask_when_settled(trial: &mut Trial<'_, '_>, workload: Workload) -> Played {
    while !trial.is_settled() {
        trial.tick()?;
    }
    let excuse = ask(trial, workload)?;
    if let Some(reason) = check_excuse(trial)? {
        return Ok(Some(reason));
    }
    // A core that never gets calm may drop its replicas again and again.
    let end = trial.core.now + trial.core.bounds.window;
    while trial.core.now < end {
        trial.tick()?;
        if let Some(node) = trial.core.outsider() {
            return Err(Failure::LeavesIsr(node).into());
        }
    }
    Ok(excuse)
}

fn ask(trial: &mut Trial<'_, '_>, workload: Workload) -> Played {
    let excuse = check_excuse(trial)?;
    let must_serve = excuse.is_none();
    trial.driver.state.requests.abandon();
    if workload == Workload::Idle {
        if must_serve {
            await_replicas(trial)?;
        }
        return Ok(excuse);
    }
    for kind in kinds(&trial.driver.simulator, workload) {
        ask_each_node(trial, kind, must_serve)?;
        if must_serve && kind.level.is_none() {
            await_replicas(trial)?;
        }
    }
    Ok(excuse)
}

fn await_replicas(trial: &mut Trial<'_, '_>) -> Result<(), End> {
    let committed = trial.core.replicas.committed_values();
    trial.await_that(
        |it| it.core.require_replicas(committed, false),
        |it| it.core.replicas.missing(committed),
    )
}

/// Asks the nodes in turn, until each has answered and one has served.
pub(super) fn ask_each_node(
    trial: &mut Trial<'_, '_>,
    kind: RequestKind,
    mut must_serve: bool,
) -> Result<(), End> {
    let mut unasked = trial.core.serving;
    let mut client = Client::new(kind, trial.driver.leader(), trial.core.now);
    while must_serve || !(unasked & trial.core.serving).is_empty() {
        unasked.remove(&client.node);
        if trial.core.serving.contains(&client.node) {
            trial.driver.send(kind, client.node, Some(0))?;
        }
        while trial.driver.state.requests.awaited().next().is_some() {
            trial.core.require_answers(&trial.driver.state.requests, trial.core.bounds.answer)?;
            trial.tick()?;
        }
        if let Some((_, true)) = trial.driver.state.requests.answered.pop() {
            must_serve = false;
        }
        let pace = if must_serve { trial.pace() } else { 1 };
        client.back_off(&trial.core, pace, &mut trial.driver.state.dice);
        if must_serve {
            trial.core.require_success(client.attempts)?;
        }
        while trial.core.now < client.resumes_at {
            trial.advance(pace.min(client.resumes_at - trial.core.now))?;
        }
    }
    Ok(())
}

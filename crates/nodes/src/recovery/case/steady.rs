//! A trial under load, from the last fault on. The load goes on while the faulty nodes return.

use super::load::{Load, Plan};
use super::trial::{End, Played, Trial};
use super::{lone, rehearsal};
use crate::recovery::Reason;
use crate::recovery::clients::Streams;
use crate::recovery::judge::Window;
use crate::stress::Workload;

/// Without a plan, the load is dense until a long timer appears.
pub(super) fn play(
    trial: &mut Trial<'_, '_>,
    workload: Workload,
    mut plan: Option<Plan>,
) -> Played {
    let mut load = Load::default();
    let mut gap = None;
    loop {
        match serve(trial, workload, plan, &mut load)? {
            Ending::NeedsPlan => plan = Some(rehearsal::plan(trial, workload)),
            Ending::Served(further_gap) => {
                gap = gap.max(further_gap);
                if trial.driver.state.outage.is_none() {
                    return Ok(gap);
                }
                trial.heal()?;
            }
            // A thin load may still show a stall that needs no dense one.
            Ending::GivenUp(Reason::SuspectedStall)
                if matches!(plan, Some(Plan::Suspect { .. })) =>
            {
                gap = Some(Reason::SuspectedStall);
                plan = Some(Plan::Thin { is_rehearsed: false });
            }
            Ending::GivenUp(reason) => {
                // A lone client costs little, and may still show a violation.
                lone::play(trial, workload)?;
                return Ok(gap.max(Some(reason)));
            }
        }
    }
}

enum Ending {
    NeedsPlan,
    /// With what that leaves open.
    Served(Option<Reason>),
    GivenUp(Reason),
}

/// Keeps up the load until a window of service has been good.
fn serve(
    trial: &mut Trial<'_, '_>,
    workload: Workload,
    plan: Option<Plan>,
    load: &mut Load,
) -> Result<Ending, End> {
    load.begin(trial, plan.unwrap_or_default());
    if load.plan == (Plan::Suspect { settles_first: true }) {
        while !trial.is_settled() && load.limit(trial).is_none() {
            trial.tick()?;
        }
    }
    let mut attempt = Attempt::start(trial, workload);
    loop {
        if plan.is_none() && trial.has_long_timers() {
            return Ok(Ending::NeedsPlan);
        }
        if let Some(reason) = load.limit(trial) {
            return Ok(Ending::GivenUp(reason));
        }
        let Attempt { streams, window, last_step } = &mut attempt;
        load.tick(trial, streams, window)?;
        if matches!(load.plan, Plan::Thin { .. }) && trial.driver.state.busy_steps > *last_step {
            window.cut_short(trial.core.now);
        }
        match window.judge(&trial.core, &trial.driver.state.requests, streams.attempts()) {
            Ok(true) if window.cut_at.is_some() => {
                return Ok(Ending::Served(Some(Reason::LongWindow)));
            }
            Ok(true) => return Ok(Ending::Served(load.gap(trial))),
            Ok(false) => {
                let has_changed = trial.history.changed_at == trial.core.now;
                if !window.is_final && (trial.is_settled() || has_changed) {
                    attempt = Attempt::start(trial, workload);
                }
            }
            Err(failure) if window.is_final => return Err(failure.into()),
            Err(_) => match trial.find_excuse() {
                Some(reason) => return Ok(Ending::GivenUp(reason)),
                None => attempt = Attempt::start(trial, workload),
            },
        }
    }
}

/// New clients, and the window in which they are judged.
struct Attempt {
    streams: Streams,
    window: Window,
    /// A thin load is followed up to this step.
    last_step: u32,
}

impl Attempt {
    fn start(trial: &mut Trial<'_, '_>, workload: Workload) -> Self {
        Self {
            streams: Streams::start(trial.driver, workload),
            window: Window::new(trial.core.now, trial.is_settled()),
            last_step: trial.driver.state.busy_steps + trial.effort().watched_steps,
        }
    }
}

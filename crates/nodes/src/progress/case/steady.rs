//! A trial under load, from the last fault on. The load goes on while the faulty nodes return.

use super::load::{Load, Plan};
use super::trial::{End, Played, Trial};
use super::{lone, rehearsal, twin};
use crate::progress::Reason;
use crate::progress::clients::Streams;
use crate::progress::judge::Window;
use crate::progress::plan::Workload;

/// Only a rehearsal gives a plan. Otherwise the load is dense until a long timer appears.
pub(super) fn play(trial: &mut Trial<'_, '_>, workload: Workload, plan: Option<Plan>) -> Played {
    let is_rehearsal = plan.is_some();
    let mut load = Load::new(plan.unwrap_or_default());
    loop {
        match serve(trial, workload, &mut load)? {
            Ending::NeedsPlan => load.plan = rehearsal::plan(trial, workload),
            Ending::Served { is_cut_short } => {
                let gap = if is_cut_short { Some(Reason::LongWindow) } else { load.gap(trial) };
                trial.leave_open(gap);
                if trial.driver.state.outage.is_none() {
                    return Ok(None);
                }
                // The comparison takes longer than a window.
                if trial.driver.state.outage.has_slow_node() && !is_rehearsal && !is_cut_short {
                    twin::compare(trial, workload)?;
                    load.resume();
                }
                trial.heal()?;
            }
            Ending::Overloaded => {
                trial.settle_anew();
                if load.is_gentle {
                    return give_up(trial, workload, Reason::Saturated);
                }
                load.is_gentle = true;
            }
            // A thin load may still show a stall that needs no dense one.
            Ending::GivenUp(Reason::SuspectedStall)
                if matches!(load.plan, Plan::Suspect { .. }) =>
            {
                trial.leave_open(Some(Reason::SuspectedStall));
                load.plan = Plan::Thin { is_rehearsed: false };
            }
            Ending::GivenUp(reason) => return give_up(trial, workload, reason),
        }
    }
}

/// A lone client costs little, and may still show a violation.
fn give_up(trial: &mut Trial<'_, '_>, workload: Workload, reason: Reason) -> Played {
    trial.leave_open(Some(reason));
    lone::play(trial, workload)
}

enum Ending {
    NeedsPlan,
    Served {
        is_cut_short: bool,
    },
    /// Service has failed, but the clients may be to blame.
    Overloaded,
    GivenUp(Reason),
}

/// Keeps up the load until a window of service has been good.
fn serve(trial: &mut Trial<'_, '_>, workload: Workload, load: &mut Load) -> Result<Ending, End> {
    load.begin(trial);
    if load.plan == (Plan::Suspect { settles_first: true }) {
        while !trial.is_settled() && load.limit(trial).is_none() {
            trial.tick()?;
        }
    }
    let mut attempt = Attempt::start(trial, workload);
    loop {
        if load.plan == Plan::Unchosen && trial.has_long_timers() {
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
            Ok(true) => return Ok(Ending::Served { is_cut_short: window.cut_at.is_some() }),
            Ok(false) => {
                let has_changed = trial.history.changed_at == trial.core.now;
                if !window.is_final && (trial.is_settled() || has_changed) {
                    attempt = Attempt::start(trial, workload);
                }
            }
            Err(_) if window.is_final && load.may_have_overloaded(trial) => {
                return Ok(Ending::Overloaded);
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

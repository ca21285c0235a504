//! A liveness test under load, from the last fault on. The load goes on while the faulty nodes return.

use super::liveness_test::{End, LivenessTest, Played};
use super::load::{Load, Plan};
use super::{baseline, rehearsal, sequential};
use crate::progress::Reason;
use crate::progress::clients::Streams;
use crate::progress::judge::Window;
use crate::progress::plan::Workload;

/// Only a rehearsal gives a plan. Otherwise the load is dense until a long timer appears.
pub(super) fn play(
    test: &mut LivenessTest<'_, '_>,
    workload: Workload,
    plan: Option<Plan>,
) -> Played {
    let is_rehearsal = plan.is_some();
    let mut load = Load::new(plan.unwrap_or_default());
    loop {
        match serve(test, workload, &mut load)? {
            Ending::NeedsPlan => load.plan = rehearsal::plan(test, workload),
            Ending::Served { is_cut_short } => {
                let inconclusive =
                    if is_cut_short { Some(Reason::LongWindow) } else { load.inconclusive(test) };
                test.note_inconclusive(inconclusive);
                if test.driver.state.outage.is_none() {
                    return Ok(None);
                }
                // The comparison takes longer than a window.
                if test.driver.state.outage.has_slow_node() && !is_rehearsal && !is_cut_short {
                    baseline::compare(test, workload)?;
                    load.resume();
                }
                test.heal()?;
            }
            Ending::Overloaded => {
                test.settle_anew();
                if load.is_gentle {
                    return give_up(test, workload, Reason::Saturated);
                }
                load.is_gentle = true;
            }
            // A thin load may still show a stall that needs no dense one.
            Ending::GivenUp(Reason::SuspectedStall)
                if matches!(load.plan, Plan::Suspect { .. }) =>
            {
                test.note_inconclusive(Some(Reason::SuspectedStall));
                load.plan = Plan::Thin { is_rehearsed: false };
            }
            Ending::GivenUp(reason) => return give_up(test, workload, reason),
        }
    }
}

/// A sequential client costs little, and may still show a violation.
fn give_up(test: &mut LivenessTest<'_, '_>, workload: Workload, reason: Reason) -> Played {
    test.note_inconclusive(Some(reason));
    sequential::play(test, workload)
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
fn serve(
    test: &mut LivenessTest<'_, '_>,
    workload: Workload,
    load: &mut Load,
) -> Result<Ending, End> {
    load.begin(test);
    if load.plan == (Plan::Suspect { settles_first: true }) {
        while !test.is_settled() && load.limit(test).is_none() {
            test.tick()?;
        }
    }
    let mut attempt = Attempt::start(test, workload);
    loop {
        if load.plan == Plan::Unchosen && test.has_long_timers() {
            return Ok(Ending::NeedsPlan);
        }
        if let Some(reason) = load.limit(test) {
            return Ok(Ending::GivenUp(reason));
        }
        let Attempt { streams, window, last_step } = &mut attempt;
        load.tick(test, streams, window)?;
        if matches!(load.plan, Plan::Thin { .. }) && test.driver.state.busy_steps > *last_step {
            window.cut_short(test.healthy.now);
        }
        match window.judge(&test.healthy, &test.driver.state.requests, streams.attempts()) {
            Ok(true) => return Ok(Ending::Served { is_cut_short: window.cut_at.is_some() }),
            Ok(false) => {
                let has_changed = test.history.changed_at == test.healthy.now;
                if !window.is_final && (test.is_settled() || has_changed) {
                    attempt = Attempt::start(test, workload);
                }
            }
            Err(_) if window.is_final && load.may_have_overloaded(test) => {
                return Ok(Ending::Overloaded);
            }
            Err(failure) if window.is_final => return Err(failure.into()),
            Err(_) => match test.find_exemption() {
                Some(reason) => return Ok(Ending::GivenUp(reason)),
                None => attempt = Attempt::start(test, workload),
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
    fn start(test: &mut LivenessTest<'_, '_>, workload: Workload) -> Self {
        Self {
            streams: Streams::start(test.driver, workload),
            window: Window::new(test.healthy.now, test.is_settled()),
            last_step: test.driver.state.busy_steps + test.effort().watched_steps,
        }
    }
}

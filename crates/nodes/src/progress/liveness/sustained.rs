//! A liveness test under load, from the last fault on. The load goes on while the faulty nodes return.
//!
//! Only a dense load can hold. Beside longer timers, a load ends as soon as it is served, and counts as not tested.
//! Until then it goes on with fewer requests, because a stall that outlasts the bounds is a violation at any rate.

use super::liveness_test::{End, LivenessTest, Played};
use super::load::{Attempt, Load, can_be_dense};
use super::{baseline, sequential};
use crate::claims::stress::Workload;
use crate::claims::{Reason, Revision};
use crate::progress::Bounds;

pub(super) fn play(test: &mut LivenessTest<'_, '_>, workload: Workload) -> Played {
    let load = &mut Load::new(workload);
    loop {
        match serve(test, load)? {
            Ending::Served => {
                if !can_be_dense(test) {
                    test.note_inconclusive(Reason::LongWindow);
                }
                if test.driver.outage().is_none() {
                    return Ok(None);
                }
                if test.driver.outage().has_slow_node() {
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
            Ending::GivenUp(reason) => return give_up(test, workload, reason),
        }
    }
}

/// A sequential client costs little, and may still show a violation.
fn give_up(test: &mut LivenessTest<'_, '_>, workload: Workload, reason: Reason) -> Played {
    test.note_inconclusive(reason);
    sequential::play(test, workload)
}

enum Ending {
    Served,
    /// Service has failed, but the clients may be to blame.
    Overloaded,
    GivenUp(Reason),
}

/// Keeps up the load until a window of service has been good.
fn serve(test: &mut LivenessTest<'_, '_>, load: &mut Load) -> Result<Ending, End> {
    // A stall may come only when a long timer fires, so this revision gives the load more time.
    let awaits_long_timers = test.driver.claims.recovery_revision == Revision::First;
    let watched_steps = test.effort().watched_steps;
    let first_step = test.driver.busy_steps();
    let mut has_looked_ahead = false;
    load.begin();
    let mut attempt = Attempt::start(test, load.workload);
    loop {
        if let Some(reason) = load.limit() {
            return Ok(Ending::GivenUp(reason));
        }
        if awaits_long_timers && !attempt.window.is_final && was_too_long_to_be_dense(test) {
            return serve_when_settled(test, load);
        }
        load.tick(test, &mut attempt)?;
        let is_watched =
            awaits_long_timers && test.driver.busy_steps() < attempt.first_step + watched_steps;
        if attempt.is_thin(test) && !is_watched {
            attempt.window.cut_short(test.healthy.now);
        }
        let is_final = attempt.window.is_final;
        match attempt.judge(test) {
            Ok(true) if attempt.thinning.has_relieved() && !awaits_long_timers => {
                return Ok(Ending::GivenUp(Reason::SuspectedStall));
            }
            Ok(true) => return Ok(Ending::Served),
            Ok(false) => {
                let has_changed = test.history.changed_at == test.healthy.now;
                if !is_final && (test.is_settled() || has_changed) {
                    // Roles that keep changing end each window before it can fail and be exempted.
                    if load.is_futile()
                        && let Some(reason) = test.find_exemption()
                    {
                        return Ok(Ending::GivenUp(reason));
                    }
                    attempt = Attempt::start(test, load.workload);
                }
            }
            Err(_) if is_final && load.may_have_overloaded(test) => return Ok(Ending::Overloaded),
            Err(failure) if is_final => return Err(failure.into()),
            Err(_) => {
                if let Some(reason) = test.find_exemption() {
                    return Ok(Ending::GivenUp(reason));
                }
                if !can_be_dense(test) && load.is_costly() {
                    // The rest takes about three times as many steps as the load so far.
                    if test.driver.busy_steps() - first_step > watched_steps / 2 {
                        return Ok(Ending::GivenUp(Reason::SuspectedStall));
                    }
                    return serve_when_settled(test, load);
                }
                // A pause can cure a stall, so a load that can hold pauses only if it fails all the same.
                if can_be_dense(test) && test.has_long_timers() && !has_looked_ahead {
                    has_looked_ahead = true;
                    let ending =
                        test.fork().play(|copy| Ok(serve_when_settled(copy, &mut load.anew())));
                    if let Some(Err(End::Failed(_))) = ending {
                        return serve_when_settled(test, load);
                    }
                }
                attempt = Attempt::start(test, load.workload);
            }
        }
    }
}

/// Whether [`Revision::First`] lets the nodes settle without a load.
fn was_too_long_to_be_dense(test: &LivenessTest<'_, '_>) -> bool {
    let Bounds { settle, answer, .. } = Bounds::new(None, test.healthy.bounds.timeout, 0);
    !can_be_dense(test) || settle + answer > test.effort().postponing_rounds
}

/// No failure counts before the nodes have settled, so the clients can save their effort until then.
fn serve_when_settled(test: &mut LivenessTest<'_, '_>, load: &mut Load) -> Result<Ending, End> {
    test.await_settling()?;
    *load = load.anew();
    serve(test, load)
}

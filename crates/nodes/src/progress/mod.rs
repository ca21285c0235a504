//! The end of a run: faults stop, clocks are true, and clients try until they are served. Some runs also have a
//! *stress*, which tests a claim of progress.
//!
//! | module | its job |
//! |-|-|
//! | [`driver`] | takes all steps, and keeps the clock, the lasting faults and the log of requests |
//! | [`scripts`] | play the usual recovery, load and failover, and the warm start of a run |
//! | [`liveness`] | plays a test of `responsive`, and observes the cluster |
//! | [`clients`] | send the requests of a liveness test, retry and back off |
//! | [`judge`] | turns observations into a verdict |
//! | [`report`] | explains a stall |
//!
//! It all consists of ordinary steps, so a violation in it can be written out and shrunk.

mod clients;
mod conclusion;
mod driver;
mod judge;
mod liveness;
pub(crate) mod report;
mod scripts;
mod unjudged;
mod victims;

pub(crate) use conclusion::conclude;
pub(crate) use driver::{Executor, Halt, Timeout, stop_faults};
pub(crate) use judge::{Bounds, Recovered, Stall, Verdict};
pub(crate) use unjudged::Unjudged;

use crate::checks::RecoveryEnd;
use crate::claims::Spec;
use driver::{Driver, Outage};
use judge::{changes_voters, given_up, stuck};
use scripts::Recovery;

/// Plays the recovery of a run, with its stress.
pub(crate) fn recover(spec: Spec<'_>, executor: &mut dyn Executor) -> Result<Recovered, Halt> {
    play(&mut Driver::new(spec, executor))
}

/// Plays a warm start.
pub(crate) fn warm_start(spec: Spec<'_>, executor: &mut dyn Executor) -> Result<(), Halt> {
    scripts::warm_start::play(&mut Driver::new(spec, executor))
}

fn play(driver: &mut Driver<'_>) -> Result<Recovered, Halt> {
    let simulator = driver.simulator;
    if !simulator.has_writes {
        return Ok(Recovered::default());
    }
    let mut recovery = Recovery::default();
    let (verdict, outage) = match driver.claims.stress().plan() {
        Some(plan) => liveness::play(driver, &mut recovery, plan)?,
        None => (scripts::play(driver, &mut recovery)?, Outage::default()),
    };
    let service = driver.requests().service();
    let world = driver.world();
    let end = RecoveryEnd {
        is_read: service.is_read,
        is_written: service.is_written,
        ticks: recovery.ticks,
        given_up: given_up(world),
        stuck: stuck(simulator, world),
        target: recovery.target,
        is_beyond_limits: !service.is_complete() && world.exceeds_limits(simulator),
        had_too_few_fit: recovery.had_too_few_fit,
        has_open_change: !matches!(verdict, Verdict::Violated(_)) && has_open_change(driver),
    };
    Ok(Recovered {
        end,
        stress: driver.claims.stress(),
        timeout: recovery.timeout,
        outage,
        verdict: Some(verdict),
    })
}

/// Whether a change of the voters is under way, and outlasts some timeouts. Recovery itself does not wait for it.
fn has_open_change(driver: &Driver<'_>) -> bool {
    let ends = |copy: &mut Driver<'_>| {
        liveness::await_change(copy, true, |simulator, world| {
            Some(changes_voters(simulator, world))
        })
    };
    changes_voters(driver.simulator, driver.world()) && driver.dry_run(ends) != Some(true)
}

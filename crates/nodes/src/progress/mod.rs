//! The end of a run: faults stop, clocks are true, and clients try until they are served. Some runs also have a
//! stress, which tests a claim of progress.
//!
//! | module | its job |
//! |-|-|
//! | [`driver`] | passes time, delivers messages, and keeps the lasting faults |
//! | [`scripts`] | the usual recovery, load and failover |
//! | [`case`] | plays a case of `responsive`, and observes the cluster |
//! | [`clients`] | send the requests of a case, retry and back off |
//! | [`judge`] | turns observations into a verdict |
//!
//! It all consists of ordinary steps, so a violation in it can be written out and shrunk.

mod case;
mod clients;
mod driver;
pub(crate) mod effort;
mod judge;
pub(crate) mod plan;
pub(crate) mod report;
mod scripts;

pub(crate) use case::ticks_until_wait_ends;
pub(crate) use driver::{Executor, Halt, stop_faults};
pub(crate) use driver::{Outage, RequestKind, longest_timeout};
pub(crate) use judge::{Bounds, Reason, Verdict};
pub(crate) use judge::{Recovered, Stall};
pub(crate) use scripts::LOAD_TICKS_MAX;

use crate::progress::judge::convergence::{given_up, stuck};
use crate::world::Simulator;
use driver::Driver;
use scripts::Recovery;

/// Plays the recovery of a run, with its stress.
pub(crate) fn recover(
    simulator: Simulator<'_>,
    executor: &mut dyn Executor,
) -> Result<Recovered, Halt> {
    if !simulator.has_writes {
        return Ok(Recovered::default());
    }
    let mut driver = Driver::new(simulator, executor);
    let mut recovery = Recovery::default();
    let (verdict, outage) = match simulator.stress.case() {
        Some(case) => case::play(&mut driver, &mut recovery, case)?,
        None => (scripts::play(&mut driver, &mut recovery)?, Outage::default()),
    };
    let service = driver.state.service;
    let world = &*driver.world();
    Ok(Recovered {
        is_read: service.is_read,
        is_written: service.is_written,
        ticks: recovery.ticks,
        given_up: given_up(world),
        stuck: stuck(simulator, world),
        target: recovery.target,
        is_beyond_limits: !service.is_complete() && world.exceeds_limits(simulator),
        had_too_few_fit: recovery.had_too_few_fit,
        stress: simulator.stress,
        outage,
        verdict: Some(verdict),
    })
}

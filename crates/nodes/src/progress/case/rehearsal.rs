//! Plans the load for a core with long timers.
//!
//! Some stalls need a request in every tick, for several timeouts, and long timers make that too costly for each case.
//! So the load is first tried on a copy of the cluster with [short timers](super::short_timers). That copy accuses
//! nobody: it only shows whether the real load must be dense.

use super::liveness_test::{LivenessTest, Played};
use super::load::Plan;
use super::short_timers::{ClockRate, ShortTimers};
use super::{sequential, sustained};
use crate::progress::judge::Bounds;
use crate::progress::plan::Workload;
use crate::progress::{Reason, Verdict};
use crate::world::Simulator;
use crate::world::setup::{RECOVERY_TICKS, Setup};
use std::collections::BTreeSet;

#[derive(PartialEq, Eq)]
enum Outcome {
    Good,
    Bad,
    Unknown,
}

pub(super) fn plan(test: &mut LivenessTest<'_, '_>, workload: Workload) -> Plan {
    let mut lengths = BTreeSet::new();
    let rehearsed = [ClockRate::OfLongest, ClockRate::OfShortest]
        .into_iter()
        .find_map(|rate| plan_at(test, workload, rate, &mut lengths));
    match rehearsed {
        Some(plan @ Plan::Suspect { .. }) => plan,
        _ if can_afford_dense_load(test, &lengths) => Plan::Dense,
        Some(plan) if !states_long_timeout(test) => plan,
        _ => Plan::Thin { is_rehearsed: false },
    }
}

/// The code may count such a timeout in short timers, even beside a timer of that length. The copy cannot shorten it.
fn states_long_timeout(test: &LivenessTest<'_, '_>) -> bool {
    let stated = test.driver.simulator.stated_timeout();
    Bounds::new(None, stated, 0).window > test.effort().dense_window
}

fn can_afford_dense_load(test: &LivenessTest<'_, '_>, lengths: &BTreeSet<u16>) -> bool {
    // The copy may have seen a timer that the cluster has yet to set.
    let coming = lengths.last().filter(|_| test.driver.simulator.longest_timeout.is_none());
    let timeout = test.healthy.bounds.timeout.max(coming.map_or(0, |&it| it.into()));
    let bounds = Bounds::new(None, timeout, 0);
    bounds.settle + bounds.answer <= test.effort().suspect_rounds
}

/// `None` if the copy shows nothing. `lengths` collects those of all timers.
fn plan_at(
    test: &mut LivenessTest<'_, '_>,
    workload: Workload,
    rate: ClockRate,
    lengths: &mut BTreeSet<u16>,
) -> Option<Plan> {
    let mut rehearse = |clients: Clients<'_>| rehearse(test, rate, lengths, clients);
    // If the copy fails even without load, the short timers may be the cause.
    if rehearse(&|copy| sequential::play(copy, workload)) != Outcome::Good {
        return None;
    }
    match rehearse(&|copy| sustained::play(copy, workload, Some(Plan::Dense))) {
        Outcome::Good => Some(Plan::Thin { is_rehearsed: true }),
        Outcome::Unknown => None,
        Outcome::Bad => {
            let cheaper = Plan::Suspect { settles_first: true };
            let outcome = rehearse(&|copy| sustained::play(copy, workload, Some(cheaper)));
            Some(Plan::Suspect { settles_first: outcome == Outcome::Bad })
        }
    }
}

type Clients<'c> = &'c dyn Fn(&mut LivenessTest<'_, '_>) -> Played;

fn rehearse(
    test: &mut LivenessTest<'_, '_>,
    rate: ClockRate,
    lengths: &mut BTreeSet<u16>,
    clients: Clients<'_>,
) -> Outcome {
    let real = test.driver.simulator;
    let are_short = |&[settle, answer]: &[u32; 2]| {
        u64::from(settle) + u64::from(answer) <= test.effort().suspect_rounds
    };
    let setup = &Setup {
        recovery_ticks: RECOVERY_TICKS,
        longest_timeout: None,
        response_bounds: real.response_bounds.filter(are_short),
        ..real.setup.clone()
    };
    let simulator = Simulator { setup, ..real };
    let mut snapshot = test.driver.snapshot();
    let mut timers = ShortTimers::install(&mut snapshot, rate, lengths);
    let verdict = snapshot.play_by(
        simulator,
        &mut |world, step, effects| timers.apply(simulator, world, step, effects),
        |driver| LivenessTest::new(driver, test.history.whole).judge(clients),
    );
    match verdict {
        Some(Verdict::Held) => Outcome::Good,
        Some(Verdict::NotJudged(reason)) if reason != Reason::SuspectedStall => Outcome::Unknown,
        _ => Outcome::Bad,
    }
}

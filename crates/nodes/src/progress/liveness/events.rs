//! The events of a liveness test, before its clients come.

use super::changes::await_change;
use crate::Id;
use crate::claims::Reason;
use crate::claims::stress::{Event, NodeFault, TestPlan};
use crate::progress::driver::{Driver, RequestKind, Snapshot, impaired};
use crate::progress::judge::{Replicas, roles};
use crate::progress::scripts::Recovery;
use crate::progress::victims::{can_spare, draw_link, draw_victim};
use crate::progress::{Halt, Verdict};
use crate::world::{Simulator, World};
use std::cmp::Reverse;

pub(super) enum Prelude {
    Ready {
        /// If the only fault has hit a whole cluster, the moment before it.
        whole: Option<Box<Snapshot>>,
        /// Whether a gray failure has found no node to hit.
        lacks_victim: bool,
    },
    Ended(Verdict),
}

pub(super) fn play(
    driver: &mut Driver<'_>,
    recovery: &mut Recovery,
    plan: TestPlan,
) -> Result<Prelude, Halt> {
    if driver.claims.stress().keeps_faults() {
        recovery.begin(driver);
        keep_faults(driver)?;
    }
    let mut whole = None;
    let mut lacks_victim = false;
    for event in plan.events() {
        match event {
            Event::BelowMinimum => {}
            Event::Latency(latency) => driver.set_latency(latency),
            Event::Heal => driver.heal()?,
            Event::Recover => {
                if !driver.outage().is_none() {
                    driver.heal()?;
                }
                if let Some(stall) = recovery.play(driver)? {
                    return Ok(Prelude::Ended(Verdict::Violated(stall)));
                }
                if !recovery.check_end(driver) {
                    return Ok(Prelude::Ended(Verdict::NotJudged(Reason::NotRecovered)));
                }
            }
            Event::Write => ask_leader(driver, RequestKind::WRITE)?,
            Event::Read => ask_leader(driver, RequestKind::READ)?,
            Event::Wait(ticks) => (0..ticks).try_for_each(|_| driver.tick(true))?,
            Event::Writes(ticks) => {
                for _ in 0..ticks {
                    ask_leader(driver, RequestKind::WRITE)?;
                    driver.tick(true)?;
                }
            }
            Event::Command(number) => driver.command(number)?,
            Event::Change => {
                await_change(driver, true, |simulator, world| Some(roles(simulator, world)))?;
            }
            Event::Election => _ = await_change(driver, true, leader_with_epoch)?,
            Event::Hit(target, fault) => match draw_victim(driver, target, fault) {
                Some(victim) => whole = hit(driver, victim, fault)?,
                None => lacks_victim |= fault.is_gray(),
            },
            Event::Cut(link) => match draw_link(driver, link) {
                Some((victim, fault)) => whole = hit(driver, victim, fault)?,
                None => lacks_victim = true,
            },
        }
    }
    Ok(Prelude::Ready { whole, lacks_victim })
}

/// Returns the moment before the fault, if a whole cluster loses a node by it.
fn hit(driver: &mut Driver<'_>, node: Id, fault: NodeFault) -> Result<Option<Box<Snapshot>>, Halt> {
    let is_loss =
        matches!(fault, NodeFault::Down | NodeFault::Paused | NodeFault::CutOff) || fault.is_gray();
    let whole = (is_loss && is_whole(driver)).then(|| Box::new(driver.snapshot()));
    driver.inject(node, fault)?;
    // Nobody notices an idle disk that hangs, so the time to settle would pass unused.
    if fault == NodeFault::HungDisk {
        ask_leader(driver, RequestKind::WRITE)?;
    }
    Ok(whole)
}

/// Whether all nodes are fit, one leads, and all replicas are in its ISR.
fn is_whole(driver: &Driver<'_>) -> bool {
    let simulator = driver.simulator;
    let world = driver.world();
    let unfit = driver.outage().nodes() | world.shared.down | impaired(simulator, world);
    let replicas = Replicas::of(simulator, world);
    unfit.is_empty() && replicas.leader().is_some() && replicas.outside_isr().is_empty()
}

/// Lets the faults of the run last, as far as enough nodes are left, and ends the others. A node at a cut link is cut
/// off, since only a model that survives gray failures must serve beside a broken link.
fn keep_faults(driver: &mut Driver<'_>) -> Result<(), Halt> {
    let simulator = driver.simulator;
    let shared = &driver.world().shared;
    let down = shared.down - shared.stopped();
    let paused = shared.paused;
    let cuts_from = |from| shared.wire.cut_from(from).map(move |to| [from, to]);
    let mut cuts: Vec<_> = simulator.ids().flat_map(cuts_from).collect();
    let count = |cuts: &[[Id; 2]], node| cuts.iter().filter(|it| it.contains(&node)).count();
    let mut nodes: Vec<_> = Id::all(simulator.nodes).collect();
    highwater_base::sort::by_key(&mut nodes, |&it| Reverse(count(&cuts, it)));
    for node in nodes {
        let fault = if down.contains(&node) {
            NodeFault::Down
        } else if paused.contains(&node) {
            NodeFault::Paused
        } else if count(&cuts, node) > 0 {
            NodeFault::CutOff
        } else {
            continue;
        };
        if can_spare(driver, node) {
            driver.keep_fault(node, fault);
            cuts.retain(|it| !it.contains(&node));
        }
    }
    driver.end_other_faults()?;
    let mut cut_off = driver.outage().each().filter(|&(_, fault)| fault == NodeFault::CutOff);
    cut_off.try_for_each(|(node, fault)| driver.inject(node, fault))
}

fn ask_leader(driver: &mut Driver<'_>, kind: RequestKind) -> Result<(), Halt> {
    let leader = driver.leader();
    if driver.world().runs(leader) {
        driver.send(kind, leader, None)?;
    }
    Ok(())
}

fn leader_with_epoch(simulator: Simulator<'_>, world: &World) -> Option<impl PartialEq + use<>> {
    match world.assignment(simulator) {
        Some(assignment) => Some((assignment.leader?, assignment.epoch)),
        None => world.leader(simulator).map(|(leader, log)| (leader.into(), log.epoch)),
    }
}

//! Finds the steps by which a controller elects a certain node. Only the protocol knows what its timers and commands
//! do, so they are tried on copies of the cluster.

use crate::world::{Effects, Simulator, World};
use crate::{Assignment, Id, Step, step};
use highwater_base::dice::Dice;
use highwater_base::panics::caught;

/// Up to two steps after which the controller has `to` as leader; `None` if there are none, or it does not show its
/// leader. It prefers steps that leave `from` in the ISR.
pub(super) fn steps(
    simulator: Simulator<'_>,
    world: &World,
    from: Id,
    to: Id,
    rng: &mut Dice,
) -> Option<Vec<Step>> {
    if assignment(simulator, world)?.leader == Some(to.into()) {
        return Some(Vec::new());
    }
    let mut plans = plans(simulator, world, to);
    let mut with_smaller_isr = None;
    while !plans.is_empty() {
        let plan = plans.swap_remove(rng.below(plans.len() as u32) as usize);
        match caught(|| assignment_after(simulator, world, &plan)) {
            // The search itself reports a panic.
            Err(_) => return Some(plan),
            Ok(Some(after)) if after.leader == Some(to.into()) => {
                if after.isr.contains(from.into()) {
                    return Some(plan);
                }
                with_smaller_isr = Some(plan);
            }
            Ok(_) => {}
        }
    }
    with_smaller_isr
}

/// Each timer and command alone, and each command that names `to` before one that names nobody.
fn plans(simulator: Simulator<'_>, world: &World, to: Id) -> Vec<Vec<Step>> {
    let mut offered = Vec::new();
    world.offer_kind(simulator, step::TIMEOUT, &mut offered);
    world.offer_kind(simulator, step::ACT, &mut offered);
    offered.retain(|it| it.node() == Some(Id::CONTROLLER));
    offered.retain(|it| !matches!(it, Step::Act { peer: Some(other), .. } if *other != to));
    let mut plans: Vec<_> = offered.iter().map(|it| vec![it.clone()]).collect();
    for first in offered.iter().filter(|it| matches!(it, Step::Act { peer: Some(_), .. })) {
        for second in offered.iter().filter(|it| matches!(it, Step::Act { peer: None, .. })) {
            plans.push(vec![first.clone(), second.clone()]);
        }
    }
    plans
}

fn assignment_after(simulator: Simulator<'_>, world: &World, plan: &[Step]) -> Option<Assignment> {
    let mut copy = world.clone();
    for step in plan {
        copy.apply(simulator, step, &mut Effects::default(), None);
    }
    assignment(simulator, &copy)
}

fn assignment(simulator: Simulator<'_>, world: &World) -> Option<Assignment> {
    let ask = simulator.assignment?;
    let mut shown = None;
    let controller = &world.hosts[simulator.host_index(Id::CONTROLLER)];
    controller.process.inspect(&mut |node| shown = ask(node));
    shown
}

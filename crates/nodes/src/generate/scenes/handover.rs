//! Finds the steps by which a controller elects a certain node. Only the protocol knows what its timers and commands
//! do, so they are tried on copies of the cluster.

use crate::interface::step;
use crate::world::{Effects, Simulator, World};
use crate::{Assignment, Id, Step};
use highwater_base::dice::Dice;
use highwater_base::panics::caught;
use std::borrow::Cow;

/// The commands that help to elect a chosen node.
///
/// Each trial makes a program repeat the steps that its controller has taken. A new controller has taken none, so all
/// commands are tried on it, and later only the useful ones.
#[derive(Default)]
pub(super) struct Handover {
    /// If it is empty, any command may be useful.
    commands: Vec<Cow<'static, str>>,
}

impl Handover {
    pub(crate) fn of_new_cluster(simulator: Simulator<'_>, world: &World) -> Self {
        let mut handover = Self::default();
        let Some(Assignment { leader: Some(leader), isr, .. }) = world.assignment(simulator) else {
            return handover;
        };
        let is_follower = |&node: &Id| leader != node.into() && isr.contains(node.into());
        let Some(to) = Id::all(simulator.nodes).find(is_follower) else { return handover };
        for plan in plans(simulator, world, to) {
            let is_useful = match caught(|| assignment_after(simulator, world, &plan)) {
                Ok(after) => after.is_some_and(|it| it.leader == Some(to.into())),
                // The search itself must come to a panic, and report it.
                Err(_) => true,
            };
            if is_useful {
                handover.commands.extend(plan.iter().filter_map(command).cloned());
            }
        }
        handover
    }

    /// Up to two steps after which the controller has `to` as leader; `None` if there are none, or it does not show its
    /// leader. It prefers steps that leave the present leader in the ISR.
    pub(super) fn steps(
        &self,
        simulator: Simulator<'_>,
        world: &World,
        to: Id,
        rng: &mut Dice,
    ) -> Option<Vec<Step>> {
        let leader = world.assignment(simulator)?.leader;
        if leader == Some(to.into()) {
            return Some(Vec::new());
        }
        let mut with_smaller_isr = None;
        for plan in drawn(plans(simulator, world, to), rng).filter(|it| self.is_useful(it)) {
            match caught(|| assignment_after(simulator, world, &plan)) {
                // The search itself reports a panic.
                Err(_) => return Some(plan),
                Ok(Some(after)) if after.leader == Some(to.into()) => {
                    if leader.is_none_or(|it| after.isr.contains(it)) {
                        return Some(plan);
                    }
                    with_smaller_isr = Some(plan);
                }
                Ok(_) => {}
            }
        }
        with_smaller_isr
    }

    fn is_useful(&self, plan: &[Step]) -> bool {
        let mut commands = plan.iter().filter_map(command);
        self.commands.is_empty() || commands.all(|it| self.commands.contains(it))
    }
}

/// The plans in a random order. Only those that are taken use a random number.
fn drawn(mut plans: Vec<Vec<Step>>, rng: &mut Dice) -> impl Iterator<Item = Vec<Step>> {
    (1..=plans.len() as u32).rev().map(move |left| plans.swap_remove(rng.below(left) as usize))
}

const fn command(step: &Step) -> Option<&Cow<'static, str>> {
    if let Step::Act { action, .. } = step { Some(action) } else { None }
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
    copy.assignment(simulator)
}

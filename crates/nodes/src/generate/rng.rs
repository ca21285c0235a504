//! Random decisions that the strategies share.

use crate::world::World;
use crate::world::setup::Setup;
use crate::{Id, Step};
use highwater_base::dice::Dice;
use highwater_engine::collections::Set;

/// The index of a weight, drawn in proportion to it; `None` if all are 0.
#[inline]
pub(super) fn weighted(rng: &mut Dice, weights: &[u32]) -> Option<usize> {
    let drawn = rng.below(weights.iter().sum());
    let mut sum = 0;
    for (index, &weight) in weights.iter().enumerate() {
        sum += weight;
        if drawn < sum {
            return Some(index);
        }
    }
    None
}

/// A random element; `None` if the slice is empty.
#[inline]
pub(super) fn pick<'a, T>(rng: &mut Dice, all: &'a [T]) -> Option<&'a T> {
    all.get(rng.below(all.len() as u32) as usize)
}

/// A random node; `None` if the set is empty.
#[inline]
pub(super) fn pick_node(rng: &mut Dice, nodes: Set<Id>) -> Option<Id> {
    nodes.iter().nth(rng.below(nodes.len() as u32) as usize)
}

/// Draws the choice of an offered step. Sometimes it also lengthens a wait or delays an I/O error beyond what is
/// offered: code may compare its clock with any duration, and a step may make any number of writes.
#[inline]
pub(super) fn vary(setup: &Setup, world: &World, mut step: Step, rng: &mut Dice) -> Step {
    match &mut step {
        Step::Wait { ticks } if rng.chance(1, 4) => {
            *ticks =
                (u16::MAX >> rng.pick(&[0, 0, 0, 1, 2, 3, 4, 6, 8])).min(world.slack_ticks(setup));
        }
        Step::IoError { after, .. } if rng.chance(1, 3) => {
            let end = rng.pick(&[8, 8, 16, 16, 64, 255]);
            *after = rng.below(end) as u8;
        }
        _ => {}
    }
    setup.draw_choice(&mut step, rng);
    step
}

/// The next timer of these nodes by a true clock. Each may be late by half its length, as timers of elections are.
/// The timers of 0 ticks of `slow` nodes do not fire.
pub(super) fn next_timer(
    setup: &Setup,
    world: &World,
    nodes: Set<Id>,
    slow: Set<Id>,
    rng: &mut Dice,
) -> Option<Step> {
    let mut next = None;
    for node in nodes.iter().filter(|&node| world.runs(node)) {
        for (index, timer) in world.hosts[setup.host_index(node)].timers.set.iter().enumerate() {
            if timer.ticks == 0 && slow.contains(&node) || !world.can_fire(setup, node, timer) {
                continue;
            }
            let due = timer.due + u64::from(rng.below(1 + u32::from(timer.ticks) / 2));
            next = next.filter(|&(earlier, _, _)| earlier <= due).or(Some((due, node, index)));
        }
    }
    // With clocks, a timer of another node may have to fire first.
    if next.is_none() && world.shared.clocks.is_some() && nodes != setup.all() {
        return next_timer(setup, world, setup.all(), slow, rng);
    }
    next.map(|(_, node, index)| world.timeout(setup, node, index))
}

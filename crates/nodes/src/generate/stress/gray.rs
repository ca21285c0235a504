//! Draws the liveness tests of gray failures: a broken link or a hung disk that lasts.

use crate::claims::Spec;
use crate::claims::stress::{Event, Link, NodeFault, Target};
use highwater_base::dice::Dice;

/// The gray failures that a model claims, and that can happen in it. Those of the leader stall the most protocols, so
/// they come first.
pub(super) fn faults(spec: Spec<'_>) -> Vec<Event> {
    if !spec.claims.survives_gray_failures {
        return Vec::new();
    }
    let of_nodes = [
        Event::Hit(Target::Leader, NodeFault::HungDisk),
        Event::Hit(Target::Leader, NodeFault::Deaf),
        Event::Hit(Target::Leader, NodeFault::ReachesOnlyController),
        Event::Hit(Target::Follower, NodeFault::HungDisk),
    ];
    let links = Link::NAMED.map(|(_, link)| Event::Cut(link));
    of_nodes.into_iter().chain(links).filter(|it| it.is_possible(spec)).collect()
}

/// Draws the events around a gray failure. A liveness test that is `plain` has it in a whole cluster, where nothing
/// exempts it.
pub(super) fn events(fault: Event, is_plain: bool, dice: &mut Dice) -> Vec<Event> {
    use Event::{Change, Heal, Hit, Recover, Wait, Writes};
    if is_plain {
        return vec![Recover, fault];
    }
    let start = dice.pick(&[None, Some(Heal), Some(Recover), Some(Recover)]);
    let ticks = dice.within(&(1..=12)) as u8;
    let writes = dice.pick(&[None, Some(Writes(ticks))]);
    let mut events: Vec<_> = start.into_iter().chain(writes).chain([fault]).collect();
    // A failure may do no harm until the roles have to change.
    if dice.chance(1, 2) {
        let target = dice.pick(&[Target::Leader, Target::Follower, Target::Controller]);
        events.extend([dice.pick(&[Change, Wait(ticks)]), Hit(target, NodeFault::Restarts)]);
    }
    events
}

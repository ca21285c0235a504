//! Chooses the nodes that the faults of a case hit.

use crate::Id;
use crate::progress::driver::Driver;
use crate::progress::judge::Voters;
use crate::progress::plan::{NodeFault, Target};
use highwater_engine::collections::Set;

/// Whether one more node may fail.
pub(super) fn can_spare(driver: &mut Driver<'_>, node: Id) -> bool {
    let out = driver.outage().nodes() | [node].into();
    out.len() < driver.simulator.nodes
        && (driver.simulator.stress.goes_below_minimum()
            || Voters::observe(driver).are_enough_without(driver, out))
}

/// Draws a healthy node in this role, which the model can do without.
pub(in crate::progress) fn draw_victim(
    driver: &mut Driver<'_>,
    target: Target,
    fault: NodeFault,
) -> Option<Id> {
    let simulator = driver.simulator;
    let leader = driver.leader();
    let candidates: Set<Id> = match target {
        Target::Controller => [Id::CONTROLLER].into(),
        Target::Leader => [leader].into(),
        Target::Follower | Target::OtherFollower => Voters::observe(driver).all() - [leader].into(),
    };
    let mut all: Vec<_> = (candidates - driver.outage().nodes()).into_iter().collect();
    all.retain(|&node| {
        driver.world().may_hit(simulator, fault.kind(), node).is_ok()
            && (fault == NodeFault::Restarts || can_spare(driver, node))
    });
    if all.is_empty() {
        return None;
    }
    let shift = usize::from(target == Target::OtherFollower);
    Some(all[(driver.dice().below(all.len() as u32) as usize + shift) % all.len()])
}

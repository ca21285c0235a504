//! Chooses the nodes that the faults of a liveness test hit.

use crate::Id;
use crate::claims::stress::{Link, NodeFault, Target};
use crate::progress::driver::Driver;
use crate::progress::judge::Voters;
use highwater_engine::collections::Set;

/// Whether one more node may fail.
pub(super) fn can_spare(driver: &mut Driver<'_>, node: Id) -> bool {
    let out = driver.outage().nodes() | [node].into();
    out.len() < driver.simulator.nodes
        && (driver.claims.stress().goes_below_minimum()
            || Voters::observe(driver).are_enough_without(driver, out))
}

/// Draws a healthy node in this role, which the model can do without.
pub(super) fn draw_victim(driver: &mut Driver<'_>, target: Target, fault: NodeFault) -> Option<Id> {
    let simulator = driver.simulator;
    let mut all: Vec<_> = healthy_in_role(driver, target).into_iter().collect();
    all.retain(|&node| {
        fault.kind().is_none_or(|kind| driver.world().may_hit(simulator, kind, node).is_ok())
            && (fault == NodeFault::Restarts || can_spare(driver, node))
    });
    if all.is_empty() {
        return None;
    }
    let shift = usize::from(target == Target::OtherFollower);
    Some(all[(driver.dice().below(all.len() as u32) as usize + shift) % all.len()])
}

/// Draws the ends of a link. Returns the one that the model can do without, and its fault.
pub(super) fn draw_link(driver: &mut Driver<'_>, link: Link) -> Option<(Id, NodeFault)> {
    let victim = draw_victim(driver, link.victim, NodeFault::CutOff)?;
    let peers: Vec<_> =
        (healthy_in_role(driver, link.peer) - [victim].into()).into_iter().collect();
    let peer = (!peers.is_empty()).then(|| driver.dice().pick(&peers))?;
    Some((victim, NodeFault::BrokenLink(peer, link.direction)))
}

fn healthy_in_role(driver: &mut Driver<'_>, target: Target) -> Set<Id> {
    let leader = driver.leader();
    let nodes: Set<Id> = match target {
        Target::Controller => [Id::CONTROLLER].into(),
        Target::Leader => [leader].into(),
        Target::Follower | Target::OtherFollower => Voters::observe(driver).all() - [leader].into(),
    };
    nodes - driver.outage().nodes()
}

//! Which nodes a cluster can do without.

use crate::api::members::Members;
use crate::progress::driver::Driver;
use crate::progress::driver::healing::impaired;
use crate::progress::plan::{NodeFault, Target};
use crate::world::setup::Part;
use crate::{Id, Limit, LogView};
use highwater_engine::collections::Set;

/// What a write needs, as the last leader has shown it.
#[derive(Clone, Copy, Default)]
pub(in crate::progress) struct Quorum {
    /// Empty in a protocol of majorities.
    pub isr: Set<Id>,
    /// `None` for a majority.
    size: Option<usize>,
}

impl Quorum {
    pub fn of(leader: &LogView) -> Self {
        Self { isr: leader.in_sync(), size: leader.quorum }
    }
}

/// The sets of replicas of which a write needs a quorum each.
pub(in crate::progress) struct Voters {
    sets: Vec<Set<Id>>,
    /// `None` for a majority.
    needed: Option<usize>,
}

impl Voters {
    /// The driver remembers the quorum, for times without a leader.
    pub fn observe(driver: &mut Driver<'_>) -> Self {
        let simulator = driver.simulator;
        let world = &*driver.executor.world();
        let leader = world.leader(simulator).map(|(_, log)| log);
        let has_leader = leader.is_some();
        let shown = leader.or_else(|| world.log(simulator, driver.state.requests.writer));
        let shown = shown.unwrap_or_default();
        if has_leader || shown.quorum.is_some() {
            driver.state.quorum = Some(Quorum::of(&shown));
        }
        let Quorum { isr, size: needed } = driver.state.quorum.unwrap_or_default();
        let is_whole = simulator.stress.case().is_none();
        if !isr.is_empty() && (is_whole || !simulator.checks(Part::CatchUp)) {
            return Self { sets: vec![isr], needed };
        }
        let all =
            Id::all(simulator.nodes).map(|it| (it, world.log(simulator, it).unwrap_or_default()));
        let (replicas, logs): (Vec<_>, Vec<_>) = all.filter(|(_, log)| !log.is_absent).unzip();
        // In the middle of a change, the voters of any node may come into force.
        let logs = if is_whole { &[shown][..] } else { &logs };
        let mut members: Vec<_> = logs.iter().filter_map(LogView::members).collect();
        if members.is_empty() {
            members.push(Members::default());
        }
        let replicas = replicas.into_iter().collect();
        Self { sets: members.iter().flat_map(|it| it.or_all(replicas).sets()).collect(), needed }
    }

    /// Damaged and recovering nodes do not count either.
    pub fn are_enough_without(&self, driver: &mut Driver<'_>, out: Set<Id>) -> bool {
        let simulator = driver.simulator;
        let world = &*driver.world();
        let out = out | impaired(simulator, world);
        let has_quorum =
            |&set: &Set<Id>| (set - out).len() >= self.needed.unwrap_or(set.len() / 2 + 1).max(1);
        match simulator.serves_without {
            Limit::AtMost(0) => self.sets.iter().all(has_quorum),
            limit => out.len() < simulator.nodes && world.is_within(simulator, limit, out),
        }
    }
}

/// Whether one more node may fail.
pub(in crate::progress) fn can_spare(driver: &mut Driver<'_>, node: Id) -> bool {
    let out = driver.state.outage.nodes() | [node].into();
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
        Target::Follower | Target::OtherFollower => {
            Voters::observe(driver).sets.into_iter().flatten().filter(|&it| it != leader).collect()
        }
    };
    let mut all: Vec<_> = (candidates - driver.state.outage.nodes()).into_iter().collect();
    all.retain(|&node| {
        driver.world().may_hit(simulator, fault.kind(), node).is_ok()
            && (fault == NodeFault::Restarts || can_spare(driver, node))
    });
    if all.is_empty() {
        return None;
    }
    let shift = usize::from(target == Target::OtherFollower);
    Some(all[(driver.state.dice.below(all.len() as u32) as usize + shift) % all.len()])
}

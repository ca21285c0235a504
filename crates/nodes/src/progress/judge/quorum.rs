//! Which nodes a cluster can do without.

use crate::claims::Part;
use crate::interface::members::Members;
use crate::progress::driver::{Driver, Quorum, impaired};
use crate::{Id, Limit, LogView};
use highwater_engine::collections::Set;

/// The sets of replicas of which a write needs a quorum each.
pub(in crate::progress) struct Voters {
    sets: Vec<Set<Id>>,
    /// `None` for a majority.
    needed: Option<usize>,
}

impl Voters {
    /// The driver remembers the quorum, for times without a leader.
    pub(crate) fn observe(driver: &mut Driver<'_>) -> Self {
        let simulator = driver.simulator;
        let world = driver.world();
        let leader = world.leader(simulator).map(|(_, log)| log);
        let has_leader = leader.is_some();
        let shown = leader.or_else(|| world.log(simulator, driver.requests().writer()));
        let shown = shown.unwrap_or_default();
        if has_leader || shown.quorum.is_some() {
            driver.note_quorum(Quorum::of(&shown));
        }
        let world = driver.world();
        let Quorum { isr, size: needed } = driver.quorum().unwrap_or_default();
        let is_whole = driver.claims.stress().plan().is_none();
        if !isr.is_empty() && (is_whole || !driver.claims.checks(Part::CatchUp)) {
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

    pub(crate) fn all(&self) -> Set<Id> {
        self.sets.iter().copied().flatten().collect()
    }

    /// Damaged and recovering nodes do not count either.
    pub(crate) fn are_enough_without(&self, driver: &Driver<'_>, out: Set<Id>) -> bool {
        let simulator = driver.simulator;
        let world = driver.world();
        let out = out | impaired(simulator, world);
        let has_quorum =
            |&set: &Set<Id>| (set - out).len() >= self.needed.unwrap_or(set.len() / 2 + 1).max(1);
        match driver.claims.serves_without {
            Limit::AtMost(0) => self.sets.iter().all(has_quorum),
            limit => out.len() < simulator.nodes && world.is_within(simulator, limit, out),
        }
    }
}

//! Observes what may exempt the healthy nodes. A decision that was under way at the last fault can still change that.

use super::changes::await_change;
use crate::Id;
use crate::claims::stress::NodeFault;
use crate::claims::{Part, Spec};
use crate::progress::Halt;
use crate::progress::driver::{Driver, Snapshot, impaired};
use crate::progress::judge::{Candidate, Circumstances, Voters, roles};
use crate::progress::scripts::Recovery;
use crate::world::{Simulator, World};
use highwater_engine::collections::Set;

/// `whole` is the cluster before its only fault. `given_up` have stopped over damaged data.
pub(super) fn observe(
    driver: &mut Driver<'_>,
    whole: Option<&Snapshot>,
    given_up: Set<Id>,
) -> Circumstances {
    let simulator = driver.simulator;
    let out = driver.outage().nodes();
    let damaged = driver.world().shared.damaged();
    let mut has_quorum = !driver.world().exceeds_limits(simulator);
    let mut candidate = Candidate::Healthy;
    if has_quorum && !(out | damaged).is_empty() {
        learn_quorum(driver);
        has_quorum = Voters::observe(driver).are_enough_without(driver, out);
        candidate = find_candidate(driver);
    }
    Circumstances {
        has_quorum,
        candidate,
        // This takes steps, and matters only without a candidate.
        has_lost_one_of_whole: candidate == Candidate::Nobody
            && whole.is_some_and(|it| is_calm(driver.spec(), it)),
        answers_below_minimum: driver.spec().answers_below_minimum(),
        damaged,
        absent: out | given_up,
    }
}

/// Whether no role would have changed without the fault.
fn is_calm(spec: Spec<'_>, whole: &Snapshot) -> bool {
    let decisions = |simulator: Simulator<'_>, world: &World| {
        Some((roles(simulator, world), world.electable(simulator)))
    };
    whole.clone().play(spec, |copy| await_change(copy, false, decisions)) == Some(false)
}

/// Only a leader shows the quorum. If there has been none, a copy of the cluster elects one.
fn learn_quorum(driver: &mut Driver<'_>) {
    if driver.quorum().is_some() || driver.simulator.log.is_none() {
        return;
    }
    let shown = driver.dry_run(|copy| -> Result<_, Halt> {
        copy.heal()?;
        Recovery::default().serve(copy)?;
        Voters::observe(copy);
        Ok(copy.quorum())
    });
    driver.note_quorum(shown.flatten().unwrap_or_default());
}

fn find_candidate(driver: &Driver<'_>) -> Candidate {
    let simulator = driver.simulator;
    let world = driver.world();
    let out = driver.outage().nodes() | impaired(simulator, world);
    let mut one_way = driver.outage().one_way();
    if !driver.claims.checks(Part::DeafLeaders) {
        one_way.extend(driver.outage().with(NodeFault::deafens));
    }
    let slow = driver.outage().slow();
    let assignment = world.assignment(simulator);
    let leader = match assignment {
        Some(assignment) => assignment.leader.map(|it| Id::new(it.index())),
        None => world.leader(simulator).map(|(leader, _)| leader),
    };
    match leader {
        Some(leader) if one_way.contains(&leader) => return Candidate::OneWay,
        Some(leader) if slow.contains(&leader) => return Candidate::Slow,
        Some(leader) if !out.contains(&leader) => return Candidate::Healthy,
        _ => {}
    }
    let assigned = || Some(assignment?.isr.iter().map(|it| Id::new(it.index())).collect());
    match world.electable(simulator).or_else(assigned) {
        // A node that receives nothing does not show that it was elected.
        Some(nodes) if assignment.is_none() && !(nodes & one_way).is_empty() => Candidate::OneWay,
        Some(nodes) if assignment.is_none() && !(nodes & slow).is_empty() => Candidate::Slow,
        Some(nodes) if nodes.is_subset(&out) => Candidate::Nobody,
        // The ISR may have shrunk unseen.
        None if !driver.quorum().unwrap_or_default().isr.is_empty() => Candidate::Nobody,
        _ => Candidate::Healthy,
    }
}

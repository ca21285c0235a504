//! Ends the faults of a run.

use super::executor::{Executor, Halt};
use crate::claims::Spec;
use crate::world::{Effects, Simulator, World};
use crate::{Id, Limit, Step};
use highwater_engine::collections::Set;
use highwater_engine::model::Outcome;

/// Heals all links, and restarts all nodes except those that stay down to test `serving_while_down`. A liveness test of
/// `responsive` decides by itself which faults last.
pub(crate) fn stop_faults(spec: Spec<'_>, executor: &mut dyn Executor) -> Result<(), Halt> {
    if spec.claims.stress().keeps_faults() {
        return Ok(());
    }
    // Only its start shows whether a node has to recover. If it does, another one must come up.
    loop {
        let down = to_keep_down(spec, executor.world());
        for step in steps(executor.world(), down) {
            let effects = &mut Effects { is_driven: true, ..Effects::default() };
            if let Outcome::Halted(limit) = executor.apply(&step, effects) {
                return Err(Halt::Limit(limit));
            }
        }
        if down.is_empty() || to_keep_down(spec, executor.world()) == down {
            return Ok(());
        }
    }
}

/// The nodes that stay down: as many as `serving_while_down` allows.
fn to_keep_down(Spec { simulator, claims }: Spec<'_>, world: &World) -> Set<Id> {
    let limit = claims.serves_without;
    let mut chosen = Set::new();
    let down = kept_down(world) - [Id::CONTROLLER].into();
    if simulator.has_writes && limit != Limit::AtMost(0) && !down.is_empty() {
        let impaired = impaired(simulator, world);
        for node in down {
            let out = impaired | chosen | [node].into();
            if out.len() < simulator.nodes && world.is_within(simulator, limit, out) {
                chosen.insert(node);
            }
        }
    }
    chosen
}

/// The replicas that are damaged or recovering, and so may not help to serve clients.
pub(in crate::progress) fn impaired(simulator: Simulator<'_>, world: &World) -> Set<Id> {
    (world.shared.damaged() | world.recovering(&simulator)) - [Id::CONTROLLER].into()
}

/// The steps that heal all links, and bring up all nodes but these.
pub(super) fn steps(world: &World, except: Set<Id>) -> Vec<Step> {
    let resumed = (world.shared.paused - except).into_iter().map(|node| Step::Resume { node });
    let restarted =
        (world.shared.down - except).into_iter().map(|node| Step::Restart { node, choice: 0 });
    [Step::Heal].into_iter().chain(resumed).chain(restarted).collect()
}

/// The nodes that recovery leaves down at first.
pub(in crate::progress) fn kept_down(world: &World) -> Set<Id> {
    world.shared.down - world.shared.stopped()
}

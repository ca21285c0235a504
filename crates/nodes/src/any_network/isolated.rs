//! Runs a step of one node, apart from all others.

use super::view::{OfEpochs, View};
use crate::checks::late_effects::{self, LateEffect};
use crate::claims::Spec;
use crate::world::{Effects, Host, Local, Shared, World};
use crate::{Request, Step};
use highwater_base::panics::caught;
use highwater_engine::model::{Operation, Outcome};
use highwater_engine::watch::watched;
use highwater_invariants::Stamped;

/// Puts a node with this view into a world.
pub(super) fn load(world: &mut World, view: &View, host: &Stamped<Host>) {
    let &View { node, is_up, counters: (failing, nonce), .. } = view;
    world.hosts[node.index().min(world.replicas)].clone_from(host);
    world.shared.clone_from(&Shared::isolated(node, Local { clock: None, failing, nonce }));
    if !is_up {
        world.shared.down.insert(node);
    }
}

/// Applies a step to the loaded node, whose view is `before`. Returns what the checks see, or the words of a panic.
pub(super) fn apply(
    spec: Spec<'_>,
    world: &mut World,
    (before, step): (&View, &Step),
    effects: &mut Effects,
) -> Result<(Outcome, View, OfEpochs), String> {
    let simulator = spec.simulator;
    match step.request() {
        Some((Request::Write(_), _)) => world.shared.clients.writes = 0,
        Some((Request::Read(_), _)) => world.shared.clients.reads = 0,
        None => provide_message(world, step),
    }
    with_watchdog(step, || {
        caught(|| {
            world.note_epochs(spec, step, effects);
            let epoch = before.leader_epoch().unwrap_or(0);
            effects.fence = late_effects::fence(spec, before.node, epoch);
            let outcome = world.apply(simulator, step, effects, None);
            let late_effect = LateEffect::of(spec, world, effects);
            let sighting = spec.claims.fencing.and_then(|_| {
                let is_stale = before.gets_stale_leader_epoch(simulator, step);
                world.sighting(spec, (step, effects), is_stale)
            });
            let of_epochs = OfEpochs { sighting: sighting.unwrap_or_default(), late_effect };
            (outcome, View::of(simulator, world, before.node), of_epochs)
        })
    })
}

/// Runs a step's code. If that never ends, the watchdog names the step.
pub(super) fn with_watchdog<T>(step: &Step, code: impl FnOnce() -> T) -> T {
    let shown = step.clone();
    watched(move || format!("the step `{}`", shown.in_words()), code)
}

/// Puts the message of a step in flight, if it has one.
pub(super) fn provide_message(world: &mut World, step: &Step) {
    if let Some((from, to, message)) = step.clone().message_mut() {
        world.shared.wire.send(from, to, message.clone());
    }
}

//! Observes what a step does with the further epochs.

use crate::claims::{Part, Spec};
use crate::world::{Effects, World};
use crate::{Id, Step};
use highwater_invariants::distributed::{Known, Sighting, Turn};

/// The node of a step, unless the step neither runs its code nor stops it.
#[inline]
fn changed_by(step: &Step) -> Option<Id> {
    match step {
        Step::Drop { .. }
        | Step::Duplicate { .. }
        | Step::Cut { .. }
        | Step::Partition { .. }
        | Step::Drift { .. }
        | Step::Pause { .. }
        | Step::Resume { .. } => None,
        _ => step.node(),
    }
}

impl World {
    /// What a node knows, if it runs.
    #[inline]
    pub(super) fn known(&self, spec: Spec<'_>, node: Id) -> Option<Known> {
        let ask = spec.claims.fencing?.known[usize::from(node == Id::CONTROLLER)];
        let mut known = None;
        self.hosts[spec.host_index(node)].process.inspect(&mut |node| {
            known = Some(ask(node).expect("`with_fencing` needs the type of the controller"));
        });
        let it = known.as_mut()?;
        if !spec.claims.checks(Part::ControllerEpoch) {
            it.epochs.controller = None;
        }
        if !spec.claims.checks(Part::BrokerEpochs) {
            it.epochs = it.epochs.without_brokers();
        }
        known
    }

    /// Notes what a node knows before its step, for [`World::sighting`].
    #[inline]
    pub(crate) fn note_epochs(&self, spec: Spec<'_>, step: &Step, effects: &mut Effects) {
        if spec.claims.fencing.is_some() {
            let node = changed_by(step).filter(|&it| spec.has(it));
            effects.known = node.and_then(|it| self.known(spec, it));
        }
    }

    /// What a step has done with the further epochs, if anything. `has_stale_leader_epoch` tells of its message.
    #[inline]
    pub(crate) fn sighting(
        &self,
        spec: Spec<'_>,
        (step, effects): (&Step, &Effects),
        has_stale_leader_epoch: bool,
    ) -> Option<Sighting> {
        let node = changed_by(step)?;
        let is_controller = node == Id::CONTROLLER;
        let is_first_revision = !spec.claims.has_latest_checks();
        let Some(after) = &self.known(spec, node) else {
            return effects
                .known
                .as_ref()
                .filter(|_| is_controller && !is_first_revision)
                .map(Sighting::of_stop);
        };
        let read;
        let carried = match (step, &effects.message) {
            (&Step::Deliver { from, .. }, Some(message)) if effects.carried.is_none() => {
                read = spec.claims.fencing?.carried[usize::from(is_controller)](from, message);
                read.as_ref()
            }
            _ => effects.carried.as_ref(),
        };
        let before = effects.known.as_ref();
        let turn = Turn {
            is_controller,
            before,
            after,
            carried,
            has_stale_leader_epoch,
            is_first_revision,
        };
        (!turn.is_idle()).then(|| turn.sighting())
    }

    /// What a node shows at its first start.
    pub(crate) fn first_sighting(&self, spec: Spec<'_>, node: Id) -> Option<Sighting> {
        self.sighting(spec, (&Step::Restart { node, choice: 0 }, &Effects::default()), false)
    }
}

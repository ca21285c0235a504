//! Observes what a step does with the further epochs.

use crate::claims::{Part, Spec};
use crate::world::{Effects, World};
use crate::{Id, Step};
use highwater_invariants::distributed::{Known, Sighting, Turn};

impl World {
    /// What a node knows, if it runs.
    #[inline]
    fn known(&self, spec: Spec<'_>, node: Id) -> Option<Known> {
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
            let node = step.node().filter(|&it| spec.has(it));
            effects.known = node.and_then(|it| self.known(spec, it));
        }
    }

    /// What a step has done with the further epochs. `has_stale_leader_epoch` tells of its message.
    #[inline]
    pub(crate) fn sighting(
        &self,
        spec: Spec<'_>,
        (step, effects): (&Step, &Effects),
        has_stale_leader_epoch: bool,
    ) -> Option<Sighting> {
        let node = step.node()?;
        let is_controller = node == Id::CONTROLLER;
        let after = &self.known(spec, node)?;
        let carried = match (step, &effects.message) {
            (&Step::Deliver { from, .. }, Some(message)) => {
                spec.claims.fencing?.carried[usize::from(is_controller)](from, message)
            }
            _ => None,
        };
        let (before, carried) = (effects.known.as_ref(), carried.as_ref());
        Some(Turn { is_controller, before, after, carried, has_stale_leader_epoch }.sighting())
    }

    /// What a node shows at its first start.
    pub(crate) fn first_sighting(&self, spec: Spec<'_>, node: Id) -> Option<Sighting> {
        self.sighting(spec, (&Step::Restart { node, choice: 0 }, &Effects::default()), false)
    }
}

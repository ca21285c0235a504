//! Reads the further epochs of nodes and of messages.

use crate::world::setup::Part;
use crate::world::{Effects, Simulator, World};
use crate::{Assigning, Assignment, Fencing, Id, MessageName, Node, Nodes, Step};
use highwater_engine::model::{Parameter, Scope};
use highwater_invariants::distributed::{Decision, Epochs, Known, Sighting, Turn};
use std::any::Any;

/// The functions of [`Fencing`], for the replicas and for the controller.
#[derive(Debug)]
pub(crate) struct EpochAccess {
    known: [fn(&dyn Any) -> Option<Known>; 2],
    carried: [fn(Id, &MessageName) -> Option<Epochs>; 2],
}

impl EpochAccess {
    pub(crate) const fn of<N: Fencing, C: Assigning + Fencing>() -> Self {
        fn known(node: &impl Fencing, assignment: Option<Assignment>) -> Known {
            let decision = assignment.map(|it| Decision(it.epoch, it.leader, it.isr));
            Known { epochs: node.known_epochs().0, decision }
        }
        Self {
            known: [
                |node| node.downcast_ref::<N>().map(|it| known(it, it.metadata())),
                |node| node.downcast_ref::<C>().map(|it| known(it, Some(it.assignment()))),
            ],
            carried: [
                |from, message| Some(N::epochs_of(from, message.get()?).0),
                |from, message| Some(C::epochs_of(from, message.get()?).0),
            ],
        }
    }

    /// Lets a scenario turn these checks off, so that none of them comes before the violation that it expects.
    pub(crate) fn parameter<N: Node>() -> Parameter<Nodes<N>> {
        let parameter = Parameter::new(
            "further_epochs",
            "Whether the controller epoch and the broker epochs are checked",
            |model: &Nodes<N>| model.setup.fencing.is_some().into(),
            |model, value| {
                let is_on = value.as_bool().ok_or("give true or false")?;
                model.setup.fencing = model.setup.declares_fencing.filter(|_| is_on);
                Ok(())
            },
        );
        parameter.of(Scope::Files).renewed().quiet()
    }
}

impl World {
    /// What a node knows, if it runs.
    #[inline]
    fn known(&self, simulator: Simulator<'_>, node: Id) -> Option<Known> {
        let ask = simulator.fencing?.known[usize::from(node == Id::CONTROLLER)];
        let mut known = None;
        self.hosts[simulator.host_index(node)].process.inspect(&mut |node| {
            known = Some(ask(node).expect("`with_fencing` needs the type of the controller"));
        });
        let it = known.as_mut()?;
        if !simulator.checks(Part::ControllerEpoch) {
            it.epochs.controller = None;
        }
        if !simulator.checks(Part::BrokerEpochs) {
            it.epochs = it.epochs.without_brokers();
        }
        known
    }

    /// Notes what a node knows before its step, for [`World::sighting`].
    #[inline]
    pub(crate) fn note_epochs(&self, simulator: Simulator<'_>, step: &Step, effects: &mut Effects) {
        if simulator.fencing.is_some() {
            let node = step.node().filter(|&it| simulator.has(it));
            effects.known = node.and_then(|it| self.known(simulator, it));
        }
    }

    /// What a step has done with the further epochs. `has_stale_leader_epoch` tells of its message.
    #[inline]
    pub(crate) fn sighting(
        &self,
        simulator: Simulator<'_>,
        (step, effects): (&Step, &Effects),
        has_stale_leader_epoch: bool,
    ) -> Option<Sighting> {
        let node = step.node()?;
        let is_controller = node == Id::CONTROLLER;
        let after = &self.known(simulator, node)?;
        let carried = match (step, &effects.message) {
            (&Step::Deliver { from, .. }, Some(message)) => {
                simulator.fencing?.carried[usize::from(is_controller)](from, message)
            }
            _ => None,
        };
        let (before, carried) = (effects.known.as_ref(), carried.as_ref());
        Some(Turn { is_controller, before, after, carried, has_stale_leader_epoch }.sighting())
    }

    /// What a node shows at its first start.
    pub(crate) fn first_sighting(&self, simulator: Simulator<'_>, node: Id) -> Option<Sighting> {
        self.sighting(simulator, (&Step::Restart { node, choice: 0 }, &Effects::default()), false)
    }
}

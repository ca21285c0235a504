//! Passes the controller epoch and the broker epochs of nodes to `stale-epoch-rejection`.

use crate::checks::logs::Logs;
use crate::claims::Spec;
use crate::world::{Effects, World};
use crate::{Id, Step};
use highwater_engine::collections::Set;
use highwater_engine::symmetry::digest;
use highwater_invariants::distributed::{Decision, Decisions, Delivery, Receiver, Sighting};
use highwater_invariants::{Evidence, LeaderEpoch, NodeId, Packet, Stamped, View, clone_in_place};

/// Ghost state of the further epochs.
#[derive(Debug, Default)]
pub(super) struct FurtherEpochs {
    decisions: Stamped<Decisions>,
}

clone_in_place!(FurtherEpochs: copied {} cloned { decisions });

/// A step whose node's view has not been read yet.
pub(super) struct Pending {
    node: Id,
    pub sighting: Sighting,
    /// For a stale message: its sender, its leader epoch if that is stale, and its receiver before the step.
    stale: Option<(Id, Option<LeaderEpoch>, Receiver)>,
}

impl Pending {
    /// `packet` is the step's message, if its leader epoch is stale. `logs` are those before the step. `None`
    /// if there is nothing to check, as in most steps.
    #[inline(never)]
    pub(super) fn of(
        spec: Spec<'_>,
        world: &World,
        (step, effects): (&Step, &Effects),
        packet: Option<Packet>,
        logs: &Logs,
    ) -> Option<Self> {
        let node = step.node()?;
        let leader_epoch = packet.map(|it| it.leader_epoch);
        let leader_epoch = leader_epoch.filter(|&it| it < logs.known_epoch(node.into()));
        let sighting = world.sighting(spec, (step, effects), leader_epoch.is_some())?;
        let stale = match *step {
            Step::Deliver { from, .. }
                if sighting.is_stale()
                    || sighting.may_be_stale()
                    || leader_epoch.is_some() && !sighting.is_plain() =>
            {
                Some((from, leader_epoch, logs.receiver(node.into())))
            }
            _ => None,
        };
        (stale.is_some() || !sighting.is_plain()).then_some(Self { node, sighting, stale })
    }
}

impl FurtherEpochs {
    /// Checks the initial state.
    pub(super) fn start(&mut self, spec: Spec<'_>, world: &World) -> Option<Evidence> {
        // The controller comes first, so that a report blames the replica that differs from it.
        let mut nodes = [Id::CONTROLLER].into_iter().chain(Id::all(spec.nodes));
        nodes.find_map(|node| self.check_epoch(node, &world.first_sighting(spec, node)?))
    }

    /// Checks a step. `logs` are those after it.
    pub(super) fn check(
        &mut self,
        Pending { node, sighting, stale }: &Pending,
        logs: &Logs,
    ) -> Option<Evidence> {
        let obeyed = stale.and_then(|(from, leader_epoch, before)| {
            let receiver = [before, logs.receiver((*node).into())];
            let recalled = self.decisions.recall(sighting);
            recalled
                .as_ref()
                .unwrap_or(sighting)
                .obeyed((*node).into(), &Delivery { source: from.into(), leader_epoch, receiver })
        });
        obeyed.or_else(|| self.check_epoch(*node, sighting))
    }

    fn check_epoch(&mut self, node: Id, sighting: &Sighting) -> Option<Evidence> {
        // Any write access makes the next copy of the ghost state copy the decisions.
        if sighting.is_plain() {
            return None;
        }
        self.decisions.check(node.into(), node == Id::CONTROLLER, sighting)
    }

    /// A digest for the fingerprint, under the current symmetry renaming.
    pub(super) fn digest(&self) -> u128 {
        let id = |node: NodeId| Id::new(node.index());
        let (latest, named, lost) = self.decisions.memory();
        let each = named.iter().map(|&(number, Decision(epoch, leader, isr))| {
            digest(&(number, epoch, leader.map(id), isr.iter().map(id).collect::<Set<Id>>()))
        });
        let lost = lost.each_broker().map(|(broker, epoch)| digest(&(id(broker), epoch)));
        each.chain(lost).fold(digest(&latest), u128::wrapping_add)
    }
}

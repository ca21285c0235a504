//! The step with which a scene begins, and the node at which it happens.

use super::grammar::{self, Part};
use super::parts::{Cause, Who};
use super::{Move, Scenes};
use crate::generate::rng::{pick, pick_node, weighted};
use crate::generate::steps::WEIGHT_MAX;
use crate::interface::faults::Attribute;
use crate::interface::step::{self, KINDS};
use crate::world::World;
use crate::{Action, Id, Step};
use highwater_engine::collections::Set;
use highwater_engine::model::Kind;
use smallvec::SmallVec;

/// The weight of the grammar's own causes, beside the user's weights of steps.
const OWN_WEIGHT: u32 = 32;

impl Scenes<'_> {
    /// One of these nodes, by its role if any has a wanted one.
    pub(super) fn choose_node(&mut self, part: Part<Who>, nodes: Set<Id>) -> Option<Id> {
        let (leader, followers) = (self.watch.leader(nodes), self.watch.followers(nodes));
        let follower = pick_node(&mut self.rng, followers);
        let node_of = |who| {
            let node = match who {
                Who::Leader => leader,
                Who::Follower => follower,
                Who::Controller => Some(Id::CONTROLLER),
                Who::Active => Some(self.watch.active),
                Who::Victim => self.victim,
            };
            node.filter(|it| nodes.contains(it))
        };
        let who = self.style.choose(part, |it| node_of(it).is_some(), &mut self.rng);
        who.and_then(node_of).or_else(|| pick_node(&mut self.rng, nodes))
    }

    pub(super) fn note_victim(&mut self, node: Id) {
        if node != Id::CONTROLLER {
            self.victim = Some(node);
        }
    }

    pub(super) fn choose_cause(&mut self, part: Part<Cause>, nodes: Set<Id>) -> Cause {
        let simulator = self.simulator;
        let is_possible = |cause| match cause {
            Cause::Write => simulator.has_writes,
            Cause::Read => simulator.has_reads || simulator.weak.has_reads(),
            Cause::Command | Cause::Appointment | Cause::Administration => {
                !self.commanded(cause, nodes).is_empty()
            }
            Cause::Declared => self.declared().next().is_some(),
            Cause::Again => self.last_cause.is_some_and(|it| nodes.contains(&it.1)),
            _ => true,
        };
        let possible: SmallVec<_, 16> =
            part.iter().copied().filter(|it| is_possible(it.0)).collect();
        self.style.choose(&possible, |_| true, &mut self.rng).unwrap_or(Cause::Unprompted)
    }

    /// The nodes among these that take commands.
    fn commanded(&self, cause: Cause, nodes: Set<Id>) -> Set<Id> {
        // An operator does not know that the leader is behind. Only a single node is meant literally.
        let leader = self.watch.leader(self.simulator.all()).filter(|_| nodes.len() > 1);
        nodes.iter().chain(leader).filter(|&it| self.actions(cause, it).next().is_some()).collect()
    }

    fn actions(&self, cause: Cause, node: Id) -> impl Iterator<Item = Action> {
        let is_meant = move |it: &Action| match cause {
            Cause::Appointment => matches!(it, Action::WithPeer(_)),
            Cause::Administration => node == Id::CONTROLLER,
            _ => true,
        };
        self.simulator.actions(node).filter(is_meant)
    }

    /// The kinds of steps for [`Cause::Declared`].
    fn declared(&self) -> impl Iterator<Item = Kind> + use<'_> {
        let is_meant =
            |&it: &Kind| self.simulator.declares(it) && !step::is_fault(it, Attribute::Stops);
        step::OPTIONAL.map(Kind).filter(is_meant)
    }

    pub(super) fn cause(&mut self, world: &World, cause: Cause, side: Set<Id>) -> Option<Step> {
        let side: Set<Id> = side.iter().filter(|&it| world.runs(it)).collect();
        if let Some(kind) = self.kind_of_user() {
            let node = self.choose_node(grammar::FAULT_AT, side)?;
            self.plan([Move::At(kind, node)]);
        }
        let replicas = side - [Id::CONTROLLER].into();
        let (cause, node) = match cause {
            Cause::Again => self.last_cause.filter(|it| side.contains(&it.1))?,
            Cause::Unprompted => return None,
            Cause::Tick => return self.next_timer(world, side),
            Cause::Straggler => {
                return self
                    .straggler(world, |it| side.contains(&it.to))
                    .map(|it| world.delivery(it));
            }
            Cause::Write => (cause, self.choose_node(grammar::WRITE_AT, replicas)?),
            Cause::Read => (cause, self.choose_node(grammar::READ_AT, replicas)?),
            Cause::Heartbeat | Cause::Suspicion => {
                (cause, self.choose_node(grammar::TIMER_AT, side)?)
            }
            Cause::Command | Cause::Appointment | Cause::Administration => {
                (cause, self.choose_node(grammar::COMMAND_AT, self.commanded(cause, side))?)
            }
            Cause::Restart | Cause::Declared => (cause, self.choose_node(grammar::FAULT_AT, side)?),
        };
        self.cause_at(world, cause, node)
    }

    fn cause_at(&mut self, world: &World, cause: Cause, node: Id) -> Option<Step> {
        if cause != Cause::Read && cause != Cause::Write {
            self.last_cause = Some((cause, node));
        }
        match cause {
            Cause::Write => self.at(world, step::WRITE, node),
            Cause::Read => {
                let mut kinds = [step::READ, step::LOCAL_READ];
                if !self.watch.views.of(node).leads && self.rng.chance(1, 2) {
                    kinds.reverse();
                }
                kinds.into_iter().find_map(|kind| self.at(world, kind, node))
            }
            Cause::Heartbeat => self.short_timer(world, node),
            Cause::Suspicion => self.long_timer(world, node),
            Cause::Command | Cause::Appointment | Cause::Administration => {
                self.command(cause, node).filter(|_| world.runs(node))
            }
            Cause::Restart => {
                self.plan([Move::Stop(node), Move::At(step::RESTART, node)]);
                None
            }
            Cause::Unprompted | Cause::Tick | Cause::Straggler | Cause::Again => None,
            Cause::Declared => {
                let kinds: SmallVec<_, KINDS> = self.declared().map(|it| (it, 1)).collect();
                let kind = self.style.choose(&kinds, |_| true, &mut self.rng)?;
                self.at(world, kind, node)
            }
        }
    }

    /// Sometimes, a kind of steps to which the user has given a weight.
    fn kind_of_user(&mut self) -> Option<Kind> {
        let given = &self.options.weights;
        let weights: SmallVec<_, KINDS> =
            given.iter().map(|it| it.1.min(WEIGHT_MAX)).chain([OWN_WEIGHT]).collect();
        Some(given.get(weighted(&mut self.rng, &weights)?)?.0)
    }

    /// Plans a fault that stops a node. What it has sent may then straggle.
    pub(super) fn plan_stop(&mut self, world: &World, node: Id) {
        let can_lose = world.hosts[self.simulator.host_index(node)].process.unsynced() > 0;
        let weight = |kind| match kind {
            step::CRASH => 3,
            step::POWER_LOSS if !can_lose => 1,
            _ if step::is_fault(kind, Attribute::LosesUnsynced) => 8 * u32::from(can_lose),
            _ => 3,
        };
        let stops = step::all_kinds().filter(|&it| step::is_fault(it, Attribute::Stops));
        let stops: SmallVec<_, KINDS> = stops.map(|it| (it, weight(it))).collect();
        let stop = self.style.choose(&stops, |it| self.simulator.declares(it), &mut self.rng);
        // These happen only if the first fault is beyond its limit.
        let others = [step::CRASH, step::POWER_LOSS];
        self.plan(stop.into_iter().chain(others).map(|it| Move::At(it, node)));
        if self.victim.is_none() || self.rng.chance(1, 4) {
            self.note_victim(node);
        }
        if self.rng.chance(1, 2) {
            self.delay(world, |it| it.from == node);
        }
    }

    /// Any step of a kind at a node.
    pub(super) fn at(&mut self, world: &World, kind: Kind, node: Id) -> Option<Step> {
        let mut candidates = Vec::new();
        world.offer_kind(self.simulator, kind, &mut candidates);
        candidates.retain(|step| match *step {
            // Only drifts in which this node's clock differs from all others.
            Step::Drift { slow } => [slow, self.simulator.all() - slow].contains(&[node].into()),
            _ => step.node().is_none_or(|it| it == node),
        });
        pick(&mut self.rng, &candidates).cloned()
    }

    fn command(&mut self, cause: Cause, node: Id) -> Option<Step> {
        let actions: Vec<_> = self.actions(cause, node).collect();
        let weight = |action: &Action| {
            let of_peers = if matches!(action, Action::WithPeer(_)) { 2 } else { 1 };
            // A second command of the same kind undoes the first, or builds on it.
            of_peers
                + if Some(*action) == self.last_action { 2 * actions.len() as u32 / 3 } else { 0 }
        };
        let weights: Vec<_> = actions.iter().map(weight).collect();
        let action = actions[weighted(&mut self.rng, &weights)?];
        self.last_action = Some(action);
        let peer = match action {
            Action::WithPeer(_) => {
                self.choose_node(grammar::PEER, Id::all(self.simulator.nodes).collect())
            }
            Action::Alone(_) => None,
        };
        Some(Step::Act { node, action: action.name().into(), peer, choice: 0 })
    }
}

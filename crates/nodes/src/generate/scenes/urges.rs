//! An *urge* is a timer, a write or a command that may bring quiet nodes nearer to their goal.

use super::handover::Handover;
use super::parts::{Cause, Goal, Timing};
use super::{Move, Scenes, grammar};
use crate::generate::rng::pick_node;
use crate::interface::step;
use crate::world::World;
use crate::{Id, Step};
use highwater_engine::collections::Set;

impl Scenes<'_> {
    pub(super) fn urge(
        &mut self,
        world: &World,
        goal: Goal,
        side: Set<Id>,
        candidate: Option<Id>,
    ) -> Option<Step> {
        let replicas = side - [Id::CONTROLLER].into();
        let leader = self.watch.leader(side).filter(|_| goal != Goal::Election);
        let Some(leader) = leader else {
            // The protocol may have no leader, or show it only by its answers.
            if self.simulator.log.is_none()
                && self.pending_write(world).is_none()
                && self.rng.chance(2, 3)
            {
                let node = candidate.or_else(|| pick_node(&mut self.rng, replicas))?;
                return self.at(world, step::WRITE, node);
            }
            return self.urge_election(world, side, candidate).or_else(|| {
                let node = pick_node(&mut self.rng, replicas)?;
                self.at(world, step::WRITE, node)
            });
        };
        let view = self.watch.views.of(leader);
        let has_absent_member = (self.simulator.all() - side)
            .iter()
            .any(|it| it != Id::CONTROLLER && view.isr.contains(it.into()));
        let laggards = self.laggards(leader, side);
        let needs_write = match goal {
            Goal::Append | Goal::Commit => true,
            Goal::IsrChange => has_absent_member,
            Goal::Compaction => view.committed <= view.compacted,
            _ => false,
        };
        if needs_write && self.pending_write(world) != Some(leader) {
            return self.at(world, step::WRITE, leader);
        }
        let step = match goal {
            Goal::Compaction if !needs_write => self.cause(world, Cause::Command, side),
            _ if self.timing() == Timing::Punctual => None,
            Goal::Commit | Goal::IsrChange if has_absent_member => {
                let is_controller = side.contains(&Id::CONTROLLER) && self.rng.chance(1, 4);
                self.suspect(world, if is_controller { Id::CONTROLLER } else { leader })
            }
            // With a controller, followers usually fetch. Elsewhere, their only timer would begin an election.
            _ if self.simulator.controller.is_some() => {
                let node = pick_node(&mut self.rng, laggards).filter(|_| self.rng.chance(3, 4));
                self.short_timer(world, node.unwrap_or(leader))
            }
            _ => self.short_timer(world, leader),
        };
        step.or_else(|| self.next_timer(world, side))
    }

    fn timing(&mut self) -> Timing {
        self.style.choose(grammar::TIMING, |_| true, &mut self.rng).unwrap_or(Timing::Aimed)
    }

    fn urge_election(
        &mut self,
        world: &World,
        side: Set<Id>,
        candidate: Option<Id>,
    ) -> Option<Step> {
        let followers = self.watch.followers(side);
        // One with the latest log is the most likely to win.
        let [one, other] = [(); 2].map(|()| pick_node(&mut self.rng, followers));
        let log = |it: &Id| (self.watch.views.of(*it).last, self.watch.views.of(*it).entries);
        let best = one.into_iter().chain(other).max_by_key(log);
        let timing = match candidate {
            Some(_) if self.rng.chance(3, 4) => Timing::Aimed,
            _ => self.timing(),
        };
        let step = match (timing, candidate.or(best)) {
            (Timing::Punctual, _) | (_, None) => None,
            (Timing::Aimed, Some(node)) if side.contains(&Id::CONTROLLER) => {
                self.decision(world, node)
            }
            (Timing::Suspecting, _) if side.contains(&Id::CONTROLLER) => {
                self.suspect(world, Id::CONTROLLER)
            }
            (Timing::Aimed, Some(node)) => self.suspect(world, node),
            (Timing::Suspecting, _) => self.suspect(world, one?),
        };
        step.or_else(|| self.next_timer(world, side))
    }

    /// Makes the controller elect a node; or makes that node ask, if it is elected already.
    fn decision(&mut self, world: &World, node: Id) -> Option<Step> {
        let plan = |it: &Handover| it.steps(self.simulator, world, node, &mut self.rng);
        let Some(steps) = self.handover.as_ref().and_then(plan) else {
            return if self.rng.chance(1, 2) {
                self.suspect(world, Id::CONTROLLER)
            } else {
                self.short_timer(world, node)
            };
        };
        let mut steps = steps.into_iter();
        let Some(first) = steps.next() else { return self.short_timer(world, node) };
        // Often the node hears only of its election, and not of the decisions before it.
        if self.rng.chance(1, 2) {
            self.delay(world, |it| it.to == node);
            self.plan(steps.flat_map(|it| [Move::Delay(node), Move::Exactly(it)]));
        } else {
            self.plan(steps.map(Move::Exactly));
        }
        Some(first)
    }

    /// Fires a long timer, and remembers its node in case that is not enough.
    pub(super) fn suspect(&mut self, world: &World, node: Id) -> Option<Step> {
        self.suspecting = Some(node);
        self.long_timer(world, node)
    }
}

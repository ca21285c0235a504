//! Reactions to the last step, before the rest of the scene. Directly after a change, a node has least to fall back on.
//! So that is when a *straggler* (a late message) arrives, or a *strike* interrupts the scene.

use super::grammar::{self, Part};
use super::holds::Fate;
use super::parts::Cause;
use super::watch::{Change, Seen};
use super::{Move, Scenes, Side};
use crate::Id;
use crate::interface::step;
use crate::world::{InFlight, World};
use highwater_engine::collections::Set;

impl Scenes<'_> {
    pub(super) fn react(&mut self, world: &World) {
        let Some(seen) = self.watch.after_step(self.simulator, world) else { return };
        self.hold_stragglers(world, &seen);
        self.plan_straggler(world, &seen);
        self.consider_strike(&seen);
        // Other nodes have enough runs to get there by luck.
        if self.simulator.keeps_instances() {
            self.consider_request(world, &seen);
        }
        self.consider_decision(world, &seen);
        if self.style.requesting.happens(1, &mut self.rng) {
            let side = self.rng.pick(&[Side::Behind, Side::Others, Side::Others]);
            let nodes = self.side(side);
            let request = self.choose_cause(grammar::REQUEST, nodes);
            self.plan([Move::Cause(request, nodes)]);
        }
        // Timeouts overtake work in progress.
        if self.absence.slow.contains(&seen.node) && self.rng.chance(1, 3) {
            self.plan([Move::Cause(Cause::Suspicion, [seen.node].into())]);
        }
        if seen.has_led {
            self.plan_stale_reads();
        }
    }

    /// Holds some of the messages that the step has sent.
    fn hold_stragglers(&mut self, world: &World, seen: &Seen) {
        let wire = &world.shared.wire;
        for message in wire.newest().take_while(|it| it.id >= seen.first_sent) {
            let is_likely =
                seen.change >= Change::Role || self.style.favours(wire.content(message).kind());
            if self.style.straggling.happens(if is_likely { 3 } else { 1 }, &mut self.rng) {
                self.holds.set_fate(message.id, Fate::Straggles);
            }
        }
    }

    /// A straggler may arrive after a change of its receiver, or after a newer message of its link.
    fn plan_straggler(&mut self, world: &World, &Seen { node, sender, change, .. }: &Seen) {
        let times = match change {
            Change::Nothing => sender.is_some().into(),
            Change::Data => 1,
            Change::Role | Change::Rewrite => 2,
        };
        if self.style.arriving.happens(times, &mut self.rng) {
            let (next, age) = (world.shared.wire.next_id(), self.style.straggler_age);
            let is_wanted = |it: InFlight| {
                it.to == node
                    && (change > Change::Nothing || Some(it.from) == sender)
                    && it.id.0 + u64::from(age) <= next.0
            };
            let late = self.straggler(world, is_wanted);
            self.plan(late.map(|it| Move::Deliver(it.id)));
        }
    }

    fn consider_strike(&mut self, seen: &Seen) {
        // Before the first fault, every kind of messages is new.
        let receiver = seen.gets_new_kind.filter(|_| self.victim.is_some());
        let times = match seen.change {
            _ if receiver.is_some() => 8,
            Change::Nothing => 0,
            Change::Data => 1,
            Change::Role => 2,
            Change::Rewrite => 12,
        };
        if self.style.striking.happens(times, &mut self.rng) {
            let node = receiver.filter(|_| self.rng.chance(1, 2)).unwrap_or(seen.node);
            self.strike(grammar::STRIKE, node);
        }
    }

    /// Lets something happen at a node, or begins another episode, in which it is often left behind.
    pub(super) fn strike(&mut self, causes: Part<Cause>, node: Id) {
        match self.choose_cause(causes, [node].into()) {
            Cause::Unprompted => {
                self.moves = vec![Move::Leave(self.rng.pick(&[Some(node), None]))];
                if self.rng.chance(1, 2) {
                    self.plan([Move::Repair, Move::Return(Set::new())]);
                }
            }
            cause => self.plan([Move::Cause(cause, [node].into())]),
        }
    }

    /// Plans reads at leaders whose HW lags, because only they can expose a stale read.
    fn plan_stale_reads(&mut self) {
        let committed = self.watch.views.all().iter().map(|it| it.committed).max();
        for node in Id::all(self.simulator.nodes) {
            let view = self.watch.views.of(node);
            let lags = view.leads && Some(view.committed) < committed;
            if lags && self.style.probing.happens(1, &mut self.rng) {
                self.plan([Move::At(step::READ, node)]);
            }
        }
    }
}

//! Reactions to a controller's decision, before it is taken, and before the leader has heard of it.

use super::holds::{Barrier, Fate, Kinds};
use super::parts::{Cause, Goal};
use super::watch::{Change, Seen};
use super::{Move, Scenes, Side};
use crate::Id;
use crate::world::World;

impl Scenes<'_> {
    /// Sometimes restarts a follower while the leader's request for it is on its way.
    pub(super) fn consider_request(&mut self, world: &World, seen: &Seen) {
        let view = self.watch.views.of(seen.node);
        let is_outside = |&it: &Id| it != Id::CONTROLLER && !view.isr.contains(it.into());
        let mut sent = world.shared.wire.newest().take_while(|it| it.id >= seen.first_sent);
        if view.leads
            && let Some(joiner) = seen.sender.filter(is_outside)
            && let Some(request) = sent.find(|it| it.to == Id::CONTROLLER)
            && self.disturbs_join()
        {
            self.holds.set_fate(request.id, Fate::Waits);
            let scene =
                |cause| [Move::Cause(cause, [joiner].into()), Move::Goal(Goal::Quiet, None)];
            let scenes = [Cause::Restart, Cause::Heartbeat].into_iter().flat_map(scene);
            self.plan(scenes.chain([Move::Deliver(request.id)]));
        }
    }

    /// Sometimes leaves behind a leader that has just been replaced, or a follower that has just joined the ISR.
    pub(super) fn consider_decision(&mut self, world: &World, seen: &Seen) {
        if seen.node != Id::CONTROLLER || seen.change != Change::Role {
            return;
        }
        let Some(leader) = self.watch.leader(self.side(Side::Others)) else { return };
        let Some(decided) = world.assignment(self.simulator) else { return };
        if self.moves.iter().any(|it| matches!(it, Move::Pursue(it) if it.has_candidate())) {
            return;
        }
        let known = self.watch.views.of(leader).isr;
        let has_joined = |&it: &Id| decided.isr.contains(it.into()) && !known.contains(it.into());
        if decided.leader != Some(leader.into()) {
            if self.rng.chance(1, 4) {
                self.moves = vec![Move::Leave(Some(leader))];
            }
        } else if let Some(joiner) = Id::all(self.simulator.nodes).find(has_joined)
            && self.disturbs_join()
        {
            self.hide_decision(world, seen, leader);
            // The leader asks again, and may then give up on the joiner.
            let timer = |cause| Move::Cause(cause, [leader].into());
            self.moves.clear();
            self.plan([
                timer(Cause::Heartbeat),
                timer(Cause::Heartbeat),
                Move::Goal(Goal::Quiet, None),
                timer(Cause::Suspicion),
                Move::Leave(Some(joiner)),
            ]);
        }
    }

    fn disturbs_join(&mut self) -> bool {
        self.grammar.joins > 0 && self.rng.chance(1, self.grammar.joins)
    }

    /// Keeps from a node the controller's answer, and all messages of the kind in which it tells the others.
    fn hide_decision(&mut self, world: &World, seen: &Seen, node: Id) {
        let wire = &world.shared.wire;
        let mut sent = wire.newest().take_while(|it| it.id >= seen.first_sent);
        let news = sent.find(|it| it.to != node).map(|it| wire.content(it).kind());
        let (from, to) = ([Id::CONTROLLER].into(), [node].into());
        self.holds.barriers.extend(news.map(|it| Barrier { from, to, kinds: Kinds::One(it) }));
        self.delay(world, |it| {
            it.to == node && it.id >= seen.first_sent && Some(wire.content(*it).kind()) != news
        });
    }
}

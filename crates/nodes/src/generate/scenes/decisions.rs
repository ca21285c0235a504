//! A controller's decision may begin an episode, before the leader has heard of it.

use super::holds::{Barrier, Kinds};
use super::parts::{Cause, Goal};
use super::watch::{Change, Seen};
use super::{Move, Scenes, Side};
use crate::Id;
use crate::world::World;

impl Scenes<'_> {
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
            && self.grammar.retries > 0
            && self.rng.chance(1, self.grammar.retries)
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

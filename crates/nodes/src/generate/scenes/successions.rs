//! Scenes with two elections within one lease. A leader renews its lease and is cut off. The others begin two epochs in
//! quick *succession*, and commit a write. Then the deposed leader gets a read.
//!
//! The first successor usually knows of the lease, and waits for its end. The second may know only of the first.

use super::handover::exclusion;
use super::races::TALK;
use super::{Move, PROGRESS_MAX, Scenes};
use crate::Id;
use crate::checks::summary::Summaries;
use crate::generate::rng::pick;
use crate::interface::step;
use crate::world::World;
use highwater_invariants::LeaderEpoch;

/// Number of scenes after which a succession is given up.
const ATTEMPTS_MAX: u32 = 12;

/// Steps for a write without the deposed leader. They are few, because a correct protocol waits for the lease.
const WRITE: Move = Move::Progress { steps: 40, write: None };

/// How far the present succession has come.
#[derive(Clone, Copy, Default)]
pub(super) enum Succession {
    #[default]
    Healing,
    /// The cluster has had the time to commit a write, and to renew a lease.
    Serving,
    Electing(Elections),
}

#[derive(Clone, Copy)]
pub(super) struct Elections {
    deposed: Id,
    /// The epoch of the latest leader.
    epoch: LeaderEpoch,
    has_successor: bool,
    /// Number of scenes so far.
    attempts: u32,
}

impl Scenes<'_> {
    /// Draws the next scene of a succession.
    #[inline(never)]
    pub(super) fn plan_succession(&mut self, world: &World, summaries: &Summaries) {
        self.moves.extend(world.shared.down.iter().map(|node| Move::At(step::RESTART, node)));
        let leader = self.leaders(summaries).pop();
        match (std::mem::take(&mut self.succession), leader) {
            (Succession::Serving, Some(deposed)) => {
                self.side.remove(&deposed);
                let epoch = summaries.of(deposed).epoch;
                let elections = Elections { deposed, epoch, has_successor: false, attempts: 0 };
                self.succession = Succession::Electing(elections);
            }
            (Succession::Electing(elections), _) if elections.attempts < ATTEMPTS_MAX => {
                self.plan_elections(world, summaries, elections);
            }
            // Usual scenes vary the beginning.
            _ if self.rng.chance(1, 4) => self.plan_split(world, summaries),
            _ => {
                self.plan_reunion(self.simulator.all(), leader.unwrap_or(self.active));
                self.moves.push_back(Move::Progress { steps: PROGRESS_MAX, write: None });
                self.succession = Succession::Serving;
            }
        }
    }

    fn plan_elections(&mut self, world: &World, summaries: &Summaries, mut elections: Elections) {
        let Elections { deposed, epoch, has_successor, .. } = elections;
        let leader = self.leaders(summaries).pop().unwrap_or(deposed);
        if leader == deposed || summaries.of(leader).epoch <= epoch {
            self.plan_next_epoch(world, summaries, elections, leader);
        } else if has_successor {
            return self.moves.extend([WRITE, Move::At(step::READ, deposed), TALK]);
        } else {
            elections.epoch = summaries.of(leader).epoch;
            elections.has_successor = true;
            // The successor may tell the others what it knows, or shrink the ISR.
            if self.rng.chance(1, 2) {
                self.moves.extend([TALK, Move::LongTimer(leader), WRITE]);
            }
        }
        elections.attempts += 1;
        self.succession = Succession::Electing(elections);
    }

    /// One attempt to begin an epoch. A controller may also do that by dropping the deposed leader.
    fn plan_next_epoch(
        &mut self,
        world: &World,
        summaries: &Summaries,
        Elections { deposed, epoch, has_successor, .. }: Elections,
        leader: Id,
    ) {
        if has_successor
            && self.rng.chance(1, 2)
            && let Some(steps) = exclusion(self.simulator, world, deposed, &mut self.rng)
        {
            self.moves.extend(steps.into_iter().map(Move::Exactly));
            return self.moves.push_back(Move::Election { steps: 40, epoch: Some(epoch) });
        }
        let mut candidates: Vec<_> = Id::all(self.simulator.nodes).collect();
        candidates.retain(|&it| it != deposed && it != leader);
        if let Some(&to) = pick(&mut self.rng, &candidates) {
            self.plan_election(world, summaries, leader, to);
        }
    }
}

//! Scenes in which a node leads, loses the lead, and leads again. It is the *first* leader.
//!
//! In its first term, only the *informed* followers get its last writes. A *successor* without those writes takes over,
//! and changes the logs. So whatever the first leader remembers of its followers is wrong when it comes back.

use super::races::TALK;
use super::{Move, PROGRESS_MAX, Scenes};
use crate::Id;
use crate::checks::summary::Summaries;
use crate::generate::rng::pick;
use crate::interface::step;
use crate::world::World;
use highwater_engine::collections::Set;
use highwater_ticks::kernel::MessageId;

/// Number of scenes after which an election is given up.
const ATTEMPTS_MAX: u32 = 24;

/// How far the present comeback has come.
#[derive(Clone, Copy)]
pub(super) struct Comeback {
    phase: Phase,
    first: Id,
    successor: Id,
    informed: Set<Id>,
    /// Number of scenes of this election so far.
    attempts: u32,
}

#[derive(Clone, Copy)]
enum Phase {
    /// The successor is being elected.
    Depose,
    /// The first leader is being elected again.
    Return,
    /// It has written in its second term.
    Done,
}

impl Scenes<'_> {
    /// Draws the next scene of a comeback.
    pub(super) fn plan_comeback(&mut self, world: &World, summaries: &Summaries) {
        self.moves.extend(world.shared.down.iter().map(|node| Move::At(step::RESTART, node)));
        let leader = self.leaders(summaries).pop();
        let Some(mut comeback) = self.comeback.take() else {
            // Usual scenes vary the beginning. Only they follow the user's weights.
            let quarters = if self.options.weights.is_empty() { 1 } else { 3 };
            if self.rng.chance(quarters, 4) {
                return self.plan_split(world, summaries);
            }
            return self.plan_first_term(leader);
        };
        let Comeback { first, successor, .. } = comeback;
        comeback.attempts += 1;
        match (comeback.phase, leader) {
            (Phase::Depose, Some(other)) if other != first => {
                comeback.successor = other;
                comeback.informed.remove(&other);
                self.plan_interregnum(comeback, summaries);
                comeback.phase = Phase::Return;
                comeback.attempts = 0;
            }
            (Phase::Return, Some(again)) if again == first => {
                self.plan_second_term(comeback);
                comeback.phase = Phase::Done;
            }
            // A further election could repair the harm before the recovery shows it.
            (Phase::Done, _) if self.steps >= *self.options.operations.start() => {
                self.length = self.steps;
            }
            (Phase::Depose, _) if comeback.attempts <= ATTEMPTS_MAX => {
                self.plan_election(world, summaries, first, successor);
            }
            (Phase::Return, _) if comeback.attempts <= ATTEMPTS_MAX => {
                // It may need the latest entries, or a place in the ISR.
                if comeback.attempts.is_multiple_of(8) {
                    self.plan_reunion(self.simulator.all(), leader.unwrap_or(successor));
                }
                self.plan_election(world, summaries, successor, first);
            }
            _ => return self.plan_reunion(self.simulator.all(), leader.unwrap_or(first)),
        }
        self.comeback = Some(comeback);
    }

    /// The leader gives some writes to too few followers for a commit.
    fn plan_first_term(&mut self, leader: Option<Id>) {
        let everyone = self.simulator.all();
        let mut followers: Vec<_> = Id::all(self.simulator.nodes).collect();
        followers.retain(|&it| Some(it) != leader);
        let (Some(first), Some(&successor)) = (leader, pick(&mut self.rng, &followers)) else {
            self.side = everyone;
            return self.moves.push_back(Move::Progress { steps: PROGRESS_MAX, write: None });
        };
        followers.retain(|&it| it != successor);
        // An ISR commits with all its members, and other protocols with a majority.
        let has_controller = self.simulator.controller.is_some();
        if !has_controller {
            followers.truncate(self.simulator.nodes / 2 - 1);
        }
        let informed: Set<Id> = followers.into_iter().collect();
        self.moves.push_back(Move::Side(informed | [first].into()));
        for _ in 0..self.rng.pick(&[1, 2, 3, 5]) {
            self.moves.extend([Move::At(step::WRITE, first), TALK]);
        }
        // Followers that poll need a turn.
        if has_controller {
            for node in informed {
                self.moves.extend([Move::ShortTimer(node), TALK]);
            }
        }
        let voters = everyone - informed - [first].into();
        self.moves.push_back(Move::Side(voters));
        self.comeback =
            Some(Comeback { phase: Phase::Depose, first, successor, informed, attempts: 0 });
    }

    /// The successor changes the logs. The first leader need not hear of that if it stays in the ISR.
    fn plan_interregnum(&mut self, comeback: Comeback, summaries: &Summaries) {
        let Comeback { first, successor, informed, .. } = comeback;
        let mut hearers = self.simulator.all();
        if summaries.of(successor).isr.contains(first.into()) && self.rng.chance(3, 4) {
            hearers.remove(&first);
        }
        if self.rng.chance(1, 3) {
            hearers = hearers - informed;
        }
        if self.rng.chance(1, 2) {
            self.moves.push_back(Move::At(step::WRITE, successor));
        }
        self.plan_reunion(hearers, successor);
        if let Some(node) = informed.first()
            && self.rng.chance(1, 6)
        {
            let stop = self.any_stop();
            self.moves.extend([Move::At(stop, node), Move::At(step::RESTART, node)]);
        }
        self.moves.push_back(Move::Side(self.simulator.all() - informed));
    }

    /// The first leader writes before it hears from the informed followers.
    fn plan_second_term(&mut self, Comeback { first, successor, informed, .. }: Comeback) {
        let mut side = self.simulator.all() - informed;
        if self.rng.chance(1, 2) {
            side = side & [first, successor, Id::CONTROLLER].into();
        }
        self.moves.extend([Move::Side(side), TALK]);
        for _ in 0..self.rng.below(3) {
            self.moves.extend([Move::At(step::WRITE, first), TALK]);
        }
        self.moves.extend([Move::At(step::READ, first), TALK]);
    }

    /// These nodes get their late messages, and a heartbeat.
    pub(super) fn plan_reunion(&mut self, side: Set<Id>, leader: Id) {
        self.first_fresh = MessageId(0);
        self.late.clear();
        self.moves.extend([Move::Side(side), TALK, Move::ShortTimer(leader), TALK]);
        if self.simulator.controller.is_some() {
            for node in side - [leader, Id::CONTROLLER].into() {
                self.moves.extend([Move::ShortTimer(node), TALK]);
            }
        }
    }

    /// One attempt to replace the leader `from` by `to`.
    pub(super) fn plan_election(&mut self, world: &World, summaries: &Summaries, from: Id, to: Id) {
        if self.simulator.controller.is_some() {
            self.plan_decision(world, from, to);
        } else {
            // Voters may ignore a candidate until their own timers have run out.
            let timer = if self.rng.chance(2, 3) { Move::LongTimer(to) } else { Move::Timer };
            self.moves.push_back(timer);
        }
        // Without a log, only an answer shows who leads.
        if self.simulator.log.is_none() {
            return self.moves.extend([TALK, Move::At(step::WRITE, to), TALK]);
        }
        let epoch = self.leaders(summaries).pop().map(|leader| summaries.of(leader).epoch);
        self.moves.push_back(Move::Election { steps: 40, epoch });
    }

    /// Makes the controller elect `to`, which hears only of that.
    fn plan_decision(&mut self, world: &World, from: Id, to: Id) {
        let Some(steps) = self.handover.steps(self.simulator, world, from, to, &mut self.rng)
        else {
            self.plan_reunion(self.side, to);
            return self.moves.push_back(Move::LongTimer(Id::CONTROLLER));
        };
        if steps.is_empty() {
            return self.plan_reunion(self.side, to);
        }
        for step in steps {
            self.moves.extend([Move::Delay, Move::Exactly(step)]);
        }
    }
}

//! The end of an episode: how the nodes that were left behind return.

use super::episodes::Absence;
use super::holds::Fate;
use super::parts::{Backlog, Ending, Goal};
use super::{Move, Scenes, Side, grammar};
use crate::generate::rng::pick;
use crate::interface::step;
use crate::world::{InFlight, World};
use crate::{Fault, Id};
use highwater_engine::collections::Set;

/// The most messages of a backlog that arrive or are lost at once. Outdated ones are the most harmful.
const BACKLOG_MAX: usize = 8;
const OUTDATED_MAX: usize = 24;

impl Scenes<'_> {
    pub(super) fn end_episode(&mut self) {
        let Absence { behind, first, .. } = self.absence;
        let candidate = first.filter(|&it| it != Id::CONTROLLER);
        let is_possible = |it| it != Ending::Leads || candidate.is_some();
        let ending = self.style.choose(self.grammar.ending, is_possible, &mut self.rng);
        let unaware = self.scenes_of(&self.grammar.unaware, Side::Behind);
        if ending == Some(Ending::StaysAway) {
            return self.plan([unaware]);
        }
        let mut moves = vec![Move::Repair, unaware];
        if ending == Some(Ending::Leads) {
            // Its company learns of the others' log, so all that it remembers of them is wrong.
            let alone: Set<Id> = candidate.into_iter().collect();
            if self.rng.chance(3, 4) {
                // Only a controller can elect a node that lacks the latest epoch.
                let quarters = if self.simulator.controller.is_some() { 3 } else { 2 };
                let unheard = if self.rng.chance(quarters, 4) { alone } else { Set::new() };
                moves.extend([Move::Return(unheard), Move::Goal(Goal::CatchUp, None)]);
            }
            let company = if self.rng.chance(1, 4) { Set::new() } else { behind - alone };
            let second_term = self.scenes_of(&grammar::SECOND_TERM, Side::Others);
            moves.extend([
                Move::Return(company),
                Move::Goal(Goal::Election, candidate),
                second_term,
            ]);
        }
        let reunion = self.choose_goal(self.grammar.reunion, self.simulator.all());
        moves.extend([Move::Return(Set::new()), Move::Goal(reunion, None)]);
        self.plan(moves);
    }

    pub(super) fn repair(&mut self, world: &World) {
        let shared = &world.shared;
        self.plan(shared.down.into_iter().map(|it| Move::At(step::RESTART, it)));
        self.plan(shared.paused.into_iter().map(|it| Move::At(step::RESUME, it)));
        self.plan([Move::At(step::HEAL, self.watch.active)]);
    }

    /// Releases the held messages, except for those of the nodes that are `staying` away.
    pub(super) fn come_back(&mut self, world: &World, staying: Set<Id>) {
        let mut held = self.holds.open(&world.shared.wire);
        self.watch.unchanged = 0;
        let behind = std::mem::take(&mut self.absence).behind;
        if !staying.is_empty() {
            self.separate(staying);
            held.retain(|&it| !self.holds.has(&world.shared.wire, it));
        }
        // A late message would block its link.
        if self.simulator.is_fifo() {
            self.holds.forget_fates();
        }
        // Stragglers from before the episode are old messages too.
        if self.rng.chance(1, 2) {
            let is_meant = |it: &InFlight| {
                behind.contains(&it.to)
                    && !staying.contains(&it.from)
                    && self.holds.fate(*it) == Fate::Straggles
            };
            held.extend(world.shared.wire.messages().filter(is_meant));
            held.sort_unstable_by_key(|it| it.position);
        }
        self.release(held);
    }

    /// Draws what becomes of these messages, which are the oldest first.
    fn release(&mut self, mut held: Vec<InFlight>) {
        let Some(&any) = pick(&mut self.rng, &held) else { return };
        let is_fifo = self.simulator.is_fifo();
        let is_possible = |backlog| match backlog {
            Backlog::Dropped => self.simulator.faults.has(Fault::Drop),
            Backlog::OldestFirst | Backlog::OutdatedFirst | Backlog::OneLink => true,
            Backlog::NewestFirst | Backlog::Straggles | Backlog::Waits => !is_fifo,
        };
        let backlog = self.style.choose(self.grammar.backlog, is_possible, &mut self.rng);
        let fate = match backlog {
            _ if is_fifo => Fate::Flows,
            None | Some(Backlog::OldestFirst) => Fate::Flows,
            Some(Backlog::Waits | Backlog::Dropped) => Fate::Waits,
            _ => Fate::Straggles,
        };
        for message in &held {
            self.holds.set_fate(message.id, fate);
        }
        let on_link = held.iter().filter(|it| (it.from, it.to) == (any.from, any.to));
        let newest = held.iter().rev().take(BACKLOG_MAX).map(|it| it.id);
        match backlog {
            Some(Backlog::NewestFirst) => self.plan(newest.map(Move::Deliver)),
            Some(Backlog::OutdatedFirst) => {
                held.retain(|it| self.watch.is_outdated(*it));
                self.plan(held.iter().take(OUTDATED_MAX).map(|it| Move::Deliver(it.id)));
            }
            Some(Backlog::Dropped) => self.plan(newest.map(Move::Drop)),
            Some(Backlog::OneLink) => {
                self.plan(on_link.take(BACKLOG_MAX).map(|it| Move::Deliver(it.id)));
            }
            _ => {}
        }
    }
}

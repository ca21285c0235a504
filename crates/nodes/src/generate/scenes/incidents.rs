//! Scenes in which an operator acts during an incident. Nodes fail and stay away, so that the cluster is below its
//! minimum, or without a leader, when the next command comes. No message is held, which leaves the steps for commands.

use super::races::TALK;
use super::{Move, Scenes};
use crate::Id;
use crate::checks::summary::Summaries;
use crate::generate::rng::{pick, weighted};
use crate::interface::step;
use crate::world::World;
use highwater_engine::collections::Set;
use highwater_invariants::NodeSet;
use highwater_ticks::kernel::MessageId;

impl Scenes<'_> {
    /// Draws the next scene of an incident.
    pub(super) fn plan_incident(&mut self, world: &World, summaries: &Summaries) {
        self.is_interrupted = false;
        self.holds.end(&world.shared.wire, &mut self.late);
        self.late.clear();
        self.first_fresh = MessageId(0);
        let any = Id::new(self.rng.below(self.simulator.nodes as u32) as usize);
        let leader = self.leaders(summaries).last().copied().unwrap_or(any);
        // A node may stop because of a command, such as its removal.
        for node in world.shared.stopped() {
            if self.rng.chance(2, 3) {
                self.plan_return(node);
            }
        }
        let has_commit = summaries.all().iter().any(|it| it.committed > 0);
        // An incident is at its worst while the leader is alone.
        let of_leaving = if summaries.of(leader).isr.len() > 1 { 8 } else { 2 };
        match weighted(
            &mut self.rng,
            &[if has_commit { 2 } else { 24 }, 10, 2, of_leaving, 2, 1, 2],
        ) {
            Some(0) => self.plan_requests(leader, any),
            Some(1) => {
                self.moves.push_back(Move::Command(Id::CONTROLLER));
                if self.rng.chance(1, 2) {
                    self.moves.push_back(TALK);
                    self.plan_requests(leader, any);
                }
            }
            Some(2) => self.moves.push_back(Move::Command(self.rng.pick(&[leader, leader, any]))),
            Some(3) => self.plan_absence(summaries.of(leader).isr, leader),
            // The controller gives up on some node, which may be the leader, with a write that only it has.
            Some(4) => {
                if self.rng.chance(1, 2) {
                    self.moves.push_back(Move::At(step::WRITE, leader));
                }
                self.moves.push_back(Move::LongTimer(Id::CONTROLLER));
            }
            Some(5) => {
                let stop = self.any_stop();
                self.moves.push_back(Move::At(stop, any));
            }
            _ => {
                let away: Set<Id> = (self.simulator.all() - self.side) | world.shared.down;
                let away: Vec<_> = away.into_iter().chain([any]).collect();
                let node = pick(&mut self.rng, &away).copied().unwrap_or(any);
                self.plan_return(node);
            }
        }
        // Otherwise the next event comes before anyone knows of this one.
        if self.rng.chance(7, 8) {
            self.moves.push_back(TALK);
        }
    }

    /// A member of the ISR falls silent, and the leader or the controller usually notices.
    fn plan_absence(&mut self, isr: NodeSet, leader: Id) {
        let is_meant = |&it: &Id| it != leader && isr.contains(it.into());
        let followers: Vec<_> = Id::all(self.simulator.nodes).filter(is_meant).collect();
        let node = pick(&mut self.rng, &followers).copied().unwrap_or(leader);
        self.side.remove(&node);
        if node != leader && self.rng.chance(3, 4) {
            self.moves.extend([Move::At(step::WRITE, leader), TALK, Move::LongTimer(leader)]);
        } else {
            self.moves.push_back(Move::LongTimer(Id::CONTROLLER));
        }
    }

    fn plan_requests(&mut self, leader: Id, any: Id) {
        let read = self.rng.pick(&[step::READ, step::LOCAL_READ, step::LOCAL_READ]);
        if self.rng.chance(1, 2) {
            self.moves.push_back(Move::At(read, any));
        }
        let is_weak = self.simulator.declares(step::LEADER_WRITE) && self.rng.chance(1, 3);
        let write = if is_weak { step::LEADER_WRITE } else { step::WRITE };
        self.moves.push_back(Move::At(write, leader));
    }

    fn plan_return(&mut self, node: Id) {
        self.side.insert(node);
        self.moves.extend([Move::At(step::RESTART, node), Move::ShortTimer(node), TALK]);
    }
}

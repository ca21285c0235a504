//! The usual scenes: the cluster splits, one thing happens, and one side goes on without the other.

use super::{Move, PROGRESS_MAX, Scenes};
use crate::Id;
use crate::checks::summary::Summaries;
use crate::generate::rng::{pick, weighted};
use crate::interface::faults::Attribute;
use crate::interface::step;
use crate::world::World;
use highwater_engine::model::Kind;
use highwater_ticks::kernel::MessageId;
use smallvec::SmallVec;

/// Number of steps after which a side stops waiting for a new leader.
const ELECTION_MAX: u32 = 60;

impl Scenes<'_> {
    /// Redraws which messages are delayed, and plans a crash, a late message or a timeout at the node of the last step.
    fn plan_in_window(&mut self, world: &World, leader: Id) {
        let wire = &world.shared.wire;
        let node = self.active;
        let rng = &mut self.rng;
        if !self.simulator.is_fifo() {
            self.first_fresh = MessageId(0);
            self.late = wire.messages().filter(|_| rng.chance(1, 2)).map(|it| it.id).collect();
        }
        match rng.below(6) {
            0 => {
                let kind = self.any_stop();
                self.moves.extend([Move::At(kind, node), Move::At(step::RESTART, node)]);
            }
            1 | 2 => {
                let waiting: Vec<_> = wire.messages().filter(|it| it.to == node).collect();
                self.moves.extend(pick(rng, &waiting).map(|it| Move::Late(it.id)));
            }
            3 => self.moves.push_back(Move::At(step::TIMEOUT, node)),
            _ => {}
        }
        if self.rng.chance(1, 2) {
            self.moves.push_back(Move::At(step::WRITE, leader));
        }
        self.moves.push_back(Move::Talk(self.rng.pick(&[0, 3, 60, 60])));
    }

    /// Draws the next scene.
    pub(super) fn plan_split(&mut self, world: &World, summaries: &Summaries) {
        let setup = self.simulator.setup;
        let wire = &world.shared.wire;
        let leaders = self.leaders(summaries);
        self.holds.end(wire, &mut self.late);
        if self.is_interrupted || self.rng.chance(1, self.style.splits_one_in) {
            self.split(leaders.last().copied());
        }
        let any = self.any_node();
        let leader = pick(&mut self.rng, &leaders).copied().unwrap_or(any);
        if std::mem::take(&mut self.is_interrupted) {
            return self.plan_in_window(world, leader);
        }
        let outside = (setup.all() - self.side).first().unwrap_or(any);
        let node = self.rng.pick(&[any, self.active, leader, outside]);
        // On a FIFO link, a late message would block all others.
        if self.rng.chance(1, self.style.holds_one_in) && !setup.is_fifo() {
            self.first_fresh = wire.next_id();
            self.late.clear();
        }
        let kind =
            weighted(&mut self.rng, &self.style.weights).unwrap_or(step::UNEVEN_POWER_LOSS.0);
        let stopped = world.shared.stopped().into_iter().filter(|_| self.rng.chance(1, 2));
        self.moves.extend(stopped.map(|node| Move::At(step::RESTART, node)));
        self.plan_stale_reads(summaries);
        match Kind(kind) {
            // The next scene meets a leader that has not done anything yet.
            step::TIMEOUT if setup.log.is_some() && self.rng.chance(1, 3) => {
                let epoch = leaders.last().map(|&leader| summaries.of(leader).epoch);
                return self.moves.extend([
                    Move::At(step::TIMEOUT, node),
                    Move::Election { steps: ELECTION_MAX, epoch },
                ]);
            }
            step::WAIT if self.rng.chance(2, 3) => {
                for _ in 0..=self.rng.below(3) {
                    self.moves.extend([Move::Timer, Move::Talk(60)]);
                }
            }
            step::TICK => self.moves.push_back(Move::Progress { steps: PROGRESS_MAX, write: None }),
            kind @ (step::WRITE | step::LEADER_WRITE) => {
                self.moves.push_back(Move::At(kind, leader));
            }
            kind if step::is_fault(kind, Attribute::Stops) => {
                self.moves.extend([Move::At(kind, node), Move::At(step::RESTART, node)]);
            }
            step::DELIVER => self.plan_late(world, node),
            kind => self.moves.push_back(Move::At(kind, node)),
        }
        if Kind(kind) != step::TICK && self.rng.chance(1, 4) {
            self.plan_late(world, node);
        }
        self.moves.push_back(Move::Talk(self.rng.pick(&[0, 0, 1, 2, 3, 5, 60, 60, 60, 60])));
    }

    /// Plans reads at leaders whose HW lags, because only they can expose a stale read.
    pub(super) fn plan_stale_reads(&mut self, summaries: &Summaries) {
        let leaders = self.leaders(summaries);
        let committed = summaries.all().iter().map(|it| it.committed).max();
        for &leader in leaders.iter().filter(|&&it| Some(summaries.of(it).committed) < committed) {
            if self.rng.chance(1, 2) {
                self.moves.push_back(Move::At(step::READ, leader));
            }
        }
    }

    /// Delivers any one message, or the oldest ones that wait for a node.
    fn plan_late(&mut self, world: &World, node: Id) {
        let wire = &world.shared.wire;
        let waiting = wire.len() as u32;
        if self.rng.chance(1, 2) {
            let one = wire.messages().nth(self.rng.below(waiting) as usize);
            self.moves.extend(one.map(|it| Move::Late(it.id)));
        } else {
            let some = self.rng.below(1 + waiting);
            let oldest = wire.messages().take(self.rng.pick(&[waiting, some]) as usize);
            self.moves.extend(oldest.filter(|it| it.to == node).map(|it| Move::Late(it.id)));
        }
    }

    /// Draws a new side: all nodes, or all but a minority that often includes the latest leader.
    fn split(&mut self, leader: Option<Id>) {
        self.side = self.simulator.all();
        let minority = ((self.simulator.nodes - 1) / 2).max(1);
        for round in 0..if self.rng.chance(1, 4) { 0 } else { minority } {
            let any = self.any_node();
            let out = match leader {
                Some(leader) if round == 0 && self.rng.chance(1, 2) => leader,
                _ => any,
            };
            self.side.remove(&out);
        }
    }

    pub(super) fn any_node(&mut self) -> Id {
        self.simulator.id(self.rng.below(self.simulator.hosts() as u32) as usize)
    }

    /// A fault that stops a node, among those of the model.
    pub(super) fn any_stop(&mut self) -> Kind {
        let stops = step::all_kinds().filter(|&it| step::is_fault(it, Attribute::Stops));
        let mut stops: SmallVec<_, 8> = stops.filter(|&it| self.simulator.declares(it)).collect();
        stops.sort_unstable_by_key(|&it| (step::class_of(it).0, it.0));
        pick(&mut self.rng, &stops).copied().unwrap_or(step::CRASH)
    }
}

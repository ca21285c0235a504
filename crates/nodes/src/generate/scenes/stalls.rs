//! *Stalls*: a node's work in progress (its timers of 0 ticks) is held back, as by a slow disk. Meanwhile the node gets
//! messages, and its other timers fire.

use super::races::TALK;
use super::stragglers::FLOW;
use super::{Move, Plot, Scenes};
use crate::generate::rng::{next_timer, pick};
use crate::generate::shape::mixed;
use crate::generate::summary::Summaries;
use crate::world::World;
use crate::{Id, Step, step};
use smallvec::SmallVec;

/// Number of stalls in a run. More would leave few steps for its other scenes.
const STALLS_MAX: u32 = 2;

#[derive(Default)]
pub(super) struct Stall {
    /// Number of stalls that may yet begin.
    left: u32,
    /// The node whose work is held back.
    pub node: Option<Id>,
    /// Whether the moves of this stall have yet to be planned.
    pub is_new: bool,
}

impl Scenes<'_> {
    /// Allows or forbids stalls in this run.
    pub const fn with_stalls(mut self, has_stalls: bool) -> Self {
        self.stall.left = if has_stalls { STALLS_MAX } else { 0 };
        self
    }

    /// Whether the work that this node is about to finish is held back. One node stalls at a time.
    #[cold]
    #[inline(never)]
    pub(super) fn stalls(&mut self, node: Id) -> bool {
        if self.stall.node.is_some() || self.stall.left == 0 {
            return self.stall.node == Some(node);
        }
        // The salt decides, so that styles without stalls, and models without such work, use no random numbers.
        let one_in = match mixed(self.style.salt.into()) >> 61 {
            0 | 1 => 2,
            2 | 3 => 8,
            _ => return false,
        };
        if self.rng.chance(1, one_in) {
            self.stall = Stall { left: self.stall.left - 1, node: Some(node), is_new: true };
        }
        self.stall.is_new
    }

    /// Plans writes and timeouts during a new stall, before the rest of the scene.
    #[cold]
    #[inline(never)]
    pub(super) fn plan_stall(&mut self, world: &World) {
        self.stall.is_new = false;
        let Some(node) = self.stall.node else { return };
        let planned = self.moves.len();
        let leader = self.leaders(&Summaries::new(self.simulator, world)).pop();
        let is_flowing = self.plot() == Plot::Stragglers;
        let talk = || if is_flowing { FLOW } else { TALK };
        for _ in 0..self.rng.pick(&[0, 1, 1, 2, 3]) {
            if self.rng.chance(1, 3) {
                self.moves.extend(leader.map(|it| Move::At(step::WRITE, it)));
            }
            self.moves.extend([Move::StalledTimer, talk()]);
        }
        match self.rng.below(4) {
            // The stall lasts into the next scenes.
            0 => {}
            // The work is lost, so it shows whether anything has relied on it. The crash happens only if the power loss
            // is beyond its limit.
            1 => {
                self.moves.push_back(talk());
                let stop = [step::POWER_LOSS, step::CRASH, step::RESTART];
                self.moves.extend(stop.map(|it| Move::At(it, node)));
                self.moves.push_back(Move::EndStall);
            }
            _ => self.moves.extend([Move::EndStall, talk()]),
        }
        self.moves.rotate_left(planned);
    }

    /// May end a stall, between two scenes.
    pub(super) fn consider_ending_stall(&mut self) {
        if self.stall.node.is_some() && self.rng.chance(1, 2) {
            self.stall.node = None;
        }
    }

    /// Another timer of the stalled node, whatever its length. It is often the newest, which may be the work's timeout.
    #[cold]
    #[inline(never)]
    pub(super) fn stalled_timer(&mut self, world: &World) -> Option<Step> {
        let node = self.stall.node?;
        let timers = self.timers(world, node).enumerate();
        let ready: SmallVec<[_; 8]> = timers.filter_map(|(it, ticks)| ticks.map(|_| it)).collect();
        let timer = if self.rng.chance(1, 2) { ready.last() } else { pick(&mut self.rng, &ready) };
        match timer {
            Some(&index) => Some(world.timeout(&self.simulator, node, index)),
            None => next_timer(&self.simulator, world, self.side, Some(node), &mut self.rng),
        }
    }
}

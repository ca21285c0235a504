//! *Slowdowns*: a node's work in progress (its timers of 0 ticks) is held back, as by a slow disk. Meanwhile the node gets
//! messages, and its other timers fire.

use super::races::TALK;
use super::stragglers::FLOW;
use super::{Move, Plot, Scenes};
use crate::checks::summary::Summaries;
use crate::generate::rng::{next_timer, pick};
use crate::interface::shape::mixed;
use crate::interface::step;
use crate::world::World;
use crate::{Id, Step};
use smallvec::SmallVec;

/// Number of slowdowns in a run. More would leave few steps for its other scenes.
const SLOWDOWNS_MAX: u32 = 2;

#[derive(Default)]
pub(super) struct Slowdown {
    /// Number of slowdowns that may yet begin.
    left: u32,
    /// The node whose work is held back.
    pub node: Option<Id>,
    /// Whether the moves of this slowdown have yet to be planned.
    pub is_new: bool,
}

impl Scenes<'_> {
    /// Allows or forbids slowdowns in this run.
    pub(crate) const fn with_slowdowns(mut self, has_slowdowns: bool) -> Self {
        self.slowdown.left = if has_slowdowns { SLOWDOWNS_MAX } else { 0 };
        self
    }

    /// Whether the work that this node is about to finish is held back. One node is slow at a time.
    #[cold]
    #[inline(never)]
    pub(super) fn holds_work(&mut self, node: Id) -> bool {
        if self.slowdown.node.is_some() || self.slowdown.left == 0 {
            return self.slowdown.node == Some(node);
        }
        // The salt decides, so that styles without slowdowns, and models without such work, use no random numbers.
        let one_in = match mixed(self.style.salt.into()) >> 61 {
            0 | 1 => 2,
            2 | 3 => 8,
            _ => return false,
        };
        if self.rng.chance(1, one_in) {
            self.slowdown =
                Slowdown { left: self.slowdown.left - 1, node: Some(node), is_new: true };
        }
        self.slowdown.is_new
    }

    /// Plans writes and timeouts during a new slowdown, before the rest of the scene.
    #[cold]
    #[inline(never)]
    pub(super) fn plan_slowdown(&mut self, world: &World) {
        self.slowdown.is_new = false;
        let Some(node) = self.slowdown.node else { return };
        let planned = self.moves.len();
        let leader = self.leaders(&Summaries::new(self.simulator, world)).pop();
        let is_flowing = self.plot() == Plot::Stragglers;
        let talk = || if is_flowing { FLOW } else { TALK };
        for _ in 0..self.rng.pick(&[0, 1, 1, 2, 3]) {
            if self.rng.chance(1, 3) {
                self.moves.extend(leader.map(|it| Move::At(step::WRITE, it)));
            }
            self.moves.extend([Move::TimerOfSlowNode, talk()]);
        }
        match self.rng.below(4) {
            // The slowdown lasts into the next scenes.
            0 => {}
            // The work is lost, so it shows whether anything has relied on it. The crash happens only if the power loss
            // is beyond its limit.
            1 => {
                self.moves.push_back(talk());
                let stop = [step::POWER_LOSS, step::CRASH, step::RESTART];
                self.moves.extend(stop.map(|it| Move::At(it, node)));
                self.moves.push_back(Move::EndSlowdown);
            }
            _ => self.moves.extend([Move::EndSlowdown, talk()]),
        }
        self.moves.rotate_left(planned);
    }

    /// May end a slowdown, between two scenes.
    pub(super) fn consider_ending_slowdown(&mut self) {
        if self.slowdown.node.is_some() && self.rng.chance(1, 2) {
            self.slowdown.node = None;
        }
    }

    /// Another timer of the slow node, whatever its length. It is often the newest, which may be the work's timeout.
    #[cold]
    #[inline(never)]
    pub(super) fn timer_of_slow_node(&mut self, world: &World) -> Option<Step> {
        let node = self.slowdown.node?;
        let timers = self.timers(world, node).enumerate();
        let ready: SmallVec<_, 8> = timers.filter_map(|(it, ticks)| ticks.map(|_| it)).collect();
        let timer = if self.rng.chance(1, 2) { ready.last() } else { pick(&mut self.rng, &ready) };
        match timer {
            Some(&index) => Some(world.timeout(&self.simulator, node, index)),
            None => next_timer(&self.simulator, world, self.side, Some(node), &mut self.rng),
        }
    }
}

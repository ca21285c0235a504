//! Chooses a timer to fire. Only its length hints at its purpose.

use super::Scenes;
use crate::generate::rng::{next_timer, weighted};
use crate::world::World;
use crate::{Id, Step};
use highwater_engine::collections::Set;
use smallvec::SmallVec;

impl Scenes<'_> {
    /// The length of each timer of a node; `None` for one that cannot fire, or is work in progress.
    fn timers(&self, world: &World, node: Id) -> SmallVec<Option<u32>, 8> {
        let setup = self.simulator.setup;
        let timers = world.hosts[setup.host_index(node)].timers.set.iter();
        let can_fire = |timer| world.runs(node) && world.can_fire(setup, node, timer);
        timers.map(|it| (it.ticks > 0 && can_fire(it)).then_some(it.ticks.into())).collect()
    }

    /// Whether the last step has fired the only timer of a node, which may count such ticks before it acts.
    pub(super) fn may_count(&self, world: &World, node: Id) -> bool {
        self.watch.has_timed_out && self.timers(world, node).into_iter().flatten().count() == 1
    }

    pub(super) fn next_timer(&mut self, world: &World, nodes: Set<Id>) -> Option<Step> {
        next_timer(&self.simulator, world, nodes, self.absence.slow, &mut self.rng)
    }

    pub(super) fn short_timer(&self, world: &World, node: Id) -> Option<Step> {
        let timers = self.timers(world, node).into_iter().enumerate();
        let (_, index) = timers.filter_map(|(index, ticks)| Some((ticks?, index))).min()?;
        Some(world.timeout(&self.simulator, node, index))
    }

    /// A timer of a node, probably a long one.
    pub(super) fn long_timer(&mut self, world: &World, node: Id) -> Option<Step> {
        let weight = |ticks: Option<u32>| ticks.map_or(0, |it| it.min(1000).pow(2));
        let weights: SmallVec<_, 8> = self.timers(world, node).into_iter().map(weight).collect();
        Some(world.timeout(&self.simulator, node, weighted(&mut self.rng, &weights)?))
    }
}

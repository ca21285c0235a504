//! Time in the usual recovery: each message takes a tick, and timers may be late while no node leads.
//!
//! Equal timers would split the votes of an election for ever. But beside a leader, a late heartbeat would cause a
//! needless election, and that can cure a stall.

use super::{Driver, Halt};
use crate::claims::Revision;
use crate::{Id, Step};
use std::iter::once;

impl Driver<'_> {
    /// Passes ticks up to the first one with a step, or up to `latest`.
    pub(crate) fn tick_until_step(&mut self, latest: u64) -> Result<(), Halt> {
        let steps = self.state.budget.steps;
        loop {
            self.tick_or_skip(latest)?;
            if self.state.budget.steps != steps || self.now() >= latest {
                return Ok(());
            }
        }
    }

    /// Delivers the messages in flight, and fires the timers that are due. Skips idle time, up to `latest`.
    fn tick_or_skip(&mut self, latest: u64) -> Result<(), Halt> {
        if self.simulator.factories.simulation.is_some() {
            return self.take(Step::Tick);
        }
        let in_flight = self.deliverable();
        let mut ticks = 1;
        if in_flight == 0 {
            let next = self.world().timers().map(|timer| timer.due).fold(latest, u64::min);
            ticks = next.saturating_sub(self.now()).max(1);
        }
        self.pass(ticks);
        // Otherwise the timers move the clocks.
        if self.world().shared.clocks.is_some() && self.world().timers().next().is_none() {
            self.take(Step::Wait { ticks: ticks.try_into().unwrap_or(u16::MAX) })?;
        }
        self.deliver(in_flight)?;

        let now = self.now();
        if self.world().timers().all(|timer| timer.due > now) {
            return Ok(());
        }
        let setup = self.simulator.setup;
        if self.claims.recovery_revision != Revision::First && self.has_leader() {
            setup.ids().try_for_each(|node| self.fire_all_due(node))
        } else {
            setup.ids().try_for_each(|node| self.fire_one_late(node))
        }
    }

    /// It is asked in most ticks, so it takes few views.
    fn has_leader(&mut self) -> bool {
        let world = self.world();
        let leads = |&node: &Id| world.log(self.simulator, node).is_some_and(|log| log.leads);
        let last = self.state.last_leader;
        let others = Id::all(self.simulator.nodes).filter(|&node| node != last);
        let mut up = once(last).chain(others).filter(|node| !world.shared.down.contains(node));
        let leader = up.find(leads);
        self.state.last_leader = leader.unwrap_or(last);
        leader.is_some()
    }

    /// A timer of 0 ticks may set itself for ever, so this fires at most as many as the node has.
    fn fire_all_due(&mut self, node: Id) -> Result<(), Halt> {
        let setup = self.simulator.setup;
        let host = setup.host_index(node);
        let mut world = self.world();
        for _ in 0..world.hosts[host].timers.set.len() {
            let mut timers = world.hosts[host].timers.set.iter();
            match timers.position(|it| it.due <= self.now() && world.can_fire(setup, node, it)) {
                Some(index) => self.fire(node, index)?,
                None => break,
            }
            world = self.world();
        }
        Ok(())
    }

    /// A timer is late by a random time, on average by a quarter of its length, as timers of elections are.
    fn fire_one_late(&mut self, node: Id) -> Result<(), Halt> {
        let setup = self.simulator.setup;
        let world = self.executor.world();
        let fired = world.hosts[setup.host_index(node)].timers.set.iter().position(|timer| {
            timer.due <= world.shared.now
                && world.can_fire(setup, node, timer)
                && self.state.dice.chance(1, 1 + u32::from(timer.ticks) / 4)
        });
        fired.map_or(Ok(()), |index| self.fire(node, index))
    }
}

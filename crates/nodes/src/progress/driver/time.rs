//! Time in a healthy cluster: each message takes its [delay](super::delays), and timers are punctual.

use super::delays::{Schedule, slow_delay};
use super::{Driver, Halt};
use crate::claims::Spec;
use crate::claims::stress::Latency;
use crate::world::{InFlight, TICK, Timer, World};
use crate::{Fault, Id, Step};
use highwater_engine::collections::Set;
use highwater_ticks::kernel::MessageId;

/// Number of times that a timer of 0 ticks fires in one tick. It may stand for a sync, which would otherwise limit a node
/// to one sync in a tick. But it may also set itself again forever.
const TIMER_ROUNDS_MAX: u32 = 8;

/// With a latency, the longest timeout counts as at least this number of messages in a row.
const HOPS_PER_TIMEOUT: u64 = 8;

/// The limit of the longest timeout in a liveness test. Beyond it, no timer may fit more than [`FIRINGS_MAX`] times
/// into that.
const TIMEOUT_MAX: u64 = 500_000;
const FIRINGS_MAX: u64 = 65_535;

/// The longest timeout on which progress may depend.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Timeout {
    pub ticks: u64,
    /// The timer of that length, unless the length follows from the model's declarations.
    pub timer: Option<&'static str>,
}

impl Timeout {
    /// That of these nodes: their longest timer, unless the model states it.
    pub(crate) fn of(spec: Spec<'_>, world: &World, nodes: Set<Id>, latency: u16) -> Self {
        let mut least = Self { ticks: spec.claims.stated_timeout(), timer: None };
        if latency > 1 {
            least.ticks = least.ticks.max(HOPS_PER_TIMEOUT * u64::from(latency));
        }
        if spec.claims.longest_timeout.is_some() {
            return least;
        }
        let timers = nodes.into_iter().flat_map(|it| &world.hosts[spec.host_index(it)].timers.set);
        timers
            .map(|it| Self { ticks: it.ticks.into(), timer: Some(it.name) })
            .fold(least, Self::max)
    }

    pub(crate) const fn max(self, other: Self) -> Self {
        if other.ticks > self.ticks { other } else { self }
    }
}

#[inline]
fn can_arrive(world: &World, message: &InFlight) -> bool {
    world.runs(message.to) && !world.shared.wire.is_cut(message.from, message.to)
}

impl Driver<'_> {
    /// The ticks since the recovery began.
    pub(crate) const fn now(&self) -> u64 {
        self.state.now
    }

    /// Moves the clock. Besides this, only the tick of a simulation does.
    pub(super) fn pass(&mut self, ticks: u64) {
        self.state.now += ticks;
        self.executor.world_mut().shared.now = self.state.now;
    }

    /// Begins a phase: each timer gets its whole length again, and earlier answers no longer count as service.
    pub(crate) fn begin_phase(&mut self) {
        let World { hosts, shared, .. } = self.executor.world_mut();
        self.state.requests.restart_service(&shared.clients, self.simulator.has_reads);
        for host in hosts {
            host.timers.set.iter_mut().for_each(|it| it.due = shared.now + u64::from(it.ticks));
        }
    }

    /// Fires a node's timer with this index now, even if it is due later.
    pub(crate) fn fire(&mut self, node: Id, index: usize) -> Result<(), Halt> {
        let setup = self.simulator.setup;
        let world = self.executor.world_mut();
        let timer = &mut world.hosts[setup.host_index(node)].timers.set[index];
        timer.due = timer.due.min(world.shared.now);
        let step = world.timeout(setup, node, index);
        self.take(step)
    }

    /// A node that is cut off may back off for ever, so faulty nodes do not count. Those with a gray failure do, because
    /// the others may have to wait until such a node gives up.
    pub(crate) fn longest_timeout(&self) -> Timeout {
        let nodes = self.simulator.all() - self.state.outage.with(|it| !it.is_gray());
        let latency = self.state.delays.latency.ticks;
        Timeout::of(self.spec(), self.world(), nodes, latency)
    }

    /// Ends a liveness test that would take millions of steps, because it must wait for T many times.
    pub(crate) fn require_short_timeout(&self, latency: Latency) -> Result<(), Halt> {
        let world = self.world();
        let ticks = Timeout::of(self.spec(), world, self.simulator.all(), latency.ticks).ticks;
        let fires_too_often =
            |timer: &Timer| timer.ticks > 0 && ticks / u64::from(timer.ticks) > FIRINGS_MAX;
        let is_too_long = ticks > TIMEOUT_MAX && world.timers().any(fires_too_often);
        if is_too_long { Err(Halt::LongTimeout) } else { Ok(()) }
    }

    pub(crate) fn end_drift(&mut self) -> Result<(), Halt> {
        if self.world().shared.clocks.as_ref().is_some_and(|it| !it.slow.is_empty()) {
            self.take(Step::Drift { slow: Set::new() })?;
        }
        Ok(())
    }

    /// A late timer is a fault. But equal timers would split the votes for ever, so with `has_jitter`, a timer may take
    /// a quarter longer.
    pub(crate) fn tick(&mut self, has_jitter: bool) -> Result<(), Halt> {
        let schedule = self.schedule();
        if self.simulator.factories.simulation.is_some() {
            return self.take(Step::Tick);
        }
        self.pass(1);
        if self.world().shared.clocks.is_some() {
            self.state.clock_lag += TICK;
        }
        if let Some(schedule) = schedule {
            self.deliver_each(&schedule.due)?;
        } else {
            let in_flight = self.deliverable();
            self.deliver(in_flight)?;
        }
        for round in 0..TIMER_ROUNDS_MAX {
            if !self.fire_due_timers(has_jitter, round)? {
                break;
            }
        }
        if self.state.clock_lag >= TICK {
            self.state.clock_lag -= TICK;
            self.take(Step::Wait { ticks: 1 })?;
        }
        self.drop_backlog()
    }

    /// Passes one tick, or else up to `most` ticks in which nothing happens.
    pub(crate) fn advance(&mut self, most: u64, has_jitter: bool) -> Result<(), Halt> {
        let idle = if most > 1 { self.idle_ticks().min(most) } else { 0 };
        if idle <= 1 {
            return self.tick(has_jitter);
        }
        let ticks = u16::try_from(idle).unwrap_or(u16::MAX);
        self.pass(ticks.into());
        if self.world().shared.clocks.is_some() {
            self.take(Step::Wait { ticks })?;
        }
        Ok(())
    }

    /// The number of ticks before the next one with a message or a timer.
    fn idle_ticks(&mut self) -> u64 {
        if self.simulator.factories.simulation.is_some() {
            return 0;
        }
        let without_messages = match self.schedule() {
            Some(schedule) => schedule.idle_ticks,
            None if self.deliverable() > 0 => return 0,
            None => u64::MAX,
        };
        let hung = self.state.outage.hung();
        let time = self.executor.world().time_until_timer(&self.simulator, hung);
        without_messages.min(time.saturating_sub(self.state.clock_lag + 1) / TICK)
    }

    /// `None` if all messages arrive in the next tick.
    fn schedule(&mut self) -> Option<Schedule> {
        if self.state.outage.has_slow_node() {
            // The longest timer may be set only later, as by a new leader.
            let ticks = slow_delay(self.longest_timeout().ticks);
            self.state.delays.slow_ticks = self.state.delays.slow_ticks.max(ticks);
        } else if self.state.delays.latency.ticks == 1 {
            return None;
        }
        let world = self.executor.world();
        let messages = world.shared.wire.messages().filter(|it| can_arrive(world, it));
        let state = &mut self.state;
        Some(state.delays.schedule(
            messages,
            world.shared.now,
            state.outage.slow(),
            &mut state.dice,
        ))
    }

    fn deliver_each(&mut self, messages: &[MessageId]) -> Result<(), Halt> {
        for &id in messages {
            let world = self.executor.world();
            let message = world.shared.wire.messages().find(|it| it.id == id);
            // A receiver may have stopped.
            if let Some(message) = message.filter(|it| can_arrive(world, it)) {
                self.state.delays.note_arrival(message, world.shared.now);
                let step = world.delivery(message);
                self.take(step)?;
            }
        }
        Ok(())
    }

    /// The number of messages in flight that can arrive.
    pub(crate) fn deliverable(&self) -> usize {
        let world = self.executor.world();
        let wire = &world.shared.wire;
        if world.shared.down.is_empty() && self.state.outage.is_none() {
            wire.len()
        } else {
            wire.messages().filter(|it| can_arrive(world, it)).count()
        }
    }

    /// Delivers this number of messages, the oldest first.
    #[inline]
    pub(super) fn deliver(&mut self, messages: usize) -> Result<(), Halt> {
        for _ in 0..messages {
            let world = self.world();
            // A receiver may have stopped.
            let Some(oldest) = world.shared.wire.messages().find(|it| can_arrive(world, it)) else {
                break;
            };
            let step = world.delivery(oldest);
            self.take(step)?;
        }
        Ok(())
    }

    /// Returns whether there were any.
    fn fire_due_timers(&mut self, has_jitter: bool, round: u32) -> Result<bool, Halt> {
        let setup = self.simulator.setup;
        let mut has_fired = false;
        for (node, name) in self.executor.world().due_timers(setup, self.state.clock_lag) {
            let world = self.executor.world();
            let mut timers = world.hosts[setup.host_index(node)].timers.set.iter().enumerate();
            if let Some((index, timer)) = timers.find(|(_, it)| it.name == name)
                && let Some(time) = world.due_within(node, timer, self.state.clock_lag)
            {
                if timer.ticks == 0 && self.state.outage.hung().contains(&node) {
                    self.state.has_hung = true;
                    continue;
                }
                let slack = u64::from(timer.ticks / 4).saturating_sub(world.lateness(node, timer));
                let may_wait = has_jitter && slack > 0;
                if may_wait && (round > 0 || !self.state.dice.chance(1, 1 + slack as u32)) {
                    continue;
                }
                self.state.clock_lag -= time;
                has_fired = true;
                self.fire(node, index)?;
            }
        }
        Ok(has_fired)
    }

    /// Loses the messages to paused nodes, as their full buffers would.
    fn drop_backlog(&mut self) -> Result<(), Halt> {
        while !self.world().shared.paused.is_empty() && self.simulator.faults.has(Fault::Drop) {
            let shared = &self.world().shared;
            let Some(it) = shared.wire.messages().find(|it| shared.paused.contains(&it.to)) else {
                break;
            };
            let step = Step::Drop { from: it.from, to: it.to, message: shared.wire.name(it) };
            self.take(step)?;
        }
        Ok(())
    }
}

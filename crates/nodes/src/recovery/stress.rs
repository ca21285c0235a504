//! Tests a cluster that has recovered: with steady writes, or with the death of one node.

use super::{Halted, Recovery, Stall, Unjudged, Wait, bring_up, unfit};
use crate::convergence::{Replicas, given_up};
use crate::stress::Stress;
use crate::world::{Effects, TICK};
use crate::{Answer, Fault, Id, Limit, Request, Step};
use highwater_engine::collections::Set;

/// Maximum length of a load. The checks of a step take time in proportion to the log.
const LOAD_TICKS_MAX: u64 = 1024;

/// Number of times that a cluster may change by itself, as a late effect of its faults.
const UNRESTS_MAX: u32 = 8;

/// Number of times that a timer of 0 ticks fires in one tick. It may stand for a sync, which would otherwise limit a node
/// to one sync in a tick. But it may also set itself again forever.
const TIMER_ROUNDS_MAX: u32 = 8;

impl Recovery<'_> {
    pub(super) fn stress(&mut self) -> Result<(), Halted> {
        if !self.is_over() || !given_up(self.stage.world()).is_empty() {
            self.unjudged = Some(Unjudged::NotWhole);
            return Ok(());
        }
        let mut unrests = 0;
        while unrests < UNRESTS_MAX && !self.stays_calm()? {
            unrests += 1;
            self.serve()?;
            if !self.is_over() {
                return Ok(());
            }
        }
        match self.simulator.stress {
            Stress::Load => self.load()?,
            _ if unrests == UNRESTS_MAX => self.unjudged = Some(Unjudged::NotWhole),
            stress => self.fail_over(stress == Stress::LeaderDies)?,
        }
        let has_ended = self.result.stall.is_some() || self.unjudged == Some(Unjudged::IdleTimer);
        if has_ended { Ok(()) } else { self.serve() }
    }

    pub(super) fn follow_writes(&mut self, step: &Step, effects: &Effects) {
        if let Step::Write { node, value, .. } = *step {
            self.open.push((value, node));
        }
        for (_, request, answer) in &effects.answers {
            for write in self.open.extract_if(.., |it| request.value() == Some(it.0)) {
                if answer.serves() {
                    self.writer = write.1;
                } else {
                    self.failed.get_or_insert(write);
                }
            }
        }
    }

    /// The longest timeout. Code that counts short timers gives its own by `recovery_ticks`.
    fn longest_timeout(&mut self) -> u64 {
        let timers = self.stage.world().hosts.iter().flat_map(|host| &host.timers.set);
        let least = u64::from(self.simulator.recovery_ticks).div_ceil(super::ROUNDS);
        timers.map(|it| it.ticks.into()).fold(least, u64::max)
    }

    /// Whether the roles stay as they are without clients. A cluster may look whole while a decision is under way.
    fn stays_calm(&mut self) -> Result<bool, Halted> {
        let simulator = self.simulator;
        let roles = |it: &mut Self| {
            let world = it.stage.world();
            (Replicas::of(simulator, world).roles(), world.assignment(simulator))
        };
        if self.stage.world().shared.clocks.as_ref().is_some_and(|it| !it.slow.is_empty()) {
            self.take(Step::Drift { slow: Set::new() })?;
        }
        let before = roles(self);
        for _ in 0..(2 * self.longest_timeout()).min(LOAD_TICKS_MAX) {
            self.punctual_tick()?;
        }
        Ok(roles(self) == before)
    }

    /// A tick in which no timer is late, because a late one is a fault.
    pub(super) fn punctual_tick(&mut self) -> Result<(), Halted> {
        if self.simulator.factories.simulation.is_some() {
            return self.take(Step::Tick).map(drop);
        }
        let shared = &mut self.stage.world().shared;
        shared.now += 1;
        let (in_flight, has_clocks) = (shared.wire.len(), shared.clocks.is_some());
        self.deliver(in_flight)?;
        self.owed += if has_clocks { TICK } else { 0 };
        for _ in 0..TIMER_ROUNDS_MAX {
            if !self.fire_due_timers()? {
                break;
            }
        }
        if self.owed >= TICK {
            self.owed -= TICK;
            self.take(Step::Wait { ticks: 1 })?;
        }
        Ok(())
    }

    /// Returns whether there were any.
    fn fire_due_timers(&mut self) -> Result<bool, Halted> {
        let setup = self.simulator.setup;
        let due = self.stage.world().due_timers(setup, self.owed);
        for &(node, name) in &due {
            let world = &*self.stage.world();
            let mut timers = world.hosts[setup.place(node)].timers.set.iter().enumerate();
            if let Some((index, timer)) = timers.find(|(_, it)| it.name == name)
                && let Some(time) = world.due_within(node, timer, self.owed)
            {
                self.owed -= time;
                let step = world.timeout(setup, node, index);
                self.take(step)?;
            }
        }
        Ok(!due.is_empty())
    }

    /// Writes in every tick, and then waits for as long as answers come.
    fn load(&mut self) -> Result<(), Halted> {
        let (simulator, needed) = (self.simulator, 3 * self.longest_timeout());
        self.unjudged = (needed > LOAD_TICKS_MAX).then_some(Unjudged::LongTimeout);
        let length = needed.min(LOAD_TICKS_MAX);
        let patience = u64::from(simulator.recovery_ticks).max(needed);
        let whole =
            self.stage.world().leader(simulator).map(|(_, log)| log.in_sync()).unwrap_or_default();
        // Another node may have taken over since the last write, and a former leader need not answer.
        let leader = self.stage.world().leader(simulator);
        self.writer = leader.map_or(self.writer, |(leader, _)| leader);
        self.open.clear();
        self.failed = None;
        let (mut ticks, mut last_answer) = (0, 0);
        while ticks < length || !self.open.is_empty() {
            if self.may_end_load(ticks, length) {
                self.unjudged = Some(Unjudged::IdleTimer);
                break;
            }
            if ticks < length {
                self.write()?;
            }
            let open = self.open.len();
            self.punctual_tick()?;
            ticks += 1;
            last_answer = if self.open.len() < open { ticks } else { last_answer };
            let world = &*self.stage.world();
            let leader = (!whole.is_empty()).then(|| world.leader(simulator)).flatten();
            let left = leader.map(|(leader, log)| (whole - log.in_sync(), leader));
            self.result.stall = match (left, self.failed, self.open.first()) {
                (Some((left, leader)), ..) if !left.is_empty() => {
                    let end = |node| world.log(simulator, node).map_or(0, |it| it.entries.len());
                    let behind =
                        end(leader).saturating_sub(left.iter().map(end).min().unwrap_or(0));
                    Some(Stall::LeftIsr { left, leader, behind })
                }
                (_, Some((value, node)), _) => Some(Stall::FailedWrite(value, node)),
                (.., Some(&(value, _))) if ticks > last_answer.max(length) + patience => {
                    Some(Stall::OpenWrite(value, Wait::of(simulator, world)))
                }
                _ => continue,
            };
            self.result.ticks = ticks;
            break;
        }
        Ok(())
    }

    /// Writes at the node that has served the last write. After a refusal, a client tries the others.
    pub(super) fn write(&mut self) -> Result<(), Halted> {
        let (nodes, first) = (self.simulator.nodes, self.writer.index());
        let mut refused = None;
        for node in (first..first + nodes).map(|index| Id::new(index % nodes)) {
            let value = self.stage.world().shared.clients.next_value().ok_or(super::NO_NUMBERS)?;
            let effects = self.take(Step::Write { node, value, choice: 0 })?;
            if !effects.answers.contains(&(node, Request::Write(value), Answer::Refused)) {
                return Ok(());
            }
            refused = refused.or(self.failed.take_if(|it| it.0 == value));
        }
        self.failed = self.failed.or(refused);
        Ok(())
    }

    fn fail_over(&mut self, of_leader: bool) -> Result<(), Halted> {
        let Some(dead) = self.victim(of_leader) else {
            self.unjudged = Some(Unjudged::TooFewLeft);
            return Ok(());
        };
        self.take(Step::Crash { node: dead })?;
        self.serve()?;
        if self.is_served() {
            return bring_up(self.stage, Set::new());
        }
        let wait = Wait::of(self.simulator, self.stage.world());
        self.result.stall = Some(Stall::NoFailover { dead, of_leader, wait });
        Ok(())
    }

    /// The node that dies, if the others are enough. Without a leader in the views, the node that serves stands for one.
    fn victim(&mut self, is_leader: bool) -> Option<Id> {
        let (simulator, world) = (self.simulator, &*self.stage.world());
        let of_writer = || (self.writer, world.log(simulator, self.writer).unwrap_or_default());
        let (leader, log) = world.leader(simulator).unwrap_or_else(of_writer);
        let has_log = |&node: &Id| world.log(simulator, node).is_none_or(|it| !it.is_absent);
        let members = log.members().unwrap_or_default();
        let members = members.or_all(Id::all(simulator.nodes).filter(has_log).collect());
        let sets = if log.isr.is_empty() { members.sets().collect() } else { vec![log.in_sync()] };
        let are_enough = |out: Set<Id>| match simulator.serves_without {
            Limit::AtMost(0) => sets
                .iter()
                .all(|&it| (it - out).len() >= log.quorum.unwrap_or(it.len() / 2 + 1).max(1)),
            limit => out.len() < simulator.nodes && world.is_within(simulator, limit, out),
        };
        let may_die = |&node: &Id| {
            (node == leader) == is_leader
                && (is_leader || sets.iter().any(|it| it.contains(&node)))
                && world.may_hit(simulator, Fault::Crash, node).is_ok()
                && are_enough(unfit(simulator, world) | [node].into())
        };
        let all: Vec<_> = Id::all(simulator.nodes).filter(may_die).collect();
        (!all.is_empty()).then(|| self.dice.pick(&all))
    }
}

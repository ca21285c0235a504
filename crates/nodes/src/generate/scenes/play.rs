//! Turns the moves of a scene into steps.

use super::{Move, PROGRESS_MAX, Plot, Scenes};
use crate::checks::summary::Summaries;
use crate::generate::rng::{next_timer, pick, vary, weighted};
use crate::interface::step;
use crate::world::{InFlight, World};
use crate::{Action, Id, Request, Step};
use highwater_engine::model::{Kind, Operation};
use smallvec::SmallVec;

impl Scenes<'_> {
    /// The next step of this scene; `None` at its end.
    pub(crate) fn play(&mut self, world: &World) -> Option<Step> {
        self.watch_stragglers(world);
        self.strike(world);
        while self.steps < self.length {
            // A step that is already chosen may be impossible after the slowdown.
            if self.slowdown.is_new && !matches!(self.moves.front(), Some(Move::Exactly(_))) {
                self.plan_slowdown(world);
            }
            let planned = self.moves.pop_front()?;
            let is_copied = matches!(planned, Move::Exactly(_));
            let Some(mut step) = self.step_of(world, planned) else { continue };
            if !self.allows(step.kind()) {
                continue;
            }
            if self.plot() == Plot::Stragglers {
                self.stragglers.note(&step, &world.shared.wire);
            } else if !is_copied && let Some(copy) = self.copy(world, &step) {
                self.moves.push_front(Move::Exactly(std::mem::replace(&mut step, copy)));
            }
            if let Some(strikes) = &mut self.strikes {
                strikes.note(&step, world);
            }
            self.steps += 1;
            self.active = step.node().unwrap_or(self.active);
            self.empty = 0;
            return Some(vary(&self.simulator, world, step, &mut self.rng));
        }
        None
    }

    pub(super) const fn allows(&self, kind: Kind) -> bool {
        self.forbidden >> kind.0 & 1 == 0
    }

    /// The step that keeps a copy of a message before it is delivered.
    fn copy(&mut self, world: &World, step: &Step) -> Option<Step> {
        let &Step::Deliver { from, to, ref message, .. } = step else { return None };
        if !self.style.keeps_copies {
            return None;
        }
        let wire = &world.shared.wire;
        if !self.allows(step::DUPLICATE) || wire.has_copies(from, to, message, 2) {
            return None;
        }
        self.late.extend(wire.find(from, to, message, false).map(|it| it.id));
        Some(Step::Duplicate { from, to, message: message.clone() })
    }

    fn step_of(&mut self, world: &World, planned: Move) -> Option<Step> {
        match planned {
            Move::Exactly(step) => Some(step),
            Move::At(kind, node) => self.at(world, kind, node),
            Move::Command(node) => self.command(world, node),
            Move::Timer => {
                next_timer(&self.simulator, world, self.side, self.slowdown.node, &mut self.rng)
            }
            Move::TimerOfSlowNode => self.timer_of_slow_node(world),
            Move::EndSlowdown => {
                self.slowdown.node = None;
                None
            }
            Move::LongTimer(node) => {
                let weights: SmallVec<_, 8> = self
                    .timers(world, node)
                    .map(|ticks| ticks.map_or(0, |it| 1 + it.min(1000).pow(2)))
                    .collect();
                Some(world.timeout(&self.simulator, node, weighted(&mut self.rng, &weights)?))
            }
            Move::ShortTimer(node) => {
                let timers = self.timers(world, node).enumerate();
                let (_, index) = timers.filter_map(|(index, ticks)| Some((ticks?, index))).min()?;
                Some(world.timeout(&self.simulator, node, index))
            }
            Move::Arrival => self.late_message(world).map(|it| world.delivery(it)),
            Move::Delay => {
                if !self.simulator.is_fifo() {
                    self.first_fresh = world.shared.wire.next_id();
                }
                None
            }
            Move::Side(side) => {
                self.side = side;
                None
            }
            Move::Election { steps, epoch } => {
                let rest = Move::Election { steps: steps.checked_sub(1)?, epoch };
                let log = Some(self.active)
                    .filter(|&it| it != Id::CONTROLLER)
                    .and_then(|it| world.log(self.simulator, it));
                if log.is_some_and(|log| log.leads && Some(log.epoch) > epoch) {
                    return None;
                }
                let step = self.exchange_within_side(world)?;
                self.moves.push_front(rest);
                Some(step)
            }
            Move::Late(id) => {
                let is_meant =
                    |&it: &InFlight| it.id == id && world.can_deliver(&self.simulator, it);
                world.shared.wire.messages().find(is_meant).map(|it| world.delivery(it))
            }
            Move::Talk(steps) => {
                let rest = Move::Talk(steps.checked_sub(1)?);
                let step = self.exchange_within_side(world)?;
                self.moves.push_front(rest);
                Some(step)
            }
            Move::Flow(steps) => {
                let rest = Move::Flow(steps.checked_sub(1)?);
                let planned = self.moves.len();
                let step = self.pending_work(world).or_else(|| self.deliver_oldest(world))?;
                self.moves.insert(self.moves.len() - planned, rest);
                Some(step)
            }
            Move::Progress { steps, mut write } => {
                let steps = steps.checked_sub(1)?;
                let step = self
                    .exchange_within_side(world)
                    .or_else(|| self.make_progress(world, steps, &mut write))?;
                self.moves.push_front(Move::Progress { steps, write });
                Some(step)
            }
        }
    }

    /// The length of each timer of a node; `None` for one that cannot fire, or is held back.
    pub(super) fn timers(&self, world: &World, node: Id) -> impl Iterator<Item = Option<u32>> {
        let setup = self.simulator.setup;
        let timers = world.hosts[setup.host_index(node)].timers.set.iter();
        timers.map(move |timer| {
            let is_held = timer.ticks == 0 && self.slowdown.node == Some(node);
            (!is_held && world.runs(node) && world.can_fire(setup, node, timer))
                .then_some(timer.ticks.into())
        })
    }

    /// When the side is quiet: a write at its leader, or its next timer. `None` once the write is answered.
    fn make_progress(
        &mut self,
        world: &World,
        steps: u32,
        write: &mut Option<(Request, Id)>,
    ) -> Option<Step> {
        let clients = &world.shared.clients;
        let has_log = self.simulator.log.is_some();
        let services = &world.shared.services;
        // Without a log, only a refusal shows that a node does not lead.
        if let Some((_, asked)) =
            write.take_if(|(write, _)| clients.waiting().all(|it| it != *write))
            && (has_log || services.of(asked).serves)
        {
            return None;
        }
        let leader = self
            .leaders(&Summaries::new(self.simulator, world))
            .into_iter()
            .rfind(|it| self.side.contains(it));
        // The protocol may have no leader.
        let is_overdue = write.is_none()
            && if has_log { steps < 2 * PROGRESS_MAX / 3 } else { self.rng.chance(2, 3) };
        let replicas = self.side - [Id::CONTROLLER].into();
        let any = replicas.iter().nth(self.rng.below(replicas.len() as u32) as usize);
        let target = if is_overdue { leader.or(any) } else { leader };
        match target {
            Some(node)
                if self.simulator.has_writes && write.is_none_or(|(_, asked)| asked != node) =>
            {
                *write = Some((Request::Write(clients.next_value()?), node));
                self.at(world, step::WRITE, node)
            }
            _ => next_timer(&self.simulator, world, self.side, self.slowdown.node, &mut self.rng),
        }
    }

    fn at(&mut self, world: &World, kind: Kind, node: Id) -> Option<Step> {
        let mut candidates = Vec::new();
        world.offer_kind(self.simulator, kind, &mut candidates);
        candidates.retain(|step| match *step {
            // Only drifts in which this node's clock differs from all others.
            Step::Drift { slow } => [slow, self.simulator.all() - slow].contains(&[node].into()),
            _ => step.node().is_none_or(|it| it == node),
        });
        pick(&mut self.rng, &candidates).cloned()
    }

    fn command(&mut self, world: &World, node: Id) -> Option<Step> {
        let actions: Vec<_> = self.simulator.actions(node).filter(|_| world.runs(node)).collect();
        let weight = |action: &Action| {
            let of_peers = if matches!(action, Action::WithPeer(_)) { 2 } else { 1 };
            // A second command of the same kind undoes the first, or builds on it.
            of_peers
                + if Some(*action) == self.last_action { 2 * actions.len() as u32 / 3 } else { 0 }
        };
        let weights: Vec<_> = actions.iter().map(weight).collect();
        let action = actions[weighted(&mut self.rng, &weights)?];
        self.last_action = Some(action);
        let any = Id::new(self.rng.below(self.simulator.nodes as u32) as usize);
        let leader = self.leaders(&Summaries::new(self.simulator, world)).pop().unwrap_or(any);
        let peer =
            matches!(action, Action::WithPeer(_)).then(|| self.rng.pick(&[leader, any, any]));
        Some(Step::Act { node, action: action.name().into(), peer, choice: 0 })
    }

    /// A timer of 0 ticks within the side, unless it is held back; in a simulation, usually a tick.
    fn pending_work(&mut self, world: &World) -> Option<Step> {
        if world.simulation.is_some() {
            return self.rng.chance(7, 8).then_some(Step::Tick);
        }
        self.side.iter().filter(|&node| world.runs(node)).find_map(|node| {
            let timers = &world.hosts[self.simulator.host_index(node)].timers.set;
            let work = timers.iter().position(|it| it.ticks == 0)?;
            (!self.holds_work(node)).then(|| world.timeout(&self.simulator, node, work))
        })
    }

    /// Pending work, or a fresh message, within the side.
    fn exchange_within_side(&mut self, world: &World) -> Option<Step> {
        if let Some(step) = self.pending_work(world) {
            return Some(step);
        }
        let Self { simulator, side, first_fresh, late, holds, rng, .. } = self;
        let wire = &world.shared.wire;
        let is_late = |it: &InFlight| it.id < *first_fresh || late.contains(&it.id);
        let mut ready = SmallVec::<_, 16>::new();
        for it in wire.messages() {
            let is_within = || side.contains(&it.from) && side.contains(&it.to);
            if it.id >= *first_fresh
                && is_within()
                && !is_late(&it)
                && !holds.has(wire, it)
                && world.can_deliver(simulator, it)
            {
                ready.push(it);
            }
        }
        let &one = pick(rng, &ready)?;
        if self.style.plot == Plot::Races && holds.decide_hold(wire, one, rng) {
            holds.add(wire, one, late, rng);
            return self.exchange_within_side(world);
        }
        // A delivery takes the oldest equal message. If that one was delayed, delay this one instead.
        let mut older = wire.between(one.from, one.to).take_while(|it| it.position < one.position);
        let is_equal = |it| wire.content(it).is_message(wire.content(one));
        if !simulator.is_fifo() && older.any(|it| is_late(&it) && is_equal(it)) {
            late.push(one.id);
        }
        Some(world.delivery(one))
    }
}

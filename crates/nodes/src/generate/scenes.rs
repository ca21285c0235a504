//! A run as scenes. In each, one thing happens. Then the nodes of one side talk: until they are quiet, for a few steps,
//! or until a write is answered. All other messages, and copies of delivered ones, wait until a scene delivers them late.
//!
//! So a run gets far in one direction, while a part of the cluster stays in the past.

use super::Strategy;
use super::rng::{next_timer, pick, vary, weighted};
use super::steps::WEIGHT_MAX;
use crate::standing::Standings;
use crate::step::{self, KINDS};
use crate::world::{InFlight, Simulator, World};
use crate::{Fault, Id, Request, Step};
use highwater_base::dice::Dice;
use highwater_engine::collections::Set;
use highwater_engine::model::{Kind, Operation};
use highwater_engine::search::SequenceOptions;
use highwater_engine::sim::MessageId;
use highwater_invariants::{LeaderEpoch, MAX_NODES};
use smallvec::SmallVec;
use std::collections::VecDeque;

/// Number of steps after which a side stops trying to get a write answered.
const PROGRESS_MAX: u32 = 150;

/// Number of steps after which a side stops waiting for a new leader.
const ELECTION_MAX: u32 = 60;

/// Number of scenes without a step after which a run ends.
const EMPTY_MAX: u32 = 64;

/// Number of the last of those that each try a new style.
const RESTYLES: u32 = 16;

/// The faults that stop a node. A scene restarts it at once.
const STOPS: [Kind; 6] = [
    step::CRASH,
    step::POWER_LOSS,
    step::UNEVEN_POWER_LOSS,
    step::LOSE_DISK,
    step::TORN_WRITE,
    step::CORRUPTION,
];

/// A part of a scene.
enum Move {
    /// Any step of this kind at this node.
    At(Kind, Id),
    /// The side talks for at most so many steps.
    Talk(u32),
    /// The side talks, and its clocks run, until this write at this node is answered.
    Progress { steps: u32, write: Option<(Request, Id)> },
    /// The next timer of the side fires.
    Timer,
    /// The side talks until one of its nodes leads in a later epoch than this.
    Election { steps: u32, epoch: Option<LeaderEpoch> },
    /// This message arrives, however late.
    Late(MessageId),
    /// A delivery whose message has just been copied.
    Copied(Step),
}

pub(super) struct Scenes<'m> {
    simulator: Simulator<'m>,
    options: &'m SequenceOptions,
    rng: Dice,
    /// Number of steps so far.
    pub steps: u32,
    /// Number of steps at which the run ends.
    pub length: u32,
    /// The weights of scenes, by the kind of their first step. A delivery stands for late messages, a tick for progress.
    weights: [u32; KINDS],
    /// The kinds of steps that the user has ruled out, a bit each.
    forbidden: u32,
    keeps_copies: bool,
    /// One scene in this number makes all messages in flight late.
    holds_one_in: u32,
    /// One scene in this number has a new side.
    splits_one_in: u32,
    side: Set<Id>,
    moves: VecDeque<Move>,
    /// The messages before this one are late, and those in `late`.
    first_fresh: MessageId,
    late: Vec<MessageId>,
    /// The node that has taken the last step.
    active: Id,
    /// Number of scenes since the last step.
    empty: u32,
    /// Whether the last scene was cut short, directly after a rare step.
    is_interrupted: bool,
}

impl<'m> Scenes<'m> {
    pub fn new(simulator: Simulator<'m>, options: &'m SequenceOptions, rng: Dice) -> Self {
        let mut scenes = Self::idle(simulator, options);
        scenes.restyle(rng);
        // It takes many steps to get far.
        let (min, max) = (*options.operations.start(), *options.operations.end());
        scenes.length = scenes.rng.within(&(min.midpoint(max)..=max));
        if scenes.rng.chance(2, 3) {
            scenes.moves.push_back(Move::Progress { steps: PROGRESS_MAX, write: None });
        }
        scenes
    }

    /// A run of the greatest length, still without a style.
    pub fn idle(simulator: Simulator<'m>, options: &'m SequenceOptions) -> Self {
        let zero = options.weights.iter().filter(|(_, weight)| *weight == 0);
        Self {
            simulator,
            options,
            rng: Dice::new(0, 0),
            steps: 0,
            length: *options.operations.end(),
            weights: [0; KINDS],
            forbidden: zero.map(|(kind, _)| 1 << kind.0).sum(),
            keeps_copies: false,
            holds_one_in: 1,
            splits_one_in: 1,
            side: simulator.all(),
            moves: VecDeque::new(),
            first_fresh: MessageId(0),
            late: Vec::new(),
            active: Id::new(0),
            empty: 0,
            is_interrupted: false,
        }
    }

    /// Draws how often each thing happens from now on.
    pub fn restyle(&mut self, mut rng: Dice) {
        let (setup, weights) = (self.simulator.setup, &mut self.weights);
        let has = |fault| setup.faults.has(fault);
        let stops = [Fault::Crash, Fault::PowerLoss, Fault::LoseDisk].map(has);
        let of_stop = 6 / stops.iter().filter(|&&it| it).count().max(1) as u32;
        let usual = [
            (step::DELIVER, 6),
            (step::TIMEOUT, 6),
            (step::TICK, 6),
            (step::WRITE, 6 * u32::from(setup.has_writes)),
            (step::READ, 6 * u32::from(setup.has_reads)),
            (step::ACT, 6 * u32::from(setup.ids().any(|it| !setup.role(it).actions.is_empty()))),
            (step::CRASH, of_stop * u32::from(stops[0])),
            (step::POWER_LOSS, of_stop * u32::from(stops[1])),
            (step::LOSE_DISK, of_stop * u32::from(stops[2])),
        ];
        for (kind, weight) in usual {
            weights[kind.0] = weight * rng.pick(&[0, 1, 2, 4]);
        }
        for kind in step::OPTIONAL.filter(|&kind| self.simulator.declares(Kind(kind))) {
            weights[kind] = rng.pick(&[0, 0, 3, 12]);
        }
        weights[step::DELIVER.0] += 6;
        for &(kind, weight) in &self.options.weights {
            weights[kind.0] = weight.min(WEIGHT_MAX);
        }
        self.keeps_copies = has(Fault::Duplicate) && rng.chance(1, 4);
        self.holds_one_in = rng.pick(&[1, 2, 4]);
        self.splits_one_in = rng.pick(&[2, 4, 8]);
        self.rng = rng;
    }

    /// The next step of this scene; `None` at its end.
    pub fn play(&mut self, world: &World) -> Option<Step> {
        while self.steps < self.length {
            let planned = self.moves.pop_front()?;
            let is_copied = matches!(planned, Move::Copied(_));
            let Some(mut step) = self.step_of(world, planned) else { continue };
            if !self.allows(step.kind()) {
                continue;
            }
            if !is_copied && let Some(copy) = self.copy(world, &step) {
                self.moves.push_front(Move::Copied(std::mem::replace(&mut step, copy)));
            }
            (self.steps, self.active) = (self.steps + 1, step.node().unwrap_or(self.active));
            self.empty = 0;
            return Some(vary(&self.simulator, world, step, &mut self.rng));
        }
        None
    }

    /// Whether the run is long enough, or nothing can happen any more.
    pub const fn is_over(&self) -> bool {
        self.steps >= self.length || self.empty > EMPTY_MAX
    }

    const fn allows(&self, kind: Kind) -> bool {
        self.forbidden >> kind.0 & 1 == 0
    }

    /// The step that keeps a copy of a message before it is delivered.
    fn copy(&mut self, world: &World, step: &Step) -> Option<Step> {
        let (&Step::Deliver { from, to, ref message, .. }, true) = (step, self.keeps_copies) else {
            return None;
        };
        let wire = &world.shared.wire;
        if !self.allows(step::DUPLICATE) || wire.has_copies(from, to, message, 2) {
            return None;
        }
        self.late.extend(wire.find(from, to, message, false).map(|it| it.id));
        Some(Step::Duplicate { from, to, message: message.clone() })
    }

    /// Ends the scene here, and draws the next ones with another RNG. The first mostly uses the moment.
    pub fn interrupt(&mut self, rng: Dice) {
        self.restyle(rng);
        self.moves.clear();
        self.is_interrupted = self.steps > 0 && self.rng.chance(3, 4);
    }

    /// Draws anew which messages are late, and does one thing to the node that has taken the last step.
    fn plan_in_window(&mut self, world: &World, leader: Id) {
        let (wire, node, rng) = (&world.shared.wire, self.active, &mut self.rng);
        if !self.simulator.is_fifo() {
            self.first_fresh = MessageId(0);
            self.late = wire.messages().filter(|_| rng.chance(1, 2)).map(|it| it.id).collect();
        }
        match rng.below(6) {
            0 => {
                let stops: SmallVec<[_; STOPS.len()]> =
                    STOPS.into_iter().filter(|&it| self.simulator.declares(it)).collect();
                let kind = pick(rng, &stops).copied().unwrap_or(step::CRASH);
                self.moves.extend([Move::At(kind, node), Move::At(step::RESTART, node)]);
            }
            1 | 2 => {
                let waiting: Vec<_> = wire.messages().filter(|it| it.to == node).collect();
                self.moves.extend(pick(rng, &waiting).map(|it| Move::Late(it.id)));
            }
            3 => self.moves.push_back(Move::At(step::TIMEOUT, node)),
            _ => {}
        }
        if rng.chance(1, 2) {
            self.moves.push_back(Move::At(step::WRITE, leader));
        }
        self.moves.push_back(Move::Talk(rng.pick(&[0, 3, 60, 60])));
    }

    /// Draws the next scene.
    pub fn plan(&mut self, world: &World, standings: &Standings) {
        let (setup, wire) = (self.simulator.setup, &world.shared.wire);
        let leaders = self.leaders(standings);
        self.empty += 1;
        // This style has nothing left to do, but another may.
        if self.empty >= EMPTY_MAX - RESTYLES {
            self.restyle(self.rng.clone());
        }
        if self.is_interrupted || self.rng.chance(1, self.splits_one_in) {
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
        if self.rng.chance(1, self.holds_one_in) && !setup.is_fifo() {
            self.first_fresh = wire.next_id();
            self.late.clear();
        }
        let kind = weighted(&mut self.rng, &self.weights).unwrap_or(KINDS - 1);
        let stopped = world.shared.stopped().into_iter().filter(|_| self.rng.chance(1, 2));
        self.moves.extend(stopped.map(|node| Move::At(step::RESTART, node)));
        // A read that is wrongly served shows only at a leader that lags.
        let committed = standings.all().iter().map(|it| it.committed).max();
        for &leader in leaders.iter().filter(|&&it| Some(standings.of(it).committed) < committed) {
            self.moves.extend(self.rng.chance(1, 2).then_some(Move::At(step::READ, leader)));
        }
        match Kind(kind) {
            // The next scene meets a leader that has not done anything yet.
            step::TIMEOUT if setup.log.is_some() && self.rng.chance(1, 3) => {
                let epoch = leaders.last().map(|&leader| standings.of(leader).epoch);
                return self.moves.extend([
                    Move::At(step::TIMEOUT, node),
                    Move::Election { steps: ELECTION_MAX, epoch },
                ]);
            }
            step::WAIT if self.rng.chance(2, 3) => {
                (0..=self.rng.below(3))
                    .for_each(|_| self.moves.extend([Move::Timer, Move::Talk(60)]));
            }
            step::TICK => self.moves.push_back(Move::Progress { steps: PROGRESS_MAX, write: None }),
            step::WRITE => self.moves.push_back(Move::At(step::WRITE, leader)),
            kind if STOPS.contains(&kind) => {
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

    /// Leaves out no node, or a minority, often with the latest leader.
    fn split(&mut self, leader: Option<Id>) {
        self.side = self.simulator.all();
        let minority = ((self.simulator.nodes - 1) / 2).max(1);
        for round in 0..if self.rng.chance(1, 4) { 0 } else { minority } {
            let any = self.any_node();
            let out = leader.filter(|_| round == 0 && self.rng.chance(1, 2)).unwrap_or(any);
            self.side.remove(&out);
        }
    }

    fn any_node(&mut self) -> Id {
        self.simulator.id(self.rng.below(self.simulator.hosts() as u32) as usize)
    }

    /// The nodes that take themselves for leaders, the latest last.
    fn leaders(&self, standings: &Standings) -> SmallVec<[Id; MAX_NODES]> {
        let nodes = Id::all(self.simulator.nodes);
        let mut leaders: SmallVec<_> = nodes.filter(|&node| standings.of(node).leads).collect();
        leaders.sort_unstable_by_key(|&node| (standings.of(node).epoch, node));
        leaders
    }

    fn step_of(&mut self, world: &World, planned: Move) -> Option<Step> {
        match planned {
            Move::Copied(step) => Some(step),
            Move::At(kind, node) => self.at(world, kind, node),
            Move::Timer => next_timer(&self.simulator, world, self.side, &mut self.rng),
            Move::Election { steps, epoch } => {
                let rest = Move::Election { steps: steps.checked_sub(1)?, epoch };
                let log = Some(self.active)
                    .filter(|&it| it != Id::CONTROLLER)
                    .and_then(|it| world.log(self.simulator, it));
                if log.is_some_and(|log| log.leads && Some(log.epoch) > epoch) {
                    return None;
                }
                self.talk(world).inspect(|_| self.moves.push_front(rest))
            }
            Move::Late(id) => {
                let is_meant =
                    |&it: &InFlight| it.id == id && world.can_deliver(&self.simulator, it);
                world.shared.wire.messages().find(is_meant).map(|it| world.delivery(it))
            }
            Move::Talk(steps) => {
                let rest = Move::Talk(steps.checked_sub(1)?);
                self.talk(world).inspect(|_| self.moves.push_front(rest))
            }
            Move::Progress { steps, mut write } => {
                let steps = steps.checked_sub(1)?;
                let step = self.talk(world).or_else(|| self.push_on(world, steps, &mut write))?;
                self.moves.push_front(Move::Progress { steps, write });
                Some(step)
            }
        }
    }

    /// When the side is quiet: a write at its leader, or its next timer. `None` once the write is answered.
    fn push_on(
        &mut self,
        world: &World,
        steps: u32,
        write: &mut Option<(Request, Id)>,
    ) -> Option<Step> {
        let clients = &world.shared.clients;
        let (has_log, services) = (self.simulator.log.is_some(), &world.shared.services);
        // Without a log, only a refusal shows that a node does not lead.
        if let Some((_, asked)) =
            write.take_if(|(write, _)| clients.waiting().all(|it| it != *write))
            && (has_log || services.of(asked).serves)
        {
            return None;
        }
        let leader = self
            .leaders(&Standings::new(self.simulator, world))
            .into_iter()
            .rfind(|it| self.side.contains(it));
        // The protocol may have no leader.
        let is_overdue = write.is_none()
            && if has_log { steps < 2 * PROGRESS_MAX / 3 } else { self.rng.chance(2, 3) };
        let replicas = self.side - [Id::CONTROLLER].into();
        let any = replicas.iter().nth(self.rng.below(replicas.len() as u32) as usize);
        match leader.or(any.filter(|_| is_overdue)).filter(|_| self.simulator.has_writes) {
            Some(node) if write.is_none_or(|(_, asked)| asked != node) => {
                *write = Some((Request::Write(clients.next_value()?), node));
                self.at(world, step::WRITE, node)
            }
            _ => next_timer(&self.simulator, world, self.side, &mut self.rng),
        }
    }

    fn at(&mut self, world: &World, kind: Kind, node: Id) -> Option<Step> {
        let mut candidates = Vec::new();
        world.offer_kind(self.simulator, kind, &mut candidates);
        candidates.retain(|step| match *step {
            // This node's clock goes against all others.
            Step::Drift { slow } => [slow, self.simulator.all() - slow].contains(&[node].into()),
            _ => step.node().is_none_or(|it| it == node),
        });
        pick(&mut self.rng, &candidates).cloned()
    }

    /// A timer of 0 ticks, or a fresh message, within the side.
    fn talk(&mut self, world: &World) -> Option<Step> {
        let Self { simulator, side, first_fresh, late, rng, .. } = self;
        if world.simulation.is_some() {
            return rng.chance(7, 8).then_some(Step::Tick);
        }
        for node in side.iter().filter(|&node| world.runs(node)) {
            let timers = &world.hosts[simulator.place(node)].timers.set;
            if let Some(timer) = timers.iter().position(|timer| timer.ticks == 0) {
                return Some(world.timeout(simulator, node, timer));
            }
        }
        let wire = &world.shared.wire;
        let is_late = |it: &InFlight| it.id < *first_fresh || late.contains(&it.id);
        let mut ready = SmallVec::<[_; 16]>::new();
        for it in wire.messages() {
            let is_within = || side.contains(&it.from) && side.contains(&it.to);
            if it.id >= *first_fresh
                && is_within()
                && !is_late(&it)
                && world.can_deliver(simulator, it)
            {
                ready.push(it);
            }
        }
        let &one = pick(rng, &ready)?;
        // A step takes the oldest equal message. If that is a late one, this one takes its place.
        let mut older = wire.between(one.from, one.to).take_while(|it| it.place < one.place);
        let is_equal = |it| wire.content(it).is_message(wire.content(one));
        if !simulator.is_fifo() && older.any(|it| is_late(&it) && is_equal(it)) {
            late.push(one.id);
        }
        Some(world.delivery(one))
    }
}

impl Strategy for Scenes<'_> {
    fn next(&mut self, world: &World) -> Option<Step> {
        while !self.is_over() {
            if let Some(step) = self.play(world) {
                return Some(step);
            }
            self.plan(world, &Standings::new(self.simulator, world));
        }
        None
    }
}

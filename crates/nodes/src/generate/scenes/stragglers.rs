//! Scenes of a cluster that works, with a few *stragglers*.
//!
//! Messages flow in order, but some are held until their sender or receiver has changed a few times: by a restart, or by
//! another epoch, role or ISR. Such a message then arrives directly after a newer one of its link, or directly after a
//! change of its receiver. Faults often strike directly after a change.
//!
//! A stale read needs a *forced election*: the others elect a leader and commit, and then the old leader gets a read.

use super::{Move, Scenes};
use crate::checks::summary::{NodeSummary, Summaries};
use crate::generate::rng::{pick, weighted};
use crate::interface::faults::Attribute;
use crate::interface::shape::mixed;
use crate::interface::step;
use crate::world::{InFlight, Wire, World};
use crate::{Id, Step};
use highwater_engine::model::Kind;
use highwater_ticks::kernel::MessageId;
use smallvec::SmallVec;

/// The steps that a forced election may take, and those that a run keeps for its last one.
const ELECTION_STEPS_MAX: u32 = 80;
const LAST_ELECTION_STEPS: u32 = 40;

/// Nodes that poll each other never fall silent, so a scene has at most this many deliveries.
pub(super) const FLOW: Move = Move::Flow(24);

#[derive(Default)]
pub(super) struct Stragglers {
    held: Vec<Held>,
    /// The summaries before the last step.
    summaries: Summaries,
    /// The last step, until it is looked at.
    last: Option<Taken>,
    /// The number of steps of the run at which the forced election is given up; 0 if there is none.
    election_deadline: u32,
    /// The replica that has stopped last.
    victim: Option<Id>,
    has_forced_last_election: bool,
}

struct Held {
    id: MessageId,
    link: [Id; 2],
    /// The number of changes at its ends for which it still waits.
    changes: u32,
}

struct Taken {
    node: Id,
    /// The sender of its message.
    sender: Option<Id>,
    is_restart: bool,
    first_sent: MessageId,
}

impl Stragglers {
    /// Notes a step that is about to be taken.
    pub(super) fn note(&mut self, step: &Step, wire: &Wire) {
        let sender = if let Step::Deliver { from, .. } = *step { Some(from) } else { None };
        let is_restart = matches!(step, Step::Restart { .. });
        let first_sent = wire.next_id();
        let node =
            step.node().filter(|_| !matches!(step, Step::Duplicate { .. } | Step::Drop { .. }));
        self.last = node.map(|node| Taken { node, sender, is_restart, first_sent });
    }

    fn holds(&self, message: InFlight) -> bool {
        self.held.iter().any(|it| it.id == message.id)
    }
}

impl Scenes<'_> {
    /// Draws the next scene: an event, and then the messages that are not held.
    pub(super) fn plan_straggling(&mut self, world: &World, summaries: &Summaries) {
        self.stragglers.summaries.clone_from(summaries);
        let mut node = self.any_node();
        if std::mem::take(&mut self.is_interrupted) {
            node = self.active;
            self.side = self.simulator.all();
            let odds = self.rng.pick(&[2, 4]);
            for message in world.shared.wire.messages() {
                if self.rng.chance(1, odds) {
                    self.hold(&world.shared.wire, message);
                }
            }
        }
        self.moves.extend(world.shared.down.iter().map(|it| Move::At(step::RESTART, it)));
        if self.stragglers.election_deadline > 0 {
            self.plan_forced_election();
        } else if self.steps > 0 || self.empty > 1 {
            self.plan_event(world, node);
        }
        self.moves.push_back(FLOW);
    }

    fn plan_forced_election(&mut self) {
        let leaders = self.leaders(&self.stragglers.summaries);
        let successor = leaders.into_iter().rfind(|it| self.side.contains(it));
        self.moves.extend(successor.map(|it| Move::At(step::WRITE, it)));
        let is_impatient = successor.is_none() && self.rng.chance(1, 3);
        let timer = if is_impatient { Move::LongTimer(self.candidate_node()) } else { Move::Timer };
        self.moves.push_back(timer);
        if self.empty > 8 {
            self.end_forced_election();
        }
    }

    fn end_forced_election(&mut self) {
        self.stragglers.election_deadline = 0;
        self.side = self.simulator.all();
    }

    /// A node whose timer may begin an election.
    fn candidate_node(&mut self) -> Id {
        if self.simulator.controller.is_some() { Id::CONTROLLER } else { self.any_node() }
    }

    fn plan_event(&mut self, world: &World, node: Id) {
        let leaders = self.leaders(&self.stragglers.summaries);
        let wire = &world.shared.wire;
        let leader = pick(&mut self.rng, &leaders).copied().unwrap_or(node);
        // The cluster must go on working and changing, whatever else the style omits.
        let mut weights = self.style.weights;
        let loss = if self.simulator.declares(step::LOSE_DISK) {
            step::LOSE_DISK
        } else {
            step::POWER_LOSS
        };
        for (kind, more) in
            [(step::TICK, 48), (step::WRITE, 18), (step::READ, 12), (loss, 12), (step::TIMEOUT, 6)]
        {
            if self.options.weights.iter().all(|it| it.0 != kind) {
                weights[kind.0] += more;
            }
        }
        match weighted(&mut self.rng, &weights).map_or(step::TICK, Kind) {
            step::TICK => self.moves.extend((0..=self.rng.below(3)).map(|_| Move::Timer)),
            step::TIMEOUT => {
                let candidate_node = self.candidate_node();
                self.moves.push_back(Move::LongTimer(self.rng.pick(&[leader, candidate_node])));
            }
            step::DELIVER if self.rng.chance(1, 2) => self.release(|_| true),
            step::DELIVER => {
                let all = self.simulator.all();
                self.side = if self.side == all { all - [node].into() } else { all };
            }
            step::ACT => self.moves.push_back(Move::Command(self.rng.pick(&[leader, node]))),
            kind @ (step::WRITE | step::LEADER_WRITE | step::READ) => {
                self.moves.push_back(Move::At(kind, leader));
            }
            kind if step::is_fault(kind, Attribute::Stops) => {
                // Many bugs need a node that fails again before it has recovered.
                let node = match self.stragglers.victim {
                    Some(victim) if self.rng.chance(3, 4) => victim,
                    _ => node,
                };
                self.stragglers.victim = Some(node).filter(|&it| it != Id::CONTROLLER);
                if self.rng.chance(1, 2) {
                    wire.messages().filter(|it| it.from == node).for_each(|it| self.hold(wire, it));
                }
                // The crash happens only if the first fault is beyond its limit.
                self.moves.extend([kind, step::CRASH, step::RESTART].map(|it| Move::At(it, node)));
            }
            kind => self.moves.push_back(Move::At(kind, node)),
        }
    }

    /// Reacts to the last step, before the rest of the scene.
    pub(super) fn watch_stragglers(&mut self, world: &World) {
        let Some(Taken { node, sender, is_restart, first_sent }) = self.stragglers.last.take()
        else {
            return;
        };
        let wire = &world.shared.wire;
        let planned = self.moves.len();
        let sent = wire.newest().take_while(|it| it.id >= first_sent).count();
        let before = self.stragglers.summaries.of(node);
        let mut after = NodeSummary::default();
        if node != Id::CONTROLLER {
            after = NodeSummary::of_node(self.simulator, world, node);
            self.stragglers.summaries.set(node, after);
        }
        // A controller tells several nodes of a decision.
        let has_decided = node == Id::CONTROLLER && sent >= self.simulator.nodes.min(3);
        let has_changed = has_decided
            || is_restart
            || (before.epoch, before.leads, before.isr) != (after.epoch, after.leads, after.isr);
        let is_window = has_changed || (before.entries, before.last) != (after.entries, after.last);
        if after.leads && after.committed > before.committed {
            let others =
                self.leaders(&self.stragglers.summaries).into_iter().filter(|&it| it != node);
            self.moves.extend(others.map(|it| Move::At(step::READ, it)));
        }
        if self.stragglers.election_deadline > 0 {
            if self.moves.len() > planned || self.steps >= self.stragglers.election_deadline {
                self.end_forced_election();
            }
        } else {
            for held in self.stragglers.held.iter_mut().filter(|it| it.link.contains(&node)) {
                held.changes = held.changes.saturating_sub(has_changed.into());
            }
            if self.rng.chance(1, 2) {
                self.release(|[from, to]| to == node && (is_window || Some(from) == sender));
            }
            for message in wire.newest().take(sent) {
                if self.draw_straggler(wire, message) || is_window && self.rng.chance(1, 4) {
                    self.hold(wire, message);
                }
            }
            if is_window && world.runs(node) && self.rng.chance(1, 2 * self.style.splits_one_in) {
                self.plan_event(world, node);
            }
            self.consider_forced_election(
                has_decided || self.simulator.controller.is_none() && has_changed,
            );
        }
        self.moves.rotate_left(planned);
    }

    /// Begins a forced election near the end of the run, and sometimes after a decision.
    fn consider_forced_election(&mut self, has_decided: bool) {
        let is_last = self.steps + LAST_ELECTION_STEPS >= self.length.max(2 * LAST_ELECTION_STEPS)
            && !self.stragglers.has_forced_last_election;
        if is_last {
            self.stragglers.has_forced_last_election = true;
        }
        if (is_last || has_decided && self.rng.chance(1, 24))
            && let Some(leader) = self.leaders(&self.stragglers.summaries).pop()
        {
            self.side = self.simulator.all() - [leader].into();
            self.stragglers.election_deadline = self.steps + ELECTION_STEPS_MAX;
        }
    }

    /// A style holds some kinds of messages far more often than the others, so that rare kinds straggle too.
    fn draw_straggler(&mut self, wire: &Wire, message: InFlight) -> bool {
        let kind = mixed(u64::from(wire.content(message).kind() ^ self.style.salt));
        let is_favoured = kind >> 62 == 0;
        self.rng.chance(1, if is_favoured { 2 } else { 4 * self.style.holds_one_in })
    }

    fn hold(&mut self, wire: &Wire, message: InFlight) {
        let InFlight { id, from, to, .. } = message;
        // Two equal ones would fill their link.
        let is_equal = |it| wire.content(it).is_message(wire.content(message));
        if !wire.between(from, to).any(|it| self.stragglers.holds(it) && is_equal(it)) {
            let changes = self.rng.pick(&[0, 1, 1, 2, 3, 5, 8]);
            self.stragglers.held.push(Held { id, link: [from, to], changes });
        }
    }

    /// Lets a message of such a link arrive, among those that have waited long enough.
    fn release(&mut self, is_meant: impl Fn([Id; 2]) -> bool) {
        let held = &mut self.stragglers.held;
        let ripe = (0..held.len()).filter(|&it| held[it].changes == 0 && is_meant(held[it].link));
        if let Some(&index) = pick(&mut self.rng, &ripe.collect::<SmallVec<_, 8>>()) {
            self.moves.push_back(Move::Late(held.swap_remove(index).id));
        }
    }

    /// Delivers the oldest message within the side that is not held. Sometimes a copy of it straggles.
    pub(super) fn deliver_oldest(&mut self, world: &World) -> Option<Step> {
        let wire = &world.shared.wire;
        let Self { simulator, side, stragglers, .. } = &mut *self;
        let one = wire.messages().find(|&message| {
            side.contains(&message.from)
                && side.contains(&message.to)
                && !stragglers.holds(message)
                && world.can_deliver(simulator, message)
        })?;
        // A delivery takes the oldest equal message. If that is held, this one takes its place.
        let taken = wire.find(one.from, one.to, wire.content(one), simulator.is_fifo())?;
        stragglers.held.iter_mut().filter(|it| it.id == taken.id).for_each(|it| it.id = one.id);
        if self.style.keeps_copies
            && self.allows(step::DUPLICATE)
            && taken.id == one.id
            && self.draw_straggler(wire, one)
        {
            self.hold(wire, one);
            self.moves.push_front(Move::Exactly(world.delivery(one)));
            return Some(Step::Duplicate { from: one.from, to: one.to, message: wire.name(one) });
        }
        Some(world.delivery(one))
    }
}

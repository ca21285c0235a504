//! Scenes for slow programs with a controller. Their races follow one pattern: a message is held while the cluster moves on
//! to a later epoch or ISR. Then it arrives, and a write is committed without one follower, the *victim*.
//!
//! Apart from the held messages the cluster works well, so a run goes through many such changes.

use super::holds::{HoldCondition, Stream};
use super::{Move, Scenes};
use crate::Id;
use crate::checks::summary::Summaries;
use crate::generate::rng::{pick, weighted};
use crate::interface::step;
use crate::world::{InFlight, World};
use highwater_ticks::kernel::MessageId;

/// Enough steps for the side to deliver its messages.
pub(super) const TALK: Move = Move::Talk(40);

/// How far the present race has come.
#[derive(Default)]
pub(super) struct Race {
    phase: Phase,
    /// The replica that is left out, and brought back.
    victim: Option<Id>,
}

/// The scenes of a race, in their order.
#[derive(Clone, Copy, PartialEq, Eq, Default)]
enum Phase {
    /// The cluster goes on without the victim, and a failure detector fires.
    #[default]
    Leave,
    /// The victim comes back.
    Return,
    /// While messages are held, time passes or a node fails.
    Disturb,
    /// Held messages arrive, and writes are tried.
    Probe,
    /// All messages flow again.
    Heal,
}

/// The nodes of a scene.
#[derive(Clone, Copy)]
struct Participants {
    leader: Id,
    victim: Id,
}

impl Scenes<'_> {
    /// Draws the next scene of a race.
    pub(super) fn plan_race(&mut self, world: &World, summaries: &Summaries) {
        if std::mem::take(&mut self.is_interrupted) {
            self.use_window(world);
        }
        let participants = self.participants(world, summaries);
        self.holds.hold_condition = None;
        self.plan_stale_reads(summaries);
        self.moves.extend(world.shared.down.into_iter().map(|node| Move::At(step::RESTART, node)));
        self.race.phase = match self.race.phase {
            Phase::Leave => {
                self.plan_hold(participants, 3);
                self.plan_action(participants);
                let isr = summaries.of(participants.leader).isr;
                if isr.is_empty() || isr.contains(participants.victim.into()) {
                    self.plan_leaving(participants);
                }
                self.rng.pick(&[
                    Phase::Return,
                    Phase::Return,
                    Phase::Return,
                    Phase::Return,
                    Phase::Disturb,
                ])
            }
            Phase::Return => {
                self.plan_hold(participants, if self.holds.is_empty() { 6 } else { 4 });
                if self.rng.chance(1, 4) {
                    self.plan_stop(world, participants.victim);
                }
                let everyone = self.simulator.all();
                self.moves.extend([
                    Move::Side(everyone),
                    TALK,
                    Move::ShortTimer(participants.victim),
                    TALK,
                ]);
                Phase::Disturb
            }
            Phase::Disturb => {
                self.plan_disturbance(world, participants);
                if self.rng.chance(1, 4) { Phase::Disturb } else { Phase::Probe }
            }
            Phase::Probe => {
                if self.rng.chance(5, 6) {
                    self.moves.push_back(Move::Arrival);
                }
                self.plan_commit(participants);
                self.rng.pick(&[Phase::Probe, Phase::Heal, Phase::Heal])
            }
            Phase::Heal => {
                self.plan_healing(world, participants);
                Phase::Leave
            }
        };
    }

    /// Directly after a rare step: usually holds a message that the step has sent, and jumps to a random phase.
    fn use_window(&mut self, world: &World) {
        let wire = &world.shared.wire;
        let sent = wire.newest().take_while(|it| it.from == self.active);
        let sent: Vec<_> = sent.take(self.rng.pick(&[0, 1, 4])).collect();
        if let Some(&message) = pick(&mut self.rng, &sent) {
            self.holds.add(wire, message, &mut self.late, &mut self.rng);
        }
        self.race.phase = self.rng.pick(&[
            self.race.phase,
            Phase::Leave,
            Phase::Disturb,
            Phase::Disturb,
            Phase::Probe,
        ]);
    }

    /// Chooses the leader and the victim. It prefers a victim that is outside the ISR, or has unsynced writes.
    fn participants(&mut self, world: &World, summaries: &Summaries) -> Participants {
        let any = Id::new(self.rng.below(self.simulator.nodes as u32) as usize);
        let leader = self.leaders(summaries).last().copied().unwrap_or(any);
        let weight = |node: Id| match summaries.of(leader).isr.contains(node.into()) {
            _ if node == leader => 1,
            false => 12,
            true if self.can_lose(world, node) => 8,
            true => 3,
        };
        let weights: Vec<_> = Id::all(self.simulator.nodes).map(weight).collect();
        let drawn = weighted(&mut self.rng, &weights).map_or(any, Id::new);
        Participants { leader, victim: *self.race.victim.get_or_insert(drawn) }
    }

    /// With probability `sixths` / 6, holds one kind of message, or a link between the leader and the controller.
    fn plan_hold(&mut self, Participants { leader, victim }: Participants, sixths: u32) {
        if !self.rng.chance(sixths, 6) {
            return;
        }
        let (up, down) = ((leader, Id::CONTROLLER), (Id::CONTROLLER, leader));
        if self.rng.chance(2, 5) {
            let node = self.rng.pick(&[leader, leader, leader, victim]);
            self.holds.hold_condition =
                Some(HoldCondition::Kind(self.holds.any_kind(&mut self.rng), node));
        } else if self.race.phase == Phase::Leave || self.rng.chance(1, 4) {
            // If a whole link were held from the start, the ISR would never change.
            let (from, to) = self.rng.pick(&[up, down, down]);
            self.holds.hold_condition = Some(HoldCondition::Link(from, to));
        } else {
            self.holds.add_link(self.rng.pick(&[up, down]));
        }
    }

    fn plan_action(&mut self, Participants { leader, victim }: Participants) {
        if self.rng.chance(self.style.weights[step::ACT.0], 48) {
            let node = self.rng.pick(&[
                leader,
                leader,
                victim,
                Id::CONTROLLER,
                Id::CONTROLLER,
                Id::CONTROLLER,
            ]);
            self.moves.push_back(Move::Command(node));
        }
    }

    fn plan_leaving(&mut self, Participants { leader, victim }: Participants) {
        let others = self.simulator.all() - [victim].into();
        self.moves.extend([Move::Side(others), Move::At(step::WRITE, leader), TALK]);
        if victim != leader && self.rng.chance(4, 5) {
            self.moves.push_back(Move::LongTimer(leader));
        } else {
            let timers = self.rng.pick(&[1, 1, 2, 3]);
            self.moves.extend((0..timers).map(|_| Move::LongTimer(Id::CONTROLLER)));
        }
        self.moves.push_back(TALK);
    }

    fn plan_disturbance(&mut self, world: &World, participants: Participants) {
        let Participants { leader, victim } = participants;
        let alone = |node| Move::Side([node, Id::CONTROLLER].into());
        let of_restart = if self.can_lose(world, victim) { 6 } else { 1 };
        let of_command = if self.simulator.actions(victim).count() > 0 { 2 } else { 0 };
        match weighted(&mut self.rng, &[4, 2, of_restart, 1, 3, of_command]) {
            // Enough time passes for a retry.
            Some(0) => {
                self.moves.extend((0..2 + self.rng.below(2)).map(|_| Move::ShortTimer(leader)));
                self.moves.extend([alone(leader), TALK]);
            }
            Some(1) => self.moves.push_back(Move::LongTimer(Id::CONTROLLER)),
            // Without its peers, the victim comes back without catching up.
            Some(2) => {
                self.plan_stop(world, victim);
                self.moves.extend([alone(victim), Move::ShortTimer(victim), TALK]);
            }
            Some(3) => self.plan_leaving(participants),
            Some(4) => self.plan_action(participants),
            // The controller learns of a command, such as a shutdown, before the leader does.
            _ => self.moves.extend([Move::Command(victim), alone(victim), TALK]),
        }
    }

    fn plan_healing(&mut self, world: &World, Participants { leader, .. }: Participants) {
        self.holds.end(&world.shared.wire, &mut self.late);
        self.late.clear();
        self.first_fresh = MessageId(0);
        self.side = self.simulator.all();
        self.race.victim = None;
        let followers =
            Id::all(self.simulator.nodes).filter(|&it| it != leader || self.rng.chance(1, 2));
        self.moves.extend(followers.map(Move::ShortTimer).chain([TALK]));
    }

    /// A write without the victim, and without a controller that could correct the leader.
    fn plan_commit(&mut self, Participants { leader, victim }: Participants) {
        let replicas = Id::all(self.simulator.nodes);
        self.moves
            .push_back(Move::Side(replicas.filter(|&it| it != victim || it == leader).collect()));
        // A leader may wait for a follower that it has heard from lately.
        if self.rng.chance(2, 3) {
            self.moves.push_back(Move::LongTimer(leader));
        }
        self.moves.extend([Move::At(step::WRITE, leader), TALK]);
        if self.rng.chance(1, 2) {
            let node = self.rng.pick(&[leader, leader, victim]);
            self.moves.extend([Move::At(step::READ, node), TALK]);
        }
        // A held message may be harmful only after the commit.
        if self.rng.chance(1, 3) {
            self.moves.push_back(Move::Arrival);
        }
    }

    fn plan_stop(&mut self, world: &World, node: Id) {
        let loses = self.can_lose(world, node) && self.rng.chance(3, 4);
        let stop = if loses { step::POWER_LOSS } else { self.any_stop() };
        self.moves.extend([Move::At(stop, node), Move::At(step::RESTART, node)]);
    }

    fn can_lose(&self, world: &World, node: Id) -> bool {
        world.hosts[self.simulator.host_index(node)].process.unsynced() > 0
    }

    fn is_waiting(&self, world: &World, message: InFlight) -> bool {
        message.id < self.first_fresh
            || self.late.contains(&message.id)
            || self.holds.has(&world.shared.wire, message)
    }

    /// The oldest or the newest message of some stream; a held one, if there is any.
    pub(super) fn late_message(&mut self, world: &World) -> Option<InFlight> {
        let wire = &world.shared.wire;
        let mut all: Vec<_> =
            wire.messages().filter(|&it| world.can_deliver(&self.simulator, it)).collect();
        if all.iter().any(|&it| self.is_waiting(world, it)) {
            all.retain(|&it| self.is_waiting(world, it));
        }
        if self.rng.chance(1, 2) {
            all.reverse();
        }
        let mut firsts: Vec<InFlight> = Vec::new();
        for message in all {
            if !firsts.iter().any(|&it| Stream::of(wire, it).has(wire, message)) {
                firsts.push(message);
            }
        }
        pick(&mut self.rng, &firsts).copied()
    }
}

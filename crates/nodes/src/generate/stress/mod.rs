//! Draws the stress of each run of a search.

mod gray;

use crate::Fault;
use crate::claims::effort::Effort;
use crate::claims::stress::{
    Event, Latency, NodeFault, Spread, Stress, Target, TestPlan, Workload,
};
use crate::claims::{Part, Spec};
use highwater_base::dice::Dice;

/// The first run of each period that may have a script.
const FIRST_SCRIPT: u64 = 2;

/// One in this number of the other runs waits for its open requests, which costs next to nothing.
const EARLIER_REQUESTS_PERIOD: u64 = 7;

/// One in this number of the rest ends with faults and a request, which no later request helps to an answer.
const LAST_REQUEST_PERIOD: u64 = 13;

/// The number of the first liveness test with a long outage.
const FIRST_LONG_OUTAGE: u64 = 13;

/// Without reads, the last of this number of liveness tests has no clients.
const IDLE_PERIOD: u64 = 5;

/// One in this number of loads has a slow follower, and no other fault.
const SLOW_PERIOD: u64 = 4;

/// In one of this number of liveness tests, an operator gives a command during an outage.
const COMMAND_PERIOD: u64 = 4;

/// Of this number of liveness tests, six have a latency.
const LATENCY_PERIOD: u64 = 11;

impl Stress {
    /// The stress of a sequence, given the model's. It takes nothing from `rng`, so the run's steps stay the same.
    pub(crate) fn of_sequence(self, spec: Spec<'_>, rng: &Dice, index: u64) -> Self {
        let dice = || Dice::new(rng.clone().below(u32::MAX).into(), index);
        let drawn = |turn| Self::Plan(plan(spec, turn, &mut dice()));
        let gray_faults = gray::faults(spec);
        let gray = |turn| Self::Plan(gray_plan(spec, &gray_faults, turn, &mut dice()));
        match self {
            Self::None => {}
            Self::AnyPlan if gray_faults.is_empty() => return drawn(index),
            Self::AnyPlan if index.is_multiple_of(2) => return drawn(index / 2),
            Self::AnyPlan => return gray(index / 2),
            _ => return self,
        }
        let effort = Effort::of(&spec);
        let period = effort.liveness_period(index);
        let stress = match Self::reserved(effort, index) {
            Self::None if spec.claims.answers_every_request && index % LAST_REQUEST_PERIOD == 5 => {
                Self::Plan(last_request(spec, &mut dice()))
            }
            stress if stress.lacks(spec).is_some() => Self::None,
            Self::AnyPlan => drawn(index / period),
            stress => stress,
        };
        // Gray failures take only runs that would have no stress.
        if stress == Self::None && index.is_multiple_of(period) && !gray_faults.is_empty() {
            return gray(index / period);
        }
        stress
    }

    /// The only stress that a run may have. That depends on no claim, so one claim takes no runs from another.
    fn reserved(effort: &Effort, index: u64) -> Self {
        let has_plan = |index: u64| index % effort.liveness_period(index) == 1;
        if has_plan(index) {
            return Self::AnyPlan;
        }
        let first = index - index % effort.script_period + FIRST_SCRIPT;
        let free = (first..=index).filter(|&it| !has_plan(it));
        let mut scripts = [Self::Load, Self::LeaderDies, Self::FollowerDies].into_iter().zip(free);
        match scripts.find(|&(_, run)| run == index) {
            Some((script, _)) => script,
            None if index.is_multiple_of(EARLIER_REQUESTS_PERIOD) => {
                Self::Plan(TestPlan::new([Event::Recover], Workload::NoClients))
            }
            None => Self::None,
        }
    }
}

/// Draws liveness test number `turn`.
fn plan(spec: Spec<'_>, turn: u64, dice: &mut Dice) -> TestPlan {
    // With reads, `lone-read` tests the catch-up without writes.
    let is_idle = !spec.has_reads && spec.must_catch_up() && turn % IDLE_PERIOD == IDLE_PERIOD - 1;
    let is_long =
        spec.log.is_some() && turn % Effort::of(&spec).long_outage_period == FIRST_LONG_OUTAGE;
    let workload = if is_idle { Workload::Idle } else { workload(spec, turn) };
    let is_slow = spec.has_slow_followers() && workload.is_load() && turn % SLOW_PERIOD == 1;
    let mut events = if is_long {
        let writes = Event::Writes(dice.within(&(130..=200)) as u8);
        outage(spec, &[writes, writes], dice)
    } else if is_idle && dice.chance(3, 4) {
        let writes = Event::Writes(dice.pick(&[1, 1, 2, 12]));
        outage(spec, &[writes], dice)
    } else if is_slow {
        let follower = dice.pick(&[Target::Follower, Target::OtherFollower]);
        vec![Event::Recover, Event::Hit(follower, NodeFault::Slow)]
    } else if turn % COMMAND_PERIOD == 2 && Event::Command(0).is_possible(spec) {
        command_in_outage(spec, dice)
    } else {
        events(spec, dice)
    };
    events.retain(|it| it.is_possible(spec));
    // A latency widens the bound beside a slow follower, so fewer such liveness tests have one.
    if let Some(latency) = latency(spec, turn, dice)
        && (!is_slow || dice.chance(1, 2))
    {
        events.insert(0, Event::Latency(latency));
    }
    TestPlan::new(events, workload)
}

/// Draws gray liveness test number `turn`. The faults take turns, so that a short search has each.
fn gray_plan(spec: Spec<'_>, faults: &[Event], turn: u64, dice: &mut Dice) -> TestPlan {
    let round = turn / faults.len() as u64;
    // Other stresses take some turns, and must not take the same fault in each round.
    let fault = faults[((turn + round) % faults.len() as u64) as usize];
    let mut events = gray::events(fault, round.is_multiple_of(3), dice);
    events.retain(|it| it.is_possible(spec));
    if let Some(latency) = latency(spec, dice.below(LATENCY_PERIOD as u32).into(), dice) {
        events.insert(0, Event::Latency(latency));
    }
    TestPlan::new(events, workload(spec, dice.below(u32::MAX).into()))
}

/// Draws faults, and a request after the last.
fn last_request(spec: Spec<'_>, dice: &mut Dice) -> TestPlan {
    use Event::{Change, Heal, Hit, Writes};
    let mut events = if spec.log.is_some() && dice.chance(2, 3) {
        // A follower returns, and fails again while it catches up.
        let away = Hit(Target::Follower, dice.pick(&[NodeFault::Down, NodeFault::CutOff]));
        let [missed, met] = [3..=12, 1..=8].map(|ticks| Writes(dice.within(&ticks) as u8));
        vec![away, Change, missed, Heal, met, away]
    } else {
        events(spec, dice)
    };
    events.push(dice.pick(&[Event::Write, Event::Write, Event::Read]));
    TestPlan::new(events.into_iter().filter(|it| it.is_possible(spec)), Workload::NoClients)
}

fn latency(spec: Spec<'_>, turn: u64, dice: &mut Dice) -> Option<Latency> {
    let longest = spec.claims.latency.filter(|&it| it > 1)?;
    let any = dice.within(&(2..=longest.into())) as u16;
    let spread = dice.pick(&[Spread::ByLink, Spread::ByMessage]);
    match turn % LATENCY_PERIOD {
        // The worst comes first, so that a short search has it.
        2 | 3 => Some(Latency { spread: Spread::Equal, ticks: longest }),
        5 | 7 => Some(Latency { spread, ticks: longest }),
        8 => Some(Latency { spread: Spread::Equal, ticks: any }),
        10 => Some(Latency { spread, ticks: any }),
        _ => None,
    }
}

/// A follower misses some writes, and returns.
fn outage(spec: Spec<'_>, writes: &[Event], dice: &mut Dice) -> Vec<Event> {
    let is_down =
        !spec.faults.has(Fault::Cut) || spec.faults.has(Fault::Crash) && dice.chance(2, 3);
    let fault =
        Event::Hit(Target::Follower, if is_down { NodeFault::Down } else { NodeFault::CutOff });
    [&[Event::Recover, fault, Event::Change], writes, &[Event::Wait(4), Event::Heal]].concat()
}

/// A node is away while the others get writes and a command. It returns, and may be cut off while it catches up.
fn command_in_outage(spec: Spec<'_>, dice: &mut Dice) -> Vec<Event> {
    use Event::{Change, Command, Heal, Hit, Recover, Wait, Writes};
    let follower = Hit(Target::Follower, dice.pick(&[NodeFault::Down, NodeFault::CutOff]));
    let away = if dice.chance(2, 3) { follower } else { fault(spec, dice) };
    let [writes, met, missed] = [3..=8, 1..=5, 8..=40].map(|ticks| dice.within(&ticks) as u8);
    let mut events = vec![Recover, away];
    events.extend(dice.pick(&[None, None, Some(Change)]));
    events.extend([Writes(writes), Command(dice.below(256) as u8)]);
    events.extend(dice.pick(&[None, Some(Wait(met)), Some(Writes(met))]));
    events.push(Heal);
    // Unlike a node that is down, one that is cut off goes on alone.
    if dice.chance(3, 4) {
        events.extend([Wait(met), Hit(Target::Follower, NodeFault::CutOff), Wait(missed), Heal]);
    }
    events
}

fn workload(spec: Spec<'_>, turn: u64) -> Workload {
    use Workload::{
        Busy, SequentialReads, SequentialWrites, Sustained, SustainedReads, SustainedWrites,
    };
    let all: &[_] = if !spec.claims.checks(Part::Loads) {
        &[SequentialWrites, SequentialReads][..=usize::from(spec.has_reads)]
    } else if spec.has_reads {
        &[
            SequentialWrites,
            Sustained,
            SequentialReads,
            SustainedWrites,
            SequentialWrites,
            Busy,
            SequentialReads,
            Sustained,
            SustainedReads,
        ]
    } else {
        &[
            SequentialWrites,
            SustainedWrites,
            Busy,
            SustainedWrites,
            SequentialWrites,
            SustainedWrites,
            SequentialWrites,
        ]
    };
    all[(turn % all.len() as u64) as usize]
}

fn events(spec: Spec<'_>, dice: &mut Dice) -> Vec<Event> {
    use Event::{BelowMinimum, Change, Election, Heal, Hit, Read, Recover, Wait, Write, Writes};
    let mut events = Vec::new();
    if dice.chance(1, 5) {
        events.push(BelowMinimum);
    }
    events.extend(dice.pick(&[None, None, None, Some(Heal), Some(Recover), Some(Recover)]));
    let [first, second] = [(); 2].map(|()| fault(spec, dice));
    let request = dice.pick(&[None, None, Some(Write), Some(Read)]);
    let ticks = dice.within(&(1..=40)) as u8;
    let pause =
        dice.pick(&[Change, Election, Wait(ticks), Wait(1 + ticks % 4), Writes(1 + ticks / 3)]);
    let leader_down = Hit(Target::Leader, NodeFault::Down);
    let (first, rest): (_, &[_]) = match dice.below(10) {
        0 | 1 => (None, &[]),
        2..5 => (Some(first), &[]),
        5 | 6 => (Some(first), &[pause, second]),
        // The node that was just elected dies.
        7 => (Some(Hit(Target::Leader, NodeFault::Restarts)), &[Election, leader_down]),
        8 => (Some(Writes(1 + ticks / 3)), &[second]),
        // A node returns after the others have noticed its absence.
        _ => (Some(first), &[Change, Wait(ticks), Heal]),
    };
    events.extend(first.into_iter().chain(request).chain(rest.iter().copied()));
    events
}

fn fault(spec: Spec<'_>, dice: &mut Dice) -> Event {
    use NodeFault::{CutOff, Down, Paused, ReceivesOnly, Restarts, SendsOnly};
    let follower = dice.pick(&[Target::Follower, Target::OtherFollower]);
    let controller = Event::Hit(Target::Controller, Restarts);
    match dice.below(8) {
        0 if controller.lacks_fault(spec).is_none() => controller,
        1 | 2 if spec.claims.survives_one_way_faults => {
            Event::Hit(follower, dice.pick(&[SendsOnly, SendsOnly, ReceivesOnly]))
        }
        3 if spec.has_slow_followers() => Event::Hit(follower, NodeFault::Slow),
        _ => Event::Hit(
            dice.pick(&[Target::Leader, follower]),
            dice.pick(&[Down, Down, Restarts, Paused, CutOff]),
        ),
    }
}

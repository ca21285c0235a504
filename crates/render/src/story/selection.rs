//! Chooses the steps of a story.

use super::Candidate;
use super::effects::{self, ASIDE, Effect, Kind};
use crate::deliveries::{Delay, Delivery};
use crate::{Picture, Step, ViolationPicture};
use highwater_base::sort;
use highwater_engine::model::notable_answer;
use highwater_engine::panel::{Fate, Tone};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

/// Number of steps of a story, and of those beside the required ones, if many are required.
const USUAL_STEPS: usize = 6;
const OTHERS_MIN: usize = 2;

/// Number of late messages that are required. A shrunk run has fewer.
const LATE_MAX: usize = 6;

/// The operations that only keep a system going. Requests and faults matter more.
const ROUTINE: [&str; 4] = ["deliver", "timeout", "tick", "restart"];

/// What a step gains if it is no routine, and an effect if it concerns the violation's actors or its offset.
const NO_ROUTINE: u32 = 5;
const SAME_ACTOR: u32 = 2;
const SAME_OFFSET: u32 = 3;
/// A late message in a decisive step outweighs any other effect.
const LATE_ARRIVAL: u32 = 20;

/// The steps up to the violation that are no routine, have an effect, or send a message that is delayed.
pub(super) fn candidates<'p>(
    picture: &'p Picture,
    violation: &ViolationPicture,
) -> Vec<Candidate<'p>> {
    let last = violation.step.min(picture.steps.len().saturating_sub(1));
    let mut deliveries = BTreeMap::<_, Vec<_>>::new();
    let mut origins = BTreeSet::new();
    for delivery in picture.deliveries().into_iter().filter(|it| it.step <= last) {
        let is_origin = is_delayed(&delivery) || outlasts_harm(picture, &delivery);
        origins.extend(is_origin.then_some(delivery.sent));
        deliveries.entry(delivery.step).or_default().push(delivery);
    }
    let mut all = Vec::new();
    let mut moments = picture.moments();
    while let Some((index, _, before, after)) = moments.step().filter(|it| it.0 <= last) {
        let step = &picture.steps[index];
        let is_required = index == last || picture.is_harm(index);
        if !is_required && (index == 0 || step.refused) {
            continue;
        }
        // A later phase has too many effects to name a few.
        let has_effects = step.number > Some(0);
        let mut effects =
            if has_effects { effects::of(picture, step, before, after) } else { Vec::new() };
        let arrivals = deliveries.get(&index).map_or(&[][..], Vec::as_slice);
        // With a clock, a step has any number of messages.
        let delivery = match arrivals {
            &[only] if after.tick.is_none() => Some(only),
            _ => None,
        };
        if is_required && delivery.is_none() {
            effects.splice(..0, late_arrival(picture, arrivals, violation));
        }
        let relevances: Vec<_> = effects.iter().map(|it| relevance(it, violation)).collect();
        let effects: Vec<_> = effects.into_iter().zip(relevances).collect();
        let is_routine = delivery.is_some() || is_routine(step);
        let is_news = has_news(&effects) || notable_answer(&step.answer).is_some();
        if is_required || is_news || !is_routine || delivery.is_some() || origins.contains(&index) {
            let best = effects.iter().map(|&(_, relevance)| relevance).max().unwrap_or(0);
            let score = best + if is_routine { 0 } else { NO_ROUTINE };
            all.push(Candidate { step: index, effects, delivery, score });
        }
    }
    all
}

/// One of the late messages of a step that were accepted, if possible at an actor of the violation.
fn late_arrival<'p>(
    picture: &Picture,
    arrivals: &[Delivery],
    violation: &ViolationPicture,
) -> Option<Effect<'p>> {
    let is_accepted = |it: &Delivery| {
        picture.messages[it.message].arrivals.iter().any(|it| it.fate == Fate::Delivered)
    };
    let late = arrivals.iter().filter(|it| it.is_late() && is_accepted(it));
    let receiver = |it: &Delivery| picture.messages[it.message].to;
    let best = late.min_by_key(|it| (!violation.actors.contains(&receiver(it)), it.sent))?;
    Some(Effect { kind: Kind::Arrival(*best), weight: LATE_ARRIVAL, actors: vec![receiver(best)] })
}

fn relevance(effect: &Effect<'_>, violation: &ViolationPicture) -> u32 {
    if effect.weight == ASIDE {
        return 0;
    }
    let has_actor = effect.actors.iter().any(|it| violation.actors.contains(it));
    let has_offset = violation.offset.is_some_and(|it| effect.offsets().contains(&it));
    effect.weight + SAME_ACTOR * u32::from(has_actor) + SAME_OFFSET * u32::from(has_offset)
}

fn has_news(effects: &[(Effect<'_>, u32)]) -> bool {
    effects.iter().any(|(effect, _)| effect.weight > ASIDE)
}

fn is_routine(step: &Step) -> bool {
    let Some(operation) = &step.operation else { return true };
    let operation: serde_json::Value = operation.get().parse().unwrap_or_default();
    operation["op"].as_str().is_some_and(|it| ROUTINE.contains(&it))
}

/// The required steps, their background, and the best of the others, in the order of the run.
pub(super) fn choose<'p>(picture: &Picture, mut all: Vec<Candidate<'p>>) -> Vec<Candidate<'p>> {
    let mut chosen = required(picture, &all);
    let room = USUAL_STEPS.saturating_sub(chosen.len()).max(OTHERS_MIN);
    chosen.extend(background(picture, &all));
    let mut others: Vec<_> =
        all.iter().filter(|it| it.score > 0 && !chosen.contains(&it.step)).collect();
    sort::by_key(&mut others, |it| Reverse((it.score, it.step)));
    chosen.extend(others.iter().take(room).map(|it| it.step));
    // A step may be wrong only because of a message that its actor has sent before, such as a proposal.
    let told = all.iter().filter(|it| chosen.contains(&it.step)).filter_map(|it| it.delivery);
    let origins: Vec<_> = told.filter(|it| outlasts_harm(picture, it)).map(|it| it.sent).collect();
    chosen.extend(origins);
    all.retain(|it| chosen.contains(&it.step));
    all
}

/// The violation, the harm, and the late messages with their origins.
fn required(picture: &Picture, all: &[Candidate<'_>]) -> BTreeSet<usize> {
    let is_decisive = |it: &&Candidate<'_>| {
        picture.is_harm(it.step) || all.last().is_some_and(|last| last.step == it.step)
    };
    let mut steps: BTreeSet<_> = all.iter().filter(is_decisive).map(|it| it.step).collect();
    let decisive = all.iter().filter(is_decisive).filter_map(|it| it.delivery);
    let mut messages: Vec<_> = decisive.collect();
    steps.extend(messages.iter().filter_map(|it| it.original));
    // Shrinking has removed each delivery that the violation does not need, so any late one may be its cause. If a rule
    // shows which step does the harm, one without a visible effect is required only if it has outlived a process.
    let knows_harm = all.iter().any(|it| picture.is_harm(it.step));
    let suspect = |it: &Candidate<'_>| {
        let delivery = it.delivery.filter(Delivery::is_late)?;
        (!knows_harm || has_news(&it.effects) || crash_during(&delivery).is_some())
            .then_some(delivery)
    };
    messages.extend(all.iter().rev().filter_map(suspect).take(LATE_MAX));
    for delivery in messages {
        steps.insert(delivery.step);
        steps.extend(crash_during(&delivery));
        if is_delayed(&delivery) {
            steps.extend(Some(delivery.sent).filter(|&it| it > 0));
        }
    }
    steps
}

/// What the nodes of the decisive steps and of the violation rely on: the election of each. An answer also needs its
/// node's last note, such as of a lease, and the answer before it.
fn background(picture: &Picture, all: &[Candidate<'_>]) -> Vec<usize> {
    let tone = |effect: &Effect<'_>| match effect.kind {
        Kind::Event(event) => Some(picture.kind_of(event).tone),
        _ => None,
    };
    let mut steps = Vec::new();
    for decisive in all.iter().filter(|it| picture.has_nodes() && picture.is_decisive(it.step)) {
        let last = |is_wanted: &dyn Fn(&Effect<'_>) -> bool| {
            let mut earlier = all.iter().rev().filter(|it| it.step < decisive.step);
            earlier
                .find_map(|it| Some((it.step, &it.effects.iter().find(|it| is_wanted(&it.0))?.0)))
        };
        let actor = picture.steps[decisive.step].events.first().and_then(|it| it.actor);
        let is_own = |it: &Effect<'_>| it.actors == actor.as_slice();
        let named = picture.violations.first().filter(|it| it.step == decisive.step);
        for &node in actor.iter().chain(named.iter().flat_map(|it| &it.actors)) {
            let role = last(&|it| {
                it.actors == [node] && matches!(it.kind, Kind::Leads { .. } | Kind::StepsDown)
            });
            steps.extend(role.filter(|it| matches!(it.1.kind, Kind::Leads { .. })).map(|it| it.0));
        }
        let answers = decisive.effects.iter().any(|it| tone(&it.0) == Some(Tone::Good));
        if answers {
            steps.extend(last(&|it| is_own(it) && tone(it) == Some(Tone::Notable)).map(|it| it.0));
            steps.extend(last(&|it| tone(it) == Some(Tone::Good)).map(|it| it.0));
        }
    }
    steps
}

/// Whether a node does harm while its message is in flight.
fn outlasts_harm(picture: &Picture, delivery: &Delivery) -> bool {
    let sender = Some(picture.messages[delivery.message].from);
    let mut harms = picture.remedies.iter().filter_map(|it| it.step);
    harms.any(|step| {
        (delivery.sent + 1..delivery.step).contains(&step)
            && picture.steps[step].events.first().is_some_and(|it| it.actor == sender)
    })
}

/// A message that arrives at once has no story of its own.
const fn is_delayed(delivery: &Delivery) -> bool {
    delivery.is_late() || delivery.step > delivery.sent + 2
}

/// The step in which an end of a message has crashed while it was in flight.
const fn crash_during(delivery: &Delivery) -> Option<usize> {
    match delivery.delay {
        Some(Delay::SenderCrashed(step) | Delay::ReceiverCrashed(step)) => Some(step),
        _ => None,
    }
}

//! Explains a failed recovery, which has thousands of steps: what has happened, who waits, the changes, the loop, and
//! the state of the nodes that are stuck. It knows only states and steps, so it fits any protocol.

mod effects;
mod journal;
mod narrator;
mod plot;
pub(crate) mod remedy;
mod selection;
mod summary;
mod suspects;
mod timeline;

use super::driver::Driver;
use super::liveness::tick_at_which_wait_ends;
use crate::Step;
use crate::claims::Spec;
use crate::interface::call::Call;
use crate::world::{Effects, Simulator, World, tell};
use effects::{Before, Description};
use highwater_engine::model::Outcome;
use highwater_engine::panel::{Stall, Story};
use highwater_engine::vocabulary::events;
use journal::{Entry, Journal};
use narrator::Narrator;
use plot::Plot;
use serde_json::json;
use std::collections::{BTreeMap, BTreeSet};

/// Plays the recovery of `world`, and tells what explains its failure.
pub(crate) fn tell(spec: Spec<'_>, world: &World, story: &mut Story) {
    let mut journal = Journal::new(spec.simulator, world.clone());
    let mut driver = Driver::new(spec, &mut journal);
    let recovered = super::play(&mut driver).ok();
    let end = driver.snapshot();
    let stall = recovered.and_then(|it| it.stall());
    let (waiting, mut waits) = suspects::waiting(&journal, recovered.as_ref());
    let request = waiting.map(|(request, _)| request);
    let suspects = suspects::nodes(&journal, waiting, stall);

    let period = selection::period(&journal, &suspects);
    let violating = stall.and_then(|it| selection::violating_step(&journal, it));
    let mut changes = selection::last_changes(&journal, request, &period.steps);
    if let Some(index) = violating {
        changes.insert(index);
        changes.extend(journal.entries[index].sender);
    }
    let mut described = changes.clone();
    for repeated in &period.steps {
        described.insert(repeated.index);
        described.extend(&repeated.samples);
    }
    let effects = effects_of(&journal, world.clone(), &described);
    if let Some(tick) = stall.and_then(|it| tick_at_which_wait_ends(spec, &end, it)) {
        waits.push(late_end(spec, tick));
    }

    let refusals = period.steps.iter().filter_map(|repeated| {
        let Description { is_idle, note, .. } = &effects[&repeated.index];
        let step = journal.entries[repeated.index].cause(spec.simulator.setup);
        Some([step, note.clone().filter(|_| *is_idle)?])
    });
    story.stall = Some(Stall {
        refusals: refusals.collect(),
        summary: summary::of(&journal, end.requests()),
        plot: json!(Plot::of(&journal, end.requests(), stall, request)),
        looks: Vec::new(),
    });
    let mut narrator = Narrator { journal: &journal, effects, violating, story };
    for words in waits {
        narrator.say(&events::STALL_WAITS, words);
    }
    narrator.tell_steps(changes, &period);
    narrator.tell_end(&suspects);
}

/// Says that a wait is only too long, and how to allow it.
fn late_end(spec: Spec<'_>, tick: u64) -> String {
    let fact = format!("The wait ends by itself in tick {tick}.");
    if spec.claims.is_built_in {
        return fact;
    }
    let remedy = if spec.claims.response_bounds.is_some() {
        format!("raise `{}`", spec.spelled(Call::RESPONSIVE_WITHIN))
    } else {
        format!(
            "state your longest timeout by `{}`, or the bounds by `{}`",
            spec.spelled(Call::LONGEST_TIMEOUT),
            spec.spelled(Call::RESPONSIVE_WITHIN)
        )
    };
    format!("{fact} If that is intended, {remedy}.")
}

/// Only a step that is told makes a program report its fields.
fn apply(
    simulator: Simulator<'_>,
    world: &mut World,
    step: &Step,
    effects: &mut Effects,
) -> (Outcome, Vec<String>) {
    let mut story = Story::default();
    let outcome = world.apply(simulator, step, effects, Some(&mut story));
    (outcome, tell::notes(&mut story))
}

/// Takes the steps again, because to compare the fields in all of them would take too long.
fn effects_of(
    journal: &Journal<'_>,
    mut world: World,
    described: &BTreeSet<usize>,
) -> BTreeMap<usize, Description> {
    let simulator = journal.simulator;
    let mut all: BTreeMap<_, _> =
        described.iter().map(|&it| (it, Description::default())).collect();
    for (index, Entry { step, .. }) in journal.entries.iter().enumerate() {
        // Only the steps that run a node's code have a choice.
        if described.contains(&index)
            && step.clone().choice_mut().is_some()
            && let Some(node) = step.node()
        {
            let before = Before::of(simulator, &mut world, node);
            let mut effects = Effects { sent: Some(Vec::new()), ..Effects::default() };
            let (_, notes) = apply(simulator, &mut world, step, &mut effects);
            all.insert(index, before.describe(simulator, &world, step, &effects, notes));
        } else {
            apply(simulator, &mut world, step, &mut Effects::default());
        }
    }
    all
}

//! Explains a failed recovery, which has thousands of steps: who waits, the last changes, the loop that follows, and
//! the state of the nodes that are stuck. It knows only states and steps, so it fits any protocol.

mod effects;
mod journal;
mod selection;
mod suspects;

pub(crate) use journal::Stopwatch;

use crate::call::Call;
use crate::recovery;
use crate::setup::Setup;
use crate::world::{Effects, Simulator, World, tell};
use crate::{Id, Step};
use effects::{Before, Description};
use highwater_base::debug_text;
use highwater_engine::model::Outcome;
use highwater_engine::panel::{EventKind, Story};
use highwater_engine::vocabulary::{NodeText, events};
use journal::{Entry, Journal};
use selection::Repeated;
use std::collections::BTreeMap;

/// Plays the recovery of `world`, and tells what explains its failure.
pub(crate) fn tell(simulator: Simulator<'_>, world: &World, story: &mut Story) {
    let mut journal = Journal::new(simulator, world.clone());
    let recovered = recovery::recover(simulator, &mut journal).ok();
    let stall = recovered.and_then(|it| it.stall());
    let (waiting, mut waits) = suspects::waiting(&journal, recovered.as_ref());
    let suspects = suspects::nodes(&journal, waiting, stall);
    let period = selection::period(&journal, &suspects);
    let changes = selection::last_changes(&journal, waiting.map(|it| it.0), &period);
    let shown =
        changes.iter().chain(period.iter().flat_map(|it| it.samples.iter().chain([&it.index])));
    let effects = effects_of(&journal, world.clone(), shown.copied());
    if let Some(ticks) =
        stall.and_then(|it| recovery::ticks_until_wait_ends(simulator, &journal.world, it))
    {
        waits.push(late_end(&simulator, journal.clock.at(&journal.world) + ticks));
    }

    for words in waits {
        story.happen(&events::STALL_WAITS, None, [words.into()]);
    }
    let heading =
        if changes.is_empty() { "Nothing changes at first." } else { "The last changes:" };
    story.happen(&events::STALL_HEADING, None, [heading.into()]);
    for index in changes {
        story.at(journal.entries[index].tick);
        tell_step(
            &simulator,
            &journal.entries[index],
            (&events::STALL_EFFECT, &effects[&index].words),
            story,
        );
    }
    let heading =
        if period.is_empty() { "Then nothing repeats." } else { "Then this keeps repeating:" };
    story.happen(&events::STALL_HEADING, None, [heading.into()]);
    for Repeated { index, count, samples } in period {
        let is_idle = |index: &usize| effects[index].is_idle;
        let when = if is_idle(&index) && !samples.iter().all(is_idle) { "at times " } else { "" };
        let words = format!("{when}{} (×{count})", effects[&index].words);
        tell_step(&simulator, &journal.entries[index], (&events::STALL_REPEATED, &words), story);
    }
    story.happen(
        &events::STALL_HEADING,
        None,
        [format!("At the end, in tick {}:", journal.clock.ticks).into()],
    );
    for node in suspects {
        story.happen(
            &events::STALL_FIELDS,
            None,
            [fields(&simulator, &journal.world, node).into()],
        );
    }
}

/// Says that a wait is only too long, and how to allow it.
fn late_end(setup: &Setup, tick: u64) -> String {
    let remedy = if setup.response_bounds.is_some() {
        format!("raise `{}`", Call::RESPONSIVE_WITHIN)
    } else {
        format!(
            "state your longest timeout by `{}`, or the bounds by `{}`",
            Call::LONGEST_TIMEOUT,
            Call::RESPONSIVE_WITHIN
        )
    };
    setup.translated(format!(
        "The wait ends by itself in tick {tick}. If that is intended, {remedy}."
    ))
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
    shown: impl Iterator<Item = usize>,
) -> BTreeMap<usize, Description> {
    let (simulator, mut all) = (
        journal.simulator,
        shown.map(|it| (it, Description::default())).collect::<BTreeMap<_, _>>(),
    );
    for (index, Entry { step, .. }) in journal.entries.iter().enumerate() {
        let shown = all.get_mut(&index).zip(step.node());
        let shown =
            shown.map(|(description, node)| (description, Before::of(simulator, &mut world, node)));
        let mut effects =
            Effects { sent: shown.as_ref().map(|_| Vec::new()), ..Effects::default() };
        let (_, notes) = apply(simulator, &mut world, step, &mut effects);
        if let Some((description, before)) = shown.filter(|_| step.clone().choice_mut().is_some()) {
            *description = before.describe(simulator, &world, (step, &effects), notes);
        }
    }
    all
}

fn tell_step(
    setup: &Setup,
    entry: &Entry,
    (kind, effects): (&'static EventKind, &str),
    story: &mut Story,
) {
    let actor = entry.step.node().map(|it| setup.host_index(it));
    if let Step::Deliver { from, to, ref message, .. } = entry.step {
        story.send(
            u64::MAX,
            setup.host_index(from),
            setup.host_index(to),
            setup.message_in_words(message),
        );
        story.deliver(u64::MAX);
    } else {
        story.happen(&events::STALL_CAUSE, actor, [entry.cause(setup).into()]);
    }
    if !effects.is_empty() {
        story.happen(kind, actor, [effects.into()]);
    }
}

fn fields(setup: &Setup, world: &World, node: Id) -> String {
    let host = &world.hosts[setup.host_index(node)];
    if world.shared.down.contains(&node) {
        return format!("{node} is down");
    }
    let timers: Vec<_> =
        host.timers.set.iter().map(|it| format!("{:?} ({})", it.name, it.ticks)).collect();
    let timers = if timers.is_empty() {
        "no timer".into()
    } else {
        format!("the timers {}", timers.join(", "))
    };
    let all = host.fields();
    let fields = NodeText(&all).memory().map(debug_text::outline).filter(|it| it.starts_with('{'));
    let fields =
        fields.or_else(|| host.process.summary()).map_or(String::new(), |it| format!(", and {it}"));
    format!("{node} has {timers}{fields}")
}

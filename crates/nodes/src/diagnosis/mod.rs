//! Explains a failed recovery, which has thousands of steps: who waits, the last changes, the loop that follows, and
//! the state of the nodes that are stuck. It knows only states and steps, so it fits any protocol.

mod effects;
mod journal;
mod selection;
mod suspects;

pub(crate) use journal::Stopwatch;

use crate::recovery;
use crate::setup::Setup;
use crate::world::{Effects, Simulator, World, tell};
use crate::{Id, Step};
use effects::{Before, NO_CHANGE};
use highwater_base::debug_text;
use highwater_engine::model::Outcome;
use highwater_engine::panel::{EventKind, Story, Tone, event_kinds};
use journal::{Entry, Journal};
use selection::Repeated;
use std::collections::BTreeMap;

// The renderers know these names.
event_kinds! {
    WAITS = "stall_waits", "{}" { tone: Tone::Bad };
    HEADING = "stall_heading", "{}" { is_of_all: true };
    CAUSE = "stall_cause", "{}";
    EFFECT = "stall_effect", "{}" { tone: Tone::Notable };
    REPEATED = "stall_repeated", "{}";
    FIELDS = "stall_fields", "{}";
}

/// Plays the recovery of `world`, and tells what explains its failure.
pub(crate) fn tell(simulator: Simulator<'_>, world: &World, story: &mut Story) {
    let mut journal = Journal::new(simulator, world.clone());
    let recovered = recovery::recover(simulator, &mut journal).ok();
    let (waiting, waits) = suspects::waiting(&journal, recovered.as_ref());
    let suspects = suspects::nodes(&journal, waiting, recovered.and_then(|it| it.stall));
    let period = selection::period(&journal, &suspects);
    let changes = selection::last_changes(&journal, waiting.map(|it| it.0), &period);
    let shown =
        changes.iter().chain(period.iter().flat_map(|it| it.samples.iter().chain([&it.index])));
    let effects = effects_of(&journal, world.clone(), shown.copied());

    for words in waits {
        story.happen(&WAITS, None, [words.into()]);
    }
    let heading =
        if changes.is_empty() { "Nothing changes at first." } else { "The last changes:" };
    story.happen(&HEADING, None, [heading.into()]);
    for index in changes {
        story.at(journal.entries[index].tick);
        tell_step(&simulator, &journal.entries[index], (&EFFECT, &effects[&index]), story);
    }
    let heading =
        if period.is_empty() { "Then nothing repeats." } else { "Then this keeps repeating:" };
    story.happen(&HEADING, None, [heading.into()]);
    for Repeated { index, count, samples } in period {
        let is_idle = |index: &usize| effects[index].starts_with(NO_CHANGE);
        let when = if is_idle(&index) && !samples.iter().all(is_idle) { "at times " } else { "" };
        let words = format!("{when}{} (×{count})", effects[&index]);
        tell_step(&simulator, &journal.entries[index], (&REPEATED, &words), story);
    }
    story.happen(&HEADING, None, [format!("At the end, in tick {}:", journal.clock.ticks).into()]);
    for node in suspects {
        story.happen(&FIELDS, None, [fields(&simulator, &journal.world, node).into()]);
    }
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
) -> BTreeMap<usize, String> {
    let (simulator, mut all) =
        (journal.simulator, shown.map(|it| (it, String::new())).collect::<BTreeMap<_, _>>());
    for (index, Entry { step, .. }) in journal.entries.iter().enumerate() {
        let shown = all.get_mut(&index).zip(step.node());
        let shown = shown.map(|(words, node)| (words, Before::of(simulator, &mut world, node)));
        let mut effects =
            Effects { sent: shown.as_ref().map(|_| Vec::new()), ..Effects::default() };
        let (_, notes) = apply(simulator, &mut world, step, &mut effects);
        if let Some((words, before)) = shown.filter(|_| step.clone().choice_mut().is_some()) {
            *words = before.effects_in_words(simulator, &world, (step, &effects), notes);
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
    let actor = entry.step.node().map(|it| setup.place(it));
    if let Step::Deliver { from, to, ref message, .. } = entry.step {
        story.send(u64::MAX, setup.place(from), setup.place(to), setup.message_in_words(message));
        story.deliver(u64::MAX);
    } else {
        story.happen(&CAUSE, actor, [entry.cause(setup).into()]);
    }
    if !effects.is_empty() {
        story.happen(kind, actor, [effects.into()]);
    }
}

fn fields(setup: &Setup, world: &World, node: Id) -> String {
    let host = &world.hosts[setup.place(node)];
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
    let fields =
        debug_text::member(&all, "node").map(debug_text::outline).filter(|it| it.starts_with('{'));
    let fields =
        fields.or_else(|| host.process.summary()).map_or(String::new(), |it| format!(", and {it}"));
    format!("{node} has {timers}{fields}")
}

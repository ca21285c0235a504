//! Pictures of a cluster: a lane for each node, and the events of each step.

use crate::log_view::value_in;
use crate::setup::{Setup, Simulator};
use crate::world::{InFlight, Input, World};
use crate::{Answer, Id, LogView, MessageName, Request, Step};
use highwater_engine::panel::{
    Actor, EventKind, Legend, LogEntry, Look, Looks, Mark, Panel, Story, Tone, event_kinds,
};
use highwater_engine::sim::MessageId;
use highwater_invariants::NodeSet;
use highwater_sim::{CRASHES, RESTARTS};
use std::any::type_name;
use std::fmt::Debug;

pub(crate) const LEGEND: Legend = Legend { group: "ISR", committed: "", marks: &[COMMITTED] };

const COMMITTED: Mark = Mark {
    name: "HW",
    meaning: "the last offset that the node knows to be committed",
    is_usually_the_end: false,
};

static CRASHED: EventKind = EventKind { name: "node_crashed", words: "crashes", ..CRASHES };
static LOST_POWER: EventKind = EventKind {
    name: "node_lost_power",
    words: "loses power",
    labels: &["✖ power loss", "✖ power"],
    ..CRASHES
};
static LOST_DISK: EventKind = EventKind {
    name: "node_lost_disk",
    words: "loses its disk",
    labels: &["✖ disk lost", "✖ disk"],
    ..CRASHES
};
static RESTARTED: EventKind = EventKind { name: "node_restarted", words: "starts", ..RESTARTS };

event_kinds! {
    PAUSED = "node_paused", "pauses" { labels: &["‖ pause"], tone: Tone::Notable, turns: &[(Look::Slow, true)] };
    RESUMED = "node_resumed", "continues" { labels: &["▶ resume"], tone: Tone::Good, turns: &[(Look::Slow, false)] };
    CAUSE = "step_of_recovery", "{}" { labels: &["{0}"] };
    ANSWERED = "request_answered", "{}" { labels: &["✓ {0}"], tone: Tone::Good };
    REFUSED = "request_refused", "{}" { labels: &["{0}"], tone: Tone::Notable };
    OMITTED = "steps_omitted", "and so on, for {} more steps" { is_of_all: true };
}

pub(crate) fn draw(simulator: Simulator<'_>, world: &World, panel: &mut Panel) {
    let (shared, setup) = (&world.shared, simulator.setup);
    let logs: Vec<_> = Id::all(setup.nodes).filter_map(|node| world.log(simulator, node)).collect();
    let leader = logs.iter().filter(|log| log.leads).max_by_key(|log| log.epoch);
    let isr = leader.map_or(NodeSet::EMPTY, |leader| leader.isr);
    panel.cut_links.clear();
    for (place, id) in setup.ids().enumerate() {
        panel.cut_links.extend(shared.wire.cut_from(id).map(|to| (place, setup.place(to))));
        let is_cut = |other| shared.wire.is_cut(id, other) && shared.wire.is_cut(other, id);
        let actor = panel.actor(place);
        actor.name = id.to_string();
        actor.looks = Looks::of([
            (Look::Leads, logs.get(place).is_some_and(|log| log.leads)),
            (Look::Member, isr.contains(id.into())),
            (Look::Down, shared.down.contains(&id)),
            (
                Look::CutOff,
                setup.hosts() > 1 && setup.ids().all(|other| other == id || is_cut(other)),
            ),
            (Look::Slow, shared.paused.contains(&id)),
        ]);
        match logs.get(place) {
            Some(log) => {
                draw_log(log, actor);
                actor.cells.extend(world.hosts[place].process.summary().map(|words| ("", words)));
            }
            None => actor.cells = vec![("", world.hosts[place].process.in_words())],
        }
    }
}

fn draw_log(log: &LogView, actor: &mut Actor) {
    actor.epoch = Some(log.epoch.0.into());
    actor.cells = vec![("epoch", log.epoch.to_string())];
    actor.marks = vec![Some(log.committed.0.into())];
    let shown = log.entries.iter().map(|&entry| LogEntry {
        epoch: entry.leader_epoch().0.into(),
        text: value_in(entry).map_or("–".into(), |value| value.to_string()),
    });
    actor.log.write(shown.collect());
}

/// The text of a struct without the name of its type, which is the same in every step.
pub(crate) fn fields_of<T: Debug>(value: &T) -> String {
    let (text, path) = (format!("{value:?}"), type_name::<T>());
    let name = path.split('<').next().and_then(|path| path.rsplit("::").next()).unwrap_or(path);
    let inside = |open, close| text.strip_prefix(name)?.strip_prefix(open)?.strip_suffix(close);
    inside(" { ", " }").or_else(|| inside("(", ")")).unwrap_or(&text).to_owned()
}

/// Reports a message, and why it is lost at once, if it is.
pub(crate) fn tell_send(
    setup: &Setup,
    id: MessageId,
    (from, to): (Id, Id),
    message: &MessageName,
    lost: Option<&str>,
    story: &mut Story,
) {
    story.send(id.0, setup.place(from), setup.place(to), format!("{message:?}"));
    if let Some(why) = lost {
        story.lose(id.0, kind_of(message).into(), to.to_string(), why);
    }
}

pub(crate) fn tell_delivery(setup: &Setup, it: InFlight, message: &MessageName, story: &mut Story) {
    if story.follows(it.id.0) {
        story.deliver(it.id.0);
    } else {
        story.happen(
            &CAUSE,
            Some(setup.place(it.to)),
            [format!("receives {message:?} from {}", it.from).into()],
        );
    }
}

/// The first word of a message.
fn kind_of(message: &MessageName) -> String {
    let text = format!("{message:?}");
    text.split([' ', '(']).next().filter(|word| !word.is_empty()).unwrap_or(&text).to_owned()
}

pub(crate) fn tell_answer(actor: usize, request: Request, answer: &Answer, story: &mut Story) {
    let kind = if *answer == Answer::Refused { &REFUSED } else { &ANSWERED };
    story.happen(kind, Some(actor), [format!("{request:?} {}", answer.in_words()).into()]);
}

pub(crate) fn tell_input(actor: usize, input: Input<'_>, story: &mut Story) {
    match input {
        Input::Start => story.happen(&RESTARTED, Some(actor), []),
        _ => story.act(actor),
    }
}

/// Reports a step that runs no code of a node. `id` is the number of its message.
pub(crate) fn tell_fault(setup: &Setup, step: &Step, id: Option<MessageId>, story: &mut Story) {
    let (actor, id) = (step.node().map(|node| setup.place(node)), id.unwrap_or_default().0);
    let kind = match step {
        Step::Drop { to, message, .. } => {
            return story.lose(id, kind_of(message).into(), to.to_string(), "the network lost it");
        }
        Step::Duplicate { .. } => return story.duplicate(id),
        Step::Pause { .. } => &PAUSED,
        Step::Resume { .. } => &RESUMED,
        Step::Crash { .. } => &CRASHED,
        Step::PowerLoss { .. } => &LOST_POWER,
        Step::LoseDisk { .. } => &LOST_DISK,
        _ => &EventKind::STEP,
    };
    story.happen(kind, actor, []);
}

/// Reports the cause of a step of the recovery phase, where steps have no text of their own.
pub(crate) fn tell_cause(setup: &Setup, step: &Step, story: &mut Story) {
    let words = match step {
        Step::Timeout { timer, .. } => format!("timeout {timer:?}"),
        Step::Write { value, .. } => format!("write {value}"),
        Step::Read { read, .. } => format!("read {read:?}"),
        _ => return,
    };
    story.happen(&CAUSE, step.node().map(|node| setup.place(node)), [words.into()]);
}

pub(crate) fn tell_omitted(steps: usize, story: &mut Story) {
    story.happen(&OMITTED, None, [steps.into()]);
}

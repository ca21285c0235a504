//! Reports the events of each step, for pictures.

use crate::interface::log_view::value_in;
use crate::world::clocks::Clocks;
use crate::world::input::Input;
use crate::world::setup::Setup;
use crate::world::wire::InFlight;
use crate::world::{Simulator, World};
use crate::{Answer, Id, MessageName, Request, Step};
use highwater_base::debug_text;
use highwater_engine::panel::{EventKind, Look, Story, Tone, event_kinds};
use highwater_engine::vocabulary::NodeText;
use highwater_engine::vocabulary::events::{OUTPUT, TIME};
use highwater_ticks::kernel::MessageId;
use highwater_ticks::{CRASHES, RESTARTS};
use std::time::Duration;

/// Number of fields that the report of a loss names.
const LOST_MAX: usize = 3;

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
static DAMAGED: EventKind = EventKind {
    name: "disk_damaged",
    words: "crashes; its disk has {}",
    labels: &["✖ disk damaged", "✖ disk"],
    ..CRASHES
};
static STOPPED: EventKind =
    EventKind { name: "node_stopped", words: "stops{}", labels: &["✖ stops"], ..CRASHES };
static RESTARTED: EventKind = EventKind { name: "node_restarted", words: "starts", ..RESTARTS };

event_kinds! {
    PAUSED = "node_paused", "pauses" { labels: &["‖ pause"], tone: Tone::Notable, turns: &[(Look::Slow, true)] };
    RESUMED = "node_resumed", "continues" { labels: &["▶ resume"], tone: Tone::Good, turns: &[(Look::Slow, false)] };
    IO_ERROR = "io_error", "{} fails" { labels: &["✖ {0} fails"], tone: Tone::Notable };
    NOTED = "node_noted", "{}" { labels: &["{0}"], tone: Tone::Notable };
    LOST = "data_lost", "loses {}" { labels: &["loses {0}", "loses data"], tone: Tone::Bad };
    CAUSE = "step_of_recovery", "{}" { labels: &["{0}"] };
    ANSWERED = "request_answered", "{}" { labels: &["✓ {0}"], tone: Tone::Good };
    REFUSED = "request_refused", "{}" { labels: &["{0}"], tone: Tone::Notable };
}

/// Reports a message, and why it is lost at once, if it is.
pub(crate) fn send(
    setup: &Setup,
    id: MessageId,
    (from, to): (Id, Id),
    message: &MessageName,
    lost: Option<&str>,
    story: &mut Story,
) {
    let words = in_words(setup, message, story);
    let name = lost.map(|why| (debug_text::name(&words).to_owned(), why));
    story.send(id.0, setup.host_index(from), setup.host_index(to), words);
    story.identify(id.0, message.digest(false));
    if let Some((name, why)) = name {
        story.lose(id.0, name.into(), to.to_string(), why);
    }
}

pub(crate) fn delivery(setup: &Setup, it: InFlight, message: &MessageName, story: &mut Story) {
    if story.follows(it.id.0) {
        story.deliver(it.id.0);
    } else {
        let words = format!("receives {} from {}", in_words(setup, message, story), it.from);
        story.happen(&CAUSE, Some(setup.host_index(it.to)), [words.into()]);
    }
}

/// The text of a message: short in pictures, and whole in a list of all events.
fn in_words(setup: &Setup, message: &MessageName, story: &Story) -> String {
    if story.wants_records() { format!("{message:?}") } else { setup.message_in_words(message) }
}

pub(crate) fn answer(actor: usize, request: Request, answer: &Answer, story: &mut Story) {
    let kind = if answer.serves() { &ANSWERED } else { &REFUSED };
    story.happen(kind, Some(actor), [format!("{request:?} {}", answer.in_words()).into()]);
}

/// Reports the beginning of a step. Leases matter for requests and restarts, so those show the node's clock.
pub(crate) fn input(actor: usize, input: Input<'_>, clock: Option<u64>, story: &mut Story) {
    match input {
        Input::Start => story.happen(&RESTARTED, Some(actor), []),
        _ => story.act(actor),
    }
    if let (Some(clock), Input::Start | Input::Request(..)) = (clock, input) {
        story.happen(
            &TIME,
            Some(actor),
            [format!("clock {:?}", Duration::from_micros(clock)).into()],
        );
    }
}

/// Reports that this time has passed on the fast clocks.
pub(crate) fn time(actor: Option<usize>, clocks: &Clocks, time: u64, story: &mut Story) {
    let mut words = format!("{:?} later", Duration::from_micros(time));
    if let Some(slow) = clocks.slow.first() {
        let measured = Duration::from_micros(clocks.measured(slow.index(), time));
        words.push_str(&format!(", but only {measured:?} at {:?}", clocks.slow));
    }
    story.happen(&TIME, actor, [words.into()]);
}

pub(crate) fn note(actor: usize, words: String, story: &mut Story) {
    story.happen(&NOTED, Some(actor), [words.into()]);
}

/// Takes the events of a story, and returns the texts of its notes, and the last line that the node has printed.
pub(crate) fn notes(story: &mut Story) -> Vec<String> {
    let events = story.take();
    let notes = events.iter().filter(|it| *it.kind == NOTED).map(|it| NOTED.in_words(&it.values));
    let printed = events.iter().rfind(|it| *it.kind == OUTPUT);
    notes.chain(printed.map(|it| format!("prints `{}`", OUTPUT.in_words(&it.values)))).collect()
}

/// Reports what a fault has taken from a disk: entries of the log, or else fields. `spared` has had a mere crash.
pub(crate) fn lost_data(
    simulator: Simulator<'_>,
    node: Id,
    worlds @ [spared, hit]: [&World; 2],
    story: &mut Story,
) {
    let host_index = simulator.host_index(node);
    let [had, has] =
        worlds.map(|it| (node != Id::CONTROLLER).then(|| it.log(simulator, node)).flatten());
    let entries = had.zip(has).map_or(Vec::new(), |(had, has)| {
        let lost = had.entries.iter().skip(has.compacted()).filter(|it| !has.entries.contains(it));
        lost.filter_map(|&it| value_in(it)).collect()
    });
    let [before, after] = [spared, hit].map(|it| it.hosts[host_index].fields());
    let mut fields = debug_text::differences(&before, &after);
    fields.retain(|[name, ..]| name.starts_with(NodeText::DISK));
    let words = match (&entries[..], &fields[..]) {
        ([_, ..], _) => format!("{} from its log", debug_text::brief(&format!("{entries:?}"))),
        (_, []) => return,
        _ if NodeText(&after).has_empty_disk() => "all that it has saved".into(),
        _ => {
            let each = fields.iter().take(LOST_MAX).map(|[name, old, new]| {
                format!("{}: {old} → {new}", NodeText::relative(NodeText::DISK, name))
            });
            format!("writes: {}", each.collect::<Vec<_>>().join(", "))
        }
    };
    story.happen(&LOST, Some(host_index), [words.into()]);
}

pub(crate) fn io_error(actor: usize, operation: &'static str, story: &mut Story) {
    story.happen(&IO_ERROR, Some(actor), [operation.into()]);
}

pub(crate) fn damage(actor: usize, words: String, story: &mut Story) {
    story.happen(&DAMAGED, Some(actor), [words.into()]);
}

pub(crate) fn stop(actor: usize, has_answered: bool, story: &mut Story) {
    let rest = if has_answered { " before its answers leave" } else { "" };
    story.happen(&STOPPED, Some(actor), [rest.into()]);
}

pub(crate) fn loss(
    setup: &Setup,
    it: InFlight,
    message: &MessageName,
    why: &str,
    story: &mut Story,
) {
    let name = debug_text::name(&setup.message_in_words(message)).into();
    story.lose(it.id.0, name, it.to.to_string(), why);
}

/// Reports a step that runs no code of a node, with the message that it has taken.
pub(crate) fn fault(
    setup: &Setup,
    step: &Step,
    message: Option<(InFlight, &MessageName)>,
    story: &mut Story,
) {
    if let Some((it, message)) = message {
        return match step {
            Step::Drop { .. } => loss(setup, it, message, "the network lost it", story),
            _ => story
                .duplicate_of(it.id.0, debug_text::name(&setup.message_in_words(message)).into()),
        };
    }
    let actor = step.node().map(|node| setup.host_index(node));
    let kind = match step {
        Step::Pause { .. } => &PAUSED,
        Step::Resume { .. } => &RESUMED,
        Step::Crash { .. } => &CRASHED,
        Step::PowerLoss { .. } | Step::UnevenPowerLoss { .. } => &LOST_POWER,
        Step::LoseDisk { .. } => &LOST_DISK,
        _ => &EventKind::STEP,
    };
    story.happen(kind, actor, []);
}

/// Reports the cause of a step of the recovery phase, where steps have no text of their own.
pub(crate) fn cause(setup: &Setup, step: &Step, story: &mut Story) {
    let words = match step {
        Step::Timeout { timer, .. } => format!("timeout {timer:?}"),
        Step::Write { value, .. } => format!("write {value}"),
        Step::Read { read, .. } => format!("read {read:?}"),
        Step::LeaderWrite { value, .. } => format!("LEADER write {value}"),
        Step::LeaderRead { read, .. } => format!("LEADER read {read:?}"),
        Step::LocalRead { read, .. } => format!("LOCAL read {read:?}"),
        _ => return,
    };
    story.happen(&CAUSE, step.node().map(|node| setup.host_index(node)), [words.into()]);
}

//! The effects of one step, in words.

use crate::world::{Effects, Simulator, World};
use crate::{Id, Step};
use highwater_base::debug_text;
use highwater_engine::collections::Set;
use highwater_engine::vocabulary::NodeText;
use indexmap::IndexMap;

/// Number of answers, and of different messages, that are named.
const NAMED_MAX: usize = 3;

/// The effects of a step.
#[derive(Default)]
pub(super) struct Description {
    pub words: String,
    /// Whether the step changes nothing visible.
    pub is_idle: bool,
    /// The first note of the node.
    pub note: Option<String>,
}

/// A node before its step.
pub(super) struct Before {
    node: Id,
    fields: String,
    view: String,
    timers: Vec<&'static str>,
}

impl Before {
    pub(super) fn of(simulator: Simulator<'_>, world: &mut World, node: Id) -> Self {
        // That marks the timers which the step leaves alone. No step depends on these times.
        world.shared.now = 1;
        let host = &mut *world.hosts[simulator.host_index(node)];
        host.timers.set.iter_mut().for_each(|it| it.due = 0);
        let fields = host.fields();
        let timers = host.timers.set.iter().map(|it| it.name).collect();
        Self { node, fields, timers, view: view(simulator, world, node) }
    }

    pub(super) fn describe(
        &self,
        simulator: Simulator<'_>,
        world: &World,
        step: &Step,
        effects: &Effects,
        notes: Vec<String>,
    ) -> Description {
        let host = &world.hosts[simulator.host_index(self.node)];
        // Real code shows no fields.
        let changes = debug_text::changes_of(NodeText::MEMORY, &self.fields, &host.fields())
            .or_else(|| Some(view(simulator, world, self.node)).filter(|it| *it != self.view));
        let mut parts: Vec<_> = changes.into_iter().collect();
        let fired = if let Step::Timeout { timer, .. } = step { timer.as_str() } else { "" };
        for timer in host.timers.set.iter().filter(|it| it.due > 0 && it.name != fired) {
            let verb = if self.timers.contains(&timer.name) { "restarts" } else { "sets" };
            parts.push(format!("{verb} {:?}", timer.name));
        }
        let cancelled =
            self.timers.iter().filter(|&&it| it != fired && host.timers.get(it).is_none());
        parts.extend(cancelled.map(|it| format!("cancels {it:?}")));
        if effects.has_saved {
            parts.push("saves".into());
        }
        if effects.has_stopped {
            parts.push("stops".into());
        }
        let sent = sent(simulator, effects);
        let is_idle =
            parts.is_empty() && effects.answers.is_empty() && (fired.is_empty() || sent.is_none());
        if is_idle {
            parts.push("no visible change".into());
        }
        let note = notes.first().cloned();
        parts.extend(notes);
        let answers = effects
            .answers
            .iter()
            .map(|(_, request, answer)| format!("{request:?} {}", answer.in_words()));
        parts.extend(listed(answers.collect()).into_iter().chain(sent));
        Description { words: parts.join("; "), is_idle, note }
    }
}

fn view(simulator: Simulator<'_>, world: &World, node: Id) -> String {
    let log =
        (node != Id::CONTROLLER).then(|| world.log(simulator, node)).flatten().zip(simulator.log);
    let log = log.map(|(log, access)| {
        let isr =
            if log.isr.is_empty() { String::new() } else { format!(", ISR {:?}", log.in_sync()) };
        let leads = if log.leads { "leads " } else { "" };
        let epoch = (access.epoch_in_words)(log.epoch.0.into());
        format!(
            "{leads}{} {epoch}{isr}, log end {}, HW {}",
            access.epoch,
            log.entries.len(),
            log.committed
        )
    });
    log.into_iter()
        .chain(world.hosts[simulator.host_index(node)].process.summary())
        .collect::<Vec<_>>()
        .join(", ")
}

/// The names of the messages, each with all its receivers.
fn sent(simulator: Simulator<'_>, effects: &Effects) -> Option<String> {
    let mut receivers = IndexMap::<String, Set<Id>>::new();
    for (to, message) in effects.sent.iter().flatten() {
        let words = simulator.message_in_words(message);
        let name = debug_text::name(&words).split_whitespace().next();
        let name = name.filter(|it| it.starts_with(char::is_alphanumeric)).unwrap_or(&words);
        receivers.entry(name.to_owned()).or_default().insert(*to);
    }
    let each = receivers.into_iter().map(|(name, nodes)| format!("{name} to {}", names(nodes)));
    listed(each.collect()).map(|it| format!("sends {it}"))
}

/// One node by its name, and several as a set.
pub(super) fn names(nodes: Set<Id>) -> String {
    match nodes.first() {
        Some(only) if nodes.len() == 1 => only.to_string(),
        _ => format!("{nodes:?}"),
    }
}

fn listed(mut all: Vec<String>) -> Option<String> {
    if all.len() > NAMED_MAX {
        all.splice(NAMED_MAX.., ["…".into()]);
    }
    (!all.is_empty()).then(|| all.join(", "))
}

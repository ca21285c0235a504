//! The words of a story. A long value is shortened by itself, so that no sentence loses its end.

use super::effects::{Effect, Kind};
use crate::deliveries::Delivery;
use crate::remarks::WrongField;
use crate::{LogEntry, Picture, Step};
use highwater_base::debug_text::{self, syntax::Layout};
use highwater_base::text::cut;
use highwater_engine::panel::EventKind;
use highwater_engine::vocabulary::NO_VALUE;

/// Number of entries that an effect names.
const ENTRIES_MAX: usize = 3;

/// Numbers of characters: of a text of the model, of a value or a message, and of a value that is overwritten.
pub(super) const TEXT_MAX: usize = 100;
const VALUE_MAX: usize = 40;
const OLD_VALUE_MAX: usize = 16;

const DOTS: &str = "…";

impl Picture {
    pub(super) fn effect_in_words(&self, effect: &Effect<'_>) -> String {
        let who = self.names_of(&effect.actors);
        let group_name = self.legend.group;
        let epoch_in_words = |epoch| {
            let (word, name) = self.epoch_in_words(epoch);
            format!("{word} {name}")
        };
        let with = |group: &[usize]| match group {
            [] => String::new(),
            group => format!(" with the {group_name} {}", self.names_of(group)),
        };
        match &effect.kind {
            Kind::Facts(facts) => {
                let each = facts.iter().map(|(name, it)| format!("{name} {}", cut(it, TEXT_MAX)));
                each.collect::<Vec<_>>().join(", ")
            }
            Kind::Commit { from, to } if to < from => {
                format!("the {} goes back from {from} to {to}", self.legend.committed)
            }
            Kind::Commit { to, .. } => format!("the {} rises to {to}", self.legend.committed),
            Kind::Stops => format!("{who} is down"),
            Kind::Starts => format!("{who} is up again"),
            Kind::Leads { epoch, group } => {
                let epoch = epoch.map_or_default(|it| format!(" in {}", epoch_in_words(it)));
                format!("{who} leads{epoch}{}", with(group))
            }
            Kind::StepsDown => format!("{who} no longer leads"),
            Kind::Follows(epoch) => format!("{who} moves to {}", epoch_in_words(*epoch)),
            Kind::Regroups { from, to } => {
                let verb = match [(from, to), (to, from)]
                    .map(|(a, b)| a.iter().all(|it| b.contains(it)))
                {
                    [true, _] => "expands",
                    [_, true] => "shrinks",
                    _ => "changes",
                };
                let members = if to.is_empty() { "nobody".into() } else { self.names_of(to) };
                format!("{who} {verb} its {group_name} to {members}")
            }
            Kind::Membership { has_joined: true } => format!("{who} joins the {group_name}"),
            Kind::Membership { has_joined: false } => format!("{who} leaves the {group_name}"),
            Kind::Appends(entries) => format!("{who} appends {}", self.placed(entries)),
            Kind::Gets(entries) if effect.actors.len() > 1 => {
                format!("{who} get {}", self.placed(entries))
            }
            Kind::Gets(entries) => format!("{who} gets {}", self.placed(entries)),
            Kind::Loses(entries) => format!("{who} loses {}", self.placed(entries)),
            Kind::Commits { entries, group } => {
                format!("{who} commits {}{}", values_of(entries), with(group))
            }
            Kind::Mark { name, from, to } if to < from => {
                format!("{who} lowers its {name} from {from} to {to}")
            }
            Kind::Mark { name, to, .. } => format!("{who} raises its {name} to {to}"),
            Kind::Cells(cells) => {
                let each = cells.iter().map(|[name, old, new]| {
                    let fields = debug_text::changes(old, new).map(|it| it.join(", "));
                    cut(format!("{name} {}", fields.as_ref().unwrap_or(new)).trim(), TEXT_MAX)
                });
                format!("{who} has {}", each.collect::<Vec<_>>().join(", "))
            }
            // The text of a rejection has no subject.
            Kind::Event(event) if event.message.is_some() => {
                format!("{who} {}", cut(&self.words_of(event), TEXT_MAX)).trim().into()
            }
            Kind::Event(event) => cut(&self.words_of(event), TEXT_MAX),
            Kind::Difference(difference) => cut(&difference.as_done(), TEXT_MAX),
            Kind::Arrival(delivery) => self.arrival_in_words(*delivery, &|_| false),
        }
    }

    /// A model may name an actor that it does not draw.
    fn names_of(&self, actors: &[usize]) -> String {
        let names = actors.iter().filter_map(|&it| self.actors.get(it).map(String::as_str));
        names.collect::<Vec<_>>().join(", ")
    }

    /// The values of entries, and the offset of a single one if the violation names that offset.
    fn placed(&self, entries: &[&LogEntry]) -> String {
        let named = self.violations.first().and_then(|it| it.offset);
        let first = u64::from(self.captions.as_ref().is_some_and(|it| it.counts_from_zero));
        match entries {
            [only] if Some(only.offset) == named => {
                format!("{} at offset {}", values_of(entries), only.offset - first)
            }
            _ => values_of(entries),
        }
    }

    /// A delivery, with its lateness. It also points to those of its earlier steps that `is_told`.
    pub(super) fn arrival_in_words(
        &self,
        delivery: Delivery,
        is_told: &dyn Fn(usize) -> bool,
    ) -> String {
        let message = &self.messages[delivery.message];
        let has_origin = delivery.has_own_origin() && is_told(delivery.sent);
        let origin = has_origin.then(|| format!("sent {}", delivery.origin_in_words()));
        let original = delivery.original.filter(|&it| it < delivery.step);
        let first = original.or(delivery.equal.filter(|&it| is_told(it)));
        let first = first.map(|it| format!("the same arrived in step {it}"));
        let remarks = [delivery.lateness_in_words(self).or(origin), first];
        let remarks: Vec<_> = remarks.into_iter().flatten().collect();
        format!(
            "{} receives {} from {}{}",
            self.names_of(&[message.to]),
            head_of(&message.words),
            self.names_of(&[message.from]),
            if remarks.is_empty() { String::new() } else { format!(" ({})", remarks.join("; ")) }
        )
    }

    pub(super) fn sending_in_words(&self, message: usize) -> String {
        let message = &self.messages[message];
        format!("sends {} to {}", head_of(&message.words), self.names_of(&[message.to]))
    }

    /// An operation that is no delivery. That of the network names its message briefly.
    pub(super) fn operation_in_words(&self, step: &Step) -> String {
        let of_network = step.events.first().filter(|_| self.has_nodes()).and_then(|event| {
            let verb = match *self.kind_of(event) {
                EventKind::DUPLICATED => "duplicates",
                EventKind::DROPPED => "loses",
                _ => return None,
            };
            let message = &self.messages[event.message?];
            let [from, to] = [message.from, message.to].map(|it| self.names_of(&[it]));
            Some(format!("the network {verb} {} from {from} to {to}", head_of(&message.words)))
        });
        of_network.unwrap_or_else(|| cut(&step.words, TEXT_MAX))
    }

    /// What the harmful step should have done instead. Fields that should not change share that remark.
    pub(super) fn harm_in_words(&self) -> Vec<String> {
        let change = |WrongField { name, old, wrong, .. }: &WrongField| {
            let (old, new) =
                (old.as_ref().map(|it| or_dots(it, OLD_VALUE_MAX)), or_dots(wrong, VALUE_MAX));
            match old {
                Some(DOTS) if new == DOTS => format!("{name} changes"),
                Some(old) => format!("{name}: {old} → {new}"),
                None => format!("{name}: {}", cut(wrong, VALUE_MAX)),
            }
        };
        let (changed, others): (Vec<_>, Vec<_>) =
            self.wrong_fields.iter().partition(|it| it.should_not_change());
        let changed: Vec<_> = changed.into_iter().map(change).collect();
        let changed =
            (!changed.is_empty()).then(|| format!("{}, but should not change", changed.join(", ")));
        let others = others
            .into_iter()
            .map(|it| format!("{}, but should be {}", change(it), cut(&it.right, VALUE_MAX)));
        changed.into_iter().chain(others).collect()
    }
}

/// A step of a stall that repeats in vain.
pub(super) fn refusal_in_words([step, note]: &[String; 2]) -> String {
    format!("{} keeps having no effect ({})", cut(step, TEXT_MAX), cut(note, TEXT_MAX))
}

/// A part of a struct or a list would only distract, so a long value is left out whole.
fn or_dots(value: &str, letters: usize) -> &str {
    if value.chars().count() > letters { DOTS } else { value }
}

/// The name of a message, or a model's own summary of it up to a colon, as in `Metadata #2`. Of a long summary, it is the
/// first clause.
fn head_of(message: &str) -> String {
    let name = debug_text::name(message);
    let signs = if name.chars().count() > VALUE_MAX { ",:;" } else { ":" };
    let ends = Layout::Compact.outermost(name).filter(|it| signs.contains(it.1));
    let end = ends.map(|it| it.0).find(|&at| name[at + 1..].starts_with(' '));
    cut(&name[..end.unwrap_or(name.len())], VALUE_MAX)
}

fn values_of(entries: &[&LogEntry]) -> String {
    let mut entries = entries.to_vec();
    entries.dedup_by(|one, other| one.is_compacted() && other.is_compacted());
    let value = |entry: &LogEntry| match entry.text.as_str() {
        _ if entry.is_compacted() => "a snapshot".into(),
        NO_VALUE | "" => "a blank entry".into(),
        value => cut(value, VALUE_MAX),
    };
    match entries[..] {
        [first, .., last] if entries.len() > ENTRIES_MAX => {
            format!("{}, …, {}", value(first), value(last))
        }
        _ => entries.into_iter().map(value).collect::<Vec<_>>().join(", "),
    }
}

//! The effects of one step in words, each with its weight in a story.

use crate::remarks::{HARM, LATE};
use crate::{ActorState, LogEntry, LogId, Picture, State, Step};
use highwater_base::debug_text;
use highwater_engine::panel::{EventKind, Look, Tone};
use highwater_engine::vocabulary::{BEFORE_EPOCH, NO_VALUE};
use std::ops::Range;

/// The weights.
const DETAIL: u32 = 1;
const CHANGE: u32 = 2;
const DECISION: u32 = 4;
const LOSS: u32 = 6;

/// Number of entries that an effect names.
const ENTRIES_MAX: usize = 3;

pub(super) struct Effect {
    pub words: String,
    pub weight: u32,
    /// The actor and the offsets that it concerns.
    pub actor: Option<usize>,
    pub offsets: Range<u64>,
}

/// The effects of an operation. Those that its own text implies are left out.
pub(super) fn of(picture: &Picture, step: &Step, before: &State, after: &State) -> Vec<Effect> {
    let mut effects = Effects { picture, step, before, after, all: Vec::new() };
    effects.facts();
    for actor in 0..before.actors.len().min(after.actors.len()).min(picture.actors.len()) {
        effects.looks(actor);
        effects.log(actor);
        effects.high_watermark(actor);
        effects.cells(actor);
    }
    effects.members();
    effects.commit();
    effects.events();
    for difference in &step.differences {
        effects.add(DETAIL, None, difference.as_done());
    }
    effects.all
}

struct Effects<'p> {
    picture: &'p Picture,
    step: &'p Step,
    before: &'p State,
    after: &'p State,
    all: Vec<Effect>,
}

impl<'p> Effects<'p> {
    fn add(&mut self, weight: u32, actor: Option<usize>, words: String) {
        self.all.push(Effect { words, weight, actor, offsets: 0..0 });
    }

    /// Adds a sentence about an actor.
    fn about(&mut self, weight: u32, actor: usize, offsets: Range<u64>, predicate: &str) {
        let words = format!("{} {predicate}", self.picture.actors[actor]);
        self.all.push(Effect { words, weight, actor: Some(actor), offsets });
    }

    fn states_of(&self, actor: usize) -> [&'p ActorState; 2] {
        [&self.before.actors[actor], &self.after.actors[actor]]
    }

    /// The facts about the whole system that have a new value.
    fn facts(&mut self) {
        let new = self.after.facts.iter().filter(|it| !self.before.facts.contains(it));
        let is_decision = |(name, value): &(String, String)| {
            name == self.picture.legend.group || self.picture.actors.contains(value)
        };
        let weight = if new.clone().any(is_decision) { DECISION } else { CHANGE };
        let words: Vec<_> = new.map(|(name, value)| format!("{name} {value}")).collect();
        if !words.is_empty() {
            self.add(weight, None, words.join(", "));
        }
    }

    fn looks(&mut self, actor: usize) {
        let [old, new] = self.states_of(actor);
        let turns =
            |look| (old.looks.has(look) != new.looks.has(look)).then(|| new.looks.has(look));
        let name = &self.picture.actors[actor];
        if let Some(is_down) = turns(Look::Down) {
            // A node may stop by itself, when it handles a message or a timer.
            let is_named = self.step.words.split([' ', ',']).any(|it| it == name);
            if !is_named || self.has_event("node_stopped") {
                self.about(DECISION, actor, 0..0, if is_down { "is down" } else { "is up again" });
            }
        }
        // The facts of a model name its leader.
        match turns(Look::Leads).filter(|_| self.after.facts.is_empty()) {
            Some(true) => {
                let epoch = new.cells.first().filter(|(name, _)| !name.is_empty());
                let epoch = epoch.map_or(String::new(), |(name, it)| format!(" in {name} {it}"));
                self.about(DECISION, actor, 0..0, &format!("leads{epoch}"));
            }
            Some(false) if !new.looks.has(Look::Down) => {
                self.about(CHANGE, actor, 0..0, "no longer leads");
            }
            _ => {}
        }
    }

    fn has_event(&self, name: &str) -> bool {
        self.step.events.iter().any(|it| self.picture.kind_of(it).name == name)
    }

    fn log(&mut self, actor: usize) {
        let [old, new] = self.states_of(actor);
        let [lost, added] = self.picture.differing(old.log, new.log);
        if !lost.is_empty() {
            self.about(LOSS, actor, offsets_of(&lost), &format!("loses {}", values_of(&lost)));
        }
        let is_named = matches!(added[..], [only] if self.step.words.contains(value_of(only)));
        let is_own_write = is_named && !self.has_event(EventKind::DELIVERED.name);
        if !added.is_empty() && !is_own_write {
            self.about(DETAIL, actor, offsets_of(&added), &format!("gets {}", values_of(&added)));
        }
    }

    /// An actor's own HW, in a model that has no common one. An advance is news if no other actor has got so far.
    fn high_watermark(&mut self, actor: usize) {
        let marks = self.picture.legend.marks;
        let Some(index) = marks.iter().position(|it| !it.is_usually_the_end) else { return };
        let mark = |state: &ActorState| state.marks.get(index).copied().flatten();
        let [old, new] = self.states_of(actor);
        let (Some(from), Some(to)) = (mark(old), mark(new)) else { return };
        let is_down = old.looks.has(Look::Down) || new.looks.has(Look::Down);
        let known = self.before.actors.iter().filter_map(mark).max().unwrap_or(0);
        if to < from && !is_down {
            let words = format!("lowers its {} from {from} to {to}", marks[index].name);
            self.about(LOSS, actor, to + 1..from + 1, &words);
        } else if to > known && !is_down && self.after.committed.is_none() {
            let entries = self.picture.entries_in(new.log, &(known + 1..to + 1));
            let mut words = match &entries[..] {
                [] => format!("raises its {} to {to}", marks[index].name),
                entries => format!("commits {}", values_of(entries)),
            };
            if let isr @ [_, ..] = &self.picture.members_in(self.after)[..]
                && is_latest_leader(new, self.after)
            {
                words.push_str(&format!(
                    " with the {} {}",
                    self.picture.legend.group,
                    isr.join(", ")
                ));
            }
            self.about(DECISION, actor, known + 1..to + 1, &words);
        }
    }

    /// The further facts of an actor without a log, such as a controller. They are all that it shows.
    fn cells(&mut self, actor: usize) {
        let [old, new] = self.states_of(actor);
        if !new.marks.is_empty() || new.looks.has(Look::Down) || old.looks.has(Look::Down) {
            return;
        }
        let mut changes = Vec::new();
        for (index, cell @ (name, value)) in new.cells.iter().enumerate() {
            let earlier = old.cells.get(index);
            if earlier != Some(cell) {
                let earlier = earlier.map_or("", |(_, it)| it);
                let fields = debug_text::changes(earlier, value);
                let words = fields.map_or_else(|| new_parts(earlier, value), |it| it.join(", "));
                changes.push(format!("{name} {words}").trim().to_owned());
            }
        }
        if !changes.is_empty() {
            let name = &self.picture.actors[actor];
            let is_named = self.step.words.contains(name.as_str());
            let subject = if is_named { String::new() } else { format!("{name} has ") };
            self.add(DECISION, Some(actor), subject + &changes.join(", "));
        }
    }

    /// The ISR of nodes is that of their latest leader, so a change of the leader is no change of the members.
    fn members(&mut self) {
        let leaders = |state: &State| -> Vec<_> {
            state.actors.iter().map(|it| it.looks.has(Look::Leads)).collect()
        };
        if !self.after.facts.is_empty() || leaders(self.before) != leaders(self.after) {
            return;
        }
        for actor in 0..self.before.actors.len().min(self.picture.actors.len()) {
            let [was, is] = self.states_of(actor).map(|it| it.looks.has(Look::Member));
            if was != is {
                let verb = if is { "joins" } else { "leaves" };
                self.about(
                    CHANGE,
                    actor,
                    0..0,
                    &format!("{verb} the {}", self.picture.legend.group),
                );
            }
        }
    }

    /// The common HW of a model.
    fn commit(&mut self) {
        let (Some(from), Some(to)) = (self.before.committed, self.after.committed) else { return };
        let name = self.picture.legend.committed;
        let (weight, words) = match to.cmp(&from) {
            std::cmp::Ordering::Equal => return,
            std::cmp::Ordering::Greater => (DECISION, format!("the {name} rises to {to}")),
            std::cmp::Ordering::Less => (LOSS, format!("the {name} goes back from {from} to {to}")),
        };
        let offsets = from.min(to) + 1..from.max(to) + 1;
        self.all.push(Effect { words, weight, actor: None, offsets });
    }

    /// Answers to clients, the notes of nodes, and rejected messages. With a clock, a step has too many of the others.
    fn events(&mut self) {
        let has_loss = self.all.iter().any(|it| it.weight == LOSS);
        for event in &self.step.events {
            let kind = self.picture.kind_of(event);
            let is_rejection = event.message.is_some() && *kind != EventKind::DROPPED;
            let is_news = kind.tone != Tone::Plain && kind.turns.is_empty() && *kind != LATE;
            if !is_news || !is_rejection && (event.message.is_some() || self.after.tick.is_some()) {
                continue;
            }
            let weight = match kind.tone {
                // The fields of the harm are details, for a step that shows nothing else.
                _ if *kind == HARM && !self.all.is_empty() => continue,
                _ if *kind == HARM => CHANGE,
                _ if is_rejection => DETAIL,
                // The log has shown this loss.
                Tone::Bad if has_loss => continue,
                Tone::Bad => LOSS,
                Tone::Good => DECISION,
                Tone::Notable | Tone::Plain => CHANGE,
            };
            let mut words = self.picture.words_of(event).into_owned();
            if let Some(name) =
                event.actor.filter(|_| is_rejection).and_then(|it| self.picture.actors.get(it))
            {
                words = format!("{name} {words}");
            }
            self.add(weight, event.actor, words);
        }
    }
}

impl Picture {
    /// The entries that only the first log has, and those that only the second has. One in a snapshot equals any.
    fn differing(&self, old: LogId, new: LogId) -> [Vec<&LogEntry>; 2] {
        let mut ends = [old, new];
        let mut own = [Vec::new(), Vec::new()];
        while ends[0] != ends[1] {
            let entries = ends.map(|it| self.entry(it));
            let offset = entries.iter().flatten().map(|it| it.offset).max();
            let entries = entries.map(|it| it.filter(|it| Some(it.offset) == offset));
            let is_same = matches!(entries, [Some(one), Some(other)]
                if one.is_compacted() || other.is_compacted() || (one.epoch, &one.text) == (other.epoch, &other.text));
            if offset.is_none() {
                break;
            }
            for (side, entry) in entries.into_iter().enumerate() {
                let Some(entry) = entry else { continue };
                ends[side] = entry.after;
                own[side].extend((!is_same).then_some(entry));
            }
        }
        own.map(|entries| entries.into_iter().rev().collect())
    }

    fn entries_in(&self, log: LogId, offsets: &Range<u64>) -> Vec<&LogEntry> {
        let entries = self.backwards(log).take_while(|it| it.offset >= offsets.start);
        let mut entries: Vec<_> = entries.filter(|it| offsets.contains(&it.offset)).collect();
        entries.reverse();
        entries
    }

    fn members_in(&self, state: &State) -> Vec<&str> {
        let all = self.actors.iter().zip(&state.actors);
        all.filter(|(_, it)| it.looks.has(Look::Member)).map(|(name, _)| name.as_str()).collect()
    }
}

/// A state shows the members of this leader alone; a deposed one has others. The first cell of a leader is its epoch.
fn is_latest_leader(actor: &ActorState, state: &State) -> bool {
    let epoch = |it: &ActorState| it.cells.first()?.1.parse::<u64>().ok();
    let leaders = state.actors.iter().filter(|it| it.looks.has(Look::Leads));
    actor.looks.has(Look::Leads) && leaders.filter(|it| epoch(it) >= epoch(actor)).count() == 1
}

/// The parts of a list that an earlier list lacks, or else all of it.
fn new_parts(earlier: &str, list: &str) -> String {
    let known = parts_of(earlier);
    let mut parts = parts_of(list);
    parts.retain(|it| !known.contains(it));
    if parts.is_empty() { list.into() } else { parts.join(", ") }
}

/// Splits a text at the commas that a blank follows, outside of brackets.
fn parts_of(list: &str) -> Vec<&str> {
    let (mut parts, mut start, mut depth) = (Vec::new(), 0, 0_usize);
    for (index, letter) in list.char_indices() {
        match letter {
            '(' | '[' | '{' => depth += 1,
            ')' | ']' | '}' => depth = depth.saturating_sub(1),
            ',' if depth == 0 && list[index..].starts_with(", ") => {
                parts.push(&list[start..index]);
                start = index + 2;
            }
            _ => {}
        }
    }
    parts.push(&list[start..]);
    parts
}

fn offsets_of(entries: &[&LogEntry]) -> Range<u64> {
    entries.first().zip(entries.last()).map_or(0..0, |(first, last)| first.offset..last.offset + 1)
}

fn value_of(entry: &LogEntry) -> &str {
    match entry.text.split(BEFORE_EPOCH).next().unwrap_or_default() {
        _ if entry.is_compacted() => "a snapshot",
        NO_VALUE | "" => "a blank entry",
        value => value,
    }
}

fn values_of(entries: &[&LogEntry]) -> String {
    let mut values: Vec<_> = entries.iter().map(|it| value_of(it)).collect();
    values.dedup();
    match &values[..] {
        [first, .., last] if values.len() > ENTRIES_MAX => format!("{first} to {last}"),
        all => all.join(", "),
    }
}

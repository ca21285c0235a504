//! The effects of one step, found by comparing the states before and after it. Each actor's come from its own view.

use crate::deliveries::Delivery;
use crate::remarks::{HARM, LATE};
use crate::{ActorState, Event, LogEntry, LogId, Picture, State, Step};
use highwater_engine::panel::{Difference, EventKind, Look, Tone};
use std::ops::Range;

/// The weights of effects. One of the first weight is told only in a step that the story has anyway.
pub(super) const ASIDE: u32 = 0;
const DETAIL: u32 = 1;
const CHANGE: u32 = 2;
const DECISION: u32 = 4;
const LOSS: u32 = 6;

pub(super) struct Effect<'p> {
    pub kind: Kind<'p>,
    /// Its importance for a story.
    pub weight: u32,
    /// The actors that it happens at; empty for the whole system.
    pub actors: Vec<usize>,
}

/// Offsets count from 1, and the members of a group are actors.
pub(super) enum Kind<'p> {
    /// Facts about the whole system have new values: names and values.
    Facts(Vec<(String, String)>),
    /// The common HW moves.
    Commit {
        from: u64,
        to: u64,
    },
    Stops,
    Starts,
    /// It leads, for the first time or in another epoch.
    Leads {
        epoch: Option<i64>,
        group: Vec<usize>,
    },
    StepsDown,
    /// It learns of another epoch, in which it does not lead.
    Follows(i64),
    /// A leader changes its own group.
    Regroups {
        from: Vec<usize>,
        to: Vec<usize>,
    },
    /// It joins or leaves the common group.
    Membership {
        has_joined: bool,
    },
    Appends(Vec<&'p LogEntry>),
    Gets(Vec<&'p LogEntry>),
    Loses(Vec<&'p LogEntry>),
    /// Its own HW rises over these entries.
    Commits {
        entries: Vec<&'p LogEntry>,
        group: Vec<usize>,
    },
    /// Its own HW moves otherwise.
    Mark {
        name: &'static str,
        from: u64,
        to: u64,
    },
    /// An actor without a log shows something else: the name, the old value and the new one of each cell.
    Cells(Vec<[String; 3]>),
    Event(&'p Event),
    /// A part of a state without actors changes.
    Difference(&'p Difference),
    /// A late message arrives, among the many of a tick.
    Arrival(Delivery),
}

impl Effect<'_> {
    /// The offsets that it concerns.
    pub(super) fn offsets(&self) -> Range<u64> {
        match &self.kind {
            Kind::Commit { from, to } | Kind::Mark { from, to, .. } => {
                from.min(to) + 1..from.max(to) + 1
            }
            Kind::Appends(entries)
            | Kind::Gets(entries)
            | Kind::Loses(entries)
            | Kind::Commits { entries, .. } => {
                let ends = entries.first().zip(entries.last());
                ends.map_or(0..0, |(first, last)| first.offset..last.offset + 1)
            }
            _ => 0..0,
        }
    }
}

/// The effects of an operation.
pub(super) fn of<'p>(
    picture: &'p Picture,
    step: &'p Step,
    before: &State,
    after: &State,
) -> Vec<Effect<'p>> {
    let mut effects = Effects { picture, step, before, after, all: Vec::new() };
    effects.facts();
    for actor in 0..before.actors.len().min(after.actors.len()).min(picture.actors.len()) {
        effects.life(actor);
        effects.role(actor);
        effects.log(actor);
        effects.high_watermark(actor);
        effects.cells(actor);
    }
    effects.commit();
    effects.events();
    for difference in &step.differences {
        effects.add(DETAIL, None, Kind::Difference(difference));
    }
    effects.all
}

struct Effects<'p, 's> {
    picture: &'p Picture,
    step: &'p Step,
    before: &'s State,
    after: &'s State,
    all: Vec<Effect<'p>>,
}

impl<'p, 's> Effects<'p, 's> {
    fn add(&mut self, weight: u32, actor: impl Into<Option<usize>>, kind: Kind<'p>) {
        self.all.push(Effect { kind, weight, actors: actor.into().into_iter().collect() });
    }

    fn states_of(&self, actor: usize) -> [&'s ActorState; 2] {
        [&self.before.actors[actor], &self.after.actors[actor]]
    }

    /// Whether an actor has a look before the step, and after it.
    fn has(&self, actor: usize, look: Look) -> [bool; 2] {
        self.states_of(actor).map(|it| it.looks.has(look))
    }

    fn facts(&mut self) {
        let new = self.after.facts.iter().filter(|it| !self.before.facts.contains(it));
        let new: Vec<_> = new.cloned().collect();
        let is_decision = |(name, value): &(String, String)| {
            name == self.picture.legend.group || self.picture.actors.contains(value)
        };
        if !new.is_empty() {
            let weight = if new.iter().any(is_decision) { DECISION } else { CHANGE };
            self.add(weight, None, Kind::Facts(new));
        }
    }

    /// A stop or a start, unless the operation itself is that crash or restart.
    fn life(&mut self, actor: usize) {
        let [was_down, is_down] = self.has(actor, Look::Down);
        // Only nodes stop by themselves, and their first event is then a message or a timer.
        let first = self.step.events.iter().find(|it| it.actor == Some(actor));
        let is_operation = first.is_some_and(|it| {
            !self.picture.has_nodes()
                || self.picture.kind_of(it).turns.contains(&(Look::Down, is_down))
        });
        if was_down != is_down && !is_operation {
            self.add(DECISION, actor, if is_down { Kind::Stops } else { Kind::Starts });
        }
    }

    fn role(&mut self, actor: usize) {
        // The facts of a model name its leader and its group.
        if !self.after.facts.is_empty() {
            return;
        }
        let [old, new] = self.states_of(actor);
        let has_new_epoch = old.epoch != new.epoch;
        match self.has(actor, Look::Leads) {
            _ if new.looks.has(Look::Down) => {}
            [has_led, true] if !has_led || has_new_epoch => {
                let leads = Kind::Leads { epoch: new.epoch, group: new.group.clone() };
                self.add(DECISION, actor, leads);
            }
            [_, true] if old.group != new.group => {
                let (from, to) = (old.group.clone(), new.group.clone());
                let weight = if to.len() > from.len() { CHANGE } else { DECISION };
                self.add(weight, actor, Kind::Regroups { from, to });
            }
            [true, false] => self.add(CHANGE, actor, Kind::StepsDown),
            _ if has_new_epoch && let Some(epoch) = new.epoch => {
                self.add(ASIDE, actor, Kind::Follows(epoch));
            }
            _ => {}
        }
        // Nodes have no common group: each leader has its own.
        let [was_member, has_joined] = self.has(actor, Look::Member);
        if was_member != has_joined && !self.picture.has_nodes() {
            self.add(CHANGE, actor, Kind::Membership { has_joined });
        }
    }

    fn log(&mut self, actor: usize) {
        let [old, new] = self.states_of(actor);
        let [lost, added] = self.picture.differing(old.log, new.log);
        if !lost.is_empty() {
            self.add(LOSS, actor, Kind::Loses(lost));
        }
        if added.is_empty() {
            return;
        }
        let is_alike =
            |it: &&mut Effect<'_>| matches!(&it.kind, Kind::Gets(other) if *other == added);
        match self.all.iter_mut().find(is_alike) {
            _ if new.looks.has(Look::Leads) => self.add(DETAIL, actor, Kind::Appends(added)),
            Some(other) => other.actors.push(actor),
            None => self.add(DETAIL, actor, Kind::Gets(added)),
        }
    }

    /// An actor's own HW. In a model without a common one, a leader's advance is a commit, and so is any advance
    /// beyond all other actors.
    fn high_watermark(&mut self, actor: usize) {
        let marks = self.picture.legend.marks;
        let Some(index) = marks.iter().position(|it| !it.is_usually_the_end) else { return };
        let mark = |state: &ActorState| state.marks.get(index).copied().flatten();
        let [old, new] = self.states_of(actor);
        let (Some(from), Some(to)) = (mark(old), mark(new)) else { return };
        if self.has(actor, Look::Down).contains(&true) {
            return;
        }
        let known = self.before.actors.iter().filter_map(mark).max().unwrap_or(0);
        let start = if new.looks.has(Look::Leads) { from } else { known };
        let moved = Kind::Mark { name: marks[index].name, from, to };
        if to < from {
            self.add(LOSS, actor, moved);
        } else if to > start && self.after.committed.is_none() {
            let entries = self.picture.entries_in(new.log, &(start + 1..to + 1));
            let group = new.group.clone();
            let kind = if entries.is_empty() { moved } else { Kind::Commits { entries, group } };
            self.add(DECISION, actor, kind);
        } else if to > from && self.after.committed.is_none() {
            self.add(ASIDE, actor, moved);
        }
    }

    /// The further facts of an actor without a log, such as a controller. They are all that it shows.
    fn cells(&mut self, actor: usize) {
        let [old, new] = self.states_of(actor);
        if !new.marks.is_empty() || self.has(actor, Look::Down).contains(&true) {
            return;
        }
        let cells = new.cells.iter().enumerate().filter_map(|(index, cell @ (name, value))| {
            let earlier = old.cells.get(index);
            let old = earlier.map_or_default(|(_, it)| it.clone());
            (earlier != Some(cell)).then(|| [name.clone(), old, value.clone()])
        });
        let cells: Vec<_> = cells.collect();
        if !cells.is_empty() {
            self.add(DECISION, actor, Kind::Cells(cells));
        }
    }

    fn commit(&mut self) {
        if let (Some(from), Some(to)) = (self.before.committed, self.after.committed)
            && from != to
        {
            self.add(if to > from { DECISION } else { LOSS }, None, Kind::Commit { from, to });
        }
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
                // The line of the harm has its fields.
                _ if *kind == HARM && !self.picture.wrong_fields.is_empty() => continue,
                _ if *kind == HARM => LOSS,
                _ if is_rejection => DETAIL,
                // The log has shown this loss.
                Tone::Bad if has_loss => continue,
                Tone::Bad => LOSS,
                Tone::Good => DECISION,
                Tone::Notable | Tone::Plain => CHANGE,
            };
            self.add(weight, event.actor, Kind::Event(event));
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
}

//! Summaries of quiescence and recovery. If they fail, they have thousands of events, and most of them repeat.

use crate::{Event, Picture, State, Step};
use highwater_base::{debug_text, sort};
use highwater_engine::panel::{EventKind, event_kinds};
use highwater_engine::run::Phase;

/// Number of events that text shows one by one.
const LISTED_MAX: usize = 24;
/// Number of events of recovery that a picture keeps.
const KEPT_MAX: usize = 240;
/// Number of repeating events that a summary names.
const REPEATED_MAX: usize = 6;
/// Number of links or actors that it names for each.
const LOCATIONS_MAX: usize = 3;

event_kinds! {
    OMITTED = "steps_omitted", "and so on, for {} more events" { is_of_all: true };
    pub(super) REPEATED = "events_repeated", "keeps repeating: {}" { is_of_all: true };
}

/// Events that differ only in their numbers and actors.
struct EventGroup {
    /// Their text without digits.
    pattern: String,
    /// The text of the last one.
    words: String,
    locations: Vec<String>,
    count: usize,
    is_message: bool,
}

impl EventGroup {
    /// How often it happens at each of its locations.
    fn rate(&self) -> usize {
        self.count / self.locations.len().max(1)
    }
}

impl Picture {
    /// Replaces the end of a long recovery by its summary. It is the last step, so no other event changes its number.
    pub(super) fn with_short_recovery(mut self) -> Self {
        let is_long = |step: &&Step| {
            step.phase == Some(Phase::Recovery.name()) && step.events.len() > KEPT_MAX
        };
        let Some(step) = self.steps.last().filter(is_long) else { return self };
        let (omitted, repeated) = (step.events.len() - KEPT_MAX, self.repeated_in(step));
        let last = self.steps.len() - 1;
        self.steps[last].events.truncate(KEPT_MAX);
        let kept = self.steps.iter().flat_map(|step| &step.events);
        let (events, messages) = (kept.clone().count(), kept.filter_map(|it| it.message).max());
        self.messages.truncate(messages.map_or(0, |last| last + 1));
        for message in &mut self.messages {
            message.arrivals.retain(|arrival| arrival.event < events);
        }
        let kind = self.kinds.len();
        self.kinds.extend([OMITTED, REPEATED]);
        let event = |kind, value| Event {
            tick: None,
            kind,
            actor: None,
            values: vec![value],
            message: None,
        };
        let repeated = repeated.into_iter().map(|words| event(kind + 1, words.into()));
        self.steps[last].events.extend([event(kind, omitted.into())].into_iter().chain(repeated));
        self
    }

    /// The events of a step as text, if it is a phase with too many to list: a line for each that kept repeating.
    pub(super) fn summary_of(&self, step: &Step) -> Option<Vec<String>> {
        if step.number.is_some() || step.events.len() <= LISTED_MAX {
            return None;
        }
        let known = step.events.iter().filter(|event| *self.kind_of(event) == REPEATED);
        let known: Vec<_> = known.map(|event| self.words_of(event).into_owned()).collect();
        let new = || self.repeated_in(step).into_iter().map(|it| REPEATED.in_words(&[it.into()]));
        Some(if known.is_empty() { new().collect() } else { known })
    }

    /// What happens again and again in the second half of a step, when the system has had time to settle.
    fn repeated_in(&self, step: &Step) -> Vec<String> {
        let mut all: Vec<EventGroup> = Vec::new();
        for event in &step.events[step.events.len() / 2..] {
            let Some((words, location)) = self.words_and_location(event) else { continue };
            let pattern: String = words.chars().filter(|it| !it.is_ascii_digit()).collect();
            let known =
                all.iter().position(|known| known.pattern == pattern).unwrap_or_else(|| {
                    let (words, locations) = Default::default();
                    let is_message = event.message.is_some();
                    all.push(EventGroup { pattern, words, locations, count: 0, is_message });
                    all.len() - 1
                });
            let known = &mut all[known];
            (known.words, known.count) = (words, known.count + 1);
            known.locations.extend(location.filter(|location| !known.locations.contains(location)));
        }
        all.retain(|group| group.count > 2);
        // Messages that outrun every timer and client answer each other in a loop, and come first. Rare events follow:
        // they tell more than heartbeats do.
        let paced = all.iter().filter(|it| !it.is_message).map(EventGroup::rate).max().unwrap_or(0);
        sort::by_key(&mut all, |it| (it.rate() <= 2 * paced, it.count));
        let line = |EventGroup { words, mut locations, count, .. }| {
            sort::by_key(&mut locations, String::clone);
            let locations = match locations.len() {
                0 => String::new(),
                1..=LOCATIONS_MAX => format!(" ({})", locations.join(", ")),
                _ => format!(" ({}, …)", locations[..LOCATIONS_MAX - 1].join(", ")),
            };
            format!("{words}{locations}, {count} times")
        };
        all.into_iter().take(REPEATED_MAX).map(line).collect()
    }

    /// The text of an event, and its link or its actor. A message counts where it arrives.
    fn words_and_location(&self, event: &Event) -> Option<(String, Option<String>)> {
        let kind = self.kind_of(event);
        match event.message.map(|message| &self.messages[message]) {
            Some(message) if *kind == EventKind::DELIVERED => {
                let link = format!("{} → {}", self.actors[message.from], self.actors[message.to]);
                Some((debug_text::name(&message.words).to_owned(), Some(link)))
            }
            _ if [EventKind::SENT, EventKind::STEP].contains(kind) => None,
            _ => {
                let actor = event.actor.map(|actor| self.actors[actor].clone());
                Some((self.words_of(event).into_owned(), actor))
            }
        }
    }

    /// The first offset at which the logs differ, with the entry of each actor that has a log.
    pub(super) fn first_difference(&self, state: &State) -> Option<String> {
        let actors = self.actors.iter().zip(&state.actors).filter(|(_, it)| !it.marks.is_empty());
        let logs = actors.map(|(name, actor)| {
            let mut log: Vec<_> = self.backwards(actor.log).collect();
            log.reverse();
            (name, log)
        });
        let logs: Vec<_> = logs.collect();
        let longest = logs.iter().map(|(_, log)| log.len()).max()?;
        let differs = |&at: &usize| {
            // An entry in a snapshot is unknown, and so differs from no other entry.
            let mut entries = logs.iter().map(|(_, log)| log.get(at));
            let mut known = entries.clone().flatten().filter(|it| !it.is_compacted());
            let first = known.next().map(|it| (it.epoch, &it.text));
            entries.any(|it| it.is_none()) || known.any(|it| Some((it.epoch, &it.text)) != first)
        };
        let at = (0..longest).find(differs)?;
        let entries = logs.iter().map(|(name, log)| {
            format!(
                "{name} has {}",
                log.get(at).map_or("none".into(), |it| self.entry_in_words(it))
            )
        });
        let entries: Vec<_> = entries.collect();
        // As `shownOffset` does on pages.
        let is_from_zero = self.captions.as_ref().is_some_and(|it| it.counts_from_zero);
        Some(format!(
            "the logs first differ at offset {}: {}",
            at + usize::from(!is_from_zero),
            entries.join(", ")
        ))
    }
}

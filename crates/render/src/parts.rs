//! The parts of a picture, which `replay --json` also prints. Their schema, `replay.schema.json` beside this file, is
//! written by hand. Tests check the pictures of all regressions against it.

use crate::captions::Captions;
use crate::epoch_names::EpochNames;
use crate::remarks::WrongField;
use crate::story::Story;
use crate::{Change, LogEntry};
use highwater_base::verdict::{CLEAN, VIOLATED};
use highwater_engine::panel::{
    Arrival, Difference, EventKind, Legend, Message, Stall, Value as EventValue,
};
use highwater_engine::result::{CheckResult, Gap};
use serde::Serialize;
use serde_json::value::RawValue;
use std::borrow::Cow;
use std::ops::Range;
use std::path::Path;

/// The format that this build writes.
pub(crate) const PICTURE_FORMAT: &str = "highwater-replay/3";

/// The description of an empty cycle.
pub(super) const NOTHING_MORE: &str = "nothing more happens, for ever";

/// A run, step by step. Each step lists only its changes. Actors are identified by their index in `actors`.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct Picture {
    /// `highwater-replay/3`.
    pub format: String,
    /// The program with which the scenario can be replayed.
    pub program: String,
    /// The scenario's file; empty if there is none.
    pub file: String,
    /// The scenario's name; empty if it has none.
    pub name: String,
    /// The model, as on the command line.
    pub model: String,
    /// The model, and its disabled rules.
    pub title: String,
    /// The configuration: names and values.
    pub configuration: Vec<(String, String)>,
    /// The names of the symbols in pictures.
    pub legend: Legend,
    /// The names of the actors, such as nodes; each has a lane in diagrams.
    pub actors: Vec<String>,
    /// `violated`, `clean` or `undecided`.
    pub verdict: String,
    /// The evidence for it.
    #[doc(hidden)]
    #[serde(skip)]
    pub result: CheckResult,
    /// The checks that the run has skipped.
    #[doc(hidden)]
    #[serde(skip)]
    pub unjudged: Vec<Gap>,
    /// Whether `--trace` is given. A clean run then shows its recovery.
    #[doc(hidden)]
    #[serde(skip)]
    pub is_traced: bool,
    /// The expected result, as text; null if the scenario has none.
    pub expectation: Option<String>,
    /// Whether the run is as expected; null if nothing is expected or the run is undecided.
    pub expectation_met: Option<bool>,
    /// The limit of the model that ended the run early; null if none did.
    pub halted: Option<String>,
    /// The number of the first operation of the cycle that repeats forever. If nothing happens after the last
    /// operation, this is the number of operations plus one. Null if the run is finite.
    pub cycle_from: Option<usize>,
    /// The violated invariants; the expected one comes first.
    pub violations: Vec<ViolationPicture>,
    /// Rules that would have prevented the first violation; empty if none is known.
    pub remedies: Vec<RemedyPicture>,
    /// The fields that the first of them would have left otherwise, in its step.
    #[serde(skip)]
    pub(crate) wrong_fields: Vec<WrongField>,
    /// Invariants that were not checked, although they could have been.
    pub not_checked: Vec<String>,
    /// Invariants without a verdict, because the checker reached a limit.
    pub undecided: Vec<String>,
    /// Facts at the end of the run that are worth knowing, but are not violations.
    pub notices: Vec<NoticePicture>,
    /// All entries of all logs in the run, each with the log to which it was appended.
    pub entries: Vec<LogEntry>,
    /// Left out unless the protocol has its own words for epochs.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) epochs: Option<EpochNames>,
    /// The kinds of events in the run.
    pub kinds: Vec<EventKind>,
    /// The steps: the initial state, each operation, then the phases after the last operation.
    pub steps: Vec<Step>,
    /// All messages, in the order in which they were sent.
    pub messages: Vec<Message>,
    /// The text of the scenario file, to save and replay.
    pub scenario: String,
    /// A Rust test that reproduces the run: the text before the scenario, and the text after it.
    pub rust_test: (String, String),
    /// Left out unless the model has nodes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) captions: Option<Captions>,
    /// Left out unless the run ends with a stall.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) stall: Option<Stall>,
    /// Left out if nothing is violated.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) story: Option<Story>,
}

/// A violated invariant.
#[derive(Clone, Debug, Serialize)]
pub struct ViolationPicture {
    /// The name of the violated invariant.
    pub invariant: String,
    /// The statement of the violated invariant.
    pub statement: String,
    /// The kind of violation within its invariant.
    pub kind: String,
    /// The evidence for the violation, as text.
    pub evidence: String,
    /// The actors involved in the violation.
    pub actors: Vec<usize>,
    /// The violating offset in a log, from 1.
    pub offset: Option<u64>,
    /// The number of the violating operation, from 1; in a later phase, the number of operations.
    pub operation: usize,
    /// `operations`, `quiescence` or `recovery`.
    pub phase: String,
    /// The index in `steps` of the violating step.
    pub step: usize,
}

/// Rules that together would have prevented the violation.
#[derive(Clone, Debug, Serialize)]
pub struct RemedyPicture {
    /// Names and statements of the rules.
    pub rules: Vec<(String, String)>,
    /// The index in `steps` of the step that does the harm: the rules prevent the violation if enabled before this
    /// step, and not if enabled after it. Null if they help even after the last operation; 0 if the step is unknown.
    pub step: Option<usize>,
    /// How that step would differ with the rules enabled, as text.
    pub instead: Vec<String>,
}

/// A fact that is worth knowing, but is not a violation.
#[derive(Clone, Debug, Serialize)]
pub struct NoticePicture {
    /// The heading for notices of this kind.
    pub heading: String,
    /// The text.
    pub words: String,
    /// The step since which it is true, as text.
    pub since: String,
    /// The index in `steps` of the step since which it is true.
    pub step: usize,
}

/// An operation or a later phase, with its effects.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Step {
    /// The operation's number, from 1; 0 before the first; null in a later phase.
    pub number: Option<usize>,
    /// `quiescence` or `recovery`; left out while operations are applied.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub phase: Option<&'static str>,
    /// The operation, as in scenario files; left out where there is none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub operation: Option<Box<RawValue>>,
    /// The operation or phase, as text.
    pub words: String,
    /// The answer, as text; left out if there is none.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub answer: String,
    /// Whether it was refused; left out if not.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub refused: bool,
    /// The differences from the state after the previous step.
    pub change: Change,
    /// Changes of the table, for text output; pages compare the tables themselves.
    #[serde(skip)]
    pub differences: Vec<Difference>,
    /// The events, in order.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub events: Vec<Event>,
}

/// An event. Events are numbered over all steps, from 0.
#[derive(Clone, Debug, Serialize)]
pub struct Event {
    /// The clock, if it has changed since the previous event (for the first event of a step, since the end of the
    /// previous step).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub tick: Option<u64>,
    /// The kind of the event: an index in `kinds`.
    pub kind: usize,
    /// The actor of the event; left out if there is none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub actor: Option<usize>,
    /// The values for the placeholders in the text of the event's kind.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub values: Vec<EventValue>,
    /// The index in `messages` of the event's message; left out if there is none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub message: Option<usize>,
}

impl Picture {
    /// The picture, with the name of its scenario's file.
    #[doc(hidden)]
    #[must_use]
    pub fn in_file(self, file: &Path) -> Self {
        Self { file: file.display().to_string(), ..self }
    }

    /// Whether the run ended as its scenario expects; without an expectation, it must be clean. `None` if undecided.
    pub fn is_as_expected(&self) -> Option<bool> {
        match self.verdict.as_str() {
            _ if self.expectation.is_some() => self.expectation_met,
            CLEAN => Some(true),
            VIOLATED => Some(false),
            _ => None,
        }
    }

    /// The repeated steps, as indices into `steps`; empty if nothing more happens. `None` if the run ends.
    pub fn cycle(&self) -> Option<Range<usize>> {
        let from = self.cycle_from?;
        // The phases after the operations have no number.
        let last = self.steps.iter().rposition(|step| step.number.is_some());
        Some(from..last.map_or(0, |last| last + 1))
    }

    /// The violations at the step with this index.
    pub(super) fn violations_at(&self, step: usize) -> impl Iterator<Item = &ViolationPicture> {
        self.violations.iter().filter(move |violation| violation.step == step)
    }

    /// Whether a diagram shows the step in full. True for each operation, and for the phase of the first violation.
    pub(super) fn is_in_full(&self, step: usize) -> bool {
        self.is_traced && self.violations.is_empty()
            || self.steps[step].number.is_some()
            || self.violations.first().is_some_and(|violation| violation.step == step)
    }

    /// The kind of an event.
    pub fn kind_of(&self, event: &Event) -> &EventKind {
        &self.kinds[event.kind]
    }

    /// The text of an event without its actor. Empty if it would repeat the step's text.
    pub fn words_of(&self, event: &Event) -> Cow<'_, str> {
        let kind = self.kind_of(event);
        let message = event.message.map(|message| &self.messages[message]);
        match message {
            Some(Message { words, to, .. }) if *kind == EventKind::SENT => {
                format!("sends {words} to {}", self.actors[*to]).into()
            }
            Some(Message { words, from, .. }) if *kind == EventKind::DELIVERED => {
                format!("receives {words} from {}", self.actors[*from]).into()
            }
            _ if event.values.is_empty() => kind.words.into(),
            _ => kind.in_words(&event.values).into(),
        }
    }

    /// The message and its arrival, if the event with this number is an arrival.
    pub(super) fn arrival(&self, event: &Event, number: usize) -> Option<(&Message, &Arrival)> {
        let message = &self.messages[event.message?];
        let arrival = message.arrivals.iter().find(|arrival| arrival.event == number)?;
        Some((message, arrival))
    }

    /// Unchecked and undecided properties: headings and names.
    pub(super) fn reservations(&self) -> impl Iterator<Item = (&'static str, &[String])> {
        let all = [
            ("UNDECIDED (a limit of the checker was reached)", &self.undecided[..]),
            ("NOT CHECKED", &self.not_checked[..]),
        ];
        all.into_iter().filter(|(_, names)| !names.is_empty())
    }
}

//! Events of one operation: at actors, and messages between them.

use crate::panel::{Look, Looks};
use serde::Serialize;
use std::collections::HashMap;

/// A kind of event: a text with placeholders, which each event fills with its values.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
pub struct EventKind {
    /// Its name in JSON.
    pub name: &'static str,
    /// Its text, without the actor; each `{}` stands for the next value. Empty if the text of its operation or
    /// message suffices.
    pub words: &'static str,
    /// Shorter texts for diagrams, the longest first; `{0}` stands for the first value.
    #[serde(skip_serializing_if = "<[_]>::is_empty")]
    pub labels: &'static [&'static str],
    /// Its importance; left out if plain.
    #[serde(skip_serializing_if = "Tone::is_plain")]
    pub tone: Tone,
    /// Changes to the look of its actor's lane.
    #[serde(skip_serializing_if = "<[_]>::is_empty")]
    pub turns: &'static [(Look, bool)],
    /// An event of this kind is drawn together with events of these kinds that directly precede it at the same actor.
    #[serde(skip_serializing_if = "<[_]>::is_empty")]
    pub follows: &'static [&'static str],
    /// Whether it appends an entry; its values are then the offset and the epoch. Left out if not.
    #[serde(skip_serializing_if = "is_false")]
    pub appends: bool,
    /// Whether it concerns all actors, so that diagrams draw it across all lanes. Left out if not.
    #[serde(skip_serializing_if = "is_false")]
    pub is_of_all: bool,
}

/// The importance of an event in the search for a cause.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Tone {
    /// Normal operation.
    Plain,
    /// Something has recovered.
    Good,
    /// Something has changed.
    Notable,
    /// Something was lost or refused.
    Bad,
}

impl Tone {
    #[expect(clippy::trivially_copy_pass_by_ref, reason = "serde passes a reference")]
    const fn is_plain(&self) -> bool {
        matches!(self, Self::Plain)
    }
}

/// Defines kinds of events, one a row: name, text, and further fields of `EventKind` if needed.
#[doc(hidden)]
#[macro_export]
macro_rules! event_kinds {
    ($($visibility:vis $constant:ident = $name:literal, $words:literal $({ $($field:ident: $value:expr),* $(,)? })?;)*) => {
        $($visibility static $constant: EventKind =
            EventKind { $($($field: $value,)*)? ..EventKind::new($name, $words) };)*
    };
}

impl EventKind {
    /// A kind of event with this name and text, and defaults for the rest.
    pub const fn new(name: &'static str, words: &'static str) -> Self {
        Self {
            name,
            words,
            labels: &[],
            tone: Tone::Plain,
            turns: &[],
            follows: &[],
            appends: false,
            is_of_all: false,
        }
    }

    /// An operation that is a single step; the operation has the text.
    pub const STEP: Self = Self::new("step", "");
    /// A message is sent; the message has the text.
    pub const SENT: Self = Self::new("message_sent", "");
    /// A message arrives; the message has the text.
    pub const DELIVERED: Self = Self::new("message_delivered", "");
    /// A message is lost.
    pub const DROPPED: Self = Self {
        tone: Tone::Bad,
        labels: &[""],
        ..Self::new("message_dropped", "message {} to {} is lost: {}")
    };
    /// A message will arrive twice.
    pub const DUPLICATED: Self = Self {
        labels: &["comes twice", "×2"],
        ..Self::new("message_duplicated", "message {} will arrive twice")
    };
    /// A message will arrive at another tick.
    pub(crate) const MOVED: Self = Self {
        labels: &["due at {1}"],
        ..Self::new("message_moved", "message {} is due at tick {} now")
    };

    /// Its text with these values.
    pub fn in_words(&self, values: &[Value]) -> String {
        let mut values = values.iter();
        let mut words = String::new();
        let mut parts = self.words.split("{}");
        words.extend(parts.next());
        for part in parts {
            match values.next() {
                Some(Value::Number(number)) => words.push_str(&number.to_string()),
                Some(Value::Text(text)) => words.push_str(text),
                None => {}
            }
            words.push_str(part);
        }
        words
    }
}

/// A value of an event.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
#[serde(untagged)]
pub enum Value {
    /// A number.
    Number(i64),
    /// Text.
    Text(String),
}

macro_rules! values_from {
    ($($number:ty),*) => {
        $(impl From<$number> for Value {
            #[allow(clippy::cast_lossless, reason = "the macro covers all integer widths")]
            fn from(number: $number) -> Self {
                Self::Number(number as i64)
            }
        })*
    };
}

values_from!(u8, u32, u64, i64, usize);

impl From<String> for Value {
    fn from(text: String) -> Self {
        Self::Text(text)
    }
}

impl From<&str> for Value {
    fn from(text: &str) -> Self {
        Self::Text(text.to_owned())
    }
}

/// An event of a run.
#[derive(Clone, PartialEq, Debug)]
pub struct Event {
    /// The tick; `None` if the model has no clock.
    pub tick: Option<u64>,
    /// Its kind.
    pub kind: &'static EventKind,
    /// The index of its actor; `None` if it has none.
    pub actor: Option<usize>,
    /// The values for the placeholders in its kind's text.
    pub values: Vec<Value>,
    /// The index of its message, if it is about one.
    pub message: Option<usize>,
}

/// A message. Events refer to it by its index, from 0. The first of these events sends it.
#[derive(Clone, Debug, Serialize)]
pub struct Message {
    /// Sender.
    pub from: usize,
    /// Receiver.
    pub to: usize,
    /// Its content, as text.
    pub words: String,
    /// Its arrivals: none if it is in flight at the end, two if it was duplicated.
    pub arrivals: Vec<Arrival>,
    /// Whether the network duplicated it; left out if not.
    #[serde(default, skip_serializing_if = "is_false")]
    pub duplicated: bool,
    /// A hash of its whole content, which `words` may abbreviate; `None` if the model gives none.
    #[serde(skip)]
    pub digest: Option<u128>,
}

impl Message {
    const fn new(from: usize, to: usize, words: String) -> Self {
        Self { from, to, words, arrivals: Vec::new(), duplicated: false, digest: None }
    }
}

/// The arrival or loss of a message.
#[derive(Clone, Debug, Serialize)]
pub struct Arrival {
    /// The number of the event.
    pub event: usize,
    /// Its outcome; left out if it was delivered.
    #[serde(default, skip_serializing_if = "is_delivered")]
    pub fate: Fate,
    /// The reason, as text; left out if it was delivered.
    #[serde(default, skip_serializing_if = "str::is_empty")]
    pub why: String,
}

/// The outcome of a message.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Fate {
    /// The receiver accepted it.
    #[default]
    Delivered,
    /// The receiver rejected it.
    Rejected,
    /// It was lost.
    Dropped,
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde passes a reference")]
fn is_delivered(fate: &Fate) -> bool {
    *fate == Fate::Delivered
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde passes a reference")]
fn is_false(flag: &bool) -> bool {
    !flag
}

/// An event with all details, for JSON output.
#[derive(Clone, PartialEq, Debug)]
pub struct Record {
    /// The tick.
    pub tick: u64,
    /// Its kind.
    pub kind: &'static str,
    /// Further fields.
    pub details: serde_json::Value,
}

/// What a report shows of a failed recovery, besides its events.
#[derive(Clone, Debug, Serialize)]
pub struct Stall {
    /// What has happened in the recovery. It completes "After operation 3, ".
    pub summary: String,
    /// The steps that keep repeating with no effect but a note of their node, such as a refusal: each step and its note.
    #[serde(skip)]
    pub refusals: Vec<[String; 2]>,
    /// Roles, faults, lags and requests by tick, for a page to draw.
    pub plot: serde_json::Value,
    /// The looks of all actors, for each event of the kind `stall_looks`.
    pub looks: Vec<Vec<Looks>>,
}

/// Collects the events and messages that a model reports while it applies operations, and matches each message
/// with its arrival.
#[derive(Debug, Default)]
pub struct Story {
    clock: Option<u64>,
    /// Number of events that were taken already.
    before: usize,
    events: Vec<Event>,
    messages: Vec<Message>,
    /// The indices of messages, by the model's own numbers.
    places: HashMap<u64, usize>,
    last_arrived: Option<usize>,
    answer: Option<String>,
    records: Option<Vec<Record>>,
    /// Set if the run ends with a stall.
    #[doc(hidden)]
    pub stall: Option<Stall>,
}

impl Story {
    /// A story for which models report [`Record`]s instead of events.
    pub fn recording() -> Self {
        Self { records: Some(Vec::new()), ..Self::default() }
    }

    /// Sets the clock to `tick`.
    pub fn at(&mut self, tick: u64) {
        self.clock = Some(tick);
    }

    /// Reports an event, at an actor or at none.
    pub fn happen(
        &mut self,
        kind: &'static EventKind,
        actor: Option<usize>,
        values: impl IntoIterator<Item = Value>,
    ) {
        self.push(kind, actor, values.into_iter().collect(), None);
    }

    /// Reports that `actor` takes this step.
    pub fn act(&mut self, actor: usize) {
        self.push(&EventKind::STEP, Some(actor), Vec::new(), None);
    }

    /// Reports that this step is a message from one actor to another.
    pub fn transfer(&mut self, from: usize, to: usize, words: impl Into<String>) {
        let arrival = Arrival { event: self.next(), fate: Fate::Delivered, why: String::new() };
        self.messages
            .push(Message { arrivals: vec![arrival], ..Message::new(from, to, words.into()) });
        self.push(&EventKind::STEP, Some(to), Vec::new(), Some(self.messages.len() - 1));
    }

    /// Reports that a message is sent. `id` is the model's own number for it.
    pub fn send(&mut self, id: u64, from: usize, to: usize, words: impl Into<String>) {
        let place = self.add_message(from, to, words.into());
        self.places.insert(id, place);
    }

    /// Gives a sent message its [`Message::digest`].
    #[doc(hidden)]
    pub fn identify(&mut self, id: u64, digest: u128) {
        if let Some(&place) = self.places.get(&id) {
            self.messages[place].digest = Some(digest);
        }
    }

    /// Reports a message that has no id, because it is sent and delivered at once.
    #[doc(hidden)]
    pub fn send_and_deliver(&mut self, from: usize, to: usize, words: String) {
        let index = self.add_message(from, to, words);
        self.deliver_at(index);
    }

    /// Reports that a message is sent, and returns its index.
    fn add_message(&mut self, from: usize, to: usize, words: String) -> usize {
        let place = self.messages.len();
        self.messages.push(Message::new(from, to, words));
        self.push(&EventKind::SENT, Some(from), Vec::new(), Some(place));
        place
    }

    /// Reports that a message arrives.
    pub fn deliver(&mut self, id: u64) {
        if let Some(&place) = self.places.get(&id) {
            self.deliver_at(place);
        }
    }

    /// Reports that the message with this index arrives.
    fn deliver_at(&mut self, place: usize) {
        self.arrive(place, Fate::Delivered, "");
        self.push(&EventKind::DELIVERED, Some(self.messages[place].to), Vec::new(), Some(place));
    }

    /// Reports that a message is lost, and why. `called` is its number or its content, `receiver` the name of its
    /// receiver.
    pub fn lose(&mut self, id: u64, called: Value, receiver: String, why: &str) {
        if let Some(&place) = self.places.get(&id) {
            self.arrive(place, Fate::Dropped, why);
            let values = vec![called, receiver.into(), why.into()];
            self.push(&EventKind::DROPPED, Some(self.messages[place].from), values, Some(place));
        }
    }

    /// Reports that the network duplicates a message.
    pub fn duplicate(&mut self, id: u64) {
        self.duplicate_of(id, id.into());
    }

    /// Like [`Story::duplicate`], for a message that is `called` by its content.
    #[doc(hidden)]
    pub fn duplicate_of(&mut self, id: u64, called: Value) {
        if let Some(&place) = self.places.get(&id) {
            self.messages[place].duplicated = true;
            let to = self.messages[place].to;
            self.push(&EventKind::DUPLICATED, Some(to), vec![called], Some(place));
        }
    }

    /// Reports that a message is now due at another tick.
    pub fn postpone(&mut self, id: u64, due: u64) {
        let place = self.places.get(&id).copied();
        self.push(&EventKind::MOVED, None, vec![id.into(), due.into()], place);
    }

    /// Reports that the receiver rejects the message that has just arrived, and why.
    pub fn reject(&mut self, kind: &'static EventKind, actor: usize, why: String) {
        let message = self.last_arrived;
        let arrival = message.and_then(|place| self.messages[place].arrivals.last_mut());
        if let Some(arrival) = arrival {
            arrival.fate = Fate::Rejected;
            arrival.why.clone_from(&why);
        }
        self.push(kind, Some(actor), vec![why.into()], message);
    }

    /// Omits the arrivals of all messages so far: they stay in flight in the picture.
    pub fn abandon_messages(&mut self) {
        self.places.clear();
    }

    /// Whether the arrival of this message would be reported.
    pub fn follows(&self, id: u64) -> bool {
        self.places.contains_key(&id)
    }

    /// Sets the operation's answer, as text.
    pub fn answer(&mut self, words: String) {
        self.answer = Some(words);
    }

    /// Whether models should report [`Record`]s instead of events.
    pub fn wants_records(&self) -> bool {
        self.records.is_some()
    }

    /// Adds a record.
    pub fn record(&mut self, record: Record) {
        self.records.get_or_insert_default().push(record);
    }

    /// Takes the events since the last call.
    pub fn take(&mut self) -> Vec<Event> {
        self.before += self.events.len();
        std::mem::take(&mut self.events)
    }

    /// Takes the answer, if there was one since the last call.
    pub fn take_answer(&mut self) -> Option<String> {
        self.answer.take()
    }

    /// Takes the records since the last call.
    pub fn take_records(&mut self) -> Vec<Record> {
        self.records.as_mut().map_or_default(std::mem::take)
    }

    /// The message that an event names by its index.
    pub fn message(&self, index: usize) -> &Message {
        &self.messages[index]
    }

    /// All messages, in the order in which they were sent.
    pub fn into_messages(self) -> Vec<Message> {
        self.messages
    }

    /// The number of the next event.
    fn next(&self) -> usize {
        self.before + self.events.len()
    }

    fn arrive(&mut self, place: usize, fate: Fate, why: &str) {
        let arrival = Arrival { event: self.next(), fate, why: why.into() };
        self.messages[place].arrivals.push(arrival);
        self.last_arrived = Some(place);
    }

    fn push(
        &mut self,
        kind: &'static EventKind,
        actor: Option<usize>,
        values: Vec<Value>,
        message: Option<usize>,
    ) {
        self.events.push(Event { tick: self.clock, kind, actor, values, message });
    }
}

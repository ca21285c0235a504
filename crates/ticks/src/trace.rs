//! Records all events of a group, on request.

use crate::TraceNames;
use crate::events::{kernel_details, kernel_kind};
use crate::kernel::{KernelEvent, KernelTrace, Tick};
use crate::story::tell_kernel;
use highwater_engine::panel::{Record, Story};
use highwater_invariants::NodeId;
use serde_json::{Value, json};

/// An event of a protocol, implemented by `events!`.
pub trait Told {
    /// The kind of event, as in golden runs.
    fn kind(&self) -> &'static str;
    /// The fields.
    fn details(&self, names: &dyn TraceNames) -> Value;
    /// Adds the event to a story, unless it is unimportant.
    fn tell(&self, names: &dyn TraceNames, story: &mut Story);
}

/// The content of a message in a trace. It is complete, because a trace can outlive the group.
pub trait Carried {
    /// The fields; `sender` is the sender.
    fn details(&self, sender: NodeId, names: &dyn TraceNames) -> Value;
    /// A description in words.
    fn in_words(&self, names: &dyn TraceNames) -> String;
}

/// An event of the kernel, whose messages carry `S`, or of a protocol.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum TraceEvent<S, E> {
    /// Of the kernel.
    Kernel(KernelEvent<S>),
    /// Of the protocol.
    Protocol(E),
}

impl<S: Carried, E: Told> Told for TraceEvent<S, E> {
    fn kind(&self) -> &'static str {
        match self {
            Self::Kernel(event) => kernel_kind(event),
            Self::Protocol(event) => event.kind(),
        }
    }

    fn details(&self, names: &dyn TraceNames) -> Value {
        match self {
            Self::Kernel(event) => {
                kernel_details(event, names, |it, sender| it.details(sender, names))
            }
            Self::Protocol(event) => event.details(names),
        }
    }

    fn tell(&self, names: &dyn TraceNames, story: &mut Story) {
        match self {
            Self::Kernel(event) => {
                tell_kernel(event, |it| it.in_words(names), |node| names.called(node), story);
            }
            Self::Protocol(event) => event.tell(names, story),
        }
    }
}

/// An event and when it happened. Its sequence number is its place in the [`Trace`].
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct TraceRecord<S, E> {
    /// When.
    pub tick: Tick,
    /// The event.
    pub event: TraceEvent<S, E>,
}

/// The recorded events of a group. Without recording, an event costs only a check.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Trace<S, E>(Option<Vec<TraceRecord<S, E>>>);

impl<S, E> Default for Trace<S, E> {
    /// No recording.
    fn default() -> Self {
        Self(None)
    }
}

impl<S, E> KernelTrace<S> for Trace<S, E> {
    const TRACING: bool = true;

    #[inline]
    fn is_on(&self) -> bool {
        self.is_on()
    }

    fn kernel(&mut self, tick: Tick, event: KernelEvent<S>) {
        self.push(tick, TraceEvent::Kernel(event));
    }
}

impl<S, E> Trace<S, E> {
    /// A trace that records events.
    pub fn recording() -> Self {
        Self(Some(Vec::new()))
    }

    /// Whether it records events.
    #[inline]
    pub fn is_on(&self) -> bool {
        self.0.is_some()
    }

    /// Records an event of the protocol.
    pub fn tell(&mut self, tick: Tick, event: E) {
        self.push(tick, TraceEvent::Protocol(event));
    }

    fn push(&mut self, tick: Tick, event: TraceEvent<S, E>) {
        self.0.get_or_insert_default().push(TraceRecord { tick, event });
    }

    /// Removes and returns the recorded events, and ends the recording.
    #[must_use]
    pub fn take(&mut self) -> Self {
        Self(self.0.take())
    }

    /// The recorded events, in order.
    pub fn records(&self) -> &[TraceRecord<S, E>] {
        self.0.as_deref().unwrap_or_default()
    }
}

impl<S: Carried, E: Told> Trace<S, E> {
    /// The events from number `since` on, in the form of golden runs.
    pub fn as_golden(&self, since: usize, names: &dyn TraceNames) -> Vec<Value> {
        let records = self.records().iter().enumerate().skip(since);
        records.map(|(sequence, it)| as_golden(sequence, it.tick, &it.event, names)).collect()
    }

    /// Reports the events as records or as a story.
    pub fn report(&self, names: &dyn TraceNames, story: &mut Story) {
        self.report_since(0, names, story);
    }

    /// Reports the events from number `since` on. Returns the total number of events.
    pub fn report_since(&self, since: usize, names: &dyn TraceNames, story: &mut Story) -> usize {
        for TraceRecord { tick, event } in &self.records()[since..] {
            report(*tick, event, names, story);
        }
        self.records().len()
    }
}

fn as_golden(sequence: usize, tick: Tick, event: &dyn Told, names: &dyn TraceNames) -> Value {
    json!({"sequence": sequence, "tick": tick.0, "kind": event.kind(), "details": event.details(names)})
}

fn report(tick: Tick, event: &dyn Told, names: &dyn TraceNames, story: &mut Story) {
    if story.wants_records() {
        let details = event.details(names);
        story.record(Record { tick: tick.0, kind: event.kind(), details });
    } else {
        story.at(tick.0);
        event.tell(names, story);
    }
}

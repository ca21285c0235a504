//! Defines the events of a protocol, one per row, and converts kernel events to JSON, with the names and fields of the
//! reference simulator.

use crate::TraceNames;
use crate::kernel::{DropReason, KernelEvent, MessageId};
use highwater_invariants::NodeId;
use serde_json::{Value, json};

/// Used by the code that `events!` generates.
#[doc(hidden)]
pub mod written {
    pub use crate::{Detail, Told, TraceNames};
    pub use highwater_engine::panel::{EventKind, Story, Value};
    pub use serde_json;

    /// The reason for a rejection, as the text of the event.
    pub fn why([why]: [Value; 1]) -> String {
        match why {
            Value::Text(why) => why,
            Value::Number(number) => number.to_string(),
        }
    }
}

/// The events of a protocol, one per row: the name in golden runs, the fields, and the text in stories. The macro
/// defines the type and implements [`Told`](crate::Told), which gives JSON and stories.
///
/// ```text
/// events! {
///     /// The events of a lock; `names` has the names of its nodes.
///     pub enum LockEvent(names) {
///         Created "lock_created" { seed: u64 };
///         Taken "lock_taken" { node: NodeId, ticks: u64 }
///             => node "has it for {} ticks"(ticks) { labels: &["has it"], tone: Tone::Notable };
///         Asked "lock_asked" { node: NodeId, is_free: bool }
///             if (*is_free) => node "hears that it is free"
///             => node "hears that somebody has it";
///     }
/// }
/// ```
///
/// The braces after the text set fields of [`EventKind`](highwater_engine::panel::EventKind); `like KIND` before them copies the
/// remaining fields from `KIND`. An event at a node has the node's field before the text; `node rejects` marks the
/// rejection of the message that the node has just received. `as { ... }` after the fields replaces the default JSON.
#[doc(hidden)]
#[macro_export]
macro_rules! events {
    (
        $(#[$about:meta])*
        $visibility:vis enum $Events:ident($names:ident) {
            $(
                $(#[$doc:meta])*
                $Event:ident $kind:literal { $($field:ident: $type:ty),* $(,)? }
                $(as { $($json:tt)* })?
                $(
                    $(if ($guard:expr))? => $($node:ident)* $words:literal $(($($value:expr),*))?
                    $(like $base:ident)? $({ $($property:ident: $is:expr),* $(,)? })?
                )*
            ;)*
        }
    ) => {
        $(#[$about])*
        #[allow(missing_docs, reason = "the protocol's page describes each")]
        #[derive(Clone, PartialEq, Eq, Debug)]
        $visibility enum $Events { $($(#[$doc])* $Event { $($field: $type),* },)* }

        #[allow(unused_variables, reason = "not every field is told")]
        impl $crate::written::Told for $Events {
            fn kind(&self) -> &'static str {
                match self { $(Self::$Event { .. } => $kind,)* }
            }

            fn details(
                &self,
                $names: &dyn $crate::written::TraceNames,
            ) -> $crate::written::serde_json::Value {
                match self {
                    $(Self::$Event { $($field),* } => {
                        $crate::events!(@json $names { $($field)* } $({ $($json)* })?)
                    })*
                }
            }

            fn tell(
                &self,
                $names: &dyn $crate::written::TraceNames,
                story: &mut $crate::written::Story,
            ) {
                use $crate::written::{Detail, EventKind};
                match self {
                    $(Self::$Event { $($field),* } => {
                        $(if $crate::events!(@guard $($guard)?) {
                            static KIND: EventKind = EventKind {
                                name: $kind,
                                words: $words,
                                $($($property: $is,)*)?
                                ..$crate::events!(@base $($base)?)
                            };
                            let values = [$($(Detail::in_words(&$value, $names)),*)?];
                            $crate::events!(@happen story KIND values $($node)*);
                            return;
                        })*
                    })*
                }
            }
        }
    };
    (@json $names:ident { $($field:ident)* }) => { $crate::object!($names: $($field = *$field),*) };
    (@json $names:ident { $($field:ident)* } { $($json:tt)* }) => { $crate::object!($names: $($json)*) };
    (@guard) => { true };
    (@guard $guard:expr) => { $guard };
    (@base) => { EventKind::new("", "") };
    (@base $base:ident) => { $base };
    (@happen $story:ident $kind:ident $values:ident) => { $story.happen(&$kind, None, $values) };
    (@happen $story:ident $kind:ident $values:ident $node:ident) => {
        $story.happen(&$kind, Some($node.index()), $values)
    };
    (@happen $story:ident $kind:ident $values:ident $node:ident rejects) => {
        $story.reject(&$kind, $node.index(), $crate::written::why($values))
    };
}

/// The name of the event's kind.
pub(super) const fn kernel_kind<P>(event: &KernelEvent<P>) -> &'static str {
    match event {
        KernelEvent::MessageSent { .. } => "message_sent",
        KernelEvent::MessageDropped { .. } => "message_dropped",
        KernelEvent::MessageDelivered { .. } => "message_delivered",
        KernelEvent::MessageDuplicated { .. } => "message_duplicated",
        KernelEvent::MessageMoved { .. } => "message_moved",
        KernelEvent::EventScheduled { .. } => "event_scheduled",
        KernelEvent::EventStarted { .. } => "event_started",
        KernelEvent::PartitionAdded { .. } => "partition_added",
        KernelEvent::PartitionHealed { .. } => "partition_healed",
    }
}

/// The details of the event. `content` gives those of a message, from its payload and its sender.
pub(super) fn kernel_details<P>(
    event: &KernelEvent<P>,
    names: &dyn TraceNames,
    content: impl FnOnce(&P, NodeId) -> Value,
) -> Value {
    match event {
        KernelEvent::MessageSent { id, source, destination, payload }
        | KernelEvent::MessageDelivered { id, source, destination, payload } => json!({
            "message_id": id.0,
            "source": names.node(*source),
            "destination": names.node(*destination),
            "payload": content(payload, *source),
        }),
        KernelEvent::MessageDropped { id, source, destination, reason } => json!({
            "message_id": id.0,
            "source": names.node(*source),
            "destination": names.node(*destination),
            "reason": match reason {
                DropReason::Partition => "partition",
                DropReason::PartitionAtDelivery => "partition_at_delivery",
                DropReason::Fault => "fault",
            },
        }),
        KernelEvent::MessageDuplicated { id, source, destination } => json!({
            "message_id": id.0,
            "source": names.node(*source),
            "destination": names.node(*destination),
        }),
        KernelEvent::MessageMoved { id, due } => json!({"message_id": id.0, "due_tick": due.0}),
        KernelEvent::EventScheduled { id: MessageId(id), due, order }
        | KernelEvent::EventStarted { id: MessageId(id), due, order } => {
            json!({"label": format!("deliver:{id}"), "due_tick": due.0, "order": order})
        }
        KernelEvent::PartitionAdded { source, destination, bidirectional }
        | KernelEvent::PartitionHealed { source, destination, bidirectional } => json!({
            "source": names.node(*source),
            "destination": names.node(*destination),
            "bidirectional": bidirectional,
        }),
    }
}

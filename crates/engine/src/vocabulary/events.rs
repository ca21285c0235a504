//! The events of nodes that renderers treat specially. Those of a *stall* explain a failed recovery.

use crate::panel::{EventKind, Tone};

/// Time has passed, or a node reads its clock.
pub static TIME: EventKind = EventKind { labels: &["{0}"], ..EventKind::new("time", "{}") };

/// A line of a node's own log, or of its stack.
pub static OUTPUT: EventKind =
    EventKind { labels: &[""], follows: &["node_output"], ..EventKind::new("node_output", "{}") };

/// A request or a node that waits.
pub static STALL_WAITS: EventKind =
    EventKind { tone: Tone::Bad, ..EventKind::new("stall_waits", "{}") };
/// Begins a section of the explanation.
pub static STALL_HEADING: EventKind =
    EventKind { is_of_all: true, ..EventKind::new("stall_heading", "{}") };
/// A step that is no delivery.
pub static STALL_CAUSE: EventKind = EventKind::new("stall_cause", "{}");
/// The effects of a single step.
pub static STALL_EFFECT: EventKind =
    EventKind { tone: Tone::Notable, ..EventKind::new("stall_effect", "{}") };
/// The effects of a step that keeps repeating.
pub static STALL_REPEATED: EventKind = EventKind::new("stall_repeated", "{}");
/// The final fields and timers of a node that is stuck.
pub static STALL_FIELDS: EventKind = EventKind::new("stall_fields", "{}");
/// The nodes with further steps that keep repeating.
pub static STALL_OMITTED: EventKind = EventKind::new("stall_omitted", "further steps repeat at {}");
/// Follows the step that violates a claim.
pub static STALL_VIOLATES: EventKind =
    EventKind { tone: Tone::Bad, ..EventKind::new("stall_violates", "this step is the violation") };

/// Marks the moment of the next [`Stall::looks`](crate::panel::Stall::looks). Lanes do not show it.
pub static STALL_LOOKS: EventKind = EventKind::new("stall_looks", "");

/// The events that make up the sections of a stall.
pub static STALL: [&EventKind; 6] =
    [&STALL_WAITS, &STALL_HEADING, &STALL_CAUSE, &STALL_EFFECT, &STALL_REPEATED, &STALL_FIELDS];

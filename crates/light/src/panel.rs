//! Pictures of a state, and of the events between two states. A model without a picture is shown as a table of the
//! fields that `Debug` prints.

pub use highwater_engine::panel::{
    Actor, Epochs, EventKind, Legend, Log, LogEntry, Look, Looks, Mark, Panel, Story, Tone, Value,
};

//! Pictures of a state, and of the events between two states.
//!
//! A model describes itself with these types; pages, diagrams and traces use nothing else. A model without a picture is
//! shown as a table of the fields that `Debug` prints.

mod actor;
mod difference;
mod epochs;
mod legend;
mod log;
mod notices;
mod story;
mod table;

#[doc(hidden)]
pub use crate::event_kinds;
pub use actor::{Actor, Look, Looks};
pub use difference::Difference;
pub use epochs::Epochs;
pub use legend::{Legend, Mark};
pub use log::{Log, LogEntry};
pub use notices::{Notice, Notices};
pub use story::{Arrival, Event, EventKind, Fate, Message, Record, Stall, Story, Tone, Value};

use std::fmt::Debug;

/// The picture of a state. It is kept between states, so a model only has to draw changes.
#[derive(Clone, Debug, Default)]
pub struct Panel {
    /// The clock; `None` if the model has none.
    pub tick: Option<u64>,
    /// Facts about the whole system, as name and value, in order.
    pub facts: Vec<(&'static str, String)>,
    /// The actors: nodes, clients, a controller.
    pub actors: Vec<Actor>,
    /// The words for the epochs of actors and entries.
    pub epochs: Epochs,
    /// Cut links: the indices of the sending and the receiving actor.
    pub cut_links: Vec<(usize, usize)>,
    /// The last committed offset, from 1; `None` if the model has none.
    pub committed: Option<u64>,
    /// Offsets of writes that wait for an answer, in the order in which they were submitted.
    pub waiting: Vec<u64>,
    /// The table of fields, as name and value.
    pub table: Vec<(String, String)>,
    /// The last states of [`Panel::tell`].
    #[doc(hidden)]
    pub told: difference::Told,
}

impl Panel {
    /// The actor with this index, created if needed.
    pub fn actor(&mut self, place: usize) -> &mut Actor {
        if place >= self.actors.len() {
            self.actors.resize_with(place + 1, Actor::default);
        }
        &mut self.actors[place]
    }

    /// Shows `state` as a table, with a row for each part of its `Debug` output.
    pub fn tell(&mut self, state: &impl Debug) {
        let parts = table::parts(&format!("{state:#?}"));
        self.table = table::rows(&parts);
        self.told.tell(parts);
    }

    /// The differences between the last two states of [`Panel::tell`]. Empty if a model draws its states itself.
    pub fn differences(&mut self) -> Vec<Difference> {
        self.told.differences()
    }
}
